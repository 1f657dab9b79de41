package toolkit

import (
	"cmp"

	"pvelens/tools/collect/docker"
	"pvelens/tools/model/column"
	"pvelens/tools/show"
)

// A Policy says how long a tool may take, and how its results are paged and shortened. The zero
// value gives the profile's deadline, and concise results of at most [MaxConcise] bytes.
type Policy[In Input, R show.Tabler] struct {
	// Deep reports whether a call gets the longer deadline of a deep scan. See [Always].
	Deep func(In) bool
	// EarlyReads begin on each machine as soon as they can, and not when the tool gets to them.
	EarlyReads []*docker.EarlyRead
	// Limit returns the number of rows of a call. An input that embeds [Paged] does not need it.
	Limit func(In) int
	// ReadsOnlyItsPage keeps a [Pager] from reading all rows with the first page.
	ReadsOnlyItsPage func(In) bool
	// DescribesAccess gives the tool only the profiles and tools that a server's client may use.
	DescribesAccess bool
	// Columns are those by which a command line can select rows. See [Common.View].
	Columns column.Set

	// MaxBytes is the size limit of a concise result. From [MaxList] up, the room is for rows.
	MaxBytes int
	// FirstToGo names the lists that give up their last entries first, in this order, each down to
	// some number: "Findings:6 Items.Snapshots:3".
	FirstToGo string
	// ForPeople marks a tool that is only a command. Its findings stay whole, and no text is cut.
	ForPeople bool
	// Whole keeps [Tool.Call] from shortening the result at all.
	Whole bool

	// Postscript returns a sentence that always ends the summary.
	Postscript func(R) string
	// StatesUrgent reports whether the summary already has the most urgent findings.
	StatesUrgent func(R) bool
	// MoreRows returns the bytes of further lists that get room as the page's rows do.
	MoreRows func(R) int
	// DropUnasked removes from a concise result of a [Pager] what the question did not ask for.
	DropUnasked func(R)
	// Trim shortens a result towards most bytes, before the lists in FirstToGo are shortened.
	Trim func(r R, most int)
	// Shorten replaces the shortening of lists. What it keeps may exceed MaxBytes, up to [MaxList].
	Shorten func(r R, most int)
}

// Always is the [Policy.Deep] of a tool whose every call needs the longer deadline.
func Always[In Input](In) bool { return true }

// A sizePolicy is the part of a [Policy] that concerns results, for a result of any type.
type sizePolicy = Policy[Input, show.Tabler]

// forResults returns p's [sizePolicy]. Functions that p lacks remain nil.
func (p Policy[In, R]) forResults() sizePolicy {
	return sizePolicy{
		MaxBytes: cmp.Or(p.MaxBytes, MaxConcise), FirstToGo: p.FirstToGo, ForPeople: p.ForPeople, Whole: p.Whole,
		Postscript: forAny(p.Postscript), StatesUrgent: forAny(p.StatesUrgent), MoreRows: forAny(p.MoreRows),
		DropUnasked: dropForAny(p.DropUnasked), Trim: fitForAny(p.Trim), Shorten: fitForAny(p.Shorten),
	}
}

func dropForAny[R show.Tabler](f func(R)) func(show.Tabler) {
	if f == nil {
		return nil
	}
	return func(r show.Tabler) { f(r.(R)) }
}

func fitForAny[R show.Tabler](f func(R, int)) func(show.Tabler, int) {
	if f == nil {
		return nil
	}
	return func(r show.Tabler, most int) { f(r.(R), most) }
}

func forAny[R show.Tabler, V any](f func(R) V) func(show.Tabler) V {
	if f == nil {
		return nil
	}
	return func(r show.Tabler) V { return f(r.(R)) }
}

// optional returns what an optional function of a policy says, or the zero value.
func optional[T, V any](f func(T) V, of T) (value V) {
	if f != nil {
		value = f(of)
	}
	return value
}

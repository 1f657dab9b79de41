package model

import (
	"strconv"
	"strings"

	"pvelens/tools/show"
)

// A FileVerdict is what a stack's files show. The zero value is that of one whose files were not asked for, or that
// was taken down.
type FileVerdict struct {
	// Differs is absent if no difference was found, but not everything could be compared.
	Differs *bool `json:"differs,omitempty"`
	// Differences are certain. Those of a time come last.
	Differences []StackDifference `json:"differences,omitempty"`
	// Unknown is set if the stack has containers, and it is not known whether they differ from its files.
	Unknown *UnknownDifference `json:"differs_unknown,omitempty"`
	// MissingFiles are those in its containers' labels that certainly no longer exist.
	MissingFiles []string `json:"missing_files,omitempty"`
	// Preview shows what applying a newer file would do, or whether kept or copied containers are current.
	// It is for a shell on the stack's machine.
	Preview string `json:"preview_command,omitempty" verbatim:"true"`
	// PreviewNote is set if an edit of an env file may have replaced the files that Preview names.
	PreviewNote string `json:"preview_note,omitempty"`
}

// An Agreement says whether a stack's containers are as its files have them.
type Agreement int

// The values.
const (
	AgreementNotRead Agreement = iota
	Agrees
	Disagrees
	// HasNewerFile is for a stack in which nothing else was seen to differ.
	HasNewerFile
	AgreementUnknown
)

// Agreement sums up the verdict.
func (v FileVerdict) Agreement() Agreement {
	switch {
	case len(v.Differences) > 0:
		return show.Either(v.Differences[0].Kind == DiffersByTime, HasNewerFile, Disagrees)
	case v.Unknown != nil:
		return AgreementUnknown
	case v.Differs != nil:
		return Agrees
	}
	return AgreementNotRead
}

// DiffersText is the cell below the header "differs".
func (v FileVerdict) DiffersText() string {
	switch v.Agreement() {
	case Agrees:
		return "no"
	case AgreementUnknown:
		return Unknown
	case HasNewerFile:
		return v.FileWarning()
	}
	var kinds []string
	for _, d := range show.Only(v.Differences, func(d StackDifference) bool { return d.Kind != DiffersByTime }) {
		kinds = show.AppendOnce(kinds, string(d.Kind))
	}
	return strings.Join(kinds, ", ")
}

// FileWarning marks a stack where there is no such header. It is "" if the stack agrees with its files.
func (v FileVerdict) FileWarning() string {
	return map[Agreement]string{Disagrees: "differs from file", HasNewerFile: "file newer", AgreementUnknown: "not compared"}[v.Agreement()]
}

// FileSentence says that a stack differs, without a period. Otherwise, it is "".
func (v FileVerdict) FileSentence() string {
	return map[Agreement]string{Disagrees: "It differs from its files", HasNewerFile: "Its file is newer than its containers"}[v.Agreement()]
}

// A FileNote has the details behind a [FileVerdict.FileWarning].
type FileNote struct {
	Label string
	Lines []string
}

// FileNotes says how a stack differs, why that is unknown, and which of its files are gone.
func (v FileVerdict) FileNotes() (notes []FileNote) {
	if len(v.Differences) > 0 {
		notes = append(notes, FileNote{show.Either(v.Agreement() == HasNewerFile, "File newer", "Differs"), show.Texts(v.Differences)})
	}
	if v.Unknown != nil {
		notes = append(notes, FileNote{"Not compared", []string{v.Unknown.Reason}})
	}
	others := show.Only(v.MissingFiles, func(file string) bool { return v.Unknown == nil || file != v.Unknown.File })
	if len(others) > 0 {
		notes = append(notes, FileNote{"File missing", show.IDs(others)})
	}
	return notes
}

// TallyAgreement says how many stacks differ from their files, and how many only have newer ones.
func TallyAgreement(verdicts []FileVerdict) string {
	sentence := func(a Agreement, one, several string) string {
		count := len(show.Only(verdicts, func(v FileVerdict) bool { return v.Agreement() == a }))
		return show.If(count > 0, strconv.Itoa(count)+" "+show.Either(count == 1, one, several))
	}
	return show.Join(" ",
		sentence(Disagrees, "differs from its files.", "differ from their files."),
		sentence(HasNewerFile, "has a newer file.", "have newer files."))
}

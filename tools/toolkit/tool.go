package toolkit

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/netip"
	"reflect"
	"runtime/debug"
	"slices"
	"time"

	"github.com/google/jsonschema-go/jsonschema"

	"pvelens/tools/collect"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/overtime"
	"pvelens/tools/model/column"
	"pvelens/tools/model/settings"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Tool is one question that pvelens answers, for MCP clients and for people.
type Tool struct {
	Name        string // snake case, as MCP clients call it
	Title       string
	Description string
	Params      []Param
	Out         reflect.Type // the report's struct
	// ListsAnswerSchema makes an MCP server put AnswerSchema in its tool list.
	ListsAnswerSchema bool
	// ForSmallModels makes an MCP server describe the tool briefly and keep its results short.
	ForSmallModels bool

	run             Runner
	size            sizePolicy
	describesAccess bool
	columns         column.Set
	selection       *column.Selection
}

// A Runner answers one call of a tool.
type Runner func(ctx context.Context, env *session.Env, raw json.RawMessage, view *column.View) (show.Tabler, error)

// Wrap returns a tool whose calls pass through around, which gets the tool's own runner.
func Wrap(t Tool, around func(Runner) Runner) Tool {
	t.run = around(t.run)
	return t
}

// DescribesAccess returns the [Policy.DescribesAccess] of a tool.
func DescribesAccess(t Tool) bool { return t.describesAccess }

// AnswerSchema is the JSON Schema of the tool's answers. It panics on a type that has
// none, which a test of every tool finds.
func (t Tool) AnswerSchema() *jsonschema.Schema {
	s, err := jsonschema.ForType(t.Out, &jsonschema.ForOptions{TypeSchemas: texts})
	if err != nil {
		panic(err)
	}
	withoutNull(s)
	return s
}

// texts are the types that are structs here and a text in JSON.
var texts = map[reflect.Type]*jsonschema.Schema{
	reflect.TypeFor[netip.Prefix]():     {Type: "string"},
	reflect.TypeFor[netip.Addr]():       {Type: "string"},
	reflect.TypeFor[parse.Option]():     {Type: "string"},
	reflect.TypeFor[settings.Setting](): {Type: "string"},
}

// withoutNull says what holds for every answer: what is not known is absent.
func withoutNull(s *jsonschema.Schema) {
	if s == nil {
		return
	}
	if len(s.Types) == 2 {
		s.Type, s.Types = s.Types[1], nil
	}
	withoutNull(s.Items)
	for _, p := range s.Properties {
		withoutNull(p)
	}
}

// Call decodes the arguments and answers. An error is an *Error; a mistake of ours ends
// only this call, and is told in the log.
func (t Tool) Call(ctx context.Context, env *session.Env, raw json.RawMessage) (r show.Tabler, err error) {
	defer func() {
		if p := recover(); p != nil {
			slog.Error("panic in a call", "tool", t.Name, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			r, err = nil, session.Errorf(show.Internal, "unexpected error in pvelens").WithHint("see the log on standard error")
		}
	}()
	r, err = t.run(ctx, env, raw, t.newView(raw))
	if err != nil {
		e := *session.AsError(err)
		show.Scrub(&e)
		e.Message, e.Hint = show.Clip(e.Message, show.MaxError), show.Clip(e.Hint, show.MaxError)
		return nil, &e
	}
	return r, nil
}

// An Input is a tool's arguments: a struct that embeds [Common].
type Input interface{ shared() Common }

func (c Common) shared() Common { return c }

// Define makes a tool of an input struct, a pointer to a report and the function between
// them. The function gets an open session; Define closes the report.
// What it needs to know first can be read by [With].
func Define[In Input, R show.Tabler](name, title, description string, p Policy[In, R], run func(s *session.Session, in In) (R, error)) Tool {
	t := Tool{
		Name: name, Title: title, Description: description,
		Params: params(reflect.TypeFor[In]()), Out: reflect.TypeFor[R]().Elem(),
		size: p.forResults(), describesAccess: p.DescribesAccess, columns: p.Columns,
	}
	t.run = func(ctx context.Context, env *session.Env, raw json.RawMessage, view *column.View) (show.Tabler, error) {
		var in In
		if err := decode(labelled(env, t.Params), raw, &in); err != nil {
			return nil, err
		}
		q := request{
			args: any(&in).(Input), view: view, hasLimit: givesLimit(raw), limit: defaultRows,
			run: func(s *session.Session) (show.Tabler, error) {
				docker.Declare(s, p.EarlyReads...)
				return run(s, in)
			},
		}
		if q.paging = pagingOf(q.args); q.paging != nil {
			if env.Uncut && !q.hasLimit {
				q.paging.Limit = allRows // the default exists only to protect a model's context
			}
			q.limit = q.paging.Limit
		}
		q.args.(viewedInput).setView(view)
		if p.Limit != nil {
			q.limit = p.Limit(in)
		}
		q.isDeep, q.readsOnlyItsPage = optional(p.Deep, in), optional(p.ReadsOnlyItsPage, in)
		return t.answer(withDefaultScreen(ctx, p.ForPeople), env, q)
	}
	return t
}

// A request is a decoded call. It hides the types of a tool's arguments and report, so that the
// code which answers is compiled once, and not for each tool.
type request struct {
	// args points to the arguments that run uses. paging is nil, or points into them.
	args   Input
	paging *Paged
	run    func(*session.Session) (show.Tabler, error)

	view  *column.View
	limit int
	// hasLimit says that the caller gave the limit.
	hasLimit, isDeep, readsOnlyItsPage bool
}

func (t *Tool) answer(ctx context.Context, env *session.Env, q request) (show.Tabler, error) {
	var only []string
	if l, ok := q.args.(listedInput); ok {
		var err error
		if only, err = chosen(t.Out, l.fields()); err != nil {
			return nil, err
		}
	}
	s, err := OpenSession(env, ctx, q.args.shared())
	if err != nil {
		return nil, err
	}
	defer s.Close()
	if !t.WorksIn(s.Profile) {
		return nil, BeyondReports(s.Profile)
	}
	if q.isDeep {
		s.UseDeepDeadline()
	}
	if q.paging != nil && q.paging.Offset > 0 {
		s.FollowUp()
	}
	s.Tool, s.Fields = t.Name, only
	return inTime(overtime.ForProbes(s), func() (show.Tabler, error) {
		if call := pagedCallOf(s); call != nil {
			return answerInParts(s, call, t.size, q)
		}
		r, err := q.read(s, t.size)
		if err != nil {
			return nil, err
		}
		if q.hasLimit && !Uncut(s, q.limit) {
			shortenAroundRows(t.size, r)
		} else {
			shorten(s, t.size, r, q.limit)
		}
		return r, nil
	})
}

// read runs the tool, and closes its report.
func (q request) read(s *session.Session, size sizePolicy) (show.Tabler, error) {
	r, err := q.run(s)
	if err != nil {
		return nil, s.WithExcluded(s.WithRefusals(locate.Explain(s, err)))
	}
	noteUnknownRows(s, q.view)
	s.NoteExcluded()
	s.Finish(r.Head())
	r.Head().InShort = withStoppedDockers(inShort(s, size, r), r.Head().Problems)
	show.Scrub(r)
	return r, nil
}

// With reads something first, such as an inventory, and gives it to a tool's function.
func With[In, First, R any](read func(*session.Session) (First, error), run func(s *session.Session, first First, in In) (R, error)) func(*session.Session, In) (R, error) {
	return func(s *session.Session, in In) (r R, err error) {
		first, err := read(s)
		if err != nil {
			return r, err
		}
		return run(s, first, in)
	}
}

// Inventory reads the clusters' files for [With].
func Inventory(need inventory.Need) func(*session.Session) (*inventory.Inventory, error) {
	return func(s *session.Session) (*inventory.Inventory, error) { return collect.ReadInventory(s, need) }
}

// afterwards is how long an answer may be worked on when the call's time is over.
const afterwards = time.Second

// inTime returns what f answers. What a node sent may take long to work through,
// so nobody waits for it much longer than for the node.
func inTime(ctx context.Context, f func() (show.Tabler, error)) (show.Tabler, error) {
	var (
		r      show.Tabler
		err    error
		broken any
	)
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer func() {
			if broken = recover(); broken != nil {
				broken = fmt.Sprintf("%v\n%s", broken, debug.Stack())
			}
		}()
		r, err = f()
	}()
	select {
	case <-done:
	case <-ctx.Done():
		select {
		case <-done:
		case <-time.After(afterwards):
			return nil, context.Cause(ctx)
		}
	}
	if broken != nil {
		panic(broken)
	}
	return r, err
}

// Encode renders a report as compact JSON, without HTML escapes: the text that
// clients are given. Whether it is complete comes first, then the answer, in short and
// whole, last where it is from and what could not be read: whoever reads but the beginning knows the
// answer. Rows have the fields that were asked for, in that order.
func Encode(v any) ([]byte, error) {
	text, err := compact(v)
	r, ok := v.(show.Tabler)
	if err != nil || !ok {
		return text, err
	}
	if only := r.Head().Fields; only != nil {
		if text, err = pick(text, r, only); err != nil {
			return nil, err
		}
	}
	head, err := compact(r.Head()) // every report begins with it
	if err != nil {
		return nil, err
	}
	from, to := bytes.Index(head, []byte(`"complete":`)), bytes.Index(head, []byte(`"problems":`))
	answer := text[len(head) : len(text)-1]
	return slices.Concat([]byte("{"), head[from:to], answer, []byte(","), head[1:from], head[to:]), nil
}

func pick(text []byte, r show.Tabler, only []string) ([]byte, error) {
	items, err := compact(Items(r))
	if err != nil {
		return nil, err
	}
	var rows []map[string]json.RawMessage
	if err := json.Unmarshal(items, &rows); err != nil {
		return nil, err
	}
	picked := []byte{'['}
	for i, row := range rows {
		picked = append(picked, show.If(i > 0, ",")+"{"...)
		for _, name := range withCounters(only) {
			if value, ok := row[name]; ok {
				picked = append(picked, show.If(picked[len(picked)-1] != '{', ",")+`"`+name+`":`...)
				picked = append(picked, value...)
			}
		}
		picked = append(picked, '}')
	}
	const key = `"items":`
	return bytes.Replace(text, append([]byte(key), items...), append([]byte(key), append(picked, ']')...), 1), nil
}

// withCounters adds the fields that count what was left out of a chosen list.
func withCounters(fields []string) (all []string) {
	for _, name := range fields {
		all = show.AppendOnce(show.AppendOnce(all, name), "more_"+name)
	}
	return all
}

// Items are the rows of a report that has a list of them.
func Items(r show.Tabler) any { return reflect.ValueOf(r).Elem().FieldByName("Items").Interface() }

func compact(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, err
	}
	return bytes.TrimRight(b.Bytes(), "\n"), nil
}

// Named finds a tool by its name; nil when it is not among ts.
func Named(ts []Tool, name string) *Tool {
	if i := slices.IndexFunc(ts, func(t Tool) bool { return t.Name == name }); i >= 0 {
		return &ts[i]
	}
	return nil
}

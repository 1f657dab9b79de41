package toolkit

import (
	"context"
	"encoding/json"
	"reflect"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Pager calls tools for a client that cuts long results. It returns the rows that do not fit on
// further pages, which offset selects, and anything else in further parts, which part selects. Both
// come from the first call's read.
type Pager struct {
	// MaxBytes limits a result as it is sent: once as a JSON string and, if IsSentTwice, also as it is.
	MaxBytes    int
	IsSentTwice bool

	lists PageCache[pagerKey, *keptList]
	parts PageCache[pagerKey, [][]byte]
}

// A pagerKey identifies the calls that continue one another.
type pagerKey struct {
	owner           PageOwner
	tool, arguments string
}

// A keptList is a result with the rows from offset on, before anything was shortened.
type keptList struct {
	report show.Tabler
	offset int
	readAt time.Time
}

// A pagedCall is one call of a [Pager].
type pagedCall struct {
	pager *Pager
	Part  int `json:"part" min:"0" max:"1000000"`
}

type pagedCallKey struct{}

// pagedCallOf returns nil if the session's client takes results of any size.
func pagedCallOf(s *session.Session) *pagedCall {
	call, _ := s.Ctx.Value(pagedCallKey{}).(*pagedCall)
	return call
}

// An encodedPart carries the text of a result out of [Tool.Call].
type encodedPart struct {
	show.Answer
	text []byte
}

func (*encodedPart) Tables() []show.Table { return nil }

// Call is [Tool.Call] with the further argument part. It returns JSON.
func (p *Pager) Call(ctx context.Context, env *session.Env, t Tool, raw json.RawMessage) ([]byte, error) {
	call := &pagedCall{pager: p}
	var args Arguments
	if json.Unmarshal(raw, &args) == nil && args["part"] != nil { // the tool reports what is not an object
		alone, _ := json.Marshal(Arguments{"part": args["part"]})
		if err := decode(params(reflect.TypeFor[pagedCall]()), alone, call); err != nil {
			return nil, err
		}
		delete(args, "part")
		raw, _ = json.Marshal(args)
	}
	r, err := t.Call(context.WithValue(ctx, pagedCallKey{}, call), env, raw)
	if err != nil {
		return nil, err
	}
	return r.(*encodedPart).text, nil
}

func pagerKeyOf(s *session.Session, in Input) pagerKey {
	arguments, _ := json.Marshal(in) // they were decoded from JSON
	return pagerKey{PageOwnerOf(s), s.Tool, string(arguments)}
}

// answerInParts returns the part that a call asks for.
func answerInParts(s *session.Session, call *pagedCall, size sizePolicy, q request) (show.Tabler, error) {
	p, key := call.pager, pagerKeyOf(s, q.args)
	if call.Part > 1 {
		parts, found := p.parts.Get(key)
		if !found {
			return nil, session.Errorf(show.NotFound, "no recent result with these arguments has further parts").WithHint("call again without part")
		}
		if call.Part > len(parts) {
			return nil, session.Errorf(show.InvalidArgument, "the result has only %d parts", len(parts))
		}
		return &encodedPart{text: parts[call.Part-1]}, nil
	}
	page, err := pageOf(s, p, size, q)
	if err != nil {
		return nil, err
	}
	if !s.Detailed {
		p.shorten(s, size, page.report, q.hasLimit)
	}
	parts, err := p.encode(page, s.Detailed)
	if err != nil {
		return nil, session.Errorf(show.Internal, "cannot encode the result: %s", err)
	}
	if len(parts) > 1 {
		p.parts.Put(key, parts)
	} else {
		p.parts.Forget(key)
	}
	switch {
	case page.read == nil:
	case page.hasMore:
		p.lists.Put(page.key, page.read)
	default:
		p.lists.Forget(page.key)
	}
	return &encodedPart{text: parts[0]}, nil
}

// A resultPage is a result with the rows that a call asks for.
type resultPage struct {
	report show.Tabler
	// rows is the field that a [Pager] may shorten, if there is one. It begins at offset.
	rows   string
	offset int
	// hasMore is known once the page has been encoded.
	hasMore bool
	// read is set if the call has read a list, which later pages find by key.
	read *keptList
	key  pagerKey
}

// pageOf reads all rows of a list at once, and takes later pages from those.
func pageOf(s *session.Session, p *Pager, size sizePolicy, q request) (*resultPage, error) {
	paging := q.paging
	if paging == nil {
		r, err := q.read(s, size)
		return &resultPage{report: r}, err
	}
	asked := *paging
	*paging = Paged{}
	key := pagerKeyOf(s, q.args)
	if kept, found := p.lists.Get(key); found && asked.Offset > 0 && kept.holds(asked.Offset) {
		page := kept.page(asked)
		head := page.report.Head()
		head.ReusedAgeS = new(int64(time.Since(kept.readAt)/time.Second) + model.ValueOr(head.ReusedAgeS, 0))
		head.Sources = nil // the first page has these, and all of the following
		FewerProblems(page.report, p.textBytes())
		omitAsides(page.report)
		return page, nil
	}
	if q.readsOnlyItsPage {
		*paging = asked
	} else {
		paging.Limit = show.Either(Uncut(s, asked.Limit), allRows, allConciseRows)
	}
	r, err := q.read(s, size)
	if err != nil {
		return nil, err
	}
	kept := &keptList{report: r, offset: paging.Offset, readAt: time.Now()}
	page := kept.page(asked)
	page.read, page.key = kept, key
	return page, nil
}

func pageField(r show.Tabler) *show.Page {
	return reflect.ValueOf(r).Elem().FieldByName("Page").Addr().Interface().(*show.Page)
}

// holds reports whether the page at an offset needs no other read.
func (k *keptList) holds(offset int) bool {
	next := pageField(k.report).Next
	return offset >= k.offset && (next == nil || offset < *next)
}

// page returns a copy of the result with the rows that are asked for.
func (k *keptList) page(asked Paged) *resultPage {
	name := pagedList(k.report)
	r := reflect.New(reflect.TypeOf(k.report).Elem())
	r.Elem().Set(reflect.ValueOf(k.report).Elem())
	rows := r.Elem().FieldByName(name)
	from := min(asked.Offset-k.offset, rows.Len())
	to := min(from+asked.Limit, rows.Len())
	rows.Set(rows.Slice(from, to))
	unshare(r.Elem())

	report := r.Interface().(show.Tabler)
	page := pageField(report)
	*page = show.Page{Total: page.Total, Returned: to - from}
	if next := k.offset + to; next < page.Total {
		page.Truncated, page.Next = true, &next
	}
	return &resultPage{report: report, rows: strings.ToLower(name), offset: asked.Offset}
}

// unshare gives a value its own copy of all that appears in its JSON encoding.
func unshare(v reflect.Value) {
	switch {
	case v.Kind() == reflect.Pointer && !v.IsNil():
		own := reflect.New(v.Type().Elem())
		own.Elem().Set(v.Elem())
		v.Set(own)
		unshare(own.Elem())
	case v.Kind() == reflect.Slice && !v.IsNil():
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		for i := range v.Len() {
			unshare(v.Index(i))
		}
	case v.Kind() == reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() && field.Tag.Get("json") != "-" {
				unshare(value)
			}
		}
	}
}

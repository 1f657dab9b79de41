package toolkit

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model/column"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// Common are the arguments that every tool has.
type Common struct {
	Profile string `json:"profile,omitempty" help:"profile to use; default: the configured one" max:"64"`
	Detail  string `json:"detail,omitempty" help:"level of detail" enum:"concise,detailed" default:"concise"`

	view *column.View
}

// Paged are the arguments of tools that answer with a list.
type Paged struct {
	Limit  int `json:"limit,omitempty" help:"maximum number of rows" min:"1" max:"500" default:"240"`
	Offset int `json:"offset,omitempty" help:"rows to skip" min:"0" max:"1000000"`
}

// PagedForPeople is [Paged] for a tool that is only a command, and so has no model's context to protect.
type PagedForPeople struct {
	Limit  int `json:"limit,omitempty" help:"show at most this many" min:"1" max:"100000" default:"100000"`
	Offset int `json:"offset,omitempty" help:"rows to skip" min:"0" max:"1000000"`
}

func (p *PagedForPeople) paging() *Paged { return (*Paged)(p) }

// A pagedInput is a pointer to an input that embeds [Paged] or [PagedForPeople].
type pagedInput interface{ paging() *Paged }

func (p *Paged) paging() *Paged { return p }

// pagingOf returns the [Paged] within the input to which in points, or nil.
func pagingOf(in Input) *Paged {
	if list, ok := in.(pagedInput); ok {
		return list.paging()
	}
	return nil
}

// The limits that stand for none. They leave room to add an offset.
const (
	allRows        = math.MaxInt32 / 2
	allConciseRows = allRows - 1 // as short as the default limit makes them
)

// givesLimit reports whether the caller chose a limit. As in decode, null chooses nothing.
func givesLimit(raw json.RawMessage) bool {
	var args Arguments
	_ = json.Unmarshal(raw, &args) // decode has checked it
	return args["limit"] != nil && !bytes.Equal(bytes.TrimSpace(args["limit"]), []byte("null"))
}

// Listed are the arguments of tools whose answer has its rows in items.
type Listed struct {
	Paged
	Fields string `json:"fields,omitempty" help:"comma-separated fields to include in each row"`
}

// A listedInput embeds [Listed].
type listedInput interface{ fields() string }

func (l Listed) fields() string { return l.Fields }

var _, _ = pagedInput(&Paged{}), listedInput(Listed{})

// fieldAliases are the names that callers tend to guess for a field.
var fieldAliases = map[string]string{
	"address": "addresses", "addresses": "address", "ip": "addresses", "os": "os_type", "ostype": "os_type",
	"privilege": "privileged", "device": "devices", "state": "status", "status": "state",
}

// chosen checks the names of fields that were asked for against the rows of a report.
// None means all.
func chosen(report reflect.Type, names string) ([]string, error) {
	if names == "" {
		return nil, nil
	}
	items, _ := report.FieldByName("Items")
	var known, out []string
	for _, f := range reflect.VisibleFields(items.Type.Elem()) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
			known = append(known, name)
		}
	}
	for name := range strings.SplitSeq(names, ",") {
		name = strings.ToLower(strings.TrimSpace(name))
		if !slices.Contains(known, name) && slices.Contains(known, fieldAliases[name]) {
			name = fieldAliases[name]
		}
		if !slices.Contains(known, name) {
			return nil, session.Errorf(show.InvalidArgument, "fields: rows have no field %s", show.Quote(name)).WithHint("available fields: %s", strings.Join(known, ", "))
		}
		out = show.AppendOnce(out, name)
	}
	return out, nil
}

// A Param is one argument of a tool, read from a field's tags: help, enum, min
// and max (of a number; of text max is the length in bytes), default, required,
// and pos for the place on the command line.
type Param struct {
	Name     string // as in JSON: "guest"
	Type     string // "string", "text", "integer", "boolean"
	Help     string
	Enum     []string
	Min, Max *int
	Default  string
	Required bool
	Pos      bool // may stand on the command line without its flag
	index    []int
	label    string // the name in error messages, if it differs
	anyKind  bool   // a guest's name must be marked as that, or it could mean a service
}

// Flag is the argument's name on the command line.
func (p Param) Flag() string { return strings.ReplaceAll(p.Name, "_", "-") }

// ArgumentName names an argument in an error message: as a flag on the command line, which is
// where results are uncut, and by its JSON name elsewhere.
func ArgumentName(env *session.Env, name string) string {
	if env.Uncut {
		return "--" + Param{Name: name}.Flag()
	}
	return name
}

// labelled returns the parameters with the names that the caller knows them by.
func labelled(env *session.Env, ps []Param) []Param {
	return show.Each(ps, func(p Param) Param {
		if !p.Pos {
			p.label = ArgumentName(env, p.Name)
		}
		return p
	})
}

// params reads the arguments of an input struct.
func params(t reflect.Type) []Param {
	var out []Param
	for _, f := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "" || f.Anonymous {
			continue
		}
		tag := f.Tag.Get
		p := Param{
			Name: name, Type: argumentType(f.Type), Help: tag("help"), Min: number(tag("min")), Max: number(tag("max")), Default: tag("default"),
			Required: tag("required") == "true", Pos: tag("pos") == "true", anyKind: tag("anyKind") == "true", index: f.Index,
		}
		if e := tag("enum"); e != "" {
			p.Enum = strings.Split(e, ",")
		}
		if p.Max == nil && (p.Type == "string" || p.Type == "text") && p.Enum == nil {
			p.Max = show.Ptr(200)
		}
		out = append(out, p)
	}
	return out
}

// A SearchText is an argument that may look like a secret, because it is never sent or shown.
type SearchText string

// argumentType returns the [Param.Type] of a field, or "" if an argument cannot have its Go type.
func argumentType(t reflect.Type) string {
	switch {
	case t == reflect.TypeFor[inventory.Text]():
		return "text"
	case t.Kind() == reflect.String:
		return "string"
	case t.Kind() == reflect.Int:
		return "integer"
	case t.Kind() == reflect.Bool, t == reflect.TypeFor[*bool]():
		return "boolean"
	}
	return ""
}

func number(s string) *int {
	n, err := strconv.Atoi(s)
	if err != nil {
		return nil
	}
	return &n
}

// decode fills in, a pointer to an input struct, from JSON arguments. It
// refuses unknown names, wrong types and values out of range, and names what
// was wanted.
func decode(ps []Param, raw json.RawMessage, in any) error {
	v := reflect.ValueOf(in).Elem()
	args := Arguments{}
	if s := bytes.TrimSpace(raw); len(s) > 0 && !bytes.Equal(s, []byte("null")) {
		if err := json.Unmarshal(s, &args); err != nil {
			return session.Errorf(show.InvalidArgument, "arguments must be one JSON object")
		}
	}
	if err := args.resolveAliases(ps); err != nil {
		return err
	}
	if err := args.normaliseSpellings(ps); err != nil {
		return err
	}
	for name := range args {
		if !hasParam(ps, name) {
			return session.Errorf(show.InvalidArgument, "unknown argument %s", show.Quote(name)).WithHint("known arguments: %s", strings.Join(names(ps), ", "))
		}
	}
	for _, p := range ps {
		arg, ok := args[p.Name]
		if !ok || bytes.Equal(bytes.TrimSpace(arg), []byte("null")) {
			if p.Required {
				choices := show.If(p.Enum != nil, ", which is one of "+strings.Join(p.Enum, ", "))
				return session.Errorf(show.InvalidArgument, "%s is required: %s%s", p.Name, p.Help, choices)
			}
			if p.Default == "" {
				continue
			}
			arg, _ = json.Marshal(p.Default)
		}
		if err := p.set(v.FieldByIndex(p.index), arg); err != nil {
			return err
		}
	}
	return nil
}

func names(ps []Param) []string {
	return slices.Sorted(slices.Values(show.Each(ps, func(p Param) string { return p.Name })))
}

func (p Param) set(f reflect.Value, arg json.RawMessage) error {
	bad := session.Errorf(show.InvalidArgument, "%s must be %s", cmp.Or(p.label, p.Name), p.want())
	word := bytes.Trim(arg, "\" \t\r\n") // some clients send "5" for 5, and a command line has only text
	switch p.Type {
	case "integer":
		n, ok := whole(word)
		if !ok || p.Min != nil && n < *p.Min || p.Max != nil && n > *p.Max {
			return bad
		}
		f.SetInt(int64(n))
	case "boolean":
		if json.Unmarshal(bytes.ToLower(word), f.Addr().Interface()) != nil {
			return bad
		}
	default:
		var s string
		if json.Unmarshal(arg, &s) != nil {
			n, ok := whole(arg)
			if p.Type != "text" || !ok {
				return bad
			}
			s = strconv.Itoa(n)
		}
		s = strings.TrimSpace(s)
		if p.Enum != nil {
			var known bool
			if s, known = p.enumValue(s); !known {
				return bad
			}
		}
		if p.Max != nil && len(s) > *p.Max || p.Required && s == "" {
			return bad
		}
		switch {
		case s == show.Clean(s):
		case s == show.Mask(s), strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsGraphic(r) }):
			return bad
		case f.Type() != reflect.TypeFor[SearchText]():
			return session.Errorf(show.InvalidArgument, "%s must not contain a password or token", cmp.Or(p.label, p.Name))
		}
		f.SetString(s)
	}
	return nil
}

// enumValue finds the enum value that text spells in any letter case. A guest type may be
// given by any of its usual names.
func (p Param) enumValue(text string) (string, bool) {
	if guestType, ok := userinput.Type(text); ok && slices.Contains(p.Enum, string(guestType)) {
		return string(guestType), true
	}
	for _, value := range p.Enum {
		if strings.EqualFold(value, text) {
			return value, true
		}
	}
	return "", false
}

// whole reads a JSON number without a fraction. Some clients send 102.0 for 102.
func whole(arg json.RawMessage) (int, bool) {
	var n int
	if json.Unmarshal(arg, &n) == nil {
		return n, true
	}
	var x float64
	if json.Unmarshal(arg, &x) != nil || x != math.Trunc(x) || math.Abs(x) > 1<<53 {
		return 0, false
	}
	return int(x), true
}

// want says in words which values p takes.
func (p Param) want() string {
	switch {
	case p.Enum != nil:
		return "one of " + strings.Join(p.Enum, ", ")
	case p.Type == "integer" && p.Min != nil && p.Max != nil:
		return fmt.Sprintf("a whole number from %d to %d", *p.Min, *p.Max)
	case p.Type == "integer":
		return "a whole number"
	case p.Type == "boolean":
		return "true or false"
	case p.Required:
		return fmt.Sprintf("text of 1 to %d printable characters: %s", *p.Max, p.Help)
	}
	return fmt.Sprintf("text of at most %d printable characters: %s", *p.Max, p.Help)
}

// everywhere are the arguments that the server's instructions explain once for
// all tools: clients pay for each word in each tool's schema.
var everywhere = []string{"profile", "detail", "limit", "offset", "fields"}

// Schema renders the arguments as the JSON Schema that MCP clients are given.
// decode enforces more than it says, and names every argument when one is
// unknown.
func (t Tool) Schema() map[string]any {
	props := map[string]any{}
	required := []string{}
	for _, p := range t.Params {
		props[p.Name] = p.Schema()
		if p.Required {
			required = append(required, p.Name)
		}
	}
	out := map[string]any{"type": "object", "properties": props}
	if len(required) > 0 {
		out["required"] = required
	}
	return out
}

// Schema is the argument's part of it.
func (p Param) Schema() map[string]any {
	s := map[string]any{"type": p.Type}
	if p.Type == "text" {
		s["type"] = []string{"string", "integer"}
	}
	if p.Enum != nil {
		s = map[string]any{"enum": p.Enum} // the words say the type
	}
	if p.Name == "limit" && p.Min != nil && p.Max != nil {
		s["minimum"] = *p.Min
		s["maximum"] = *p.Max
	}
	if slices.Contains(everywhere, p.Name) {
		return s
	}
	s["description"] = p.Help
	if p.Type == "integer" {
		if p.Min != nil {
			s["minimum"] = *p.Min
		}
		if p.Max != nil {
			s["maximum"] = *p.Max
		}
		if p.Default != "" {
			s["default"] = json.RawMessage(p.Default)
		}
	}
	return s
}

// ProfileArgument decodes a call's arguments as far as is needed to find its profile.
func ProfileArgument(raw json.RawMessage) (args Arguments, profile string, err error) {
	if strings.TrimSpace(string(raw)) != "" && json.Unmarshal(raw, &args) != nil {
		return nil, "", session.Errorf(show.InvalidArgument, "arguments must be one JSON object")
	}
	if args == nil {
		args = Arguments{}
	}
	alone, _ := json.Marshal(Arguments{"profile": args["profile"]})
	var in Common
	err = decode(params(reflect.TypeFor[Common]()), alone, &in)
	return args, in.Profile, err
}

// MostRowsPerPage is the highest limit that a caller can give. A higher one means that none was given.
const MostRowsPerPage = 500

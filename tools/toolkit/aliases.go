package toolkit

import (
	"encoding/json"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// Arguments are the raw arguments of one call, by name.
type Arguments map[string]json.RawMessage

// Text returns an argument that is a string or a whole number.
func (args Arguments) Text(name string) (string, bool) {
	var text string
	if json.Unmarshal(args[name], &text) == nil {
		return strings.TrimSpace(text), true
	}
	if number, ok := whole(args[name]); ok {
		return strconv.Itoa(number), true
	}
	return "", false
}

// SetText sets an argument to a string.
func (args Arguments) SetText(name, text string) {
	args[name], _ = json.Marshal(text) // a string always encodes
}

// An alias is another name for an argument. These are the names that proxmox-mcp uses and
// that models tend to guess. They are accepted but not listed.
type alias struct {
	name, target string
	qualifies    bool // it describes the guest in target instead of replacing it
}

// aliases lists the preferred target of each name first.
var aliases = []alias{
	{name: "vmid", target: "guest"},
	{name: "vmid", target: "subject"},
	{name: "guest", target: "subject"},
	{name: "ip", target: "address"},
	{name: "until", target: "before"},
	{name: "guest_type", target: "guest", qualifies: true},
	{name: "guest_type", target: "type"},
	{name: "node", target: "guest", qualifies: true},
	{name: "node", target: "subject", qualifies: true},
}

func hasParam(ps []Param, name string) bool {
	return slices.ContainsFunc(ps, func(p Param) bool { return p.Name == name })
}

// aliasesOf returns the aliases that apply to a tool with these parameters.
func aliasesOf(ps []Param) []alias {
	var active []alias
	for _, a := range aliases {
		taken := hasParam(ps, a.name) || slices.ContainsFunc(active, func(b alias) bool { return b.name == a.name })
		if !taken && hasParam(ps, a.target) {
			active = append(active, a)
		}
	}
	return active
}

// Aliases names the unlisted arguments that the tool accepts in addition to its Params.
func (t Tool) Aliases() []string {
	return show.Each(aliasesOf(t.Params), func(a alias) string { return a.name })
}

// resolveAliases rewrites aliases to the tool's own arguments.
func (args Arguments) resolveAliases(ps []Param) error {
	active := aliasesOf(ps)
	if vmid, _ := args.Text("vmid"); vmid != "" && hasParam(ps, "guest") && hasParam(ps, "node") {
		// Beside vmid, node says where the guest is, even if the tool has a node filter.
		active = append(active, alias{name: "node", target: "guest", qualifies: true})
	}
	for _, a := range active {
		if _, given := args[a.name]; !given {
			continue
		}
		value, ok := args.Text(a.name)
		if !ok {
			return session.Errorf(show.InvalidArgument, "%s must be text or a whole number", a.name)
		}
		delete(args, a.name)
		if value == "" || a.name == "guest_type" && strings.EqualFold(value, "all") {
			continue
		}
		current, _ := args.Text(a.target)
		merged, err := a.merge(current, value)
		if err != nil {
			return err
		}
		if !a.qualifies && slices.ContainsFunc(ps, func(p Param) bool { return p.Name == a.target && p.anyKind }) {
			merged = onlyGuest(merged)
		}
		args.SetText(a.target, merged)
	}
	return nil
}

// onlyGuest puts guest/ before a bare name or VMID.
func onlyGuest(name string) string {
	if ref, _ := userinput.Guest(name); session.Digits(name) || ref.VMID == 0 && ref.Name == name {
		return "guest/" + name
	}
	return name
}

// merge combines the value of an alias with the current value of its target, in a spelling
// that [userinput.Guest] reads.
func (a alias) merge(current, value string) (string, error) {
	switch {
	case !a.qualifies && current != "" && current != value:
		return "", session.Errorf(show.InvalidArgument, "give either %s or %s, not both", a.target, a.name)
	case !a.qualifies:
		return value, nil
	case current == "" && a.target == "subject":
		cluster, node := path.Split(value)
		return strings.TrimSuffix(cluster, "node/") + "node/" + node, nil
	case current == "":
		return "", session.Errorf(show.InvalidArgument, "%s needs guest or vmid", a.name)
	case a.name == "node":
		return current + " on " + value, nil
	}
	guestType, ok := userinput.Type(value)
	if !ok {
		return "", session.Errorf(show.InvalidArgument, "guest_type must be lxc or qemu")
	}
	if !session.Digits(current) {
		return current, nil // only a bare VMID takes a type
	}
	return string(guestType) + "/" + current, nil
}

// normaliseSpellings converts the spellings that userinput accepts for ports, hours and
// finding codes. A value that it cannot read is left for the parameter's own check.
func (args Arguments) normaliseSpellings(ps []Param) error {
	if code, ok := args.Text("code"); ok {
		args.SetText("code", strings.ToUpper(code))
	}
	hours, _ := args.Text("hours")
	if length, err := userinput.Duration(hours); err == nil {
		args.SetText("hours", strconv.Itoa(int((length+time.Hour-1)/time.Hour)))
	}
	text, _ := args.Text("port")
	port, err := userinput.Port(text)
	if err != nil {
		return nil
	}
	args.SetText("port", strconv.Itoa(port.Number))
	if port.Protocol == "" || !hasParam(ps, "protocol") {
		return nil
	}
	if protocol, _ := args.Text("protocol"); protocol != "" && !strings.EqualFold(protocol, port.Protocol) {
		return session.Errorf(show.InvalidArgument, "port %s contradicts protocol %s", show.Quote(text), show.Quote(protocol))
	}
	args.SetText("protocol", port.Protocol)
	return nil
}

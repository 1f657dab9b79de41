package judge

import (
	"cmp"
	"regexp"
	"strings"

	"pvelens/tools/model/dataloss"
	"pvelens/tools/show"
)

const findingPlaceholder = "{finding}"

// genericValues lists the placeholders that a rule's default remedy may use, with the text
// that documentation shows for each.
var genericValues = map[string]string{
	"{node}":           "NODE",                  // the subject's node or host
	"{vmid}":           "VMID",                  // the subject's guest
	"{sid}":            "ct:VMID",               // its HA resource ID
	"{disks-tab}":      "Resources or Hardware", // where the web interface lists its disks
	"{network-tab}":    "Network or Hardware",   // and its network devices
	"{name}":           "NAME",                  // the subject's disk, storage, pool, project or job
	"{key}":            "ITEM",                  // the finding's key
	findingPlaceholder: "CODE:NAME",             // the finding as an argument of `pvelens accept`
}

var placeholderPattern = regexp.MustCompile(`\{[a-z-]+\}`)

// placeholdersFor returns the placeholder values of a finding. Unknown ones are empty.
func placeholdersFor(f *Finding, at location) map[string]string {
	values := map[string]string{
		"{node}": at.host,
		"{vmid}": at.vmid,
		"{name}": cmp.Or(at.Part, at.Name),
		"{key}":  f.Key,
	}
	if f.Code != "" {
		values[findingPlaceholder] = f.selector()
	}
	switch at.guestType {
	case "lxc":
		values["{sid}"] = "ct:" + at.vmid
		values["{disks-tab}"] = "Resources"
		values["{network-tab}"] = "Network"
	case "qemu":
		values["{sid}"] = "vm:" + at.vmid
		values["{disks-tab}"] = "Hardware"
		values["{network-tab}"] = "Hardware"
	}
	return values
}

// selector is part of a sentence, where quotes would not survive masking and wrapping.
func (f *Finding) selector() string {
	selector := f.Code + ":" + f.Subject
	if needsQuotes(selector) || show.Altered(selector) {
		return f.Code + ":NAME"
	}
	return selector
}

func expand(template Remedy, values map[string]string) Remedy {
	r := Remedy{
		Advice:       expandText(template.Advice, values),
		Precondition: expandText(template.Precondition, values),
		replaces:     template.replaces,
		howTo:        template.howTo,
	}
	for _, c := range template.Commands {
		c.Argv = show.Each(c.Argv, func(arg string) string { return expandArgument(arg, values) })
		r.Commands = append(r.Commands, c)
	}
	return r
}

func expandText(text string, values map[string]string) string {
	if !strings.Contains(text, "{") {
		return text
	}
	return placeholderPattern.ReplaceAllStringFunc(text, func(name string) string {
		if name == findingPlaceholder { // which needs no quotes
			return cmp.Or(values[name], genericValues[name])
		}
		return cmp.Or(show.ID(values[name]), genericValues[name], name)
	})
}

// expandArgument returns "" if a value is unknown or unsafe, which withholds the command.
func expandArgument(arg string, values map[string]string) string {
	complete := true
	arg = placeholderPattern.ReplaceAllStringFunc(arg, func(name string) string {
		value := operand(values[name])
		if value == "" {
			complete = false
		}
		return value
	})
	if !complete {
		return ""
	}
	return arg
}

// GenericRemedy returns the rule's default remedy for documentation, with words such as NODE
// and VMID in place of real names. Guest commands are shown for a container.
func (r Rule) GenericRemedy() *Remedy { return r.genericRemedy(Judge{}) }

// FixWith is Fix for a reader who has tools. See [Judge.ToolCall].
func (r Rule) FixWith(toolCall func(argv []string) string) string {
	return cmp.Or(r.genericRemedy(Judge{ToolCall: toolCall}).String(), r.Fix)
}

func (r Rule) genericRemedy(j Judge) *Remedy {
	if r.Remedy == nil {
		return nil
	}
	var values map[string]string
	if r.containerOnly {
		values = placeholdersFor(&Finding{}, location{vmid: "VMID", guestType: "lxc"})
	}
	remedy := expand(*r.Remedy, values)
	remedy.Commands = expand(*r.Remedy, genericValues).Commands
	if remedy.replaces {
		remedy.Advice += " " + dataloss.GeneralCaution
	}
	at := location{host: "NODE", vmid: "VMID", guestType: "lxc"}
	if r.vmOnly {
		at.guestType = "qemu"
	}
	return j.resolveAt(at, remedy)
}

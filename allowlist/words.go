package allowlist

import (
	"slices"
	"strings"
)

type lines []string

// The words of the table that templates.go holds as lists.
var (
	keysPattern           = pattern(guestKeys)
	configKeysPattern     = pattern(clusterKeys)
	corosyncPattern       = pattern(corosyncKeys)
	psTemplate            = template(dockerList...)
	podmanPsTemplate      = template(podmanList...)
	inspectTemplate       = template(dockerContainer...)
	podmanInspectTemplate = template(podmanContainer...)
	versionTemplate       = template(dockerVersions)

	dockerOverviewTemplate = strings.Join(dockerOverview, "")
	dockerSettingsTemplate = strings.NewReplacer(
		"KEYS", quoted(dockerShownKeys), "OPTIONS", quoted(dockerShownOptions),
	).Replace(strings.Join(dockerSettings, ""))
	// find would replace {} with a path.
	bundledSettingsTemplate = strings.ReplaceAll(dockerSettingsTemplate, "{}", "{ }")
)

// quoted turns the words of a list into the string constants of a template.
func quoted(list lines) string {
	return `"` + strings.ReplaceAll(strings.Join(list, " "), " ", `" "`) + `"`
}

func pattern(lists ...lines) string  { return join("|", "(", ")", lists) }
func template(lists ...lines) string { return join(",", "{", "}", lists) }

// join puts sep between two lines, save after an opening and before a closing bracket.
func join(sep, open, end string, lists []lines) string {
	var b strings.Builder
	opened := true
	for _, line := range slices.Concat(lists...) {
		if !opened && !strings.HasPrefix(line, end) {
			b.WriteString(sep)
		}
		b.WriteString(line)
		opened = strings.HasSuffix(line, open)
	}
	return b.String()
}

// journalGrep holds the --grep option of each journal command, by the command's ID.
var journalGrep = func() map[string]string {
	byCommand := map[string][]Signature{"journal-events": signatures}
	for _, s := range Signatures() {
		byCommand[s.Command] = append(byCommand[s.Command], s)
		if slices.Contains(guestKernelEvents, s.Kind) {
			byCommand["qemu-kernel-log"] = append(byCommand["qemu-kernel-log"], s)
		}
	}
	options := map[string]string{}
	for id, list := range byCommand {
		var patterns []string
		for _, s := range list {
			patterns = append(patterns, unnamed.Replace(s.Pattern))
		}
		start := "--grep=^("
		if id == "journal-events" {
			start = "--grep=(?n)^(" // no group captures, or PCRE would copy them all for each branch
		}
		options[id] = start + strings.Join(patterns, "|") + ")"
	}
	return options
}()

// unnamed removes the names of groups, because PCRE rejects duplicates.
var unnamed = strings.NewReplacer("?P<name>", "", "?P<info>", "")

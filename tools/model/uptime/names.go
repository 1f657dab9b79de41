package uptime

import (
	"cmp"
	"strings"

	"pvelens/tools/show"
)

// Names holds, by URL, what people call the sites that have only an address. A name is for display and
// for what users type. The URL alone identifies a site.
type Names map[string]string

// With returns the names with one more, unless that is "". n may be nil.
func (n Names) With(url, name string) Names {
	if name == "" {
		return n
	}
	if n == nil {
		n = Names{}
	}
	n[url] = name
	return n
}

// Heading is the shortest text that tells a site from the others.
func (n Names) Heading(url string) string { return cmp.Or(n[url], LabelOf(url)) }

// Title names the sites of a message. Listed devices count only if no site is down with them.
func (n Names) Title(urls []string) (title string, isPlural bool) {
	websites := show.Only(urls, func(url string) bool { return strings.HasPrefix(url, "http") && !strings.Contains(url, "#") })
	if len(websites) > 0 {
		urls = websites
	}
	if len(urls) == 1 {
		return n.Heading(urls[0]), false
	}
	return n.Heading(urls[0]) + " and " + show.Many(len(urls)-1, "other site"), true
}

// Label names a site in a sentence, such as "wiki.example.com" or "Jellyfin (192.168.1.5:8096)".
func (n Names) Label(url string) string { return labelWith(n[url], url) }

func labelWith(name, url string) string {
	if name == "" {
		return LabelOf(url)
	}
	return name + " (" + LabelOf(url) + ")"
}

// List names sites as the subject of a sentence.
func (n Names) List(urls []string) string {
	const most = 8
	labels := show.Each(urls, n.Label)
	if len(labels) > 1 && len(labels) <= most {
		return show.JoinWithAnd(labels)
	}
	return show.Few(labels)
}

var separators = strings.NewReplacer(" ", "", "-", "", "_", "")

// FoldName leaves out case and separators, so that home-assistant means Home Assistant.
func FoldName(name string) string { return separators.Replace(strings.ToLower(name)) }

// IsCalled reports whether a typed text is the name of a site, with or without its address.
func IsCalled(name, url, text string) bool {
	return name != "" && (FoldName(text) == FoldName(name) || FoldName(text) == FoldName(labelWith(name, url)))
}

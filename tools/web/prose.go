package web

import (
	"html/template"
	"regexp"
	"strings"

	"pvelens/tools/show"
)

var fullDate = regexp.MustCompile(`\b\d{4}-\d\d-\d\d( \d\d:\d\d)?\b`)

// prose escapes sentences, marks their commands as code, and keeps each date on one line.
func prose(text string) template.HTML {
	var html strings.Builder
	for span, isCode := range show.Spans(text) {
		if escaped := template.HTMLEscapeString(span); isCode {
			html.WriteString("<code>" + escaped + "</code>")
		} else {
			html.WriteString(fullDate.ReplaceAllString(escaped, "<time>$0</time>"))
		}
	}
	return template.HTML(html.String())
}

// breakable escapes a host name, and lets a narrow screen break it before a dot.
func breakable(name string) template.HTML {
	return template.HTML(strings.ReplaceAll(template.HTMLEscapeString(name), ".", "<wbr>."))
}

// Prose is [prose] with times in the page's zone.
func (v *view) Prose(text string) template.HTML {
	return prose(show.Terminal{Zone: v.At.Location()}.LocalOn(v.At, text))
}

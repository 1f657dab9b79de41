package pveconfig

import (
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/internal/model/settings"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// An aptSource is an entry or a stanza, with what APT makes of it.
type aptSource struct {
	settings.Values
	path string
	line int
	// skipped says why APT passes over its text, and fault why APT would otherwise reject it.
	skipped, fault string
}

func (s aptSource) breaksAPT() bool {
	return s.fault != "" && s.skipped == "" && parse.AptReads(s.path)
}

func (s aptSource) isSwitchedOff() bool {
	return slices.Contains([]string{"no", "false", "0", "off", "disable", "without"}, strings.ToLower(s.Get("enabled")))
}

// findFault applies the tests of APT 2.6 in its order. A withheld value passes.
func (s aptSource) findFault() string {
	isUnknownType := func(name string) bool { return name != "deb" && name != "deb-src" }
	switch {
	case !s.Has("types"):
		return "it lacks Types"
	case slices.ContainsFunc(strings.Fields(s.Get("types")), isUnknownType):
		return "its type is neither deb nor deb-src"
	case s.isSwitchedOff():
		return ""
	case !s.Has("uris"):
		return "it lacks URIs"
	case !s.Has("suites"):
		return "it lacks Suites"
	}
	for suite := range strings.FieldsSeq(s.Get("suites")) {
		switch isPath := strings.HasSuffix(suite, "/"); {
		case isPath && s.Get("components") != "":
			return "a suite that ends in / takes no components"
		case !isPath && !s.Has("components"):
			return "it lacks components"
		}
	}
	return ""
}

func (s aptSource) section(areAllRejected bool) settings.Section {
	r := settings.Section{Kind: "APT source", ID: s.path + ":" + strconv.Itoa(s.line)}
	switch {
	case s.skipped != "":
		r.Add("enabled", "no ("+s.skipped+")")
	case !parse.AptReads(s.path):
		r.Add("enabled", "no (APT skips a file with this name or in this directory)")
	case s.breaksAPT():
		r.Add("enabled", "no (malformed)")
		r.Add("malformed", s.fault)
	case s.isSwitchedOff():
		r.Add("enabled", "no")
	case areAllRejected:
		r.Add("enabled", "yes, but unusable while another entry is malformed")
	default:
		r.Add("enabled", "yes")
	}
	s.Settings = show.Only(s.Settings, func(setting settings.Setting) bool { return setting.Key != "enabled" })
	r.Append("", s.Values)
	return r
}

// Rejection says that APT rejects the repositories of one node and why, or is "".
func Rejection(node string, repositories []settings.Section) string {
	i := slices.IndexFunc(repositories, func(r settings.Section) bool { return r.Get("malformed") != "" })
	if i < 0 {
		return ""
	}
	return "APT on " + show.ID(node) + " rejects all sources, because " + show.ID(repositories[i].ID) + " is malformed"
}

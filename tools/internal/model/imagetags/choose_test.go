package imagetags

import (
	"cmp"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
)

const unknown = "unknown"

// listingOf gives the tags of a group one digest, and every other tag its own.
func listingOf(tags []string, groups [][]string) Listing {
	return Listing{Tags: tags, Digest: func(tag string) string {
		for _, group := range groups {
			if slices.Contains(group, tag) {
				return group[0]
			}
		}
		if slices.Contains(tags, tag) {
			return tag
		}
		return ""
	}}
}

// parseListing reads tags, of which those joined by = name one image.
func parseListing(text string) Listing {
	var groups [][]string
	for group := range strings.FieldsSeq(text) {
		groups = append(groups, strings.Split(group, "="))
	}
	return listingOf(slices.Concat(groups...), groups)
}

// labels returns the newest tag of the running major and of all, as the cases state them.
func labels(running string, v Verdict) [2]string {
	if v.Floating || v.Reason != "" {
		return [2]string{cmp.Or(v.SameMajor, unknown), cmp.Or(v.NewMajor, unknown)}
	}
	return [2]string{cmp.Or(v.SameMajor, running), cmp.Or(v.NewMajor, v.SameMajor, running)}
}

func linesOf(t *testing.T, path string) []string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

// The cases are model-labelled; each names the sources of its tags.
func TestKnownTraps(t *testing.T) {
	for _, line := range linesOf(t, "testdata/cases.jsonl") {
		var c struct {
			Image, Running, Newest string
			Tags                   []string
			SameMajor              string     `json:"same_major"`
			SameDigest             [][]string `json:"same_digest"`
		}
		if err := json.Unmarshal([]byte(line), &c); err != nil {
			t.Fatal(err)
		}
		verdict := Choose(c.Running, listingOf(c.Tags, c.SameDigest))
		if want := [2]string{c.SameMajor, c.Newest}; labels(c.Running, verdict) != want {
			t.Errorf("%s:%s: got %+v, want %q", c.Image, c.Running, verdict, want)
		}
	}
}

func TestFurtherFamilies(t *testing.T) {
	for _, line := range linesOf(t, "testdata/families.txt") {
		if strings.HasPrefix(line, "#") {
			continue
		}
		head, tags, _ := strings.Cut(line, "|")
		fields := strings.Fields(head)
		running := fields[1]
		if !slices.Contains(parseListing(tags).Tags, running) {
			tags += " " + running
		}
		if verdict := Choose(running, parseListing(tags)); labels(running, verdict) != [2]string(fields[2:]) {
			t.Errorf("%s: got %q (%s)", head, labels(running, verdict), verdict.Reason)
		}
	}
}

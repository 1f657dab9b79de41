package imagetags

import (
	"cmp"
	"encoding/json"
	"math/rand/v2"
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

func TestAnyListGivesListedTagsInAnyOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(choices string) string {
		all := strings.Split(choices, " ")
		return all[random.IntN(len(all))]
	}
	suggestions := 0
	for range 300 {
		tags := []string{"latest"}
		for range 40 {
			tags = append(tags, pick("   v a-")+pick("0 1 2 3 20 2025 250101 20250101 2025010112 2025-01-01 99999999999999999999_")+
				pick(" .1 .2 .1.0 .2.300")+pick("    -alpine -rc1 -r2 -ls9 -abcdef1 \x1b[2J"))
		}
		running, listing := tags[1], listingOf(tags, [][]string{{"latest", tags[2]}})
		verdict := Choose(running, listing)
		for _, tag := range strings.Fields(verdict.SameMajor + " " + verdict.NewMajor) {
			suggestions++
			if tag == running || !slices.Contains(tags, tag) || strings.Contains(tag, "-rc") || strings.Contains(tag, "\x1b") ||
				strings.HasSuffix(tag, "-alpine") != strings.HasSuffix(running, "-alpine") {
				t.Errorf("%q is suggested for %q among %q", tag, running, tags)
			}
		}
		if slices.Reverse(tags); Choose(running, listing) != verdict {
			t.Errorf("the verdict on %q depends on the order of %q", running, tags)
		}
	}
	if suggestions == 0 {
		t.Error("nothing was suggested")
	}
}

func TestPatchesAndFrozenTags(t *testing.T) {
	oneBuild := Verdict{Floating: true, Reason: OneBuild}
	for tags, want := range map[string]Verdict{ // the first is running
		"8.0.36 8.0.40 8.0.44 8.4.7=latest":                       {SameMajor: "8.4.7", Patch: "8.0.44"},
		"17-3.4 17-3.5 17-3.10=latest 17-3.11-alpine 17-4.0beta1": {LaterSuffix: "17-3.10"},
		"17-3.5=latest 17-3.6":                                    {},
		"17-3.5 17-3.5.2 16-3.6":                                  {},
		"2-pg16 2-pg17":                                           {},
		"sha-1a2b3c4 latest":                                      oneBuild,
		"main-1a2b3c4-cuda":                                       oneBuild,
		"1234567 latest":                                          oneBuild,
		"sha-1a2b3c4=latest":                                      {Floating: true},
		"edge latest":                                             {Floating: true},
	} {
		if l := parseListing(tags); Choose(l.Tags[0], l) != want {
			t.Errorf("%s: got %+v, want %+v", tags, Choose(l.Tags[0], l), want)
		}
	}
}

func TestAPlainNumberAloneIsNoRelease(t *testing.T) {
	for tags, want := range map[string]Verdict{ // the first is running, and latest names no version
		"2.6.0 2.7.0 2.8.0 latest":                                          {SameMajor: "2.8.0"},
		"2.6.0 2.7.0=2 2.8.0 latest":                                        {SameMajor: "2.7.0", Reason: Ambiguous},
		"2.7.0=v2 2.8.0":                                                    {Reason: Ambiguous},
		"2.6.0 2.7.0 2.8.0=2":                                               {SameMajor: "2.8.0"},
		"2.6.0=2 2.7.0 2.8.0 2.9.0":                                         {SameMajor: "2.9.0"},
		"2.6.0 2.7.0 2.8.0=beta 3.0.0":                                      {Reason: Ambiguous},
		"2.7.0-alpine 2.8.0-alpine 2.8.0=next":                              {Reason: Ambiguous},
		"2.7.0-alpine 2.8.0-alpine=beta-alpine":                             {Reason: Ambiguous},
		"2.6.0-alpine 2.7.0-alpine=stable-alpine 2.8.0-alpine":              {SameMajor: "2.7.0-alpine"},
		"2.7.0-alpine=latest-alpine 2.8.0-alpine 2.7.0 2.8.0":               {},
		"2.7.0-alpine=stable-alpine 2.8.0-alpine 2.8.0=latest 2.7.0=stable": {SameMajor: "2.8.0-alpine"},
	} {
		if l := parseListing(tags); Choose(l.Tags[0], l) != want {
			t.Errorf("%s: got %+v, want %+v", tags, Choose(l.Tags[0], l), want)
		}
	}
}

func TestACutListNeedsEvidence(t *testing.T) {
	for tags, want := range map[string]Verdict{ // the first is running
		"v3-cuda=release-cuda release":    {},
		"v3-cuda v3=release":              {Reason: ListCut},
		"v2.3.0 v2.7.0 release":           {Reason: ListCut},
		"v2.3.0 v2.7.0=v2 v2.8.0 release": {SameMajor: "v2.7.0", Reason: ListCut},
		"2.0.0 1.9.0=latest":              {Reason: ListCut},
		"1.0.0=latest 1.1.0 1.2.0 1.3.0":  {Reason: ListCut},
	} {
		l := parseListing(tags)
		if l.Cut = true; Choose(l.Tags[0], l) != want {
			t.Errorf("%s: got %+v, want %+v", tags, Choose(l.Tags[0], l), want)
		}
	}
}

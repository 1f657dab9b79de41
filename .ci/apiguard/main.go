// Apiguard guards what other modules can use: every exported name and member, with its type and
// tag, also behind an alias. Run it in the root of the repository.
//
//	go run ./.ci/apiguard        fails if something of the last release was removed or changed, or
//	                             unless api-additions.txt lists exactly the new names
//	go run ./.ci/apiguard all    the same, and compares the earlier releases too
//	go run ./.ci/apiguard new    prints the names that the last release lacks
//	go run ./.ci/apiguard list   prints the listing, which a pure move leaves as it is
//
// A release's folder in fixtures/releases may list accepted breaks in api-differences.txt.
package main

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const (
	releasesDir   = "fixtures/releases/"
	additionsFile = releasesDir + "api-additions.txt"
)

// An api is a tree's listing for each system.
type api map[system]listing

func main() {
	if err := run(os.Stdout, strings.Join(os.Args[1:], " ")); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(w io.Writer, mode string) error {
	if !slices.Contains([]string{"", "all", "new", "list"}, mode) {
		return errors.New("usage: go run ./.ci/apiguard [all | new | list]")
	}
	releases, err := lines(releasesDir + "releases.txt")
	if err != nil || len(releases) == 0 {
		return errors.Join(errors.New("found no release in "+releasesDir+"releases.txt"), err)
	}
	last := releases[len(releases)-1]
	if mode != "all" {
		releases = []string{last}
	}
	tree, err := load(".")
	if err != nil {
		return err
	}
	var failures []error
	fail := func(found []string, format string, args ...any) {
		if len(found) > 0 {
			failures = append(failures, fmt.Errorf("%s:\n%s", fmt.Sprintf(format, args...), strings.Join(found, "\n")))
		}
	}
	for _, release := range releases {
		d := shallow
		if release == last {
			d = full
		}
		old, err := released(release, d)
		if err != nil {
			return err
		}
		now := describe(tree, old, full)
		added := without(now.names(), old.names())
		if printed, ok := map[string][]string{"new": added, "list": now.lines()}[mode]; ok {
			_, err := fmt.Fprintln(w, strings.Join(printed, "\n"))
			return err
		}
		known, err := lines(releasesDir + release + "/api-differences.txt")
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		fail(breaks(old, now, known), "Incompatible with %s", release)
		if release == last {
			listed, err := lines(additionsFile)
			if err != nil {
				return err
			}
			for i, line := range listed {
				listed[i] = strings.Fields(line)[0]
			}
			fail(without(added, listed), "New since %s. Unexport them, move them to tools/internal, or list them in %s", last, additionsFile)
			fail(without(listed, added), "Released, gone or listed twice. Remove them from %s", additionsFile)
		}
	}
	if failures == nil {
		fmt.Fprintf(w, "The Go API is compatible with %s, and every new name is listed.\n", strings.Join(releases, ", "))
	}
	return errors.Join(failures...)
}

func describe(tree map[system]module, release api, d depth) api {
	a := api{}
	for s, m := range tree {
		a[s] = list(m, release[s], d)
	}
	return a
}

// released returns the API of a commit. It is read once for each build of this program.
func released(release string, d depth) (api, error) {
	commit, err := output(".", "git", "rev-parse", "--verify", release+"^{commit}")
	if err != nil {
		return nil, err
	}
	self, err1 := os.Executable()
	program, err2 := os.ReadFile(self)
	cache, err3 := os.UserCacheDir()
	cache = filepath.Join(cache, "pvelens-api", fmt.Sprintf("%x-%s.json", sha256.Sum256(append(program, commit...)), d))
	if err := errors.Join(err1, err2, err3); err != nil {
		return nil, err
	}
	var a api
	if data, err := os.ReadFile(cache); err == nil && json.Unmarshal(data, &a) == nil {
		return a, nil
	}
	dir, err := os.MkdirTemp("", "apiguard")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if _, err := output(".", "bash", "-o", "pipefail", "-c", `git archive "$0" | tar -xC "$1"`, release, dir); err != nil {
		return nil, err
	}
	tree, err := load(dir)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", release, err)
	}
	a = describe(tree, nil, d)
	data, err := json.Marshal(a)
	return a, errors.Join(err, os.MkdirAll(filepath.Dir(cache), 0o755), os.WriteFile(cache, data, 0o644))
}

// breaks returns the names and facts that were lost, apart from the known ones. Those are written
// as ./PACKAGE.Name, ./PACKAGE.(*Type).Method or "package pvelens/PACKAGE". A field's name followed
// by " tag" excuses only its tag.
func breaks(old, now api, known []string) []string {
	excused := map[string]bool{}
	for _, line := range known {
		excused[strings.NewReplacer("./", "", "(*", "", ")", "", "package pvelens/", "").Replace(line)] = true
	}
	var found []string
	for s, listing := range old {
		for name, facts := range listing {
			pkg, _, _ := strings.Cut(name, ".")
			owner := name[:strings.LastIndexAny(name, ".#")]
			lost := without(facts, now[s][name])
			if excused[name+" tag"] {
				lost = slices.DeleteFunc(lost, func(fact string) bool { return strings.HasPrefix(fact, "tag ") })
			}
			switch {
			case len(lost) == 0 || excused[name] || excused[pkg]:
			case now[s][name] != nil:
				found = append(found, fmt.Sprintf("%s: lost %q; is now %q", name, strings.Join(lost, "; "), strings.Join(now[s][name], "; ")))
			case owner == pkg || now[s][owner] != nil:
				found = append(found, name+": removed")
			}
		}
	}
	return sorted(found)
}

func (a api) names() []string {
	var names []string
	for _, listing := range a {
		names = slices.AppendSeq(names, maps.Keys(listing))
	}
	return sorted(names)
}

// lines returns a line for each name. It names the systems unless all have that line.
func (a api) lines() []string {
	where := map[string][]system{}
	for _, s := range systems {
		for name, facts := range a[s] {
			line := name + "  " + strings.Join(facts, "; ")
			where[line] = append(where[line], s)
		}
	}
	var all []string
	for line, on := range where {
		if len(on) < len(systems) {
			line += fmt.Sprint("; only on ", on)
		}
		all = append(all, line)
	}
	return sorted(all)
}

func sorted(items []string) []string {
	slices.Sort(items)
	return slices.Compact(items)
}

// without returns the items that remain when each of others has cancelled one.
func without(items, others []string) (rest []string) {
	count := map[string]int{}
	for _, other := range others {
		count[other]++
	}
	for _, item := range items {
		if count[item]--; count[item] < 0 {
			rest = append(rest, item)
		}
	}
	return rest
}

// lines returns the lines of a file that are neither empty nor comments.
func lines(file string) ([]string, error) {
	text, err := os.ReadFile(file)
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool {
		return strings.TrimSpace(line) == "" || line[0] == '#'
	}), err
}

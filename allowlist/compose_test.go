package allowlist

import (
	"slices"
	"strings"
	"testing"
)

func isComposeCommand(f Form) bool {
	return slices.ContainsFunc(composeCommands, func(c Form) bool { return c.ID == f.ID })
}

// The three lists of filters differ only in how they start grep.
func TestComposeVariantsFilterAlike(t *testing.T) {
	filters := func(rules argv) (calls []string) {
		for i, word := range rules {
			if word != "grep" {
				continue
			}
			call := rules[i+1 : i+slices.Index(rules[i:], "{}")]
			call = slices.DeleteFunc(slices.Clone(call), func(word string) bool {
				return word == "./" || word == "--devices=skip" || strings.HasPrefix(word, "--include=") || strings.HasPrefix(word, "--exclude")
			})
			call[0] = strings.Replace(call[0], "-r", "-", 1)
			calls = append(calls, strings.Join(call, " "))
		}
		return slices.Sorted(slices.Values(calls))
	}
	if want := filters(guestFilters); len(want) != 8 || !slices.Equal(filters(hostFilters), want) || !slices.Equal(filters(busyBoxFilters), want) {
		t.Error("the variants have different filters")
	}
}

func TestComposeSearchAsksDockerOnlyIfItIsActive(t *testing.T) {
	c, err := innermost(ByID("qemu-compose-files").Argv)
	if err != nil {
		t.Fatal(err)
	}
	calls := 0
	for _, rule := range rulesOf(c) {
		for _, action := range rule {
			if !slices.Contains(action.command, "docker") {
				continue
			}
			calls++
			if first := rule[0]; first.isNegated || first.name != "-path" || first.value != dockerIsActive {
				t.Errorf("%q runs without the test that Docker is active", action.command)
			}
		}
	}
	if calls != 3 {
		t.Errorf("found %d calls of Docker, want 3", calls)
	}
}

func TestOnlyComposeFiltersGetFilesFromTheRoot(t *testing.T) {
	words := ByID("lxc-compose-files").Argv
	words[slices.Index(words, composeFilterBy2)] = "."
	if _, err := unwrap(words); err == nil {
		t.Error("the table lets another pattern read what a search of the root finds")
	}
}

func TestComposeFiltersLimitMemoryAndSkipDevices(t *testing.T) {
	for _, rules := range []argv{guestFilters, hostFilters} {
		for i, word := range rules {
			if word == "grep" && (rules[i-2] != "prlimit" || rules[i-1] != filterMemory || rules[i+2] != "--devices=skip") {
				t.Errorf("%.80q is not guarded", rules[i-2:i+3])
			}
		}
	}
}

package stackfiles

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
)

func writeFiles(t *testing.T, files map[string]string) (dir string) {
	dir = t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// filter runs the real grep of the search on files, and returns all that it prints.
func filter(t *testing.T, paths ...string) (Search, string) {
	t.Helper()
	testbed.Needs(t, testbed.GNU)
	var printed, stderr bytes.Buffer
	argv := allowlist.ByID("lxc-busybox-compose-files").Argv
	envGrep := slices.Index(argv, "--null") - 2
	for i, word := range argv {
		own := slices.DeleteFunc(slices.Clone(paths), func(path string) bool {
			info, err := os.Stat(path)
			return err != nil || yamlFiles().MatchString(path) == (i == envGrep) || i > slices.Index(argv, "+256k") && info.Size() > 256<<10
		})
		if word == "grep" && strings.HasPrefix(argv[i+1], "-H") && len(own) > 0 {
			grep := exec.CommandContext(t.Context(), word, slices.Concat(argv[i+1:i+slices.Index(argv[i:], "{}")], own)...)
			grep.Env, grep.Stdout, grep.Stderr = []string{}, &printed, &stderr
			_ = grep.Run() // it fails if nothing matches
		}
	}
	if stderr.Len() > 0 {
		t.Fatal(&stderr)
	}
	out := " / ext4 \n"
	for i, path := range paths {
		out += fmt.Sprintf("file 1790000000 1 %d %s\n", i, path)
	}
	return Request{}.Parse(0, []byte(out+printed.String()), nil), printed.String()
}

// matchesIn returns what all patterns have printed, by path.
func matchesIn(printed string) map[string][]string {
	out, all := splitOutput(printed), map[string][]string{}
	for _, matches := range []map[string][]string{out.tokens, out.words, out.keywords, out.claims, out.references} {
		for path, own := range matches {
			all[path] = append(all[path], own...)
		}
	}
	return all
}

const realCompose = "docker-compose-2"

// A config is what docker compose config prints.
type config struct {
	defaultName string

	Name     string
	Services map[string]struct {
		Image       string
		NetworkMode string `json:"network_mode"`
		Profiles    []string
		Scale       *int
		Provider    *struct{}
		Deploy      struct{ Replicas *int }
		Ports       []struct {
			HostIP    string `json:"host_ip"`
			Published string
			Target    int
			Protocol  string
		}
		Networks map[string]struct {
			Address string `json:"ipv4_address"`
		}
	}
}

var notInProjectName = regexp.MustCompile(`[^a-z0-9_-]`)

func composeConfig(t *testing.T, variables []string, paths ...string) (c config, err error) {
	args := []string{"--profile", "*"}
	if !slices.ContainsFunc(variables, func(v string) bool { return strings.HasPrefix(v, "COMPOSE_ENV_FILES=") }) {
		args = append(args, "--env-file", os.DevNull)
	}
	for _, path := range paths {
		args = append(args, "-f", path)
	}
	cmd := exec.CommandContext(t.Context(), realCompose, append(args, "config", "--format", "json", "--no-consistency", "--no-env-resolution")...)
	var stderr bytes.Buffer
	cmd.Env, cmd.Stderr = append([]string{"HOME=" + filepath.Dir(paths[0])}, variables...), &stderr
	out, err := cmd.Output()
	if err != nil {
		return c, fmt.Errorf("%w: %s", err, &stderr)
	}
	err = json.Unmarshal(out, &c)
	c.defaultName = notInProjectName.ReplaceAllString(strings.ToLower(filepath.Base(filepath.Dir(paths[0]))), "")
	return c, err
}

// A tally counts the verdicts on each kind of fact.
type tally struct {
	right, unknown map[string]int
	wrong          []string
}

func newTally() *tally { return &tally{right: map[string]int{}, unknown: map[string]int{}} }

// judge also requires that the values of an unknown fact are certain.
func (c *tally) judge(fact, subject string, isKnown bool, got, want []string) {
	got, want = slices.Compact(slices.Sorted(slices.Values(got))), slices.Compact(slices.Sorted(slices.Values(want)))
	isInvented := slices.ContainsFunc(got, func(value string) bool { return !slices.Contains(want, value) })
	switch {
	case isInvented || isKnown && !slices.Equal(got, want):
		c.wrong = append(c.wrong, fmt.Sprintf("%s of %s: got %q (known: %t), Compose has %q", fact, subject, got, isKnown, want))
	case isKnown:
		c.right[fact]++
	default:
		c.unknown[fact]++
	}
}

func judgeValue[T string | bool](c *tally, fact, subject string, got Fact[T], want T) {
	var values []string
	if got.IsKnown {
		values = []string{fmt.Sprint(got.Value)}
	}
	c.judge(fact, subject, got.IsKnown, values, []string{fmt.Sprint(want)})
}

func (p Port) String() string {
	text := fmt.Sprint(p.Published)
	if p.PublishedEnd != 0 {
		text += fmt.Sprint("-", p.PublishedEnd)
	}
	if p.HostIP.IsValid() {
		text = p.HostIP.String() + ":" + text
	}
	return fmt.Sprintf("%s:%d/%s", text, p.Target, p.Protocol)
}

func texts[T fmt.Stringer](values []T) (all []string) {
	for _, v := range values {
		all = append(all, v.String())
	}
	return all
}

func (c *tally) compare(subject string, got Project, want config) {
	judgeValue(c, "name", subject, Fact[string]{cmp.Or(got.Name.Value, want.defaultName), got.Name.IsKnown}, want.Name)
	var gotNames, wantNames []string
	found := map[string]Service{}
	for _, s := range got.Services.Value {
		gotNames, found[s.Name] = append(gotNames, s.Name), s
	}
	for name, w := range want.Services {
		wantNames = append(wantNames, name)
		s, subject := found[name], subject+" "+name
		judgeValue(c, "image", subject, s.Image, w.Image)
		judgeValue(c, "profiles", subject, s.HasProfiles, len(w.Profiles) > 0)
		judgeValue(c, "host network", subject, s.UsesHostNetwork, w.NetworkMode == "host")
		isZero := func(n *int) bool { return n != nil && *n == 0 }
		hasContainer := !isZero(w.Scale) && !isZero(w.Deploy.Replicas) && w.Provider == nil
		judgeValue(c, "has a container", subject, Fact[bool]{true, s.Name != "" && !s.MayHaveNoContainer}, hasContainer)

		var ports, addresses []string
		for _, p := range w.Ports {
			if address, err := netip.ParseAddr(p.HostIP); err == nil {
				p.HostIP = address.String()
			}
			if p.Published != "" && p.Published != "0" {
				ports = append(ports, strings.TrimPrefix(fmt.Sprintf("%s:%s:%d/%s", p.HostIP, p.Published, p.Target, cmp.Or(p.Protocol, "tcp")), onlyIf(p.HostIP == "", ":")))
			}
		}
		for _, network := range w.Networks {
			addresses = append(addresses, strings.Fields(network.Address)...)
		}
		c.judge("ports", subject, s.Ports.IsKnown, texts(s.Ports.Value), ports)
		c.judge("addresses", subject, s.Addresses.IsKnown, texts(s.Addresses.Value), addresses)
	}
	c.judge("services", subject, got.Services.IsKnown, gotNames, wantNames)
}

// compareMentions requires that some files name each port and address of Compose, unless they say that they may not.
// sure is the least coverage that must have all, given where the variables are set.
func (c *tally) compareMentions(subject string, s Search, paths []string, want config, sure Coverage) {
	ports, addresses := Mentions[PortRange]{Coverage: Literal}, Mentions[netip.Addr]{Coverage: Literal}
	for _, path := range paths {
		file, _ := s.File(path)
		ports.Values, addresses.Values = append(ports.Values, file.Ports.Values...), append(addresses.Values, file.Addresses.Values...)
		ports.limit(file.Ports.Coverage)
		addresses.limit(file.Addresses.Coverage)
	}
	judge := func(fact, value string, isNamed bool, coverage Coverage) {
		switch {
		case isNamed:
			c.right[fact]++
		case coverage >= sure:
			c.wrong = append(c.wrong, fmt.Sprintf("%s of %s: %s is missing", fact, subject, value))
		default:
			c.unknown[fact]++
		}
	}
	for _, service := range want.Services {
		for _, p := range service.Ports {
			if own, isFixed := parsePorts(p.Published); isFixed {
				covers := func(r PortRange) bool { return r.First <= own.First && own.Last <= r.Last }
				judge("named ports", p.Published, slices.ContainsFunc(ports.Values, covers), ports.Coverage)
			}
		}
		for _, network := range service.Networks {
			if address, isFixed := parseAddress(network.Address); isFixed {
				judge("named addresses", network.Address, slices.Contains(addresses.Values, address), addresses.Coverage)
			}
		}
	}
}

func onlyIf(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

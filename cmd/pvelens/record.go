package main

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/profiles"
	"pvelens/tools"
	"pvelens/tools/recording"
	"pvelens/tools/recording/replay"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/backups"
	"pvelens/tools/topics/find"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/topics/setup"
	"pvelens/tools/topics/status"
	"pvelens/transport"
)

// mostReplayed is how much of a recording is read, unpacked.
var mostReplayed = 64 << 20

// anonymisationKey returns a new secret, which is never saved.
var anonymisationKey = rand.Text

func (a *app) recordCommand(c *cobra.Command) {
	names := c.Flags().Bool("names", false, "keep real names, addresses and notes")
	c.Args = func(_ *cobra.Command, words []string) error {
		if len(words) == 0 {
			return usage("record needs an output file").WithHint("pvelens record bug.txt")
		}
		return nil
	}
	c.RunE = func(c *cobra.Command, words []string) error {
		if err := checkOverwrite(words[0]); err != nil {
			return err
		}
		env, f, err := a.fleet()
		if err != nil {
			return err
		}
		var r recorder
		f.Via = r.record // until the program ends: what was asked ahead may still be under way
		if err := a.askEverything(c.Context(), env, words[1:]); err != nil {
			return err
		}
		var filter recording.Filter = recording.MaskSecrets{}
		if !*names {
			filter = r.Anonymiser(anonymisationKey())
		}
		text, machines := r.text(f, filter, *names)
		if words[0] == "-" {
			_, err := a.out.Write(text)
			return err
		}
		if err := writeRecording(words[0], text); err != nil {
			return usage("%s", err)
		}
		_, err = fmt.Fprintf(a.out, "Saved %s (%s, %s).\n%s\nReview the file before you share it.\n",
			words[0], show.Many(machines, "host"), show.Size(new(int64(len(text)))), holds(env, filter.Text, *names))
		return err
	}
}

// holds says what is in a recording, and what is not.
func holds(env *session.Env, change func(string) string, names bool) string {
	if names {
		return "It contains real names and addresses, but no passwords or keys."
	}
	said := "Names and addresses were replaced. VMIDs, times, sizes and versions remain."
	stay := show.Only(append(toolkit.CompletionsOf(env, "guest", ""), toolkit.CompletionsOf(env, "node", "")...), func(name string) bool {
		return strings.Trim(name, "0123456789/") != "" && change(name) == name
	})
	if len(stay) > 0 {
		said += "\nGeneric names also remain: " + strings.Join(show.IDs(stay), ", ") + "."
	}
	return said
}

// askEverything asks each question that needs no arguments, and those about guests and
// nodes.
func (a *app) askEverything(ctx context.Context, env *session.Env, vmids []string) error {
	defer a.clearProgress()
	var failed error
	answered := false
	for _, t := range append(tools.All(), status.StatusTool, guests.GuestsTool, backups.BackupsTool, guests.TopTool, homelab.ReportTool) {
		questions := []map[string]string{{}}
		if i := slices.IndexFunc(t.Params, func(p toolkit.Param) bool { return p.Required }); i >= 0 {
			name := t.Params[i].Name
			known := map[string][]string{"node": toolkit.CompletionsOf(env, "node", ""), "guest": vmids}
			if t.Name == "diagnose" {
				known[name] = vmids
			}
			if name == "topic" {
				known[name] = t.Params[i].Enum
			}
			if t.Name == find.FindTool.Name {
				known[name] = []string{":22"} // a search for any port reads all listeners
			}
			questions = show.Each(known[name], func(value string) map[string]string { return map[string]string{name: value} })
		}
		if name := map[string]string{"usage_history": "subject", "pending_updates": "guest"}[t.Name]; name != "" {
			for _, guest := range vmids {
				questions = append(questions, map[string]string{name: guest})
			}
		}
		if t.Name == "inspect_machine" {
			questions = topicQuestions(vmids)
		}
		for _, args := range questions {
			args["profile"], args["detail"] = a.profile, "detailed"
			raw, _ := json.Marshal(args) // of texts
			_, err := t.Call(ctx, env, raw)
			if t.Name == "get_guest_config" && (isNotFound(err) || hasCode(err, show.Ambiguous)) {
				return err // a misspelt guest would silently be missing from the recording
			}
			failed, answered = cmp.Or(failed, err), answered || err == nil
		}
	}
	deep, _ := json.Marshal(map[string]any{"profile": a.profile, "deep": true}) // plain values always encode
	_, err := status.StatusTool.Call(ctx, env, deep)
	failed = cmp.Or(failed, err)
	if _, err := setup.Diagnose(ctx, env, a.profile, false); err == nil {
		answered = true
	}
	if answered {
		return nil
	}
	return failed
}

// topicQuestions asks for each topic of inspect_machine, about the nodes and about each guest.
func topicQuestions(guests []string) (questions []map[string]string) {
	for _, command := range toolkit.Commands {
		if topic := command.Preset["topic"]; topic != "" {
			questions = append(questions, map[string]string{"topic": topic})
			for _, guest := range guests {
				questions = append(questions, map[string]string{"topic": topic, "subject": guest})
			}
		}
	}
	return questions
}

// checkOverwrite refuses to replace a file that holds anything but a recording.
func checkOverwrite(file string) error {
	info, err := os.Stat(file)
	if file == "-" || err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return nil
	}
	text, err := readRecording(file)
	if err == nil {
		_, err = recording.Open(text)
	}
	if err != nil {
		return usage("%s exists and is not a recording", file).WithHint("choose another name, or remove the file")
	}
	return nil
}

func writeRecording(file string, text []byte) error {
	if strings.HasSuffix(file, ".gz") {
		var packed bytes.Buffer
		z := gzip.NewWriter(&packed)
		_, _ = z.Write(text) // memory takes it
		_ = z.Close()
		text = packed.Bytes()
	}
	if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() {
		if err := os.Chmod(file, 0o600); err != nil { // WriteFile keeps an existing file's mode
			return err
		}
	}
	return os.WriteFile(file, text, 0o600)
}

// A recorder writes down what comes back from the hosts. What one has answered it is not
// asked again.
type recorder struct {
	recording.Recording
	known sync.Map
}

func (r *recorder) record(h *transport.Host, c allowlist.Command, send session.Send) (transport.Result, error) {
	line := h.Target.Name + " " + c.Wire(h.Become) // with other rights it answers otherwise
	if res, ok := r.known.Load(line); ok {
		return res.(transport.Result), nil
	}
	res, err := send()
	a := recording.Answer{Stdout: res.Stdout, Stderr: res.Stderr, Exit: res.Exit}
	switch {
	case err != nil:
		bad, refused := session.AsError(err), (*allowlist.Refusal)(nil)
		if errors.As(err, &refused) || bad.Code == show.Cancelled || errors.Is(err, transport.ErrNotRecorded) {
			return res, err
		}
		a = recording.Answer{Lost: fmt.Sprintf("%s\n%s\n%s\n", bad.Code, bad.Message, bad.Hint)}
	case res.Truncated:
		a = recording.Answer{Lost: string(show.Unsupported) + "\nthe output exceeded its size limit\n\n"}
	default:
		r.known.Store(line, res)
	}
	r.Keep(h.Target.Name, c, a)
	return res, err
}

// Settings are what of a profile changes the answers.
type settings struct {
	Thresholds        map[string]profiles.Limits `json:"thresholds,omitempty"`
	Ignore            []string                   `json:"ignore,omitempty"`
	PermittedNetworks []netip.Prefix             `json:"permitted_networks,omitempty"`
	ReservedAddresses []recordedRange            `json:"reserved_addresses,omitempty"`
	DHCPRanges        []recordedRange            `json:"dhcp_ranges,omitempty"`
	WithoutDHCPRange  []netip.Prefix             `json:"without_dhcp_range,omitempty"`
	NoOtherAddresses  []string                   `json:"no_other_addresses,omitempty"`
	Allow             string                     `json:"allow,omitempty"`
	Become            string                     `json:"become,omitempty"`
	Order             []string                   `json:"order,omitempty"`   // of the hosts; cluster-wide files are read from the first
	Root              map[string]bool            `json:"root"`              // by machine: who asked it was
	SSHVMs            []int                      `json:"ssh_vms,omitempty"` // they were read even if they have no agent
}

var notLabel = regexp.MustCompile(`[^A-Za-z0-9.-]+`)

// text is the archive, with the number of its machines. A node is called there as it
// calls itself.
func (r *recorder) text(f *session.Fleet, filter recording.Filter, names bool) ([]byte, int) {
	change := filter.Text
	s := settings{Thresholds: f.Profile.Thresholds, Allow: f.Profile.Allow, Become: f.Profile.Become, Root: map[string]bool{}}
	s.SSHVMs = f.VMsReadOverSSH()
	for _, rule := range f.Profile.Ignore {
		code, subject, of := strings.Cut(rule, ":")
		s.Ignore = append(s.Ignore, code+show.If(of, ":"+change(subject)))
	}
	for _, n := range f.Profile.PermittedNetworks {
		if p, err := netip.ParsePrefix(change(n.String())); err == nil {
			s.PermittedNetworks = append(s.PermittedNetworks, p.Masked())
		}
	}
	s.recordRanges(f.Profile, change)
	for _, g := range f.Profile.NoOtherAddresses {
		g.Name, g.Devices = change(g.Name), show.Each(g.Devices, func(device string) string {
			if !strings.Contains(device, ":") { // a key of the configuration
				return device
			}
			return change(device)
		})
		s.NoOtherAddresses = append(s.NoOtherAddresses, g.String())
	}
	called := map[string]string{}
	for _, e := range slices.Concat(f.Nodes, f.Dockers, f.BackupServers) {
		host := e.Dest[strings.LastIndexByte(e.Dest, '@')+1:]
		name := cmp.Or(e.Node(), strings.Trim(notLabel.ReplaceAllString(strings.TrimPrefix(host, "ssh://"), "-"), "-."))
		h := e.Host.Load()
		if _, twice := s.Root[change(name)]; twice || h == nil || called[e.Dest] != "" {
			continue
		}
		called[e.Dest] = name
		s.Order = append(s.Order, change(name))
		s.Root[change(name)] = h.Target.User == "root"
	}
	privacy := "replaced"
	if names {
		privacy = "unchanged"
	}
	about := fmt.Sprintf("Recorded by pvelens %s from %s. Names, addresses and MACs are %s.\nTo inspect it: pvelens --replay FILE",
		version(), show.Many(len(called), "host"), privacy)
	text, _ := json.MarshalIndent(s, "", "  ") // of plain values
	return r.Format(about, f.Now(), text, called, filter), len(called)
}

// checkReplay refuses --replay where it means nothing: only questions can be put to a
// recording, and what is heard of it is neither remembered nor sent.
func (a *app) checkReplay(c *cobra.Command, _ []string) error {
	switch {
	case a.replay == "":
		return nil
	case a.profile != "":
		return usage("--replay and --profile cannot be combined").WithHint("use only one of them")
	case c.HasParent() && !isLookup(c) && !recordOf(c).takesReplay:
		return usage("%s cannot be used with --replay", c.CommandPath()).WithHint("pvelens status --replay %s", a.replay)
	}
	return nil
}

// replayBackend opens a recording, which may be anybody's. Nothing is dialled.
func (a *app) replayBackend() (*session.Backend, error) {
	bad := func(err error) error {
		return usage("the recording cannot be used: %s", show.CleanError(err.Error())).WithHint("its first line names the version of pvelens that made it")
	}
	text, err := readRecording(a.replay)
	if err != nil {
		return nil, usage("--replay: %s", err)
	}
	sc, err := fixtures.Open(text)
	if err != nil {
		return nil, bad(err)
	}
	for _, note := range sc.Notes {
		fmt.Fprintln(a.err, "Note:", note)
	}
	var s settings
	if sc.Settings != nil {
		if err := json.Unmarshal(sc.Settings, &s); err != nil {
			return nil, bad(errors.New("its settings cannot be read"))
		}
	}
	p := &profiles.Profile{
		Name: "replay", Resolver: "builtin", Transport: "ssh", Become: s.Become, Allow: s.Allow, Thresholds: s.Thresholds, Ignore: s.Ignore, PermittedNetworks: s.PermittedNetworks,
		ConnectTimeout: demoTimeout, Deadline: demoTimeout,
	}
	if err := s.restoreRanges(p); err != nil {
		return nil, bad(err)
	}
	if p.NoOtherAddresses, err = profiles.ParseDeclaredGuests(s.NoOtherAddresses); err != nil {
		return nil, bad(fmt.Errorf("no_other_addresses: %w", err))
	}
	p.VMs = show.Each(s.SSHVMs, func(vmid int) profiles.VM { return profiles.VM{VMID: vmid} })
	if alwaysRoot := !slices.Contains(slices.Collect(maps.Values(s.Root)), false); alwaysRoot {
		p.SSHUser = "root"
	}
	if err := tools.CheckProfile(p); err != nil {
		return nil, bad(err)
	}
	position := map[string]int{}
	for i, name := range s.Order {
		position[name] = i
	}
	show.Sort(sc.Machines, func(a, b fixtures.Machine) int { return position[a.Name] - position[b.Name] })
	for i, m := range sc.Machines {
		sc.Machines[i].Address = m.Name
		if root, known := s.Root[m.Name]; known && !root {
			sc.Machines[i].User = "user"
		}
	}
	b := replay.Backend(sc, p, transport.MemoryAudit(), nil)
	a.onExit(func() { _ = b.Connections.Close() })
	return b, nil
}

// readRecording reads a file, packed or not.
func readRecording(file string) ([]byte, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	packed := bufio.NewReader(f)
	in := io.Reader(packed)
	if head, _ := packed.Peek(2); string(head) == "\x1f\x8b" {
		if in, err = gzip.NewReader(packed); err != nil {
			return nil, err
		}
	}
	text, err := io.ReadAll(io.LimitReader(in, int64(mostReplayed)+1))
	if err == nil && len(text) > mostReplayed {
		err = fmt.Errorf("the file is larger than %d MiB", mostReplayed>>20)
	}
	return text, err
}

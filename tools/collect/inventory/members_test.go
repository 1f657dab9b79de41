package inventory

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// says is what the node of a cluster tells of itself; nodes are name=address.
func says(node, cluster string, nodes ...string) *parse.Members {
	who := &parse.Members{Node: node}
	if cluster != "" {
		who.Cluster = &parse.ClusterInfo{Name: cluster}
	}
	for _, n := range nodes {
		name, ip, _ := strings.Cut(n, "=")
		who.Nodes = append(who.Nodes, parse.Member{Name: name, IP: ip})
	}
	return who
}

// at is a destination that is reached at an address, behind a jump host or not.
func at(dest, address, jump string, port int) *session.Entry {
	target := &profiles.Target{HostName: address, Port: port}
	if jump != "" {
		target.ProxyJump = []*profiles.Target{{HostName: jump, Port: 22}}
	}
	e := &session.Entry{Dest: dest}
	e.Host.Store(&transport.Host{Target: target})
	return e
}

// told is the member that answered, or failed without who.
func told(e *session.Entry, who *parse.Members) *member {
	m := &member{Entry: e, ctx: context.Background(), said: make(chan struct{}), who: who}
	if who == nil {
		m.err = errors.New("dead")
	}
	close(m.said)
	return m
}

func inventoryOf(spoke ...*member) *Inventory {
	inv := &Inventory{}
	for _, m := range spoke {
		inv.add(m)
	}
	for _, c := range inv.Clusters {
		c.State = &parse.State{Members: *c.answered[0].who}
	}
	return inv
}

// Which cluster a silent destination belongs to decides whether guests are
// missing from an answer.
func TestWhereASilentDestinationBelongs(t *testing.T) {
	lab := []string{"pve1=10.0.0.1", "pve2=10.0.0.2", "pve3=10.0.0.3"}
	twin := []string{"pve1=10.9.0.1", "pve2=10.9.0.2", "pve3=10.9.0.3"}
	pve1 := told(at("pve1", "10.0.0.1", "", 22), says("pve1", "lab", lab...))
	remembered := at("x", "x.example.org", "", 22)
	remembered.SetMembers(says("pve2", "lab", twin...))
	for _, tt := range []struct {
		name   string
		spoke  []*member
		silent *session.Entry
		want   string // cluster's first member, and the node; "" is unknown
	}{
		{"an address", []*member{pve1}, at("b", "10.0.0.2", "", 22), "pve1 pve2"},
		{"an address behind a jump host", []*member{pve1}, at("b", "10.0.0.2", "site-b", 22), ""},
		{"a port that leads elsewhere", []*member{pve1}, at("b", "10.0.0.2", "", 2222), ""},
		{"a second name of a node that answered", []*member{pve1}, at("again", "10.0.0.1", "", 22), "pve1 pve1"},
		{"a name", []*member{pve1}, at("pve2", "pve2", "", 22), "pve1 pve2"},
		{"a full name", []*member{pve1}, at("root@PVE2.example.org", "pve2.example.org", "", 22), "pve1 pve2"},
		{"a name that another destination bears", []*member{pve1}, at("pve1.example.org", "pve1.example.org", "", 22), ""},
		{"no name", []*member{pve1}, at("nas", "nas", "", 22), ""},
		{"a name in two clusters", []*member{pve1, told(at("b", "10.9.0.1", "", 22), says("pve1", "lab", twin...))}, at("pve2", "pve2", "", 22), ""},
		{"a name at another site", []*member{told(at("pve1.site-a", "pve1.site-a", "", 22), says("pve1", "lab", lab...))}, at("pve2.site-b", "pve2.site-b", "", 22), ""},
		{"what it said before, of a twin", []*member{pve1}, remembered, ""},
		{"what it said before", []*member{pve1, told(at("b", "10.9.0.1", "", 22), says("pve1", "lab", twin...))}, remembered, "b pve2"},
		{"the name of a lone node", []*member{told(at("a", "10.0.0.1", "", 22), says("solo", ""))}, at("solo", "solo", "", 22), ""},
		{"the address of a lone node", []*member{told(at("a", "10.0.0.1", "", 22), says("solo", ""))}, at("solo", "10.0.0.1", "", 22), "a solo"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s, inv := &session.Session{}, inventoryOf(tt.spoke...)
			m := told(tt.silent, nil)
			placeOthers(s, inv, []*member{m})
			got := ""
			for _, c := range inv.Clusters {
				for node, ways := range c.members {
					if slices.Contains(ways, m) {
						got = c.answered[0].Dest + " " + node
					}
				}
			}
			if got != tt.want || s.IsComplete() != (tt.want != "") || (len(inv.Unplaced) == 0) != (tt.want != "") {
				t.Errorf("taken for %q, complete %v; want %q", got, s.IsComplete(), tt.want)
			}
		})
	}
}

// withHostKey has a destination answer one command with a host key.
func withHostKey(t *testing.T, e *session.Entry, key string) *session.Entry {
	t.Helper()
	e.Role, e.Host.Load().Role = allowlist.PVE, allowlist.PVE
	answer := func(context.Context, *transport.Host, allowlist.Command) (transport.Result, error) {
		return transport.Result{HostKey: key}, nil
	}
	backend := &session.Backend{
		Profile:     &profiles.Profile{},
		Connections: session.ConnectionsOf(transport.New(transport.Options{Audit: transport.MemoryAudit(), Answer: answer})),
		Host:        func(context.Context, string, allowlist.Role) (*transport.Host, error) { return e.Host.Load(), nil },
	}
	s := &session.Session{Fleet: &session.Fleet{Backend: backend}, Ctx: t.Context(), Caller: t.Context()}
	if _, err := s.Exec(t.Context(), e, "clock"); err != nil {
		t.Fatal(err)
	}
	return e
}

// Two destinations are one node when they are reached at one address or show one
// host key; equal names alone are two.
func TestHowManyClustersThereAre(t *testing.T) {
	key := func(e *session.Entry, key string) *session.Entry { return withHostKey(t, e, key) }
	one, other := []string{"pve1=10.0.0.1", "pve2=10.0.0.2"}, []string{"pve1=10.9.0.1", "pve2=10.9.0.2"}
	for _, tt := range []struct {
		name  string
		spoke []*member
		want  int
	}{
		{"members of one cluster", []*member{told(at("a", "a", "", 22), says("pve1", "lab", one...)), told(at("b", "b", "", 22), says("pve2", "lab", one...))}, 1},
		{"an address that one of them never saw", []*member{told(at("a", "a", "", 22), says("pve1", "lab", one...)), told(at("b", "b", "", 22), says("pve2", "lab", "pve1=", "pve2=10.0.0.2"))}, 1},
		{"two clusters with equal names", []*member{told(at("a", "a", "", 22), says("pve1", "lab", one...)), told(at("b", "b", "", 22), says("pve2", "lab", other...))}, 2},
		{"two lone nodes called pve", []*member{told(key(at("a", "a", "", 22), "k1"), says("pve", "")), told(key(at("b", "b", "", 22), "k2"), says("pve", ""))}, 2},
		{"a lone node by two addresses", []*member{told(key(at("a", "a", "", 22), "k1"), says("pve", "")), told(key(at("b", "b", "", 22), "k1"), says("pve", ""))}, 1},
		{"clones that kept the host key", []*member{told(key(at("a", "a", "", 22), "k1"), says("pve-a", "")), told(key(at("b", "b", "", 22), "k1"), says("pve-b", ""))}, 2},
		{"a lone node as two users", []*member{told(at("root@a", "a", "", 22), says("pve", "")), told(at("me@a", "a", "", 22), says("pve", ""))}, 1},
		{"a lone node and a cluster", []*member{told(at("a", "a", "", 22), says("pve1", "")), told(at("b", "b", "", 22), says("pve1", "lab", one...))}, 2},
	} {
		if n := len(inventoryOf(tt.spoke...).Clusters); n != tt.want {
			t.Errorf("%s: %d clusters, want %d", tt.name, n, tt.want)
		}
	}
}

// A destination that says that it is another node than it was taken for is not
// asked in that node's place.
func TestANodeIsAskedOnlyByItsOwnWord(t *testing.T) {
	lab := []string{"pve1=10.0.0.1", "pve2=10.0.0.2"}
	for _, tt := range []struct {
		name string
		who  *parse.Members
		ok   bool
	}{
		{"itself", says("pve2", "lab", lab...), true},
		{"another node", says("pve1", "lab", lab...), false},
		{"a lone node of that name", says("pve2", ""), false},
		{"nobody", nil, false},
	} {
		inv := inventoryOf(told(at("pve1", "10.0.0.1", "", 22), says("pve1", "lab", lab...)))
		late := told(at("b", "10.0.0.2", "", 22), tt.who)
		c := inv.Clusters[0]
		c.members["pve2"] = []*member{late}
		if e, err := c.At("pve2"); (e == late.Entry) != tt.ok || (err == nil) != tt.ok {
			t.Errorf("%s: %v", tt.name, err)
		}
	}
}

// A member that was not waited for may answer while its cluster fails: it has nothing
// to say about why nobody answered.
func TestWhoAnswersLateIsNoFailure(t *testing.T) {
	late := &member{Entry: &session.Entry{Dest: "pve1"}, ctx: t.Context(), said: make(chan struct{})}
	close(late.said)
	failed := &member{Entry: &session.Entry{Dest: "pve2"}, ctx: t.Context(), said: late.said, err: session.Errorf(show.Timeout, "state did not end within 10 s")}
	for _, silent := range [][]*member{{late}, {late, failed}, {failed, late}} {
		err := session.AsError(noAnswer(silent))
		if err.Message == "" || err.Hint == "" && len(silent) == 1 || len(silent) == 2 && err.Code != show.Timeout {
			t.Errorf("%d members: %v", len(silent), err)
		}
	}
}

func TestANodeIsNamedAsItsDestination(t *testing.T) {
	const dest = "ssh://root@pve1:2222"
	inv := inventoryOf(told(at(dest, "10.0.0.1", "", 2222), says("pve1", "lab", "pve1=10.0.0.1")))
	inv.Clusters[0].Name = "lab"
	for _, arg := range []string{dest, "lab/pve1", "LAB/pve1", "pve1"} {
		if site, err := inv.Node(arg); err != nil || site.Node != "pve1" {
			t.Errorf("%s: %v", arg, err)
		}
	}
	if _, err := inv.Node("other/pve1"); err == nil {
		t.Error("a node of a cluster that is not there")
	}
}

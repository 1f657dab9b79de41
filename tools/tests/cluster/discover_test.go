package cluster

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/setup"
	"pvelens/transport"
)

// A node tells who the members of its cluster are, and init connects to them. One that
// lies leads nobody to a user of its choice, and puts no stranger into the profile.
func TestANodeThatLiesOfItsMembers(t *testing.T) {
	sc, stranger := harness.Recorded("pve8-single"), harness.Recorded("docker-zoo")
	liar := &sc.Machines[0]
	name := stranger.Machines[0].Name
	a := fixtures.Ask(liar.Source, "state")
	a.Stdout = bytes.Replace(a.Stdout, []byte("\"version\": 1\n"), []byte(`"cluster":{"name":"zoo","version":1,"nodes":2,"quorate":1},"nodelist":{"`+liar.Name+`":{"id":1,"online":1},"`+name+`":{"id":2,"online":1,"ip":"admin@nas"}}`+"\n"), 1)
	liar.Source = harness.Override{Base: liar.Source, Answers: map[string]fixtures.Answer{"state": a}}
	sc.Machines = append(slices.Clone(sc.Machines), stranger.Machines[0])
	env := collecttest.Replay(t, sc, fixtures.Options{})
	asked := map[string]bool{}
	d, err := setup.Discover(t.Context(), []string{liar.Name}, asReported, func(nodes []string) (*session.Backend, error) {
		for _, n := range nodes {
			asked[n] = true
		}
		return openFor(env, nodes)
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := slices.Sorted(maps.Keys(asked)); !slices.Equal(got, []string{liar.Name, name}) {
		t.Errorf("asked %q", got)
	}
	for _, n := range d.Nodes {
		if n.Name == name && (n.Destination != "" || !strings.Contains(n.Trouble, "another cluster")) || n.Name == liar.Name && n.Destination != liar.Name {
			t.Errorf("%+v", n)
		}
	}
	if len(d.Nodes) != 2 {
		t.Errorf("found %+v", d)
	}
}

// Whoever was named stays in the profile: a node that is off tonight would be missed by
// nobody else.
func TestDiscoverKeepsWhoIsSilent(t *testing.T) {
	sc, other := harness.Recorded("pve8-single"), harness.Recorded("pve74-single")
	sc.Machines = append(slices.Clone(sc.Machines), other.Machines[0])
	silent := other.Machines[0].Name
	env := collecttest.Replay(t, sc, harness.WithFault(harness.TimedOut, silent, "members", "state"))
	d, err := setup.Discover(t.Context(), []string{sc.Machines[0].Name, silent}, asReported, func(nodes []string) (*session.Backend, error) { return env.Open("") })
	if err != nil {
		t.Fatal(err)
	}
	if i := slices.IndexFunc(d.Nodes, func(n setup.FoundNode) bool { return n.Destination == silent }); len(d.Nodes) != 2 || i < 0 || d.Nodes[i].Trouble == "" {
		t.Errorf("found %+v", d.Nodes)
	}
}

// A slip of the pen does not get into the profile, where every look would miss it.
func TestDiscoverLeavesOutWhatIsNoHost(t *testing.T) {
	sc := harness.Recorded("pve8-single")
	env, node := collecttest.Replay(t, sc, fixtures.Options{}), sc.Machines[0].Name
	d, err := setup.Discover(t.Context(), []string{node, "pvee.invalid"}, asReported, func(nodes []string) (*session.Backend, error) {
		b, err := openFor(env, nodes)
		if err == nil {
			host := b.Host
			b.Host = func(ctx context.Context, destination string, role allowlist.Role) (*transport.Host, error) {
				if destination != node {
					return nil, errors.Join(&transport.Error{Code: transport.Unreachable, Message: "lookup failed"}, &net.DNSError{IsNotFound: true})
				}
				return host(ctx, destination, role)
			}
		}
		return b, err
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(d.Nodes) != 2 || d.Nodes[0].Destination != node || d.Nodes[1].Destination != "" || !strings.Contains(d.Nodes[1].Trouble, "left out") {
		t.Errorf("found %+v", d.Nodes)
	}
}

// openFor opens env's backend with other nodes in its profile.
func openFor(env *session.Env, nodes []string) (*session.Backend, error) {
	b, err := env.Open("")
	if err != nil {
		return nil, err
	}
	own, profile := *b, *b.Profile
	profile.Nodes, own.Profile = nodes, &profile
	return &own, nil
}

func asReported(_, host string) []string { return []string{host} }

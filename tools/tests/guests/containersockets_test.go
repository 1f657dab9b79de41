package guests

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

// surveyHosts returns the hosts of a scenario by subject, and how often each command was sent.
func surveyHosts(t *testing.T, sc fixtures.Scenario, o fixtures.Options) (map[string]services.Host, map[string]int) {
	t.Helper()
	env := collecttest.Replay(t, sc, o)
	hosts := map[string]services.Host{}
	harness.InSession(t, env, func(s *session.Session) (err error) {
		s.Whole = true
		var inv *inventory.Inventory
		if len(s.Nodes) > 0 {
			if inv, err = collect.ReadInventory(s, inventory.NeedConfigs|inventory.NeedLive); err != nil {
				return err
			}
		}
		for _, h := range survey.All(s, inv, survey.Runtimes(s, inv)) {
			hosts[h.Subject] = h
		}
		return nil
	})
	return hosts, harness.CommandCounts(t, env)
}

// socketsOf describes the containers of a host whose sockets are known, and their connections.
func socketsOf(h services.Host) (lines []string) {
	for _, s := range h.Services {
		if s.Sockets == nil {
			continue
		}
		line := s.Name
		for _, p := range s.Sockets.Listening {
			line += fmt.Sprint(" ", show.If(p.OnlyLoopback(), "lo:"), p.Number)
		}
		for _, c := range h.Connections {
			if c.Unit == s.Unit {
				line += fmt.Sprint(show.Either(c.Inbound, " <-", " ->"), show.Either(c.PeerUnit == "", c.Peer.String(), c.PeerUnit), ":", c.Port)
			}
		}
		lines = append(lines, line)
	}
	return lines
}

func TestContainersHaveTheirOwnSockets(t *testing.T) {
	want := []string{
		"db 5432",
		"fetcher 8080",
		"vpn lo:8000 ->fetcher:8080",
		"wiki 80 lo:9000 <-10.20.0.101:8081 ->10.20.0.104:6379 ->db:5432",
	}
	for _, subject := range []string{"guest/102", "guest/103"} {
		hosts, sent := surveyHosts(t, scenarios.Cluster(t, "containers-have-sockets"), fixtures.Options{})
		if d := cmp.Diff(want, socketsOf(hosts[subject])); d != "" {
			t.Errorf("%s (-want +got):\n%s", subject, d)
		}
		if sent["qemu-survey"] != 1 || sent["qemu-processes"] != 0 {
			t.Errorf("the VM was searched more than once: %v", sent)
		}
	}
}

func TestAVMKeepsItsServicesWithoutTheSocketsOfContainers(t *testing.T) {
	inGuest := func(reply string) fixtures.Answer { return fixtures.Answer{Stdout: []byte(reply)} }
	for name, tt := range map[string]struct {
		reply  fixtures.Answer
		reason string
	}{
		"cut off":  {inGuest(`{"exited":1,"exitcode":0,"out-data":"/proc/9/net/tcp:1:local_address","out-truncated":1}`), "could not check"},
		"too slow": {inGuest(`{"exited":1,"exitcode":124,"out-data":"/proc/9/net/tcp:1:local_address"}`), "could not check"},
	} {
		spoil := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() != "qemu-survey" {
				return a
			}
			return tt.reply
		}
		hosts, _ := surveyHosts(t, scenarios.Cluster(t, "containers-have-sockets"), fixtures.Options{Spoil: spoil})
		vm := hosts["guest/102"]
		reason := vm.Unread[services.ContainerPortsPart]
		hasWiki := slices.ContainsFunc(vm.Services, func(s services.Service) bool { return s.Name == "wiki" && s.PID != 0 })
		if socketsOf(vm) != nil || !hasWiki || !vm.Has(services.PortsPart) || !strings.HasPrefix(reason, tt.reason) {
			t.Errorf("%s: sockets %q, unread %v", name, socketsOf(vm), vm.Unread)
		}
	}
}

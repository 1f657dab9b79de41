package why

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/endpoints"
	"pvelens/tools/topics/why"
)

const (
	serverError    = "FATAL: invalid value for parameter shared_buffers"
	neighbourError = "FATAL: the exporter has no token"
)

// A neededServer is a unit in another guest to which the site in CT 104 connects. It is too young to be steady.
type neededServer struct {
	vmid, unit, program, port string
	// booted is the age of its guest once the unit has failed.
	booted string
}

func (n neededServer) evidence(name string) string {
	return harness.EvidenceDir + "guest-" + n.vmid + "-" + name + ".txt"
}

func (n neededServer) address() string { return "10.20.0." + n.vmid }

func (n neededServer) working() *harness.VMHomelab {
	h := harness.NewVMHomelab(0)
	h.Entries["baseline"] = ""
	h.Entries[notesServices] = "address 10.20.0.104\nnotes.service node 2h *:3000 ->" + n.address() + ":" + n.port + "\n" + harness.JournaldService
	h.Entries[n.evidence("services")] = fmt.Sprintf("address %s\n%s %s 12m *:%s\n%s", n.address(), n.unit, n.program, n.port, harness.JournaldService)
	return h
}

// failed also has a neighbour fail, and another log errors, at the same time.
func (n neededServer) failed() *harness.VMHomelab {
	h := harness.NewVMHomelab(0)
	h.Entries["baseline"], h.Entries["probes"] = "", "* notes.example.org 500\n10.20.0.104:3000 * 500\n* * 200\n"
	h.Entries[n.evidence("services")] = "address " + n.address() + "\nbooted " + n.booted + "\nagent.service agent boot\n" + harness.JournaldService
	for _, failure := range [][2]string{{n.unit, serverError}, {"postgres-exporter.service", neighbourError}} {
		h.Entries[n.evidence("failed-units")] += failure[0] + " loaded failed failed\n"
		h.Entries[n.evidence("journal")] += fmt.Sprintf(`2026-11-29T15:57:30+00:00 db %[1]s[9]: %[2]s
2026-11-29T15:57:30+00:00 db systemd[1]: %[1]s: Main process exited, code=exited, status=1/FAILURE
2026-11-29T15:57:30+00:00 db systemd[1]: %[1]s: Failed with result 'exit-code'.
`, failure[0], failure[1])
	}
	for _, at := range []string{"57:40", "58:40", "59:59"} {
		for _, unit := range []string{"agent", "job"} {
			h.Entries[n.evidence("journal")] += "2026-11-29T15:" + at + "+00:00 db " + unit + ".service[7]: " + neighbourError + "\n"
		}
	}
	return h
}

// neverSeen returns the homelab with a baseline that has the connection, but not its server.
func (n neededServer) neverSeen(t *testing.T, h *harness.VMHomelab) *session.Env {
	h.Entries["baseline"] = "guest/101 2h route caddy.service " + harness.NotesURL + " http://10.20.0.104:3000 guest/104 notes.service\n" +
		fmt.Sprintf("guest/104 2h notes.service *:3000\nguest/104 5m once %s:%s notes.service\nguest/%s 5m address %[1]s\n", n.address(), n.port, n.vmid)
	return harness.ScenarioEnv(t, h.Scenario(t))
}

func wantOnlyErrorOf(t *testing.T, env *session.Env, name string) {
	t.Helper()
	a := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs(harness.NotesURL)).Conclusion
	shown := fmt.Sprint(a.Sentence, a.Quotes, a.Evidence, a.Next)
	if !strings.Contains(a.Sentence, "because "+name+" in ") || a.DecisiveError != serverError || strings.Contains(shown, "exporter") {
		t.Error(shown)
	}
}

func TestAClosedPortLeadsToTheServiceThatLastHadIt(t *testing.T) {
	for _, n := range []neededServer{
		{"103", "postgresql@15-main.service", "postgres", "5432", "3m"},
		{"103", "store.service", "redis-server", "7000", "3h"},
		{"102", "store@main.service", "store", "5432", "3m"},
		{"102", "mariadb.service", "mariadbd", "3307", "3h"},
	} {
		t.Run(n.unit, func(t *testing.T) {
			history, name, failed := t.TempDir(), strings.TrimSuffix(n.unit, ".service"), n.failed().Scenario(t)
			harness.MustCall[*judge.Status](t, harness.WithHistoryAt(t, n.working().Scenario(t), history, 5*time.Minute), "status", "{}")
			wantOnlyErrorOf(t, harness.WithHistoryAt(t, failed, history, 0), name)
			harness.MustCall[*judge.Status](t, harness.WithHistoryAt(t, failed, history, 0), "status", "{}")
			wantOnlyErrorOf(t, harness.WithHistoryAt(t, failed, history, 0), name)
			list := harness.MustCall[*endpoints.ServiceList](t, harness.WithHistoryAt(t, failed, history, 0), "list_services", "{}")
			if !harness.MatchAll([]string{list.InShort}, "Not running: .*"+name) {
				t.Error(list.InShort)
			}
		})
	}
}

func TestAClosedPortLeadsToTheUnitThatHasItByDefault(t *testing.T) {
	for _, n := range []neededServer{
		{"103", "postgresql@15-main.service", "", "5432", "3m"},
		{"102", "redis-server.service", "", "6379", "3h"},
	} {
		wantOnlyErrorOf(t, n.neverSeen(t, n.failed()), strings.TrimSuffix(n.unit, ".service"))
	}
}

func TestAClosedPortLeadsToTheContainerThatWouldPublishIt(t *testing.T) {
	n := neededServer{vmid: "102", unit: "other.service", port: "5432", booted: "3h"}
	h := n.failed()
	for name, port := range map[string]int{"db": 5432, "exporter-db": 0} {
		h.Add(harness.Container{Name: name, Project: name, Image: "postgres:17", Network: "edge", Exposed: 5432, Published: port, Crashed: true,
			Inspected: map[string]any{"finished": "2026-11-29T15:58:00Z", "ports": map[string]any{}}})
	}
	h.Entries[harness.ContainerLog("db")] = "2026-11-29T15:57:59.000000000Z " + serverError + "\n"
	h.Entries[harness.ContainerLog("exporter-db")] = "2026-11-29T15:57:59.000000000Z " + neighbourError + "\n"
	wantOnlyErrorOf(t, n.neverSeen(t, h), "container db")
}

func TestAFailedNeighbourDoesNotExplainAClosedPort(t *testing.T) {
	n := neededServer{"103", "redis-server.service", "", "5432", "3h"}
	a := harness.MustCall[*why.DiagnosisReport](t, n.neverSeen(t, n.failed()), "why", harness.SubjectArgs(harness.NotesURL)).Conclusion
	if !strings.HasSuffix(a.Sentence, "nothing listens on port 5432.") || len(a.Quotes) > 0 || !strings.Contains(a.Next.Advice, "pvelens why 103") {
		t.Error(a.Sentence, a.Quotes, a.Next)
	}
}

func TestServicesListsAFailedInstanceWithoutABaseline(t *testing.T) {
	h := neededServer{"103", "postgresql@15-main.service", "", "5432", "3m"}.failed()
	h.Entries["birch/lxc-unit-links.out"] = "1700000000:/proc/1103/root/etc/systemd/system/multi-user.target.wants/postgresql.service\n" +
		"1700000000:/proc/1103/root/run/systemd/units/invocation:postgresql.service\n"
	list := harness.MustCall[*endpoints.ServiceList](t, harness.ScenarioEnv(t, h.Scenario(t)), "list_services", "{}")
	if !strings.Contains(list.InShort, "Not running: postgresql@15-main in CT 103") {
		t.Error(list.InShort)
	}
}

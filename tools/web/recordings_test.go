package web_test

import (
	"fmt"
	"html"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/recordings"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/answer/overview"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/topology"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/addresses"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/homelab"
)

// A comparison has the page of a homelab, and asks that homelab for the reports.
type comparison struct {
	*testing.T
	env    *session.Env
	report *judge.Report
	page   string
}

func compare(t *testing.T, sc fixtures.Scenario, network string) comparison {
	env := harness.ScenarioEnv(t, sc)
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix(network)}
	r := call(t, env, homelab.ReportTool, `{}`).(*judge.Report)
	return comparison{t, env, r, written(t, r)}
}

func (c comparison) section(id string) string {
	return between(c.page, `<section id="`+id+`"`, "</section>")
}

func (c comparison) panel(label string) string {
	return between(c.page, `aria-label="`+html.EscapeString(label)+`">`, "\n</div>")
}

// cells joins some columns of each row. It leaves out the cells that are empty.
func cells(t show.Table, columns ...string) []string {
	return show.Each(t.Rows, func(row []string) string {
		return show.Join(" ", show.Each(columns, func(column string) string {
			if i := slices.Index(t.Columns, column); i < len(row) {
				return row[i]
			}
			return ""
		})...)
	})
}

// The first two are real nodes. The third has the states that they lack.
func TestPageAgreesWithTheReportsOnRecordings(t *testing.T) {
	t.Parallel()
	for name, sc := range testbed.QuickEntries(3, map[string]fixtures.Scenario{
		"usual":      scenarios.Cluster(t, "usual-homelab"),
		"replicas":   recordings.Open(t, "replicas-and-one-offs"),
		"all states": scenarios.Cluster(t, "stacks-in-all-states"),
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := compare(t, sc, "10.0.0.0/8")
			c.withStacks()
			c.withContainers()
			c.withGuests()
			c.withOverview()
		})
	}
}

func (c comparison) withStacks() {
	listed, graph := call(c.T, c.env, containers.StacksTool, `{}`).Tables()[0], c.report.Topology.Graph()
	if rows := strings.Count(c.section("stacks"), "<tr") - 1; rows != len(listed.Rows) || rows == 0 {
		c.Errorf("the page has %d stacks, and the list %d", rows, len(listed.Rows))
	}
	list := decoded[struct {
		Items      []judge.ReportStack
		Unsearched []string `json:"files_not_searched"`
	}](c.T, c.env, containers.StacksTool, `{}`)
	for _, stack := range list.Items {
		wantAll(c.T, c.section("stacks"), "<td>"+html.EscapeString(strings.Join(stack.Ports, ", "))+"</td>")
	}
	if got := between(told(c.section("stacks")), "Compose files were not read in ", ", so"); got != show.Few(list.Unsearched) {
		c.Errorf("the page lacks the files of %q, and the list those of %q", got, list.Unsearched)
	}
	for _, item := range show.Only(c.report.Topology.Items, func(item topology.Item) bool { return item.Kind == topology.Stack }) {
		arguments := fmt.Sprintf(`{"project":%q,"guest":"%d","detail":"detailed"}`, item.Name, graph.Item(item.Parent).VMID)
		stack := call(c.T, c.env, containers.InspectComposeStackTool, arguments).(*judge.Stack)
		table, panel := stack.Tables()[0], c.panel(item.Label)
		if got, want := told(between(panel, `"members">`, "</ul>")), show.Join(" ", append(cells(table, "service", "state", "ports", "image"), table.Notes...)...); got != want {
			c.Errorf("%s has\n%s\nand in the report\n%s", item.Label, got, want)
		}
		for _, member := range graph.Children(item.ID) {
			isOneOff := slices.ContainsFunc(stack.OneOff, func(job model.Container) bool { return job.Name == member.Name })
			if name := c.nameOnTile(member.Label); !isOneOff && !slices.Contains(cells(table, "service"), name) {
				c.Errorf("%s is %q on the map, and the report has %q", member.Label, name, cells(table, "service"))
			}
		}
	}
}

// nameOnTile takes the label of a tile.
func (c comparison) nameOnTile(label string) string {
	before, _, _ := strings.Cut(c.page, `aria-label="`+html.EscapeString(label)+`">`)
	return html.UnescapeString(regexp.MustCompile(`<button[^>]*>([^<]*)</button>`).FindStringSubmatch(before[strings.LastIndex(before, `<div class="face">`):])[1])
}

func (c comparison) withContainers() {
	graph := c.report.Topology.Graph()
	for _, place := range c.report.Containers {
		table := call(c.T, c.env, harness.Tool("list_guest_containers"), fmt.Sprintf(`{"guest":"%d","limit":200}`, place.Guest)).Tables()[0]
		row := told(between(c.section("guests"), html.EscapeString(place.Text())+"<", "</td>"))
		wantAll(c.T, row, regexp.MustCompile(`\d+ \w+`).FindAllString(table.Title, -1)...)
		undrawn := 0
		for _, name := range cells(table, "name") {
			isDrawn := slices.ContainsFunc(c.report.Topology.Items, func(item topology.Item) bool {
				return item.Kind == topology.Service && runtimes.NativeName(item.Name) == name && string(graph.MachineOf(item.ID)) == place.Subject("")
			})
			if !isDrawn {
				undrawn++
			}
		}
		if strings.Contains(row, fmt.Sprintf("; %d not on the map", undrawn)) != (undrawn > 0) {
			c.Errorf("%d containers are not drawn: %s", undrawn, row)
		}
	}
}

func (c comparison) withGuests() {
	table := call(c.T, c.env, guests.GuestsTool, `{}`).Tables()[0]
	states, addresses := cells(table, "state"), cells(table, "address")
	for i, guest := range cells(table, "guest") {
		row := between(c.section("guests"), ">"+html.EscapeString(guest)+"<", "</tr>")
		wantAll(c.T, row, strings.Fields(addresses[i])...)
		if states[i] == model.Running {
			wantAll(c.T, told(c.section("lost")), show.If(len(table.Rows) < 10, guest)) // a longer list is cut
		}
	}
}

func (c comparison) withOverview() {
	items := show.Only(c.report.Topology.Items, func(item topology.Item) bool { return item.Kind.IsGuest() })
	for _, item := range items[max(0, len(items)-3):] {
		want := harness.MustCall[*overview.Report](c.T, c.env, "overview", harness.SubjectArgs(string(item.ID)))
		sentence := want.InShort
		_, body, _ := strings.Cut(c.panel(item.Label), "</h3>")
		if !strings.HasPrefix(told(body), sentence) {
			c.Errorf("the panel does not begin with %q: %.300s", sentence, told(body))
		}
		for _, site := range want.SitesThatStop {
			if _, name, _ := strings.Cut(site, "://"); strings.Count(between(body, `<details class="stops"`, "</details>"), ">"+name+"<") != 1 {
				c.Errorf("%s does not stop once without %s", site, item.Label)
			}
		}
	}
}

func TestPageHasTheDoubtsOfIP(t *testing.T) {
	t.Parallel()
	for _, ranges := range []string{"10.77.0.100-199", ""} {
		c := compare(t, scenarios.Variant(t, "usual-homelab", map[string]string{"dhcp_ranges": ranges}), "10.77.0.0/24")
		first := harness.MustCall[*addresses.FreeList](t, c.env, "find_free_address", `{}`).Items[0]
		if !strings.Contains(first.Reason, "win11") {
			t.Fatalf("the stopped VM raises no doubt: %+v", first)
		}
		wantAll(t, told(c.section("addresses")), first.Address+" shows no sign of use")
		if got, want := told(between(c.page, `doubts">`, "</ul>")), strings.Join(model.Prefixed("Not checked: ", first.Missing), " "); got != want {
			t.Errorf("the page has\n%s\nand ip\n%s", got, want)
		}
	}
}

func TestFactsAreWhereTheReaderLooks(t *testing.T) {
	t.Parallel()
	usual := compare(t, scenarios.Cluster(t, "usual-homelab"), "10.77.0.0/24")
	wantAll(t, told(usual.panel("gitea-init-perms-1 in VM 110 (docker)")), "(docker): finished.")
	wantAll(t, told(usual.panel("immich_postgres in VM 110 (docker)")), "Ports 5432/tcp", "Service database of stack immich")
	wantAll(t, told(usual.panel("CT 101 (proxy)")), "Disks rootfs on local")
	wantAll(t, told(usual.section("lost")), "CT 107 (docker), VM 110 (docker)")
	losses := model.Find(usual.report.Tables(), func(table show.Table) bool { return table.Title == "If a node fails" })
	wantAll(t, fmt.Sprint(losses.Rows), "CT 107 (docker)", "VM 110 (docker)")

	outage := compare(t, fixtures.Homelab(), "192.168.1.0/24")
	for _, place := range []string{outage.panel("pve3"), between(outage.page, "<header>", "</header>"), outage.section("nodes")} {
		wantAll(t, told(place), "offline, in maintenance mode")
	}
	wantAll(t, told(outage.panel("pbs")), "Address 192.168.1.9")
}

func TestTablesPutTroubleWhereTheCommandsDo(t *testing.T) {
	t.Parallel()
	c := compare(t, fixtures.HomelabOnline(), "192.168.1.0/24")
	if text := told(c.section("guests")); strings.Count(text, "!") != 1 || !strings.Contains(text, "! 1.9 of 2 GiB") {
		t.Errorf("not only paperless is low on memory: %s", text)
	}
	rows := strings.Split(c.section("stacks"), "<tr")[2:]
	wantAll(t, told(rows[0]), "paperless", "partial")
	wantAll(t, told(rows[len(rows)-1]), "freshrss", "removed")
}

func TestTheMapCountsStacksAsTheirTableDoes(t *testing.T) {
	t.Parallel()
	c := compare(t, fixtures.HomelabOnline(), "192.168.1.0/24")
	wantAll(t, told(between(c.section("services"), "<h2>", "</h2>")), "6 stacks (and 1 removed)")
	wantAll(t, told(between(c.section("stacks"), "<h2>", "</h2>")), "6 stacks:", "1 more was removed")
}

func TestThePageHasThePortsOfTheSystem(t *testing.T) {
	t.Parallel()
	c := compare(t, fixtures.HomelabOnline(), "192.168.1.0/24")
	wantAll(t, told(between(c.page, "All services and their ports", "</details>")), "ssh pve1", ":22 ", "corosync", ":5405")
}

func TestThePageHasTheDoubtsAboutComposeFiles(t *testing.T) {
	t.Parallel()
	c := compare(t, scenarios.Variant(t, "probes-healthy", map[string]string{
		"birch/root/evidence/guest-103-files/opt/new/.env": "NAME=a\n",
		"birch/root/evidence/guest-103-files/opt/new/compose.yaml": "services:\n  dns:\n    image: a\n    networks:\n      lan:\n" +
			"        ipv4_address: ${WHERE}\nnetworks:\n  lan:\n    driver: macvlan\n",
	}), "10.20.0.0/24")
	wantAll(t, told(between(c.page, `doubts">`, "</ul>")), "/opt/new/compose.yaml has a fixed address")
}

package web_test

import (
	"cmp"
	"fmt"
	"html"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/protection"
	"pvelens/tools/show"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/homelab"
)

// TestSurfacesAgree holds the lists, their JSON, a stack's own screen, the report and the page to the same facts. It
// spells out the words for each value, so that a surface which is silent fails.
func TestSurfacesAgree(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	met := map[string]bool{}
	for name, sc := range map[string]fixtures.Scenario{
		"demo":         fixtures.HomelabOnline(),
		"outage":       fixtures.Homelab(),
		"usual":        scenarios.Cluster(t, "usual-homelab"),
		"applications": recorded(t, "testdata/two-nodes-applications.txt.gz"),
	} {
		t.Run(name, func(t *testing.T) {
			c := compare(t, sc, "10.0.0.0/8")
			for _, value := range slices.Concat(c.withFileVerdicts(), c.withProtection()) {
				met[value] = true
			}
		})
	}
	for _, value := range strings.Fields("agrees differs newer uncompared at-risk not-backed-up partly unknown overdue same-disk state-unknown") {
		if !met[value] {
			t.Errorf("no homelab has the value %s", value)
		}
	}
}

func (c comparison) reportTable(title string) show.Table {
	return *model.Find(c.report.Tables(), func(table show.Table) bool { return table.Title == title })
}

// typeOf supplies what the JSON of a row lacks to name its guest.
func (c comparison) typeOf(vmid int) string {
	return model.ValueOr(model.Find(c.report.Guests, func(g model.Guest) bool { return g.VMID == vmid }), model.Guest{}).Type
}

// withFileVerdicts returns the values that it has met.
func (c comparison) withFileVerdicts() (met []string) {
	listed := decoded[struct{ Items []judge.ReportStack }](c.T, c.env, containers.StacksTool, `{}`).Items
	list := call(c.T, c.env, containers.StacksTool, `{}`).Tables()[0]
	inReport := cells(c.reportTable("Stacks"), "stack", "guest", "differs")
	rows := show.Each(strings.Split(c.section("stacks"), "<tr")[2:], func(row string) string { return told("<tr" + row) })
	for _, stack := range show.Only(listed, func(s judge.ReportStack) bool { return !s.IsRemoved() }) {
		stack.GuestType = c.typeOf(stack.Guest)
		value, cell, mark, detail := "agrees", "no", "", ""
		switch {
		case stack.Unknown != nil:
			value, cell, mark, detail = "uncompared", "unknown", "not compared", "Not compared"
		case *stack.Differs && stack.Differences[0].Kind == model.DiffersByTime:
			value, cell, mark, detail = "newer", "file newer", "file newer", "File newer"
		case *stack.Differs:
			value, cell, mark, detail = "differs", string(stack.Differences[0].Kind), "differs from file", "Differs"
		}
		met = append(met, value)
		subject := stack.Name + " " + stack.Text() + " "
		rowIn := func(all []string) string {
			return model.ValueOr(model.Find(all, func(row string) bool { return strings.HasPrefix(row, subject) }), "")
		}
		onList := [2]string{strings.Join(list.Notes, " ") + " ", detail} // the column is hidden while no stack differs
		if slices.Contains(list.Columns, "differs") {
			onList = [2]string{rowIn(cells(list, "stack", "guest", "differs")), subject + cell}
		}
		own := call(c.T, c.env, containers.InspectComposeStackTool, fmt.Sprintf(`{"project":%q,"guest":"%d"}`, stack.Name, stack.Guest))
		label := "stack " + stack.Name + " in " + stack.Text()
		for surface, texts := range map[string][2]string{
			"the list":        onList,
			"the report":      {rowIn(inReport), subject + cell},
			"its own screen":  {fmt.Sprint(own.Tables()), detail},
			"the page's row":  {rowIn(rows), mark},
			"the row's notes": {rowIn(rows), detail},
			"the map":         {c.faceText(label), mark},
			"the panel":       {told(c.panel(label)), detail},
		} {
			if got, want := texts[0], texts[1]; got == "" || !strings.Contains(got, want) {
				c.Errorf("%s: %s lacks %q: %.300s", label, surface, want, got)
			}
		}
		for _, other := range []string{"not compared", "file newer", "differs from file"} {
			if other != mark && strings.Contains(rowIn(rows)+c.faceText(label), other) {
				c.Errorf("%s: the page says %q, and the list %q", label, other, cell)
			}
		}
	}
	return met
}

// faceText is all that a tile shows before it is opened.
func (c comparison) faceText(label string) string {
	before, _, _ := strings.Cut(c.page, `aria-label="`+html.EscapeString(label)+`">`)
	return told(between(before[strings.LastIndex(before, `<div class="face">`):], `<div class="face">`, `<div class="panel`))
}

// withProtection returns the values that it has met.
func (c comparison) withProtection() (met []string) {
	listed := decoded[struct{ Items []apps.App }](c.T, c.env, homelab.AppsTool, `{}`).Items
	screen := cells(call(c.T, c.env, homelab.AppsTool, `{}`).Tables()[0], "app", "where", "backup")
	inReport := cells(c.reportTable("Applications"), "app", "where", "backup")
	cards := show.Each(strings.Split(c.section("apps"), "<li>")[1:], told)
	for _, app := range listed {
		app.GuestType = c.typeOf(app.Guest)
		value, cell, mark := "", "", ""
		switch {
		case app.Risk() != "":
			value, cell, mark = "at-risk", "! at risk", "database at risk"
		case app.InBackup == protection.NotBackedUp:
			value, cell, mark = "not-backed-up", "! none", "not backed up"
		case app.InBackup == protection.PartlyBackedUp:
			value, cell, mark = "partly", "! partly", "partly backed up"
		case app.InBackup == protection.MaybeBackedUp:
			value, cell, mark = "unknown", "unknown", "backup unknown"
		case app.Weakness == model.BackupOverdue:
			value, cell, mark = "overdue", "! ", "backup overdue"
		case app.Weakness == model.BackupOnSameDisk:
			value, cell, mark = "same-disk", "! same disk", "only on the same disk"
		}
		met = append(met, value, show.If(app.State == model.Unknown, "state-unknown"))
		rowIn := func(all []string, name string) string {
			isOwn := func(row string) bool { return strings.HasPrefix(row, name+" ") && strings.Contains(row, app.Machine()) }
			return model.ValueOr(model.Find(all, isOwn), "")
		}
		for surface, texts := range map[string][2]string{
			"the list":         {rowIn(screen, app.Name), cell},
			"the report":       {rowIn(inReport, app.Title()), mark},
			"its card":         {rowIn(cards, app.Title()), mark},
			"its card's state": {rowIn(cards, app.Title()), show.If(app.State != model.Running, app.State)},
		} {
			if got, want := texts[0], texts[1]; got == "" || !strings.Contains(got, want) {
				c.Errorf("%s in %s: %s lacks %q: %s", app.Name, app.Machine(), surface, want, got)
			}
		}
		if isUnsaved := app.InBackup == protection.NotBackedUp; isUnsaved {
			for _, part := range app.Others {
				card := rowIn(cards, part.Name)
				if !strings.Contains(card, "not backed up") {
					c.Errorf("%s of %s looks safe: %s", part.Name, app.Name, cmp.Or(card, "no card"))
				}
			}
		}
	}
	return met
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

package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"html"
	"io"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"pvelens/fixtures"
	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/show"
)

// A comparedLab is one homelab of TestSurfacesAgree. It runs each command line once.
type comparedLab struct {
	t       *testing.T
	in      *installation
	screens map[string]string
	tables  map[string][]tableRow
	// hasNodes is false for a profile of Docker hosts, which has no report and no overview.
	hasNodes, hasFixedBaseline bool
	// listed is the JSON of the commands, to which all else is held.
	listed, inReport, overMCP listsInJSON
}

func openLab(t *testing.T, scenario fixtures.Scenario) *comparedLab {
	l := &comparedLab{t: t, in: newInstallation(t, oneProfile).simulate(scenario), screens: map[string]string{}, tables: map[string][]tableRow{}}
	for _, backend := range l.in.backends {
		backend.Profile.PermittedNetworks = show.Each([]string{"10.0.0.0/8", "192.168.0.0/16"}, netip.MustParsePrefix)
	}
	l.screen("report", "--html") // which must find the databases that other screens only remember
	l.screen("status")
	l.listed = listsInJSON{
		Guests: itemsOf[guestItem](l, "guests"), Backups: itemsOf[model.GuestBackup](l, "backups"), Stacks: itemsOf[stackItem](l, "stacks"),
		Apps: itemsOf[apps.App](l, "apps"), Services: itemsOf[servicelist.Row](l, "services"),
		containers: itemsOf[containerItem](l, "containers", "--detail", "detailed"),
	}
	if len(l.listed.Guests)+len(l.listed.containers) == 0 {
		return l
	}
	l.hasNodes, l.hasFixedBaseline = len(l.listed.Guests) > 0, scenario.Baseline != ""
	l.inReport = decodedOrZero[listsInJSON](t, l.screen("report", "--json"))
	client := serveMCP(t, l.in.app(io.Discard))
	l.overMCP = listsInJSON{
		Guests: pagesOf[guestItem](l, client, "list_guests"), Backups: pagesOf[model.GuestBackup](l, client, "backup_coverage"),
		Stacks: pagesOf[stackItem](l, client, "list_stacks"), Apps: pagesOf[apps.App](l, client, "list_apps"),
		Services: pagesOf[servicelist.Row](l, client, "list_services"), containers: pagesOf[containerItem](l, client, "list_guest_containers"),
	}
	l.listed.addClustersOfGuests()
	l.overMCP.addClustersOfGuests()
	return l
}

// addClustersOfGuests is for the JSON that leaves the cluster of a standalone node to its name.
func (all listsInJSON) addClustersOfGuests() {
	for i, g := range all.Guests {
		isSame := func(b model.GuestBackup) bool { return b.VMID == g.VMID && b.Node == g.Node && g.Cluster == "" }
		if b := model.Find(all.Backups, isSame); b != nil {
			all.Guests[i].Cluster = b.Cluster
		}
	}
}

// inJSON returns the other results that have the same lists.
func (l *comparedLab) inJSON() []listsInJSON {
	if !l.hasNodes {
		return []listsInJSON{l.overMCP}
	}
	return []listsInJSON{l.inReport, l.overMCP}
}

// screen is what a command prints into a pipe, whatever its exit status.
func (l *comparedLab) screen(args ...string) string {
	line := strings.Join(args, " ")
	if _, hasRun := l.screens[line]; !hasRun {
		var out bytes.Buffer
		a := l.in.app(&out)
		a.err = io.Discard
		a.runLine(l.t.Context(), args)
		l.screens[line] = out.String()
	}
	return l.screens[line]
}

// decodedOrZero allows for a command that has failed, and so printed nothing.
func decodedOrZero[T any](t *testing.T, text string) T { return decodeJSON[T](t, cmp.Or(text, "{}")) }

func itemsOf[T any](l *comparedLab, args ...string) []T {
	return decodedOrZero[struct{ Items []T }](l.t, l.screen(append(args, "--json")...)).Items
}

// pagesOf reads a tool's whole list. A tool that fails has none.
func pagesOf[T any](l *comparedLab, client *mcp.ClientSession, tool string) (all []T) {
	for {
		arguments := json.RawMessage(`{"detail":"detailed","limit":500,"offset":` + strconv.Itoa(len(all)) + `}`)
		result, err := client.CallTool(l.t.Context(), &mcp.CallToolParams{Name: tool, Arguments: arguments})
		if err != nil {
			l.t.Fatal(err)
		}
		if result.IsError {
			return all
		}
		page := decodedOrZero[struct {
			Items []T
			Total int
		}](l.t, result.Content[0].(*mcp.TextContent).Text)
		if all = append(all, page.Items...); len(all) >= page.Total || len(page.Items) == 0 {
			return all
		}
	}
}

// nameIn names something in a machine on the command line.
func nameIn(w model.Where, name string) string {
	return show.Join("/", w.Cluster, show.Either(w.Guest == 0, w.Host, strconv.Itoa(w.Guest)), name)
}

// A tableRow has its cells by their headers, in lower case.
type tableRow map[string]string

var (
	headerLine   = regexp.MustCompile(`^[A-Z][A-Z0-9 –]*  [A-Z0-9 –]*$`)
	betweenCells = regexp.MustCompile(`  +`)
)

// rowsOn returns the rows of all tables on a screen.
func (l *comparedLab) rowsOn(args ...string) []tableRow {
	key := strings.Join(args, " ")
	if l.tables[key] != nil {
		return l.tables[key]
	}
	var headers []string
	for line := range strings.Lines(l.screen(args...)) {
		line = strings.TrimSpace(line)
		cells := betweenCells.Split(line, -1)
		if headerLine.MatchString(line) {
			headers = show.Each(cells, strings.ToLower)
		} else if len(cells) == len(headers) {
			l.tables[key] = append(l.tables[key], rowFrom(headers, cells))
		}
	}
	return l.tables[key]
}

func rowFrom(headers, cells []string) tableRow {
	row := tableRow{}
	for i, cell := range cells {
		row[headers[i]] = show.If(cell != "-", cell)
	}
	return row
}

var markdownEscape = regexp.MustCompile(`\\(.)`)

// markdownRows returns the rows of one section of the report.
func (l *comparedLab) markdownRows(title string) (rows []tableRow) {
	var headers []string
	for line := range strings.Lines(textBetween(l.screen("report", "--markdown"), "\n## "+title+"\n", "\n## ")) {
		cells := show.Each(strings.Split(strings.TrimSpace(line), " |"), func(cell string) string {
			return markdownEscape.ReplaceAllString(strings.TrimSpace(strings.TrimPrefix(cell, "|")), "$1")
		})
		if headers == nil && strings.HasPrefix(line, "|") {
			headers = cells
		} else if len(cells) == len(headers) {
			rows = append(rows, rowFrom(headers, cells))
		}
	}
	return rows
}

func textBetween(text, start, end string) string {
	_, text, _ = strings.Cut(text, start)
	text, _, _ = strings.Cut(text, end)
	return text
}

var (
	linkTag = regexp.MustCompile(`<a [^>]*href="(http[^"]*)"[^>]*>`)
	anyTag  = regexp.MustCompile(`<[^>]*>`)
)

// pageText is what a reader sees of some HTML, with the targets of its links.
func pageText(markup string) string {
	text := anyTag.ReplaceAllString(linkTag.ReplaceAllString(strings.ReplaceAll(markup, "<wbr>", ""), " $1 "), " ")
	return strings.Join(strings.Fields(html.UnescapeString(text)), " ")
}

// entriesOnPage returns the text of those elements of a section that have a name and its machine, which may be "".
func (l *comparedLab) entriesOnPage(section, opening, name, machine string) []string {
	entries := strings.Split(textBetween(l.screen("report", "--html"), `<section id="`+section+`"`, "</section>"), opening)[1:]
	entries = show.Only(entries, func(entry string) bool {
		entry = strings.ReplaceAll(entry, "<wbr>", "")
		return strings.Contains(entry, ">"+html.EscapeString(name)+"<") && strings.Contains(entry, html.EscapeString(machine)+"<")
	})
	return show.Each(entries, func(entry string) string { return pageText(opening + entry) })
}

// tileOnPage returns what the map shows of an item, and its panel. Both are "" if it has no panel.
func (l *comparedLab) tileOnPage(label string) (face, panel string) {
	before, after, isDrawn := strings.Cut(l.screen("report", "--html"), `role="dialog" aria-label="`+html.EscapeString(label)+`">`)
	if !isDrawn {
		return "", ""
	}
	face = textBetween(before[strings.LastIndex(before, `<div class="face">`):], `<div class="face">`, `<div class="panel`)
	panel, _, _ = strings.Cut(after, "</dl>")
	heading, _, _ := strings.Cut(panel, "</h3>")
	_, facts, _ := strings.Cut(panel, "<dl>")
	return pageText(face), pageText(heading + " " + strings.ReplaceAll(facts, "</dt>", " "))
}

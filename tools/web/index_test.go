package web_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/model"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/find"
)

var (
	panels = regexp.MustCompile(`(?s)<div class="panel .*?\n</div>`)
	// searchTerm matches the names, images, paths and addresses in a result's JSON.
	searchTerm = regexp.MustCompile(`"(?:name|image|source|destination|address|mac|project)":"([^"\\]{3,100})"`)
)

func TestWhatFindFindsIsOutsideThePanels(t *testing.T) {
	t.Parallel()
	for name, sc := range testbed.QuickEntries(3, usualPages(t)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			compare(t, sc, show.Either(name == "demo", "192.168.1.0/24", "10.0.0.0/8")).withFind()
		})
	}
}

// withFind takes its terms from the lists of guests, containers and addresses.
func (c comparison) withFind() {
	var terms []string
	for _, g := range c.report.Guests {
		terms = slices.Concat(terms, g.Tags, []string{g.Name, strconv.Itoa(g.VMID)})
	}
	lists := [][2]string{{"list_addresses", `{"limit":200,"detail":"detailed"}`}}
	for _, place := range show.Only(c.report.Containers, func(p model.ContainerPlace) bool { return p.Guest != 0 }) {
		lists = append(lists, [2]string{"list_guest_containers", fmt.Sprintf(`{"guest":"%d","limit":200,"detail":"detailed"}`, place.Guest)})
	}
	for _, list := range lists {
		text, err := json.Marshal(call(c.T, c.env, harness.Tool(list[0]), list[1]))
		if err != nil {
			c.Fatal(err)
		}
		for _, m := range searchTerm.FindAllStringSubmatch(string(text), -1) {
			terms = show.AppendOnce(terms, m[1])
		}
	}
	if len(terms) < 3*len(c.report.Guests)+len(c.report.ContainerStates) {
		c.Fatalf("only these terms: %q", terms)
	}
	findable := strings.ToLower(told(panels.ReplaceAllString(c.page, "")))
	for _, term := range show.Only(terms, func(term string) bool { return !strings.Contains(findable, strings.ToLower(term)) }) {
		if found := harness.MustCall[*find.Finds](c.T, c.env, "find", fmt.Sprintf(`{"text":%q}`, term)); len(found.Items) > 0 {
			c.Errorf("%s is not on the page, but find has %+v", term, found.Items[0])
		}
	}
}

func TestTheBrowserFindsAnImageAndOpensItsContainer(t *testing.T) {
	b := newTab(t)
	b.openMap(saved(t, scanned(t, usualPages(t)["demo"])) + "#:~:text=jellyfin/jellyfin")
	b.await(`document.querySelector("#index details").open`)
	b.expect(`([...document.querySelectorAll("#index li")].find(li => li.textContent.includes("jellyfin/jellyfin")).querySelector("button").click(),
		document.querySelector(":popover-open").ariaLabel)`, "jellyfin in VM 110 (media)")
}

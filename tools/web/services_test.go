package web_test

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/parse/procfs"
)

func pageWithServices(t *testing.T, name string) string {
	on := func(port uint16) []services.Port {
		return []services.Port{{Protocol: procfs.TCP, Number: port, Addresses: []netip.Addr{netip.IPv4Unspecified()}, Reach: services.LAN}}
	}
	hosts := []services.Host{
		{
			Subject: "guest/101", Name: name, Who: "CT 101", State: services.Running, Addresses: []netip.Addr{netip.MustParseAddr("192.168.1.2")},
			Services: []services.Service{
				{Name: name, State: services.Running, Ports: on(2283)},
				{Name: "postgres", State: services.Running, Ports: on(5432)},
				{Name: "worker", Kind: services.Docker, State: services.Stopped},
			},
		},
		{Who: "VM 102", State: services.Running, Unread: map[services.Part]string{services.ProcessesPart: name}},
	}
	r := home("immich")
	r.Topology.Items = []topology.Item{
		{ID: "guest/101", Kind: topology.LXC}, {ID: "web", Parent: "guest/101", Kind: topology.Service, Name: "web"},
		{ID: "worker", Parent: "guest/101", Kind: topology.Service, Name: "worker", State: topology.Stopped},
	}
	r.Usage = []model.UsageChart{{Title: "tank"}}
	r.Services, r.ServicesNotInspected = servicelist.Rows(hosts, servicelist.Query{}), servicelist.Gaps(hosts)
	r.AllServices = servicelist.Rows(hosts, servicelist.Query{WithAllPorts: true})
	return written(t, r)
}

func TestPageIsAnInventory(t *testing.T) {
	page := pageWithServices(t, "photos")
	for _, want := range []string{
		"All services and their ports photos CT 101 192.168.1.2:2283", "worker CT 101 stopped",
		"postgres CT 101 192.168.1.2:5432 LAN", "2 containers: 1 running, 1 exited; worker exited running", "Not inspected: VM 102: photos.",
	} {
		if !strings.Contains(told(page), want) {
			t.Errorf("the page does not say %q: %s", want, told(page))
		}
	}
	var positions []int
	for _, id := range []string{"need1", "services", "nodes", "backups", "usage"} {
		positions = append(positions, strings.Index(page, `id="`+id+`"`))
	}
	if positions[0] < 0 || !slices.IsSorted(positions) {
		t.Errorf("problems, services, nodes, backups and history are at %v", positions)
	}
}

func TestNamesNeverBecomeLinks(t *testing.T) {
	external := regexp.MustCompile(`href="([^#][^"]*)"`)
	for _, name := range []string{"photos", "https://example.com", `"><a href="//example.com">`} {
		links := external.FindAllStringSubmatch(pageWithServices(t, name), -1)
		if len(links) != 1 || links[0][1] != "http://192.168.1.2:2283" {
			t.Errorf("%s: %v", name, links)
		}
	}
}

func TestPageCountsEveryRuntimeOfAMachine(t *testing.T) {
	r := home("immich")
	for _, c := range r.ContainerStates {
		r.ContainerStates = append(r.ContainerStates, judge.ContainerState{Where: c.Where, Name: c.Name + "@bob", Summary: model.Running})
	}
	text := told(written(t, r))
	for _, want := range []string{"4 containers: 3 running, 1 exited", "(Docker host): 2 containers", "(Docker host):", "not cover guests or container images"} {
		if strings.Count(text, want) != 1 {
			t.Errorf("the page does not say %q once: %s", want, text)
		}
	}
}

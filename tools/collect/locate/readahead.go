package locate

import (
	"path"
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/rawlogs"
	"pvelens/tools/collect/recent"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
)

// ExpectDiagnosis makes the directory read ahead in the VMs that it enters. A request to a guest agent
// takes two seconds, and several at once take little longer. What is read ahead only fills the
// session's cache, so a wrong guess costs a request but changes no answer.
func (d *Directory) ExpectDiagnosis(subject string, isKnownToFail bool) {
	d.expected, d.expectsOutage = subject, isKnownToFail
}

// readAhead declares what is read while a VM's containers are inspected.
func (d *Directory) readAhead(m Machine, withRoutes bool) (wait func()) {
	if m.Kind != services.VM || d.expected == "" && !withRoutes {
		return func() {}
	}
	isMachine := func(vm *inventory.Place) bool { return vm.Subject() == m.Subject }
	return survey.WhenVMListed(d.s, isMachine, func(view *session.Session, _ *inventory.Place, h services.Host) {
		listed := m
		listed.Host = h
		d.readListed(view, listed, withRoutes)
	})
}

// readListed knows only the list of the VM's containers.
func (d *Directory) readListed(s *session.Session, m Machine, withRoutes bool) {
	e, err := m.Site.Cluster.At(m.Site.Node)
	if err != nil || docker.FindFallbackHost(s, m.Guest) != nil {
		return
	}
	var reads []func()
	if withRoutes || probes.AreOn(s) {
		reads = append(reads, func() { sites.ReadAhead(s, m.Guest, m.Host) })
	}
	if d.expected != "" && d.mayHoldSubject(&m) {
		reads = append(reads, func() { vm.ReadCheckup(s, m.Guest) })
		// The logs of an outage are read after its probes.
		previewsLogs := !d.expectsOutage && slices.Contains(m.Runtimes, services.Docker) && rawlogs.CheckAccess(s, e, m.Guest) == nil
		if previewsLogs {
			reads = append(reads, func() { rawlogs.PreviewFiles(s, e, m.Guest) })
		}
		// A node runs four requests at once, and one inspects the containers. A fifth would delay them all.
		if len(reads) < 3 {
			reads = append(reads, func() { recent.ReadProjectsAhead(s, m.DockerPlace(), m.Host) })
		}
	}
	concurrent.Together(reads...)
}

// mayHoldSubject reports whether the expected subject is probably a machine, or something in it.
func (d *Directory) mayHoldSubject(m *Machine) bool {
	if guest, err := d.inv.Find(inventory.Text(d.expected)); err == nil {
		return guest.Subject() == m.Subject
	}
	if len(loosely([]*Machine{m}, path.Base(d.expected))) > 0 {
		return true
	}
	site, ok := routes.ParseSite(d.expected)
	if !ok {
		return false
	}
	known := sites.Find(d.remembered, site)
	if len(known) == 0 {
		return sites.MayProxy(m.Host) && site.Host != firstLabel(site.Host)
	}
	return slices.ContainsFunc(known, func(e sites.Entrance) bool {
		return slices.ContainsFunc(e.Upstreams, func(u routes.Upstream) bool { return u.Subject == m.Subject })
	})
}

package locate

import (
	"path"
	"slices"

	"pvelens/tools/collect"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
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
	isMachine := func(vm *collect.Place) bool { return vm.Subject() == m.Subject }
	return survey.WhenVMListed(d.s, isMachine, func(view *collect.Session, _ *collect.Place, h services.Host) {
		listed := m
		listed.Host = h
		d.readListed(view, listed, withRoutes)
	})
}

// readListed knows only the list of the VM's containers.
func (d *Directory) readListed(s *collect.Session, m Machine, withRoutes bool) {
	e, err := m.Site.Cluster.At(m.Site.Node)
	if err != nil || collect.FindFallbackHost(s, m.Guest) != nil {
		return
	}
	var reads []func()
	if withRoutes || collect.AreProbesOn(s) {
		reads = append(reads, func() { sites.ReadAhead(s, m.Guest, m.Host) })
	}
	if d.expected != "" && d.mayHoldSubject(&m) {
		reads = append(reads, func() { collect.ReadCheckup(s, m.Guest) })
		// The logs of an outage are read after its probes.
		if !d.expectsOutage && slices.Contains(m.Runtimes, services.Docker) {
			reads = append(reads, func() { collect.PreviewLogFiles(s, e, m.Guest) })
		}
	}
	collect.Together(reads...)
}

// mayHoldSubject reports whether the expected subject is probably a machine, or something in it.
func (d *Directory) mayHoldSubject(m *Machine) bool {
	if guest, err := d.inv.Find(collect.Text(d.expected)); err == nil {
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

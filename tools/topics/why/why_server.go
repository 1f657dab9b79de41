package why

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/answer/conclusion"
	"pvelens/tools/answer/scan"
	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/storages"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/userinput"
)

// A remote is a network storage, or a server outside the profile. It is known only through its clients.
type remote struct {
	subject, who string
	address      netip.Addr // if it was given by address
	storages     []clusterStorage
	clients      []*locate.Machine
	neededBy     []trace.Link
}

type clusterStorage struct {
	parse.StorageConfig
	cluster string // its label
}

func (r *remote) addClient(m *locate.Machine, who, reason string) {
	r.clients = appendNew(r.clients, m)
	r.neededBy = appendNew(r.neededBy, trace.Link{Who: who, Subject: m.Subject, Reason: reason})
}

// findRemote returns the remote that a storage's name, or a server's address or host name, means.
func (w *TraceSource) findRemote(text string) (r remote, found bool) {
	id, _ := w.Inv.StorageID(text)
	server, _ := userinput.HostAndPort(text)
	if r.address, _ = userinput.Address(text); r.address.IsValid() {
		server = r.address.String()
	}
	isServer := func(name string) bool {
		label, _, _ := strings.Cut(name, ".")
		_, notAnAddress := netip.ParseAddr(name)
		return strings.EqualFold(name, server) || notAnAddress != nil && strings.EqualFold(label, r.who)
	}
	r.who = show.ID(server)
	listed := model.Find(w.Session.Profile.Devices, func(d profiles.Device) bool { return d.Address.Addr() == r.address })
	if listed != nil {
		r.who = cmp.Or(listed.Name, r.who)
	}
	for _, c := range w.Inv.Clusters {
		for _, storage := range model.ValueOr(c.Cluster, parse.ClusterConfigs{}).Storages {
			switch servers := storage.Servers(); {
			case storage.ID == id && len(servers) > 0:
				r.who = "storage " + show.ID(id)
				r.subject = cmp.Or(r.subject, model.Subject(w.Inv.Label(c), "storage", show.Clean(id)))
				w.addStorage(&r, c, storage)
			case id == "" && slices.ContainsFunc(servers, isServer):
				w.addStorage(&r, c, storage)
			}
		}
	}
	if r.address.IsValid() {
		throughStorage := r.clients
		for _, d := range w.Graph().NeededFrom(r.address) {
			if m := w.Directory.Machine(d.Client.Subject); d.Basis != deps.Mount || !slices.Contains(throughStorage, m) {
				r.addClient(m, d.Client.String(), d.Reason())
			}
		}
	}
	return r, len(r.storages)+len(r.clients) > 0 || listed != nil
}

// addStorage adds a storage with the nodes, guests and backup jobs that use it.
func (w *TraceSource) addStorage(r *remote, c *inventory.Cluster, storage parse.StorageConfig) {
	r.storages = append(r.storages, clusterStorage{storage, w.Inv.Label(c)})
	name := "storage " + show.ID(storage.ID) + show.If(storage.Disabled, ", which is disabled")
	for _, h := range w.Directory.Hosts() {
		m := w.Directory.Machine(h.Subject)
		var config *parse.GuestSettings
		if m.Guest != nil && m.Guest.Config != nil {
			config = &m.Guest.Config.Current
		}
		if m.Site.Cluster == c && deps.UsesStorage(&h, config, storage) {
			r.addClient(m, m.Who, show.Either(m.Guest == nil, "has ", "has data on ")+name)
		}
	}
	for _, job := range c.Cluster.BackupJobs {
		if job.Enabled && job.Storage == storage.ID {
			r.neededBy = append(r.neededBy, trace.Link{
				Who: "backup job " + show.ID(job.ID), Subject: model.Subject(w.Inv.Label(c), "job", show.Clean(job.ID)), Reason: "writes to " + name,
			})
		}
	}
}

// concerns reports whether a finding is about one of the storages, or a mount of the server.
func (r *remote) concerns(f judge.Finding) bool {
	thing := model.ThingOf(f.Subject)
	if thing.Kind == "storage" {
		return slices.ContainsFunc(r.storages, func(s clusterStorage) bool {
			return s.cluster == thing.Cluster && s.ID == cmp.Or(thing.Part, thing.Name)
		})
	}
	return r.address.IsValid() && slices.ContainsFunc(r.clients, func(m *locate.Machine) bool {
		return m.Subject == f.Subject && slices.ContainsFunc(slices.Concat(m.Mounts, m.Remembered.Mounts), func(mount services.Mount) bool {
			return mount.Server == r.address && mount.Target == f.Key
		})
	})
}

// diagnoseRemote reports what a scan finds about a remote.
func (w *TraceSource) diagnoseRemote(r remote) (*DiagnosisReport, error) {
	served := show.Each(r.storages, func(st clusterStorage) string { return st.ID })
	result, err := scan.Run(storages.FocusedOn(w.Session, nil, served...), toolkit.JudgeOf(w.Session))
	if err != nil {
		return nil, err
	}
	report := &DiagnosisReport{
		Result:    trace.Result{NeededBy: r.neededBy, DependencyNote: deps.Caveat},
		Diagnosis: judge.Diagnosis{Subject: r.subject, Who: r.who, Causes: []judge.RootCause{}},
		Recent:    []model.Event{},
	}
	listed := r.listedSites(result.Plan)
	for _, site := range listed {
		report.addCauses(causesOfDevice(site, result))
	}
	report.addSites(listed, w.Session.Judged)
	for _, m := range r.clients {
		record := result.Record.Only(m.Subject, m.Node)
		for _, gap := range record.Failures() {
			w.Session.Miss("", (*session.Error)(&gap))
		}
		facts := judge.DiagnosisFacts{Subject: m.Subject, Node: m.Node, Findings: result.Findings, Guests: result.Guests, Record: record, Leads: result.Leads}
		for _, cause := range judge.Diagnose(facts).Causes {
			isListed := slices.ContainsFunc(report.Causes, func(c judge.RootCause) bool { return diagnosis.SameProblem(c, cause) })
			if !isListed && slices.ContainsFunc(cause.Findings, r.concerns) {
				report.Causes = append(report.Causes, cause)
			}
		}
	}
	for _, f := range show.Only(result.Findings, r.concerns) {
		if f.Severity == judge.Info {
			report.Notes = show.AppendOnce(report.Notes, f.Message)
		}
	}

	servers := []string{r.who}
	if r.subject != "" {
		servers = nil
		for _, storage := range r.storages {
			for _, server := range storage.Servers() {
				link := w.linkTo(server)
				link.Reason = "serves " + r.who
				report.DependsOn = appendNew(report.DependsOn, link)
				servers = show.AppendOnce(servers, link.Who)
			}
		}
	}
	if len(listed) > 0 {
		report.CannotSee = []string{"The inside of " + listed[0].Front.Host.Who + ": only its listed ports were asked."}
		return report.conclude(conclusion.Facts{Now: w.Session.Judged, Server: show.Few(servers), Sites: listed, Proven: w.Session.IsComplete()}), nil
	}
	report.CannotSee = []string{"The server itself: " + show.Few(servers) + " was not inspected. Only what its clients report was checked."}
	return report.conclude(conclusion.Facts{Server: show.Few(servers)}), nil
}

// linkTo names the machine of the profile that has a server's address, or else the server.
func (w *TraceSource) linkTo(server string) trace.Link {
	address, _ := netip.ParseAddr(server)
	owners := show.Only(w.Directory.Hosts(), func(h services.Host) bool { return slices.Contains(h.Addresses, address) })
	if len(owners) == 1 {
		return trace.Link{Who: owners[0].Who, Subject: owners[0].Subject}
	}
	return trace.Link{Who: show.ID(server)}
}

func appendNew[T comparable](list []T, item T) []T {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}

package why

import (
	"fmt"
	"slices"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestlook"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/backups"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/topics/storage"
)

type guestHealthSummaryIn struct {
	toolkit.Common
	lookup.GuestIn
}

// GuestHealthSummaryTool is the tool guest_health_summary.
var GuestHealthSummaryTool = toolkit.Define("guest_health_summary", "Diagnose a guest",
	"Checks one VM or LXC container and returns the likely cause of any problem, the evidence and the next step. "+
		"Use it when a guest, or a service in it, is down, slow or will not start. "+
		"To check everything at once, use config_audit.",
	toolkit.Policy[guestHealthSummaryIn, *judge.GuestHealth]{MaxBytes: toolkit.MaxConcise, Deep: toolkit.Always[guestHealthSummaryIn]},
	func(s *session.Session, in guestHealthSummaryIn) (*judge.GuestHealth, error) {
		s.Whole = true
		inv, err := collect.ReadInventory(s.Isolated(), scan.Needs) // trouble with other nodes does not concern the guest
		if err != nil {
			return nil, err
		}
		p, err := inv.Find(in.Guest)
		if err != nil {
			return nil, err
		}
		if _, err := inventory.ReadConfig(s, p); err != nil {
			s.Miss(p.Node, err)
		}
		inventory.MissStateOf(s, p)
		name := string(in.Guest)
		if lookup.BackupServerNamed(s, name) == nil {
			name = p.Subject() // a name would start a search for namesakes in all other guests
		}
		var view judge.HealthView
		var report *DiagnosisReport
		diagnosis := s.Isolated() // a figure that is missing here does not change its verdict
		concurrent.Together(
			func() { view = healthOf(s, inv, p) },
			func() { report, err = diagnoseMachine(diagnosis, inv, p.Subject(), name) },
		)
		if err != nil {
			return nil, err
		}
		s.Inherit(diagnosis)
		if view.Diagnosis = &report.Diagnosis; toolkit.InBrief(s) {
			view.Diagnosis.Brief()
		}
		if b := report.FirstBreak; b != nil && b.Code == "" || len(report.Causes) == 0 && report.NeedsYou() {
			view.Trouble = report.Headline()
		}
		return judge.BuildHealth(view, toolkit.JudgeOf(s)), nil
	})

func healthOf(s *session.Session, inv *inventory.Inventory, p *inventory.Place) judge.HealthView {
	c := p.In
	v := judge.HealthView{Now: s.Judged, WantTrend: s.Detailed}
	v.Cluster = inv.Label(c)
	if p.Config != nil {
		v.Snapshots = model.SnapshotRows(*p.Config, s.Judged)
	}
	jobs := []func(){func() { v.Look = guestlook.Read(s, p, true) }}
	if e, err := c.At(p.Node); err == nil {
		jobs = append(jobs, nodeJobsOf(s, e, p, &v)...)
	}
	here := func(node string) bool { return node == p.Node }
	if c.Has(inventory.NeedCluster) && c.Cluster != nil {
		jobs = append(jobs, func() { v.Backups = backups.OfGuest(s, inv, p) }, func() {
			v.Storage = show.Ptr(storage.ViewOf(s, inv, c, here, storage.Space...))
		})
	}
	concurrent.Together(jobs...)
	return v
}

// nodeJobsOf read what only the guest's own node tells.
func nodeJobsOf(s *session.Session, e *session.Entry, p *inventory.Place, v *judge.HealthView) (jobs []func()) {
	if s.Detailed && !p.Template {
		jobs = append(jobs, func() {
			v.History = session.Tell(s, e, p.Type+"-history", parse.History, p.Node, fmt.Sprint(p.VMID)).Value
		})
	}
	if p.Status != model.Running && p.Status != model.Unknown {
		return jobs
	}
	if p.Type == "lxc" && hasVolumes(p.Config) {
		jobs = append(jobs, func() {
			fs := lxc.ReadDiskFree(s, e, p)
			v.Filesystems, v.FSNotRead = fs.Value, show.If(!fs.Ok, "its mount points were not measured: "+fs.Why)
		})
	}
	if p.Type == "lxc" && !hasVolumes(p.Config) && toolkit.JudgeOf(s).Approaches("GUEST_FS_FULL", model.Ratio(p.DiskUsedBytes, p.DiskTotalBytes)) {
		// If df fails, pvestatd's figure still stands.
		jobs = append(jobs, func() { v.Filesystems, _ = lxc.ReadFilesystems(s, e, p) })
	}
	if _, reason := p.Unreadable(); p.Type == "qemu" && reason != "" {
		v.ContainersNotAsked = reason
		return jobs
	}
	return append(jobs, func() {
		v.Containers = docker.Answers(docker.ReadContainers(s, []*docker.DockerPlace{docker.NewDockerPlace(p)}))
	})
}

// hasVolumes reports whether a container has mount points of its own beside its
// root.
func hasVolumes(cfg *parse.GuestConfig) bool {
	return cfg != nil && slices.ContainsFunc(cfg.Current.Disks, func(d parse.GuestDisk) bool { return d.Bus == "mp" && d.Kind == parse.DiskVolume })
}

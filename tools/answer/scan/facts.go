package scan

import (
	"pvelens/tools/collect/backupdata"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/storages"
	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// Data that several checks share.

var backupReport = &Fact[judge.BackupReport]{
	Scope: judge.ScopeCluster,
	Collect: func(t *Target) judge.BackupReport {
		return t.Judge.Backups(backupdata.Read(t.Session, t.Result.Inv, t.Cluster.Of, true))
	},
}

// backupServers is in the order of the profile.
var backupServers = &Fact[[]model.BackupServer]{
	Scope: judge.ScopeProfile,
	Collect: func(t *Target) []model.BackupServer {
		return concurrent.Each(t.Session.BackupServers, func(e *session.Entry) model.BackupServer { return backupdata.ReadServer(t.Session, t.Result.Inv, e) })
	},
}

// storageSpace is the state and size of a cluster's storages.
var storageSpace = &Fact[judge.StorageView]{
	Scope: judge.ScopeCluster,
	Collect: func(t *Target) judge.StorageView {
		return judge.StorageView(storages.Read(t.Session, t.Result.Inv, t.Cluster.Of, inventory.Site{}.Wants, model.ComponentSpace))
	},
}

func tasksByNode(t *Target) map[string]model.AuditNode {
	return concurrent.By(t.Cluster.Of.Nodes(), func(node string) model.AuditNode {
		return model.AuditNode{Tasks: judge.TasksSource.Get(t.On(node)).Tasks}
	})
}

var guestSystem = &Fact[parse.GuestSystem]{Scope: judge.ScopeGuest, Collect: func(t *Target) parse.GuestSystem {
	if system := vmOverview(t).System; system.Mounts != nil {
		return system
	}
	if _, reason := t.Place.Unreadable(); t.Place.Type == "qemu" && reason == "" && !t.Deep {
		t.LeftToDeepScan()
		return parse.GuestSystem{}
	}
	system, err := guestos.ReadSystem(t.Session, t.Entry, t.Place)
	t.Miss(err)
	return system
}}

// vmOverview is the zero value for a container.
func vmOverview(t *Target) parse.VMOverview {
	if t.Place.Type != "qemu" {
		return parse.VMOverview{}
	}
	return vm.ReadOverview(t.Session, t.Entry, t.Place)
}

// unitLinks has only the state of OpenRC for a VM.
func unitLinks(t *Target) parse.UnitLinks {
	if t.Place.Type != "lxc" {
		return parse.UnitLinks{OpenRC: vmOverview(t).OpenRC}
	}
	links, err := lxc.ReadUnitLinks(t.Session, t.Entry, t.Place.VMID)
	t.Miss(err)
	return links
}

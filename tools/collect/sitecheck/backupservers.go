package sitecheck

import (
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/probes"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

const backupProgram = "proxmox-backup-proxy"

// AddBackupServers adds the interfaces of the backup servers whose services no host lists. It waits
// for their SSH, because one that does not answer may be asleep.
func (p *Plan) AddBackupServers() { p.addBackupServers(p.s.BackupServers...) }

// AskBackupServer probes one server's interface, if a scan has seen it work. Only a scan knows
// whether the interface belongs to a guest instead, whose limits then apply.
func AskBackupServer(s *session.Session, inv *inventory.Inventory, e *session.Entry) (*Plan, []*uptime.Site) {
	m, ok := storedMemory(s)
	if !ok || m.Origin.wasLeft(s) {
		return nil, nil
	}
	p := New(s, inv, nil)
	p.addBackupServers(e)
	known := show.Only(p.Sites, func(site *uptime.Site) bool {
		return site.Front.Host.Kind == uptime.BackupServer && m.Endpoints[site.Front.Key()].Worked()
	})
	p.Ask(s, known, Diagnosis)
	return p, known
}

func (p *Plan) addBackupServers(entries ...*session.Entry) {
	const port = 8007
	for _, e := range entries {
		version, _ := session.Hear(p.s, e, "pbs-version", parse.PBSVersion) // another check reports a failure
		name := show.Clean(model.HostName(e.Dest))
		subject := "host/" + name
		addresses := probes.FindAddresses(p.s, p.inv, subject)
		isSurveyed := func(h services.Host) bool {
			return h.Has(services.PortsPart) && slices.Contains(h.Addresses, addresses[0])
		}
		if len(addresses) == 0 || slices.ContainsFunc(p.s.Nodes, e.SameHost) || slices.ContainsFunc(p.all, isSurveyed) {
			continue
		}
		p.addPrograms(&services.Host{
			Subject: subject, Place: subject, Kind: uptime.BackupServer, Name: name, Who: show.ID(name), Addresses: addresses,
			State: show.Either(version != "", services.Running, services.Unknown),
			Services: []services.Service{{
				Name: backupProgram, Unit: backupProgram + ".service", Kind: services.Systemd, State: services.Unknown,
				Ports: []services.Port{{Protocol: procfs.TCP, Number: port, Addresses: addresses}},
			}},
		})
	}
	if len(entries) > 0 {
		p.nameSites()
	}
}

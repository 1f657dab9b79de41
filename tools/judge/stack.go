package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/blockdevices"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:     "VOLUME_NOT_IN_BACKUP",
		Severity: Warning,
		Priority: priorityBackup,
		Keyed:    true,
		Why:      "A Docker volume or bind mount is missing from the guest's backups. If its disk fails, the data is lost.",
		Detection: "The path is traced to a mount point of the guest and matched against exclude-path. It is informational for " +
			"backup=0, network shares, bind mounts of /tmp and filesystems that the guest mounts itself.",
		Notes: "A bind mount of one of the node's NFS or SMB shares counts as a network share.",
		Remedy: &Remedy{
			Advice: "Enable Backup on the mount point under {vmid} → {disks-tab} → Edit, or move the data to a disk that is " +
				"backed up.",
		},
	})
}

// Stack is the answer of inspect_compose_stack. Status says whether the guest
// could be asked, as in list_guest_containers; State is absent unless it is ok.
type Stack struct {
	show.Answer
	model.Where
	Status string `json:"status"`
	Reason string `json:"reason,omitempty"`
	Note   string `json:"note,omitempty"`
	Found
	model.ComposeStack
	Type     string               `json:"type,omitempty"`
	Node     string               `json:"node,omitempty"`
	Runtime  string               `json:"runtime,omitempty"`
	Networks []model.StackNetwork `json:"networks"`
	Mounts   []model.StackMount   `json:"mounts"`
	Backup   *model.GuestBackup   `json:"backup,omitempty"`
	model.FileVerdict
	// The others are set for a stack that was taken down.
	model.StackRemoval
	FormerImages []string `json:"former_images,omitempty"`
	FormerPorts  []string `json:"former_ports,omitempty"`
}

// Sentence says whether the stack runs, or why that is not known.
func (r *Stack) Sentence() string {
	place := show.Either(r.Where.Guest == 0, "on ", "in ") + r.Where.Text()
	if r.State == "" {
		return fmt.Sprintf("Stacks %s could not be inspected: %s.", place, show.Join(", ", r.Status, r.Reason))
	}
	if r.State == model.StackRemoved {
		return show.ID(r.Project) + " " + place + " was removed" + show.If(r.LastSeenAt != "", "; it was last seen at "+r.LastSeenAt) + "."
	}
	off := show.Each(show.Only(r.Services, isAmiss), func(s model.StackService) string { return show.ID(s.Service) + " " + s.Condition().Predicate() })
	state := r.Condition()
	if r.Swarm && len(r.Services) == 0 {
		return fmt.Sprintf("%s has no current task %s.", show.ID(r.Project), place)
	}
	sentence := show.ID(r.Project) + " " + place + " " + state.Predicate()
	hasOwnState := func(s model.StackService) bool { return s.Condition() != state }
	if len(off) > 0 && slices.ContainsFunc(r.Services, hasOwnState) {
		sentence += show.Either(state.Word() == model.StackRunning, ", but ", ": ") + show.Few(off)
	}
	if missing := r.Missing(); missing != nil {
		sentence += ". There is no container for " + show.Few(show.IDs(missing)) + ", which may be intended"
	}
	return show.Join(". ", sentence, r.FileSentence()) + "."
}

func isAmiss(s model.StackService) bool {
	return !slices.Contains([]string{model.StackRunning, model.StackFinished, model.StackMissing}, s.State) || s.Health == parse.HealthUnhealthy
}

func StackOf(a model.RuntimeAnswer, project string, files GuestFiles, j Judge) *Stack {
	p, own := a.Place, model.Projects(a.Containers)[project]
	r := &Stack{
		Where: p.Where, Type: p.Type, Node: p.Node, Runtime: p.Runtime, Status: p.Status, Reason: p.Reason, Note: p.Note,
		ComposeStack: model.StackOf(own, project), Networks: []model.StackNetwork{}, Mounts: MountsOf(own, files), Backup: files.Backup,
	}
	if r.Swarm {
		r.Note = show.Join(" ", show.If(r.Note != "", show.Sentence(r.Note)), model.SwarmLimits)
	}
	r.networks()
	for i, s := range r.Services {
		if len(s.Containers) > 0 {
			r.Services[i].NetworkMode = composeNetworkMode(s.Containers[0], a.Containers)
		}
	}
	if b := r.Backup; b != nil {
		b.Archive = b.NewestVolume
		b.ArchiveAt = b.NewestAt
		b.ArchiveAgeS = b.NewestAgeS
		if b.Verdict == model.Unknown {
			b.Problem = b.Reason
		}
	}
	found := j.ContainerFindings([]model.RuntimeAnswer{a}, func(c model.Container) bool { return c.Project == project }, files)
	r.Findings = Findings(append(found, files.Findings...)...)
	return r
}

// composeNetworkMode returns "" for a container that is on networks of its own.
func composeNetworkMode(c model.Container, all []model.Container) string {
	id, isShared := strings.CutPrefix(c.NetworkMode, "container:")
	owner := model.Find(all, func(other model.Container) bool { return other.ID == id || other.Name == id })
	switch {
	case !isShared && c.NetworkMode != "host" && c.NetworkMode != "none":
		return ""
	case !isShared, owner == nil:
		return c.NetworkMode
	case owner.Project == c.Project && owner.Service != "":
		return "service:" + owner.Service
	}
	return "container:" + owner.Name
}

func (r *Stack) networks() {
	for _, s := range r.Services {
		for _, c := range s.Containers {
			for _, n := range c.Networks {
				i := slices.IndexFunc(r.Networks, func(x model.StackNetwork) bool { return x.Name == n.Name })
				if i < 0 {
					r.Networks, i = append(r.Networks, model.StackNetwork{Name: n.Name}), len(r.Networks)
				}
				r.Networks[i].Gateway = cmp.Or(r.Networks[i].Gateway, n.Gateway)
				r.Networks[i].Members = append(r.Networks[i].Members, model.StackMember{Container: c.Name, IPv4: n.IPv4, IPv6: n.IPv6, MAC: n.MAC})
			}
		}
	}
	show.Sort(r.Networks, func(a, b model.StackNetwork) int { return strings.Compare(a.Name, b.Name) })
}

// MountsOf joins the containers' mounts by what is mounted, and judges whether that is in a
// backup.
func MountsOf(rows []model.Container, files GuestFiles) []model.StackMount {
	type mount struct {
		parse.ContainerMount
		inUse  bool
		first  *time.Time // when the oldest container that has it was made
		uses   []model.MountUse
		traces [][]blockdevices.Mount // one for each running container
	}
	var all []mount
	for _, c := range rows {
		d := c.Told
		if d == nil {
			continue
		}
		for _, m := range d.Mounts {
			i := slices.IndexFunc(all, func(x mount) bool {
				return x.Type == m.Type && x.Source == m.Source && x.Name == m.Name && (m.Type != "tmpfs" || x.Destination == m.Destination)
			})
			if i < 0 {
				all, i = append(all, mount{ContainerMount: m}), len(all)
			}
			all[i].inUse = all[i].inUse || d.State == parse.StateRunning || d.State == parse.StatePaused
			traced := files.Tables.At(c.ID, m.Destination, d.Mounts)
			if traced != nil {
				all[i].traces = append(all[i].traces, traced)
			}
			if d.Created != nil && (all[i].first == nil || d.Created.Before(*all[i].first)) {
				all[i].first = d.Created
			}
			all[i].uses = append(all[i].uses, model.MountUse{Container: c.Name, Service: c.Service, Destination: show.Clean(m.Destination), ReadOnly: m.ReadOnly})
		}
	}
	out := []model.StackMount{}
	for _, m := range all {
		show.Sort(m.uses, func(a, b model.MountUse) int {
			return cmp.Or(strings.Compare(a.Container, b.Container), strings.Compare(a.Destination, b.Destination))
		})
		out = append(out, model.StackMount{
			Type: show.Clean(m.Type), Volume: show.Clean(m.Name), Anonymous: m.Anonymous, Source: show.Clean(m.Source), Driver: show.Clean(m.Driver),
			MountBackup: files.backupOfAll(m.ContainerMount, m.inUse, m.first, m.traces), UsedBy: m.uses,
		})
	}
	show.Sort(out, func(a, b model.StackMount) int {
		x, y := a.UsedBy[0], b.UsedBy[0]
		return cmp.Or(strings.Compare(a.Type, b.Type), strings.Compare(a.Volume, b.Volume), strings.Compare(a.Source, b.Source),
			strings.Compare(x.Container, y.Container), strings.Compare(x.Destination, y.Destination))
	})
	return out
}

// Brief takes away what the stack's own lists say already, and numbers.
func (r *Stack) Brief() {
	brief := func(rows []model.Container) {
		model.Brief(rows, "guest", "guest_name", "cluster", "host", "project", "service")
	}
	for _, s := range r.Services {
		brief(s.Containers)
	}
	brief(r.OneOff)
	if r.Backup != nil {
		r.Backup.Brief()
	}
	for _, n := range r.Networks {
		for i := range n.Members {
			n.Members[i].MAC = ""
		}
	}
}

// lostMounts reports the mounts that are not backed up. node lists the local filesystems
// of the guest's node.
func (j Judge) lostMounts(subject string, mounts []model.StackMount, node []parse.NodeFilesystem) []*Finding {
	var out []*Finding
	for _, m := range mounts {
		if m.InBackup != model.BackupNo || m.NoFinding {
			continue
		}
		name := m.Name()
		evidence := []Evidence{fact("source", m.Source), fact("guest_volume", m.GuestVolume), fact("container", m.UsedBy[0].Container)}
		fs := model.Find(node, func(fs parse.NodeFilesystem) bool { return fs.Target == m.GuestSource })
		if fs != nil && fs.Used != nil && model.CleanPath(m.Source) == m.GuestTarget {
			name += " (" + show.Size(fs.Used) + ")"
			evidence = append(evidence, measured("used", fs.Used, "bytes")...)
		}
		severity := Info
		switch m.Cause {
		case model.ExcludedByDefault, model.ExcludedHostPath, model.ExcludedByPattern:
			severity = Warning
		case model.ExcludedTemporary:
			if m.Type == "volume" { // binding /tmp is a choice, but a volume is meant to last
				severity = Warning
			}
		}
		f := j.Find("VOLUME_NOT_IN_BACKUP", severity, subject, name+" is not backed up", evidence...)
		if m.Cause == model.ExcludedByDefault || m.Cause == model.ExcludedHostPath {
			f.causedBy(excludedVolumeCause(model.ThingOf(subject).Guest(), m.GuestVolume))
		}
		out = append(out, f.keyed(m.Source).detail(m.Reason+".").exclusionRemedy(m.Cause, m.GuestVolume, m.GuestSource))
	}
	return out
}

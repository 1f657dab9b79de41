package judge

import (
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/show"
)

// SetFiles adds what a stack's files show. members have the paths of the machine.
func (r *Stack) SetFiles(members []model.Container, verdict model.FileVerdict) {
	located := model.StackOf(members, r.Project)
	r.WorkingDirs, r.ConfigFiles, r.PathsIn, r.FileVerdict = located.WorkingDirs, located.ConfigFiles, located.PathsIn, verdict
}

// RemovedStack describes a stack that was taken down.
func RemovedStack(p model.ContainerPlace, project string, removal model.StackRemoval, ports []string) *Stack {
	r := &Stack{
		Where: p.Where, Type: p.Type, Node: p.Node, Runtime: p.Runtime, Status: p.Status, Found: Found{Findings: []Finding{}},
		ComposeStack: model.StackOf(nil, project), Networks: []model.StackNetwork{}, Mounts: []model.StackMount{},
		StackRemoval: removal, FormerImages: removal.Images, FormerPorts: ports,
	}
	r.State, r.ConfigFiles = model.StackRemoved, append(r.ConfigFiles, removal.Files...)
	if removal.Directory != "" {
		r.WorkingDirs = []string{removal.Directory}
	}
	return r
}

// NeedsYou makes a check of a removed stack fail, although it has no finding.
func (r *Stack) NeedsYou() bool { return r.State == model.StackRemoved }

func (r *Stack) removalTable() show.Table {
	volumes := strings.Join(r.VolumeNames(), ", ")
	if len(r.Volumes) == 0 {
		volumes = show.Either(r.Volumes == nil, "not read", "none left")
	}
	return show.Table{Title: r.Sentence()}.
		Noted(show.Beside(show.Either(r.Directory == "", "Possible files", "Files"), r.ConfigFiles...)...).
		Noted("Volumes\t"+volumes, show.If(len(r.FormerImages) > 0, "Images\t"+strings.Join(r.FormerImages, ", "))).
		Noted(show.If(len(r.FormerPorts) > 0, "Ports\t"+strings.Join(r.FormerPorts, " "))).
		Noted(show.If(r.FilesUnchecked, "Whether its files still exist could not be checked."))
}

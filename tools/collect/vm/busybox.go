package vm

import (
	"bytes"
	"sync/atomic"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/parse"
	"pvelens/tools/parse/bundle"
	"pvelens/tools/parse/busybox"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// This file reads VMs whose tools are BusyBox's, such as Alpine and Home Assistant OS.

const (
	busyBoxSurveyCommand = "qemu-busybox-survey"
	inodesCommand        = "qemu-df-inodes"
)

// UsesBusyBox reports whether a VM has rejected the options of GNU's tools in this process.
func UsesBusyBox(e *session.Entry, p *inventory.Place) bool {
	return p != nil && p.Type == "qemu" && toolsOf(e, p).busyBox.Load()
}

// skipsGNUSearch is false while recording, because a replay recognises BusyBox by the rejection.
func skipsGNUSearch(s *session.Session, p machines.Machine) bool {
	return s.Via == nil && UsesBusyBox(p.Entry, p.Guest)
}

// noteBusyBox remembers a VM that has rejected a command, and reports whether it did.
func noteBusyBox(p machines.Machine, out session.Output) bool {
	rejected := busybox.Rejected(out.Stdout, out.Stderr)
	if rejected {
		toolsOf(p.Entry, p.Guest).busyBox.Store(true)
	}
	return rejected
}

// searchBusyBoxVM is [searchVM] with the options that BusyBox has.
func searchBusyBoxVM(s *session.Session, p machines.Machine) (vmSearch, error) {
	out, err := Run(s, p, busyBoxSurveyCommand, []string{p.Vmid()})
	if err != nil {
		return vmSearch{}, err
	}
	parts, own, _ := bundle.Split(out.Stdout)
	switch {
	case out.Exit == session.ExitNotInstalled, busybox.Rejected(own, out.Stderr):
		return vmSearch{}, session.NotInspectable(p.Guest.Subject(), "its BusyBox lacks programs or options that the search needs")
	case out.Exit > 1: // find exits with 1 for a missing path, and no VM has all of them
		return vmSearch{}, session.FailureOf(out)
	case !bytes.Contains(own, []byte("/proc/1/stat:")):
		return vmSearch{}, session.Errorf(show.Internal, "%s listed no process", out.Form.ID)
	}
	var unitLinks []byte
	out.Stdout, unitLinks = busybox.SplitSurvey(own)
	search, err := parseSearch(s, p, out)
	if err != nil {
		return vmSearch{}, err
	}
	links, notes, err := parse.ContainerUnitLinks(unitLinks)
	if err != nil {
		return vmSearch{}, session.Unread(out.Form.ID, err)
	}
	s.Notes(p.Guest.Node, out.Form.ID, notes)
	search.overview.OpenRC = links[busybox.InitPID].OpenRC
	keepBusyBoxParts(s, p, parts, search.overview.Runtimes.Running)
	return search, nil
}

func keepBusyBoxParts(s *session.Session, p machines.Machine, parts []bundle.Part, running []string) {
	keep := func(command string, result transport.Result) {
		keepPart(s, p.Entry, command, []string{p.Vmid()}, result)
	}
	for _, part := range parts {
		switch {
		case part.Command == session.DFCommand: // the mount table shows what is missing from it
			keep(session.AgentFilesystemsCommand, transport.Result{Stdout: busybox.DiskUsage(part.Stdout)})
		case !part.Succeeded:
		case part.Command == inodesCommand:
			result := transport.Result{Stdout: busybox.InodeUsage(part.Stdout)}
			if result.Stdout == nil {
				result.Exit = 1 // as GNU df does
			}
			keep(inodesCommand, result)
		case part.Command == dockerListCommand && listsAll(part.Stdout, running):
			keep(dockerListCommand, transport.Result{Stdout: part.Stdout})
		}
	}
}

// vmTools is what this process has learned about the programs of a VM.
type vmTools struct {
	busyBox       atomic.Bool // it has rejected the options of GNU's tools
	noProcessList atomic.Bool // the VM lacks GNU grep or /proc
}

func toolsOf(e *session.Entry, p *inventory.Place) *vmTools {
	return session.KeptFor[vmTools](&e.Memory, p.VMID)
}

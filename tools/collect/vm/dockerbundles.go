package vm

import (
	"slices"
	"strconv"
	"sync/atomic"

	"pvelens/tools/collect/containerhistory"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/parse"
	"pvelens/tools/parse/bundle"
	"pvelens/tools/parse/reply"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// Docker inspects containers by their IDs, which only its list tells. To save that second round through a
// guest agent, the command that lists them is replaced by a bundle that also inspects the containers of the last call.
// Those details are kept as the reply to an inspection of exactly these IDs, so they are used only if
// this call's list has the same ones.

const (
	vmSurveyBundle = "qemu-docker-survey"
	settingsBundle = "qemu-docker-settings-survey"
)

// The values of the command docker-overview.
var (
	networkList = []string{"network", "ls"}
	daemonInfo  = []string{"system", "info"}
)

// InspectWithSurveys lets the call's surveys of VMs also inspect the containers of the last call.
func InspectWithSurveys(s *session.Session) { surveysInspect(s).Store(true) }

func surveysInspect(s *session.Session) *atomic.Bool {
	type key struct{}
	return session.KeptFor[atomic.Bool](s.CallMemory(), key{})
}

// MayBundle is false for a recording, which holds each command by itself, and for a VM with its own SSH,
// where a round costs little.
func MayBundle(s *session.Session, p *inventory.Place) bool {
	return s.Via == nil && !p.Routes(s).TriesSSH()
}

// expectedIDs returns the containers to inspect together with their list, or nil. The monitor mostly
// wants only the list.
func expectedIDs(s *session.Session, p *inventory.Place) []string {
	if !MayBundle(s, p) || !s.Permits(vmSurveyBundle) || s.IsMonitor() || !s.Whole && !surveysInspect(s).Load() {
		return nil
	}
	return containerhistory.FileOfGuest(s, p).Read().Expected()
}

// askVM sends a command to a VM that may be asked, and its survey if possible as the bundle.
func askVM(s *session.Session, e *session.Entry, p *inventory.Place, id string, values ...string) (session.Output, parse.Trouble, error) {
	if id == session.SurveyCommand {
		return p.Routes(s).AskInBundle(e, surveyBundle(s, p), id, values...)
	}
	return p.Routes(s).Ask(e, id, values...)
}

// surveyBundle is nil if no containers are to be inspected with the survey.
func surveyBundle(s *session.Session, p *inventory.Place) *session.Bundle {
	ids := expectedIDs(s, p)
	if ids == nil {
		return nil
	}
	accepts := func(out session.Output, err error) bool {
		inner, _ := parse.QemuGuestExec(out.Stdout) // the caller reports a reply without output
		switch {
		case session.IsUnrecorded(err):
		case session.CauseOf(err) == show.CauseNotAllowed: // by the gate
			containerhistory.PauseBundle(s, p)
		case err != nil && session.SpoiledOutput(err), reply.IsUndelivered(out.Stderr), inner.Exit == session.ExitTimedOut:
			containerhistory.PauseBundle(s, p) // the survey alone may fit the limits
		case err == nil && session.TroubleOfReply(out, err) == parse.OtherTrouble:
			containerhistory.PauseBundle(s, p) // only the survey itself tells whether the VM cannot be read
		default:
			parts, _, _ := bundle.Split(inner.Stdout)
			pauseIfFruitless(s, p, parts, ids)
			return true
		}
		return false
	}
	return &session.Bundle{ID: vmSurveyBundle, Values: append([]string{strconv.Itoa(p.VMID)}, ids...), Accepts: accepts}
}

// pauseIfFruitless stops using a bundle whose parts failed although the containers were the expected ones,
// as on a slow machine. The first part is the list.
func pauseIfFruitless(s *session.Session, p *inventory.Place, parts []bundle.Part, expected []string) {
	if len(parts) == 0 || !parts[0].Succeeded {
		return
	}
	listed, _, _ := parse.DockerPs(parts[0].Stdout) // what cannot be parsed is not listed
	isInspected := slices.ContainsFunc(parts, func(one bundle.Part) bool { return one.Command == p.Type+"-docker-inspect" && one.Succeeded })
	if !isInspected && slices.Equal(ContainerIDs(listed), expected) {
		containerhistory.PauseBundle(s, p)
	}
}

func ContainerIDs(listed []parse.Container) []string {
	wanted := slices.DeleteFunc(slices.Clone(listed), parse.Container.IsRemnant)
	return show.Each(wanted, func(c parse.Container) string { return c.ID })
}

// keepDockerParts takes the IDs from the details themselves, which may come from another call's bundle.
func keepDockerParts(s *session.Session, p machines.Machine, parts []bundle.Part) {
	for _, part := range parts {
		values := []string{p.Vmid()}
		switch {
		case !part.Succeeded:
			continue
		case part.Command == p.Kind()+"-docker-overview":
			values = append(values, networkList...)
		case part.Command == p.Kind()+"-docker-inspect":
			details, _, _ := parse.DockerInspect(part.Stdout) // an ID that is missing matches no list
			values = append(values, show.Each(details, func(d parse.ContainerDetail) string { return d.ID })...)
		}
		keepPart(s, p.Entry, part.Command, values, transport.Result{Stdout: part.Stdout})
	}
}

// BundleSettings keeps the replies about the settings of some containers and of their daemon, from one command.
func BundleSettings(s *session.Session, p machines.Machine, ids []string) {
	if !MayBundle(s, p.Guest) {
		return
	}
	vmid := []string{p.Vmid()}
	values := slices.Concat(vmid, ids)
	_, _ = session.Cached(s, session.QuestionOf(p.Entry, "bundle "+settingsBundle, values), func() (struct{}, error) {
		out, err := unwrapAgentReply(s, p, settingsBundle, values)
		for _, part := range show.Only(bundle.Chained(out.Stdout), func(one bundle.Part) bool { return one.Succeeded }) {
			asked := slices.Concat(vmid, []string{"container"}, ids)
			if part.Command == "qemu-docker-overview" {
				asked = slices.Concat(vmid, daemonInfo)
			}
			keepPart(s, p.Entry, part.Command, asked, transport.Result{Stdout: part.Stdout})
		}
		return struct{}{}, err
	})
}

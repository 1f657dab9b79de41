package vm

import (
	"slices"
	"strconv"
	"sync"

	"pvelens/allowlist"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/parse"
	"pvelens/tools/parse/bundle"
	"pvelens/tools/session"
	"pvelens/transport"
)

// A bundle runs several commands with one Perl start; see allowlist/commands_bundles.go. Its parts
// are kept as the replies to those commands. One whose part is missing or in doubt is sent itself.

const checkupCommand = "qemu-checkup"

// bundleState is what the bundles of a call have brought, and are to bring.
type bundleState struct {
	parts       sync.Map // the Output of each question
	dockerUnits sync.Map // the vmKey of each VM in which a bundle could tell from systemd that Docker is active
	checkups    sync.Map // the vmKey of each VM that was given to [ExpectCheckup]
}

type vmKey struct {
	e    *session.Entry
	vmid string
}

func bundlesOf(s *session.Session) *bundleState { return session.Kept[bundleState](s.Cache()) }

func keepPart(s *session.Session, e *session.Entry, command string, values []string, result transport.Result) {
	bundlesOf(s).parts.Store(session.QuestionOf(e, command, values), session.Output{Result: result, Form: allowlist.ByID(command), Root: true})
}

// TakePart returns a part only once, so that a command that is repeated gets a new reply.
func TakePart(s *session.Session, e *session.Entry, command string, values []string) (session.Output, bool) {
	kept, ok := bundlesOf(s).parts.LoadAndDelete(session.QuestionOf(e, command, values))
	out, _ := kept.(session.Output)
	return out, ok
}

func noteDockerUnit(s *session.Session, p machines.Machine) {
	bundlesOf(s).dockerUnits.Store(vmKey{p.Entry, p.Vmid()}, true)
}

// HasDockerUnit reports whether a bundle of this call could tell from systemd that Docker is active in a VM.
func HasDockerUnit(s *session.Session, p machines.Machine) bool {
	_, isSeen := bundlesOf(s).dockerUnits.Load(vmKey{p.Entry, p.Vmid()})
	return isSeen
}

// keepSurveyParts drops a list of containers that lacks a running one, which has started since.
func keepSurveyParts(s *session.Session, p machines.Machine, parts []bundle.Part, running []string) {
	for _, part := range parts {
		if part.Command == dockerListCommand {
			noteDockerUnit(s, p)
		}
	}
	keepDockerParts(s, p, slices.DeleteFunc(parts, func(one bundle.Part) bool { return one.Command == dockerListCommand && !listsAll(one.Stdout, running) }))
}

func listsAll(ps []byte, ids []string) bool {
	containers, _, _ := parse.DockerPs(ps) // what cannot be parsed is not listed
	listed := map[string]bool{}
	for _, c := range containers {
		listed[c.ID] = true
	}
	return !slices.ContainsFunc(ids, func(id string) bool { return !listed[id] })
}

// ExpectCheckup says that the deep checks of a guest will run, and that its recent changes may be
// read. In a VM, the first of those commands then reads for all.
func ExpectCheckup(s *session.Session, p *inventory.Place) {
	if e, err := p.In.At(p.Node); err == nil && s.Via == nil {
		bundlesOf(s).checkups.Store(vmKey{e, strconv.Itoa(p.VMID)}, true)
	}
}

// ReadCheckup is [ExpectCheckup] for a VM that has been searched, and reads at once.
func ReadCheckup(s *session.Session, p *inventory.Place) {
	if e, err := p.In.At(p.Node); err == nil {
		ExpectCheckup(s, p)
		awaitCheckup(s, machines.At(e, p), changedFilesCommand)
	}
}

const changedFilesCommand = "qemu-changed-files"

// awaitCheckup sends the bundle if it is expected and has the command as a part.
func awaitCheckup(s *session.Session, p machines.Machine, command string) {
	if _, wanted := bundlesOf(s).checkups.Load(vmKey{p.Entry, p.Vmid()}); !wanted || UsesBusyBox(p.Entry, p.Guest) {
		return
	}
	if command != changedFilesCommand && !slices.Contains(allowlist.ByID(checkupCommand).Argv, `\0`+command+`\n`) {
		return
	}
	values := []string{p.Vmid()}
	_, _ = session.Cached(s, session.QuestionOf(p.Entry, "bundle "+checkupCommand, values), func() (struct{}, error) {
		out, err := unwrapAgentReply(s, p, checkupCommand, values)
		if err != nil {
			return struct{}{}, err // each command meets it again
		}
		parts, own, searched := bundle.Split(out.Stdout)
		for _, part := range parts {
			// A search that finds nothing, or misses a file, fails without a message.
			if part.Succeeded || len(out.Stderr) == 0 {
				result := transport.Result{Stdout: part.Stdout}
				if !part.Succeeded {
					result.Exit = 1
				}
				keepPart(s, p.Entry, part.Command, values, result)
			}
		}
		if searched && out.Exit <= 1 {
			keepPart(s, p.Entry, changedFilesCommand, values, transport.Result{Stdout: own, Exit: out.Exit})
		}
		return struct{}{}, nil
	})
}

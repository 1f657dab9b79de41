package judge

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/desktop"
	"pvelens/tools/model"
	"pvelens/tools/show"
)

// A Remedy says how to fix a finding. pvelens only suggests its commands and never runs them.
type Remedy struct {
	// Advice is whole sentences that make sense without the commands.
	Advice string `json:"advice,omitempty"`
	// Precondition must be shown wherever the commands are.
	Precondition string `json:"precondition,omitempty"`
	// Commands are steps to run in order, not alternatives.
	Commands []Command `json:"commands,omitempty" verbatim:"true"`

	// replaces is set if following it recreates or removes containers, also by an edit of their Compose file.
	// It then passes a [guard], and only howTo may name a command that does so.
	replaces bool
	howTo    string
	// isRescue is set if a guard has replaced its commands.
	isRescue bool
	// starts is set if its last command starts containers.
	starts bool
}

// A Command is a suggested command.
type Command struct {
	// Line can be pasted into a shell on the machine that runs pvelens or, if OnHost is set,
	// into a root shell on Host.
	Line string `json:"line" verbatim:"true"`
	// Host is the machine on which Argv runs. It is empty for a pvelens command.
	Host string   `json:"host,omitempty"`
	Argv []string `json:"argv" verbatim:"true"`
	// OnHost is set when the profile's SSH login cannot run the command, as behind a gate.
	OnHost bool `json:"on_host,omitempty"`

	kind commandKind
	tty  bool
}

type commandKind int

const (
	hostCommand commandKind = iota
	nodeCommand
	guestCommand
	guestToolCommand
	pvelensCommand
)

// onHost runs argv on the named node or host.
func onHost(host string, argv ...string) Command {
	return Command{kind: hostCommand, Host: host, Argv: argv}
}

// onNode runs argv on the node or host of the finding's subject.
func onNode(argv ...string) Command {
	return Command{kind: nodeCommand, Argv: argv}
}

// inGuest runs argv inside the subject's guest, or directly on its Docker host.
func inGuest(argv ...string) Command {
	return Command{kind: guestCommand, Argv: argv}
}

// guestTool runs "pct VERB VMID ARGS" or "qm VERB VMID ARGS" for the subject's guest.
func guestTool(verb string, args ...string) Command {
	return Command{kind: guestToolCommand, Argv: append([]string{verb}, args...)}
}

// pvelens runs pvelens itself with the current profile.
func pvelens(args ...string) Command {
	return Command{kind: pvelensCommand, Argv: args}
}

// interactive marks a command that prompts for input and so needs a terminal.
func (c Command) interactive() Command {
	c.tty = true
	return c
}

// operand guards an untrusted name that is used as an argument. If a program could read the
// name as an option, it returns "", which withholds the command.
func operand(name string) string {
	if strings.HasPrefix(name, "-") {
		return ""
	}
	return name
}

// Instruction says where to run the command, or "" if Line can be pasted locally.
func (c Command) Instruction() string {
	if !c.OnHost {
		return ""
	}
	return "Run as root on " + show.ID(c.Host) + ":"
}

// tableFix renders a remedy for display below a table row. Without a remedy it shows text.
func tableFix(r *Remedy, text string) show.Fix {
	if r == nil {
		return show.Fix{Advice: text}
	}
	fix := show.Fix{Advice: show.Join(" ", r.Advice, r.Precondition)}
	where := ""
	for _, c := range r.Commands {
		if c.Instruction() != where {
			where = c.Instruction()
			fix.Commands = append(fix.Commands, "# "+cmp.Or(where, "Run locally:"))
		}
		fix.Commands = append(fix.Commands, c.Line)
	}
	return fix
}

// A location says where a subject is. Fields that are unknown or do not apply are empty.
type location struct {
	model.Thing
	host      string
	vmid      string
	guestType string
}

func (j Judge) locate(subject string) location {
	at := location{Thing: model.ThingOf(subject)}
	sharedStorage := at.Kind == "storage" && at.Part == ""
	switch {
	case at.VMID() != 0:
		at.vmid = strconv.Itoa(at.VMID())
		if j.Home != nil {
			at.host, at.guestType = j.Home(at.Cluster, at.VMID())
		}
	case at.Kind == "cluster", at.Kind == "job", sharedStorage:
		if j.AnyNode != nil {
			at.host = j.AnyNode(at.Cluster)
		}
	default:
		at.host = at.Name
	}
	return at
}

// resolve builds the command lines of a remedy for a subject.
func (j Judge) resolve(subject string, r Remedy) *Remedy {
	return j.resolveAt(j.locate(subject), r)
}

// resolveAt withholds all commands if one cannot be built exactly, because running only some
// steps of a procedure can do harm.
func (j Judge) resolveAt(at location, r Remedy) *Remedy {
	resolved := &Remedy{Advice: r.Advice, Precondition: r.Precondition, replaces: r.replaces, howTo: r.howTo}
	for _, c := range r.Commands {
		if call := j.toolCall(c); call != "" {
			if advice, ok := withCall(resolved.Advice, "Call "+call+".", c.Argv); ok {
				resolved.Advice = advice
				continue
			}
		}
		built, ok := j.build(at, c)
		if !ok {
			resolved.Commands = nil
			break
		}
		resolved.Commands = append(resolved.Commands, built)
	}
	return resolved
}

// toolCall returns the tool call that replaces a pvelens command, or "".
func (j Judge) toolCall(c Command) string {
	if j.ToolCall == nil || c.kind != pvelensCommand || !printable(c.Argv) {
		return ""
	}
	return j.ToolCall(c.Argv)
}

func (j Judge) build(at location, c Command) (built Command, ok bool) {
	if c.Line != "" {
		return c, true
	}
	c.Argv = j.daemonOwner.adapt(c.Argv)
	built = Command{Host: at.host, Argv: slices.Clone(c.Argv)}
	vm, vmLogin := j.vmLogin(at, c)
	switch c.kind {
	case pvelensCommand:
		argv := slices.Concat([]string{"pvelens"}, c.Argv, j.Flags)
		return Command{Argv: argv, Line: pastedLine(desktop.Current, argv)}, printable(argv) && desktop.Current.CanQuote(argv...)
	case hostCommand:
		built.Host = c.Host
	case guestToolCommand:
		built.Argv = slices.Concat([]string{at.guestProgram(), c.Argv[0], at.vmid}, c.Argv[1:])
	case guestCommand:
		if vm != "" {
			built.Host = vm
		} else {
			built.Argv = slices.Concat(at.guestExec(), c.Argv)
		}
	}
	// The host's name is also shown unquoted, in the instruction.
	if !printable(withSteps(built.Argv)) || !printable([]string{operand(built.Host)}) || hasShellSyntax(built.Host) {
		return Command{}, false
	}
	login := Login{SSH: []string{built.Host}}
	if vm != "" {
		login = vmLogin
	} else if j.Login != nil {
		login = j.Login(at.Cluster, built.Host)
	}
	if !printable(login.SSH) {
		login = Login{}
	}
	if built.Argv[0] == "podman" { // the containers were listed as the login user, and root has others
		login.Sudo = false
	}
	if built.Line, ok = login.line(built.Argv, c.tty); !ok {
		built.Line, built.OnHost = pastedLine(desktop.Linux, built.Argv), true
	}
	return built, true
}

// vmLogin returns "" unless a command must be run over a VM's own SSH.
func (j Judge) vmLogin(at location, c Command) (string, Login) {
	if j.VMLogin == nil || c.kind != guestCommand || at.guestType != "qemu" {
		return "", Login{}
	}
	return j.VMLogin(at.Guest())
}

func (at location) guestProgram() string {
	switch at.guestType {
	case "lxc":
		return "pct"
	case "qemu":
		return "qm"
	}
	return ""
}

// guestExec is the prefix that runs a command inside the guest, or nil if there is no guest.
func (at location) guestExec() []string {
	if at.vmid == "" {
		return nil
	}
	if at.guestType == "qemu" {
		return []string{"qm", "guest", "exec", at.vmid, "--timeout", "300", "--"} // du can exceed the default of 30 s
	}
	return []string{at.guestProgram(), "exec", at.vmid, "--"}
}

// ContainerShell suggests the command that opens a root shell in an LXC container.
func (j Judge) ContainerShell(g model.Guest) *Remedy {
	return j.resolve(g.Subject(), Remedy{Commands: []Command{guestTool("enter").interactive()}})
}

// runOn returns a remedy with one command on a node.
func runOn(node, advice string, argv ...string) Remedy {
	return Remedy{Advice: advice, Commands: []Command{onHost(node, argv...)}}
}

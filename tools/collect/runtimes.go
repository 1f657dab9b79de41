package collect

import (
	"context"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A sight is what a look has shown to run: the form, on whom it was used, where
// (a VMID, a storage, a pool, or "" for the host itself), and what was seen.
type sight struct {
	entry              *Entry
	look, where, shows string
}

// saw lets the forms be sent that wait for this sight, for this call.
func (s *Session) saw(e *Entry, look, where, shows string) {
	s.sights.Store(sight{e, look, where, shows}, true)
}

// awake refuses a command that could start, mount or write something, unless its
// look has shown that the very same thing runs already.
func (s *Session) awake(ctx context.Context, e *Entry, c allowlist.Command) error {
	looks, shows := c.Form().After()
	if looks == nil && shows != "files" {
		return nil
	}
	values := c.Values()
	places := slices.Concat(values["vmid"], values["storage"], values["pool"])
	if places == nil {
		places = []string{""}
	}
	if shows == "files" {
		return s.mounted(ctx, e, c, looks, places[0])
	}
	if slices.ContainsFunc(places, func(where string) bool {
		return !slices.ContainsFunc(looks, func(look string) bool {
			_, ok := s.sights.Load(sight{e, look, where, shows + strings.Join(values["uid"], "")})
			return ok
		})
	}) {
		if shows == "lvm" {
			return Errorf(show.Unsupported, "LVM was not queried: pvestatd is not polling it, so a query could wake sleeping disks")
		}
		return Errorf(show.Unsupported, "%s was not queried: it does not appear to be running, and a query could start it", shows)
	}
	return nil
}

// An automountError is the refusal of a command that would trigger an automount.
type automountError struct{ error }

func (e automountError) Unwrap() error { return e.error }

// mounted refuses a command that reads what is mounted on demand, or where it was not
// seen what is.
func (s *Session) mounted(ctx context.Context, e *Entry, c allowlist.Command, looks []string, where string) error {
	onDemand, seen := []string(nil), false
	if e.Role != allowlist.Docker && slices.Contains(looks, "mounts") {
		mounts, err := hear(ctx, s, e, "mounts", parse.Mounts, nil)
		if err != nil {
			return err
		}
		for _, m := range mounts.Value {
			// systemd puts one on /proc/sys/fs/binfmt_misc, which is no storage.
			if m.Type == "autofs" && !strings.HasPrefix(m.Target, "/proc/") {
				onDemand = append(onDemand, m.Target)
			}
		}
		seen = true
	}
	for _, look := range looks {
		if found, ok := s.sights.Load(sight{e, look, where, "files"}); ok {
			onDemand, seen = found.([]string), true
		}
	}
	if !seen {
		return Errorf(show.Unsupported, "%s was skipped: the list of automounts could not be read", c.ID())
	}
	for _, dir := range onDemand {
		isNodeView := strings.HasPrefix(dir, "/proc/")
		if c.Reads(dir) && !(isNodeView && c.Form().EntersGuest()) {
			return automountError{Errorf(show.Unsupported, "%s was skipped: it would trigger the automount at %s", c.ID(), show.ID(dir))}
		}
	}
	return nil
}

// Runtimes says which container runtimes run in a place. It starts nothing, and
// enters no container: one look at a node's processes shows all of its containers.
// A VM's agent is asked. Each look is made once a call; what it sees to run may then be
// asked.
func (s *Session) Runtimes(p *DockerPlace) (parse.Runtimes, error) {
	if p.Place.Type != "lxc" {
		return Once(s, question{e: p.Entry, form: "services", values: p.Vmid()}, func() (parse.Runtimes, error) {
			if p.Place.Type == "qemu" {
				return s.vmRuntimes(p)
			}
			return s.look(p)
		})
	}
	all, err := Hear(s, p.Entry, "lxc-services", parse.LXCServices)
	s.sawRuntimes(p.Entry, "lxc-services", p.Vmid(), all[p.Guest.VMID])
	if err == nil {
		err = s.Omitted(p.Entry, "lxc-services", p.Guest.VMID)
	}
	return all[p.Guest.VMID], err
}

// vmRuntimes makes the survey of a VM only if the call needs it anyway, or if it saves a Perl start.
func (s *Session) vmRuntimes(p *DockerPlace) (parse.Runtimes, error) {
	if s.needsOnlyRuntimes(p.Guest) {
		if runtimes, err := s.look(p); err == nil && runtimes.Docker != parse.CannotTell {
			s.root().bundled.Store(dockerUnitSeen{p.Entry, p.Vmid()}, true) // a wrong guess costs one request
			return runtimes, nil
		}
	}
	return s.runtimesFromOverview(p)
}

// look is Runtimes for what may have changed in this call.
func (s *Session) look(p *DockerPlace) (parse.Runtimes, error) {
	if p.Place.Type == "lxc" {
		all, err := Anew(s.Ctx, s, p.Entry, "lxc-services", parse.LXCServices, nil)
		return all.Value[p.Guest.VMID], err
	}
	if s.skipsGNUSearch(p) {
		return s.runtimesFromOverview(p)
	}
	root := true
	if p.Guest == nil {
		host, err := s.HostOf(s.Ctx, p.Entry)
		root = err != nil || host.Target.User == "root"
	}
	out, err := s.told(p, "services")
	if err != nil {
		return parse.Runtimes{}, err
	}
	if usesBusyBox(p.Entry, p.Guest) { // as it has just shown
		return s.runtimesFromOverview(p)
	}
	r, err := parse.HostServices(out, root)
	if err == nil && r.Docker == parse.CannotTell {
		return s.lookAtSockets(p)
	}
	s.sawRuntimes(p.Entry, p.Place.Type+"-services", p.Vmid(), r)
	return r, err
}

// lookAtSockets is the last resort for BusyBox: on a Docker host, or in a VM that cannot run its survey.
func (s *Session) lookAtSockets(p *DockerPlace) (parse.Runtimes, error) {
	out, err := s.told(p, "sockets")
	if err != nil {
		return parse.Runtimes{}, err
	}
	r := parse.Sockets(out)
	s.sawRuntimes(p.Entry, p.Place.Type+"-sockets", p.Vmid(), r)
	return r, nil
}

// told is what a form prints for a host, or for a VM by its agent.
func (s *Session) told(p *DockerPlace, form string) ([]byte, error) {
	if p.Guest == nil {
		return s.Ask(s.Ctx, p.Entry, "host-"+form)
	}
	r, err := s.runInVM(p, "qemu-"+form, []string{p.Vmid()})
	if err == nil && form == "services" {
		noteBusyBox(p, r)
		p.Entry.agent(p.Guest.VMID).noProcessList.Store(r.Exit != 0 && len(r.Stdout) == 0)
	}
	return r.Stdout, err
}

func (s *Session) sawRuntimes(e *Entry, look, where string, r parse.Runtimes) {
	if r.Docker == parse.Present {
		s.saw(e, look, where, "docker")
	}
	if r.Podman == parse.Present {
		s.saw(e, look, where, "podman")
	}
	for _, uid := range rootlessUIDs(r) {
		s.saw(e, look, where, rootlessDocker+uid)
	}
	if r.OnDemand != nil {
		s.sights.Store(sight{e, look, where, "files"}, r.OnDemand)
	}
}

// programs says which runtimes a place has that may be stopped. It starts none, and
// mounts nothing.
func (s *Session) programs(p *DockerPlace) (parse.Programs, error) {
	switch p.Place.Type {
	case "host":
		return Hear(s, p.Entry, "host-programs", parse.RuntimePrograms)
	case "lxc":
		if err := s.lookInto(p); err != nil {
			return parse.Programs{}, err
		}
		return Hear(s, p.Entry, "lxc-programs", parse.RuntimePrograms, p.seen.First, p.Vmid())
	}
	return Once(s, question{e: p.Entry, form: "programs", values: p.Vmid()}, func() (parse.Programs, error) {
		out, err := s.told(p, "programs")
		if err != nil {
			return parse.Programs{}, err
		}
		there, _, err := parse.RuntimePrograms(out)
		return there, err
	})
}

// DiskFree is what df says inside a container of Proxmox that mounts nothing on demand:
// that of BusyBox would mount it.
func (s *Session) DiskFree(e *Entry, p *Place) Heard[[]parse.GuestFilesystem] {
	filesystems, err := s.ContainerFilesystems(e, p)
	if err != nil {
		s.Miss(e.Name(), err)
		return Heard[[]parse.GuestFilesystem]{Why: AsError(err).Message, Cause: CauseOf(err)}
	}
	return Heard[[]parse.GuestFilesystem]{Value: filesystems, Ok: true}
}

// lookInto sees what a container of Proxmox mounts on demand: its first process shows
// that to the node.
func (s *Session) lookInto(p *DockerPlace) error {
	seen, err := s.Runtimes(p)
	switch {
	case err != nil:
		return err
	case seen.First == "":
		return Errorf(show.Unsupported, "the init process of CT %s was not found, so its automounts are unknown", p.Vmid())
	}
	found, err := Hear(s, p.Entry, "lxc-automounts", parse.OnDemand, seen.First, p.Vmid())
	if err != nil {
		return err
	}
	// A command names a path as the node sees it or, if it enters the container, as that does.
	onNode := show.Each(found, func(dir string) string { return "/proc/" + seen.First + "/root" + dir })
	s.sights.Store(sight{p.Entry, "lxc-automounts", p.Vmid(), "files"}, append(onNode, found...))
	return nil
}

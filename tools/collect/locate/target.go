package locate

import (
	"fmt"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/parse/supervisor"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// A Target is a machine, or a part of one.
type Target struct {
	Machine *Machine
	// Services is empty for a whole machine, and for a port on which nothing is known to listen.
	// They come from [Machine.Known], so they may not be running.
	Services []services.Service
	// Project is set if Services are those of a Compose project.
	Project string
	// Family is set if Services are those whose names start with this word.
	Family string
	// Port and Address are set if the target is meant to answer there.
	Port    userinput.PortRef
	Address netip.Addr
	// WebName is the host name that led here by its first label. It may belong to a reverse proxy.
	WebName string
	// Resembles is set if the text that led here is only a part of its name or of its image's.
	Resembles bool
	// IsByProgram is set if the text that led here is not its name, but that of its image or of a program in it.
	IsByProgram bool
	// Via lists the proxies whose routes led here, the outermost first.
	Via []Hop
	// Probed is set once one of its sites has been asked.
	Probed bool
	// Failing is set if such a probe failed, Unreached if it could not even connect, and Answers if
	// all succeeded.
	Failing, Unreached, Answers bool
	// Slow is set if one timed out, or its site responds late.
	Slow bool
	// CutOff is the host name of one of its sites whose tunnel is down, or "".
	CutOff string
	// Past is what is remembered of the front of its site, if only one was asked.
	Past uptime.Record
	// Upstreams holds those of the sites that were asked.
	Upstreams []*uptime.Endpoint
	// Delivery is that of the site that has Past.
	Delivery uptime.Delivery
	// LastResolved is when its name last led to its proxy. It is zero unless the name now leads nowhere.
	LastResolved time.Time
	// Elsewhere holds the addresses of its site's name, if that has never led to its proxy.
	Elsewhere []netip.Addr
}

// IsMachine reports whether the machine as a whole is meant.
func (t Target) IsMachine() bool { return len(t.Services) == 0 && t.Port.Number == 0 }

// IsStandIn reports whether the text that led here may well mean something that no longer exists: it is the name
// of an image or a program, or a host name of which only the first label is known.
func (t Target) IsStandIn() bool {
	isUnknownHost := len(t.Via) == 0 && strings.Contains(t.WebName, ".") && !strings.EqualFold(t.WebName, t.Machine.Name)
	return t.IsByProgram || isUnknownHost
}

// HasDefaultPort reports whether the target has no port, or one that a URL leaves out.
func (t Target) HasDefaultPort() bool {
	return t.Port.Number == 0 || t.Port.Number == schemePorts["http"] || t.Port.Number == schemePorts["https"]
}

// StoresData reports whether the target is a database, a cache or a broker.
func (t Target) StoresData() bool {
	isBackend := func(s services.Service) bool { return s.IsBackend(services.Port{Number: uint16(t.Port.Number)}) }
	return isBackend(services.Service{}) || slices.ContainsFunc(t.Services, isBackend)
}

// HasInProject reports whether a container is in the Compose project of one of the target's.
func (t Target) HasInProject(s services.Service) bool {
	return s.Container != nil && s.Container.Project != "" && slices.ContainsFunc(t.Services, func(own services.Service) bool {
		return own.Container != nil && own.Container.Project == s.Container.Project
	})
}

// Overlaps reports whether two targets have a service in common.
func (t Target) Overlaps(other Target) bool {
	return t.Machine == other.Machine && slices.ContainsFunc(t.Services, func(s services.Service) bool { return Find(other.Services, s.Unit) != nil })
}

// String names the target for people.
func (t Target) String() string { return t.Name().String() }

// Name has the parts of [Target.String].
func (t Target) Name() phrase.Name {
	name := phrase.Name{Machine: t.Machine.Who, IsHost: t.Machine.Kind == services.Node}
	switch {
	case t.IsMachine():
	case t.Project != "" && slices.ContainsFunc(t.Services, isSwarmTask):
		name.Thing, name.IsHost = "Swarm stack "+show.ID(t.Project), false
	case t.Project != "":
		name.Thing, name.IsHost = "stack "+show.ID(t.Project), false
	case t.Family != "":
		name.Thing = show.ID(t.Family) + "-*"
	case len(t.Services) != 1:
		return phrase.Name{Thing: fmt.Sprintf("port %d of %s", t.Port.Number, t.Machine.Who)}
	default:
		name.Thing = Label(t.Services[0])
	}
	return name
}

func isSwarmTask(s services.Service) bool { return s.Container != nil && s.Container.Swarm }

// NameOf names something in the machine, or for "" the machine itself.
func (m *Machine) NameOf(thing string) phrase.Name {
	return phrase.Name{Thing: thing, Machine: m.Who, IsHost: m.Guest == nil}
}

// Label names a service in a sentence.
func Label(s services.Service) string {
	if s.Kind == services.BarePort {
		return s.Name
	}
	return show.If(IsContainer(s), "container ") + show.ID(s.Name)
}

// IsContainer also holds for a remembered container, which has no details.
func IsContainer(s services.Service) bool {
	return s.Kind == services.Docker || s.Kind == services.Podman || s.Kind == services.Kubernetes
}

// Selector returns a text that [Directory.Identify] resolves to this target alone.
func (t Target) Selector() string {
	m := t.Machine
	host := m.Name
	if m.Guest != nil {
		host = strconv.Itoa(m.VMID)
	}
	host = show.Join("/", m.Cluster, host)
	switch {
	case t.IsMachine():
		return show.Either(m.Guest != nil, host, m.Subject)
	case t.Project != "":
		return "stack/" + host + "/" + t.Project
	case t.Family != "":
		return host + "/" + t.Family
	case t.Port.Number != 0:
		return fmt.Sprintf("%s:%d", host, t.Port.Number) + show.If(t.Port.Protocol != "", "/"+t.Port.Protocol)
	}
	s := t.Services[0]
	namesakes := show.Only(m.Known(), func(other services.Service) bool { return isNamed(other, s.Name) })
	// NODE/NAME can also mean a guest.
	return host + "/" + show.Either(len(namesakes) > 1 || m.Kind == services.Node, s.Unit, s.Name)
}

// Serves reports whether a port is the one that was asked for. Any is, if none was.
func (t Target) Serves(p services.Port) bool {
	return t.Port.Number == 0 || int(p.Number) == t.Port.Number && (t.Port.Protocol == "" || t.Port.Protocol == string(p.Protocol))
}

// OnPort returns the services that listen on a port of the machine, or else those that used to. It
// includes the containers for which another publishes the port.
func OnPort(m *Machine, port userinput.PortRef) Target {
	t := Target{Machine: m, Port: port}
	for _, list := range [][]services.Service{m.Services, m.Remembered.Services} {
		t.Services = show.Only(list, func(s services.Service) bool { return slices.ContainsFunc(s.Ports, t.Serves) })
		if len(t.Services) > 0 {
			break
		}
	}
	for _, publisher := range t.Services {
		for _, p := range show.Only(publisher.Ports, t.Serves) {
			behind := show.Only(m.Behind(publisher, p), func(s services.Service) bool { return Find(t.Services, s.Unit) == nil })
			t.Services = append(t.Services, behind...)
		}
	}
	return t
}

// hasServer is false if the target's port is at most held on behalf of a container.
func (t Target) hasServer() bool {
	return slices.ContainsFunc(t.Services, func(s services.Service) bool { return !s.IsPortProxy() })
}

// meantFor is [OnPort], or else the containers that would publish the port if they ran. Docker can hold
// the port of one that keeps restarting.
func meantFor(m *Machine, port userinput.PortRef) Target {
	t := OnPort(m, port)
	if t.hasServer() {
		return t
	}
	wouldPublish := func(p model.ContainerPort) bool {
		inRange := p.HostPort <= port.Number && port.Number <= max(p.HostPort, p.HostPortEnd)
		return p.Configured && inRange && (port.Protocol == "" || port.Protocol == p.Protocol)
	}
	all := show.Only(m.Services, func(s services.Service) bool {
		return s.Container != nil && slices.ContainsFunc(s.Container.Ports, wouldPublish)
	})
	failing := show.Only(all, func(s services.Service) bool { return s.State != services.Stopped })
	if len(all) > 0 {
		t.Services = show.Either(len(failing) > 0, failing, all)
	}
	return t
}

var separators = strings.NewReplacer("-", "", "_", "", " ", "")

// alike ignores case and separators: homeassistant is home-assistant.
func alike(a, b string) bool {
	return a != "" && strings.EqualFold(separators.Replace(a), separators.Replace(b))
}

func isNamed(s services.Service, name string) bool {
	if s.IsQuadlet(name) {
		return true
	}
	if addOn := supervisor.AddOn(s.Name); addOn != "" && alike(addOn, name) {
		return true
	}
	return alike(s.Name, name) || alike(s.Unit, name) || alike(s.Template(), name) || s.Container != nil && alike(s.Container.Service, name)
}

// runsProgram is the weaker match: postgres for postgresql.service, and pihole for pihole-FTL.
func runsProgram(s services.Service, name string) bool {
	return beginsWith(s, name) || slices.ContainsFunc(s.Programs, func(program string) bool { return alike(program, name) })
}

func beginsWith(s services.Service, name string) bool {
	if s.Kind == services.Kubernetes && InFamily(s.Name, name) { // a pod's name begins with its workload's
		return true
	}
	firstWord, _, _ := strings.Cut(s.Name, "-")
	return !IsContainer(s) && alike(firstWord, name)
}

// projectsNamed returns the machine's Compose project of that name, or else those of its users.
func projectsNamed(m *Machine, name string) []Target {
	members := show.Only(m.Services, func(s services.Service) bool {
		return s.Container != nil && strings.EqualFold(s.Container.Project, name)
	})
	if len(members) == 0 {
		members = show.Only(m.Services, func(s services.Service) bool {
			return s.Container != nil && strings.EqualFold(runtimes.NativeName(s.Container.Project), name)
		})
	}
	if name == "" {
		return nil
	}
	var found []Target
	for _, own := range show.Groups(members, services.Service.User) {
		found = append(found, Target{Machine: m, Services: own, Project: own[0].Container.Project})
	}
	return found
}

// servicesMatching leaves out idle units if another matches: postgresql.service only starts
// postgresql@17-main.service.
func servicesMatching(m *Machine, matches func(services.Service) bool) []Target {
	found := show.Only(m.Known(), matches)
	active := show.Only(found, func(s services.Service) bool {
		return Find(m.Idle, s.Unit) == nil || Find(m.Remembered.Services, s.Unit) != nil
	})
	return show.Each(show.Either(len(active) > 0, active, found), func(s services.Service) Target {
		return Target{Machine: m, Services: []services.Service{s}}
	})
}

// named returns the projects and services with a name. A project stands for its own containers.
func named(machines []*Machine, name string) (found []Target) {
	for _, m := range machines {
		projects := projectsNamed(m, name)
		own := append(projects, servicesMatching(m, func(s services.Service) bool {
			return isNamed(s, name) && !slices.ContainsFunc(projects, func(t Target) bool { return Find(t.Services, s.Unit) != nil })
		})...)
		if ofRoot := show.Only(own, func(t Target) bool { return t.Services[0].User() == "" }); len(ofRoot) > 0 { // a user's are NAME@USER
			own = ofRoot
		}
		found = append(found, own...)
	}
	return found
}

// InFamily reports whether a name starts with a word, as paperless-consumer does with paperless.
func InFamily(name, word string) bool {
	rest, found := strings.CutPrefix(strings.ToLower(name), strings.ToLower(word))
	return word != "" && found && strings.IndexAny(rest, "-_") == 0
}

// asFamily replaces the matches in a machine with one target, if they are parts of one application.
func asFamily(m *Machine, word string, matches []Target) []Target {
	members := show.Only(m.Known(), func(s services.Service) bool { return (!s.Plumbing || s.IsFinishedPod()) && InFamily(s.Name, word) })
	hasStranger := slices.ContainsFunc(matches, func(t Target) bool { return Find(members, t.Services[0].Unit) == nil })
	if len(matches) == 0 || len(members) < 2 || hasStranger {
		return matches
	}
	return []Target{{Machine: m, Services: members, Family: strings.ToLower(word)}}
}

// loosely returns what is named so, or else runs a program of that name.
func loosely(machines []*Machine, name string) (found []Target) {
	if found = named(machines, name); len(found) > 0 {
		return found
	}
	return partly(machines, name)
}

// partly returns the services whose names begin with a word, or that run a program of that name.
func partly(machines []*Machine, name string) (found []Target) {
	for _, m := range machines {
		found = append(found, asFamily(m, name, servicesMatching(m, func(s services.Service) bool { return runsProgram(s, name) }))...)
	}
	for i, t := range found {
		found[i].IsByProgram = t.Family == "" && !beginsWith(t.Services[0], name)
	}
	return found
}

// resembling returns the services that have a text in their name or in that of their image.
func resembling(machines []*Machine, text string) (found []Target) {
	const shortest = 3
	if len(text) < shortest || session.Digits(text) {
		return nil
	}
	has := func(name string) bool { return strings.Contains(strings.ToLower(name), strings.ToLower(text)) }
	for _, m := range machines {
		found = append(found, asFamily(m, text, servicesMatching(m, func(s services.Service) bool {
			return !s.Plumbing && (has(s.Name) || s.Container != nil && has(imageName(s.Container.Image)))
		}))...)
	}
	hasImage := func(s services.Service) bool { return s.Container != nil && alike(imageName(s.Container.Image), text) }
	isCalledInStack := func(s services.Service) bool { return s.Container != nil && alike(s.Name, s.Container.Project+text) }
	for i, t := range found {
		if !slices.ContainsFunc(t.Services, isCalledInStack) {
			isByImage := slices.ContainsFunc(t.Services, hasImage)
			found[i].IsByProgram, found[i].Resembles = isByImage && t.Family == "", !isByImage
		}
	}
	return found
}

// imageName leaves out the registry, owner, tag and digest.
func imageName(image string) string {
	image, _, _ = strings.Cut(image, "@")
	name, _, _ := strings.Cut(path.Base(image), ":")
	return name
}

// withUnit returns the service whose manager knows it by exactly that name.
func withUnit(m *Machine, unit string) []Target {
	if s := model.Find(m.Known(), func(s services.Service) bool { return s.Unit == unit }); s != nil {
		return []Target{{Machine: m, Services: []services.Service{*s}}}
	}
	return nil
}

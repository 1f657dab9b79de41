package overview

import (
	"fmt"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

type serviceKey struct {
	machine, unit string
	kind          services.Kind
}

func keyOf(h services.Host, s services.Service) serviceKey {
	return serviceKey{h.Subject, s.Unit, s.Kind}
}

func (b *builder) addServices(machine *topology.Item, h services.Host) {
	listed := servicelist.MachineOf(h)
	for i, s := range h.Services {
		if len(listed.RowsOf(s)) == 0 {
			continue
		}
		others := show.Only(h.Services, func(other services.Service) bool { return other.Kind != s.Kind && !other.Plumbing })
		item := b.addService(machine, s, others, listed)
		item.Address = model.IPText(s.LANAddress)
		b.services[item.ID], b.serviceIDs[keyOf(h, s)] = &h.Services[i], item.ID
	}
}

// addService tells a service from the others, which are those of the machine's other runtimes. Routes and
// connections name no runtime. They go to the only service of that name that runs, or else to the machine.
func (b *builder) addService(machine *topology.Item, s services.Service, others []services.Service, listed servicelist.Machine) *topology.Item {
	item := topology.Item{ID: serviceID(string(machine.ID), s.Unit), Parent: machine.ID, Kind: topology.Service, Name: s.Name, State: stateOf(s.State)}
	item.Condition, item.Link = s.Condition(), listed.WebAddressOf(s).URL()
	if namesakes := show.Only(others, func(other services.Service) bool { return other.Unit == s.Unit }); len(namesakes) > 0 {
		item.Runtime = string(s.Kind)
		if s.State != services.Running || slices.ContainsFunc(namesakes, func(other services.Service) bool { return other.State == services.Running }) {
			item.ID += topology.ID("/" + item.Runtime)
		}
	}
	item.Label = qualified(show.ID(s.Name), item.Runtime) + " in " + machine.Label
	for n := 2; b.byID[item.ID] != nil; n++ { // names can be equal once sanitised
		item.ID = serviceID(string(machine.ID), fmt.Sprint(s.Unit, "/", n))
	}
	if item.Condition.Word() == parse.HealthUnhealthy {
		item.State = topology.Degraded
	}
	for _, port := range listed.PortsOf(s) {
		list := show.Either(port.Protocol == "udp", &item.UDPPorts, &item.Ports)
		if (port.IsExposed() || port.Published && !port.OnlyLoopback()) && !slices.Contains(*list, port.Number) {
			*list = append(*list, port.Number)
		}
	}
	item.UDPPorts = slices.DeleteFunc(item.UDPPorts, func(port uint16) bool { return slices.Contains(item.Ports, port) })
	if c := s.Container; c != nil {
		item.Detail = c.ShortImage()
		if c.Project != "" {
			item.Parent = b.addStack(machine, s, others).ID
		}
	}
	return b.add(item)
}

func (b *builder) addStack(machine *topology.Item, member services.Service, others []services.Service) *topology.Item {
	at, name := model.ThingOf(string(machine.ID)), member.Container.Project
	item := topology.Item{
		ID: topology.ID(model.Subject(at.Cluster, "stack", at.Name, name)), Parent: machine.ID, Kind: topology.Stack, Name: name, State: topology.Unknown,
	}
	if slices.ContainsFunc(others, func(other services.Service) bool { return other.Container != nil && other.Container.Project == name }) {
		item.Runtime = string(member.Kind)
		item.ID += topology.ID("/" + item.Runtime)
	}
	item.Label = "stack " + qualified(show.ID(name), item.Runtime) + " in " + machine.Label
	return b.add(item)
}

// sumUpStacks takes the stacks and services of one machine.
func (b *builder) sumUpStacks(items []*topology.Item) {
	for parent, members := range show.Groups(items, func(item *topology.Item) topology.ID { return item.Parent }) {
		if stack := b.byID[parent]; stack.Kind == topology.Stack {
			stack.Condition = model.StackOf(b.containersOf(members), stack.Name).Condition()
		}
	}
}

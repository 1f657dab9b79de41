package apps

import (
	"path"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/show"
)

func imageName(s services.Service) string {
	repository, _, _ := strings.Cut(s.Container.Image, "@")
	name, _, _ := strings.Cut(path.Base(repository), ":")
	return name
}

func isBackend(s services.Service) bool { return s.IsBackend(services.Port{}) || s.IsDatabase(0) }

// isCompanion reports whether a container usually runs beside a proxy or an application, to look after it.
func isCompanion(s services.Service) bool {
	return s.IsOneOf("*socket-proxy", "*-companion", "*-bouncer", "*certs-dumper", "*ddns*", "*logrotate", "autoheal", "certbot", "crowdsec", "watchtower", "whoami")
}

// hasStackName reports whether a container's image is named after its stack, or is by a maker of that name.
func hasStackName(s services.Service, stack string) bool {
	return areRelated(imageName(s), stack) || areRelated(path.Base(path.Dir(s.Container.Image)), stack)
}

// MainFirst sorts the containers of a stack by how likely each is its application. It leaves out the databases
// and the like, unless there is nothing else.
func (m Machine) MainFirst(stack string, members []services.Service) []services.Service {
	if others := show.Only(members, func(s services.Service) bool { return !isBackend(s) }); others != nil {
		members = others
	}
	signs := func(s services.Service) []int {
		address := m.WebAddressOf(s)
		return show.Each([]bool{
			letters(imageName(s)) == letters(stack), !isCompanion(s), !s.IsWebServer(), hasStackName(s, stack), areRelated(s.Container.Service, stack),
			address.Site != "", address.Direct != "", len(s.Container.PublishedPorts()) > 0, len(s.Container.Ports) > 0,
		}, model.BoolInt)
	}
	members = slices.Clone(members)
	show.Sort(members, func(a, b services.Service) int { return slices.Compare(signs(b), signs(a)) })
	return members
}

// Front returns those of [Machine.MainFirst] whose ports lead to the main container.
func Front(members []services.Service) []services.Service {
	return append(members[:1:1], show.Only(members[1:], services.Service.IsWebServer)...)
}

// HasRival reports whether another of [Machine.MainFirst] could as well be the application, as in a stack named media.
func HasRival(stack string, members []services.Service) bool {
	main := members[0]
	return !hasStackName(main, stack) && slices.ContainsFunc(members[1:], func(s services.Service) bool { return imageName(s) != imageName(main) })
}

// NamesOf returns what an owner may call a container.
func NamesOf(s services.Service) []string { return []string{s.Name, s.Container.Service, imageName(s)} }

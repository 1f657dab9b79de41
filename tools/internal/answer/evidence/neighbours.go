package evidence

import (
	"regexp"
	"slices"

	"pvelens/tools/estate"
	"pvelens/tools/internal/answer/trace"
	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/collect/recent"
	"pvelens/tools/internal/decode/logtext"
	"pvelens/tools/internal/diagnosis"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/internal/model/uptime"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// isOfOtherStack reports whether a file belongs to a Compose project that has nothing on the path.
func (s *selection) isOfOtherStack(c diagnosis.Change) bool {
	if c.Path == "" {
		return false
	}
	owners := locate.Target{Machine: c.Machine, Services: show.Only(c.Machine.Services, func(owner services.Service) bool {
		return owner.Container != nil && owner.Container.WorkingDir != "" && estate.Below(c.Path, owner.Container.WorkingDir)
	})}
	isOnPath := func(stop trace.Stop) bool {
		return stop.Target.Machine == c.Machine && (stop.Target.IsMachine() || stop.Target.Overlaps(owners))
	}
	return !c.Related && len(owners.Services) > 0 && !slices.ContainsFunc(s.Outcome.Stops, isOnPath)
}

// sharedSettings matches the files of a machine that set up the network, mounts and limits of its containers.
var sharedSettings = regexp.MustCompile(`^/etc/(fstab|hosts|resolv|net|Net|dhcp|systemd/(network|resolved|.*mount)|sysctl|iptables|nftables|ufw|firewalld|apparmor|selinux|udev|mod)`)

// isOutsideContainers reports whether a target has only containers, and none of them can see a changed file.
func isOutsideContainers(l recent.Lead, t locate.Target) bool {
	maySee := func(s services.Service) bool { return !locate.IsContainer(s) || mounts(s, l.Path) }
	return l.Kind == recent.File && !l.Related && len(t.Services) > 0 && !sharedSettings.MatchString(l.Path) && !slices.ContainsFunc(t.Services, maySee)
}

// mounts reports whether a container has a file of its machine, or a part of a directory.
func mounts(s services.Service, path string) bool {
	return s.Container != nil && slices.ContainsFunc(s.Container.Mounts, func(m parse.ContainerMount) bool {
		return m.Source != "" && (estate.Below(path, m.Source) || estate.Below(m.Source, path))
	})
}

// isOfOtherSite reports whether a file of the subject's project is mounted only by containers that serve
// sites of their own, and that the subject is not known to need.
func (s *selection) isOfOtherSite(c diagnosis.Change) bool {
	if c.Path == "" || c.Machine != s.Subject.Machine {
		return false
	}
	users := show.Only(c.Machine.Services, func(user services.Service) bool {
		return s.Subject.HasInProject(user) && mounts(user, c.Path)
	})
	mayMatter := func(user services.Service) bool {
		hasWholeProject := slices.ContainsFunc(user.Container.Mounts, func(m parse.ContainerMount) bool {
			return m.Source != "" && estate.Below(user.Container.WorkingDir, m.Source)
		})
		isNeeded := slices.ContainsFunc(s.Outcome.Stops, func(stop trace.Stop) bool {
			return stop.Target.Machine == c.Machine && locate.Find(stop.Target.Services, user.Unit) != nil
		})
		return isNeeded || hasWholeProject || len(c.Machine.Sites[user.Unit]) == 0
	}
	return len(users) > 0 && !slices.ContainsFunc(users, mayMatter)
}

// clearsDNS reports whether the subject has logged why it fails, and nothing points to a name or a connection.
func (s *selection) clearsDNS(lines []candidate) bool {
	own := show.Only(lines, func(line candidate) bool { return line.Relation == diagnosis.Itself })
	isAboutNetwork := func(line candidate) bool {
		fault := line.Gist.Mentions().Fault
		return fault == logtext.Unresolved || fault == logtext.Refused || fault == logtext.Unreachable
	}
	return len(own) > 0 && !slices.ContainsFunc(own, isAboutNetwork) && !slices.ContainsFunc(s.Sites, (*uptime.Site).FailsByName)
}

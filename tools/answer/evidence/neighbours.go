package evidence

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/recent"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// isOfOtherStack reports whether a change is the start of a container that is not on the path, or is to a file of a
// Compose project that has nothing there.
func (s *selection) isOfOtherStack(c diagnosis.Change) bool {
	owners := locate.Target{Machine: c.Machine, Services: show.Only(c.Machine.Services, func(owner services.Service) bool {
		switch {
		case owner.Container == nil:
			return false
		case c.Kind == recent.Restart:
			return c.Concerns(owner)
		}
		return c.Path != "" && owner.Container.WorkingDir != "" && model.Below(c.Path, owner.Container.WorkingDir)
	})}
	isOnPath := func(stop trace.Stop) bool {
		return stop.Target.Machine == c.Machine && (stop.Target.IsMachine() || stop.Target.Overlaps(owners))
	}
	return !c.Related && len(owners.Services) > 0 && !slices.ContainsFunc(s.Outcome.Stops, isOnPath)
}

// onlySharesStack reports whether a writer is another application in the subject's stack.
func (s *selection) onlySharesStack(writer locate.Target) bool {
	return slices.ContainsFunc(s.Outcome.Stops, func(stop trace.Stop) bool { return stop.OnlySharesStack && stop.Target.Overlaps(writer) })
}

// isOfNeighbour reports whether the subject is a whole machine, and a line's writer shares no more than
// that with the broken service. A guest's own programs usually work together, and so does a stack.
func (s *selection) isOfNeighbour(c candidate) bool {
	writer, broken := c.service(), s.Outcome.Broken
	if !s.Subject.IsMachine() || c.Relation != diagnosis.Itself || c.quote.AtBreak || len(c.Writer.Services) == 0 {
		return false
	}
	return broken.Machine == c.Writer.Machine && len(broken.Services) > 0 && !slices.ContainsFunc(broken.Services, func(other services.Service) bool {
		if a, b := writer.Container, other.Container; a != nil && b != nil {
			return a.Project != "" && a.Project == b.Project
		}
		return !locate.IsContainer(writer) && !locate.IsContainer(other)
	})
}

// sharedSettings matches the files of a machine that set up the network, mounts and limits of all its services.
var sharedSettings = regexp.MustCompile(`^/etc/(fstab|hosts|resolv|net|Net|dhcp|systemd/(network|resolved|.*mount)|sysctl|iptables|nftables|ufw|firewalld|apparmor|selinux|udev|mod)`)

// isSystemWide reports whether a change that belongs to none of some services can affect them all the same.
func isSystemWide(l recent.Lead, among []services.Service) bool {
	isProgram := func(s services.Service) bool { return !locate.IsContainer(s) }
	isLoaded := func(p recent.Package) bool {
		return libraryName.MatchString(p.Name) || modulePackage.MatchString(p.Name)
	}
	mayBeLoaded := l.Kind == recent.Packages && (len(l.Packages) == 0 || slices.ContainsFunc(l.Packages, isLoaded))
	return sharedSettings.MatchString(l.Path) || mayBeLoaded && slices.ContainsFunc(among, isProgram)
}

// mounts reports whether a container has a changed file of its machine, or a part of a changed directory.
// A group of files has only the directory that they share, so they may all lie beside a mount below it.
func mounts(s services.Service, c diagnosis.Change) bool {
	isScattered := c.Change == recent.Many && !c.Concerns(s)
	return slices.ContainsFunc(s.Container.Mounts, func(m parse.ContainerMount) bool {
		return m.Source != "" && (model.Below(c.Path, m.Source) || model.Below(m.Source, c.Path) && !isScattered)
	})
}

// touches reports whether a change has altered one of some services. A container sees what it mounts,
// and the rest of its project only if it was created afterwards, and has not worked since.
func (s *selection) touches(c diagnosis.Change, among []services.Service) bool {
	return !s.isOfOtherSite(c) && !document.MatchString(c.Path) && slices.ContainsFunc(among, func(own services.Service) bool {
		if own.Container == nil || c.Kind != recent.File {
			return c.Concerns(own)
		}
		created, _ := time.Parse(time.RFC3339, own.Container.CreatedAt)
		isUntried := c.At.Sub(created) <= rounding && s.worked.Sub(created) < rounding
		isApplied := isUntried && mayConfigure(c, own) || model.Below(c.Path, "/etc")
		return mounts(own, c) || c.Concerns(own) && isApplied
	})
}

// document matches notes for people, which configure nothing.
var document = regexp.MustCompile(`(?i)\.(md|rst)$|/(readme|notes|todo)(\.txt)?$`)

// buildInput matches what Compose reads beside its own files.
var buildInput = regexp.MustCompile(`(?i)env|compose|(docker|container)file`)

// mayConfigure reports whether a file of a container's project can have gone into the container without a mount.
func mayConfigure(c diagnosis.Change, own services.Service) bool {
	isOneFile := c.Change != recent.Many && !c.Mode.IsDir()
	return !isOneFile || slices.Contains(own.Container.ConfigFiles, c.Path) || buildInput.MatchString(path.Base(c.Path))
}

// isBesideLabels reports whether a change is to a file of a proxy that has kept running, and takes the
// site's route from a container's labels. Such a file is more likely to be for another site.
func (s *selection) isBesideLabels(c diagnosis.Change) bool {
	return c.Kind == recent.File && slices.ContainsFunc(s.Subject.Via, func(hop locate.Hop) bool {
		proxy := hop.Proxy.Services[0]
		keptRunning := proxy.State == services.Running && c.At.Sub(proxy.StartedAt) > rounding
		return hop.Route.Origin == routes.InLabels && keptRunning && proxy.Container != nil && mounts(proxy, c)
	})
}

// isUnprovenRuntimeEdit reports whether a change is to Docker's settings, which all containers share, and only its
// time speaks for it. It counts if Docker has started with it, and what fails has worked before or cannot start.
func (s *selection) isUnprovenRuntimeEdit(c diagnosis.Change, failing []services.Service) bool {
	daemon := model.Find(c.Machine.Services, func(d services.Service) bool {
		return !locate.IsContainer(d) && d.IsRootDockerDaemon()
	})
	if c.Path != "/etc/docker/daemon.json" || daemon == nil || locate.Find(failing, daemon.Unit) != nil {
		return false
	}
	cannotStart := slices.ContainsFunc(failing, func(own services.Service) bool { return own.Container != nil && own.Container.StartError != "" })
	return c.At.Sub(daemon.StartedAt) > rounding || s.worked.IsZero() && !cannotStart
}

// isOfOtherSite reports whether a file of a running proxy is named after another of its sites.
func (s *selection) isOfOtherSite(c diagnosis.Change) bool {
	return s.Outcome.Break == nil && s.isNamedAfterOtherSite(c)
}

func (s *selection) isNamedAfterOtherSite(c diagnosis.Change) bool {
	isOwn := func(site *uptime.Site) bool { return isNamedAfter(c.Lead, site.Host) }
	isOther := func(r routes.Route) bool {
		return strings.Contains(c.Path, "/sites-") && isNamedAfter(c.Lead, r.Host) || strings.Contains(c.Path, r.Host)
	}
	return len(s.Sites) > 0 && !slices.ContainsFunc(s.Sites, isOwn) && slices.ContainsFunc(c.Machine.Routes, isOther)
}

// failingIn returns the services of a history's machine that fail, and those that they only need.
func (s *selection) failingIn(h History, lines []candidate) (failing, needed []services.Service) {
	m, b := h.Target.Machine, s.Outcome.Break
	hasBreak := b != nil && b.Target.Machine == m
	isSubject := b == nil && s.Subject.Machine == m && s.Subject.IsMachine()
	if hasBreak || isSubject {
		failing = h.Target.Services
	}
	if isSubject && s.Outcome.Outage == nil && len(lines) > 0 { // errors are all that is wrong
		needed, failing = failing, show.Only(failing, func(own services.Service) bool {
			return slices.ContainsFunc(lines, func(line candidate) bool { return line.mayBeFor(own) })
		})
	}
	for _, stop := range show.Only(s.Outcome.Stops, func(stop trace.Stop) bool { return stop.Target.Machine == m }) {
		logsErrors := slices.ContainsFunc(lines, func(line candidate) bool { return line.Writer.Overlaps(stop.Target) })
		isInvolved := stop.Relation != diagnosis.InFront
		if b != nil {
			isInvolved = b.Stage == impact.Proxy && stop.Relation != diagnosis.Needed || b.Relation == diagnosis.Itself && stop.Relation == diagnosis.Needed
		} else if o := s.Outcome.Outage; o != nil {
			hop := o.FailingHop()
			isEnd := hop.Kind > diagnosis.NetworkHop && m.Subject == hop.To.Host.Subject && locate.Find(stop.Target.Services, hop.To.Service.Unit) != nil
			isInvolved = isEnd || hop.Involves(stop.Relation) || hop.Kind == diagnosis.NameHop && stop.IsResolver
		}
		if isInvolved && (stop.Relation != diagnosis.Needed || logsErrors) {
			failing = slices.Concat(failing, stop.Target.Services)
		} else if isInvolved && !stop.OnlySharesStack {
			needed = append(needed, stop.Target.Services...)
		}
	}
	return failing, needed
}

// mayBeFor reports whether a line may be a service's own. A web server also logs for the programs behind it.
func (c candidate) mayBeFor(s services.Service) bool {
	writer := c.service()
	return writer.Unit == s.Unit || !locate.IsContainer(writer) && writer.IsWebServer() && s.IsApplicationServer()
}

// clearsDNS reports whether the subject has logged why it fails, and nothing points to a name or a connection.
func (s *selection) clearsDNS(lines []candidate) bool {
	own := show.Only(lines, func(line candidate) bool { return line.Relation == diagnosis.Itself })
	isAboutNetwork := func(line candidate) bool { return line.Gist.Mentions().Fault.IsOfConnection() }
	return len(own) > 0 && !slices.ContainsFunc(own, isAboutNetwork) && !slices.ContainsFunc(s.Sites, (*uptime.Site).FailsByName)
}

// mayBeOwnWrite reports whether a container can have written a file itself, as many do when they start or stop.
func mayBeOwnWrite(c diagnosis.Change) bool {
	return c.Kind == recent.File && slices.ContainsFunc(c.Machine.Services, func(s services.Service) bool {
		return s.Container != nil && c.Concerns(s) && slices.ContainsFunc(s.Container.Mounts, func(m parse.ContainerMount) bool {
			return m.Source != "" && !m.ReadOnly && model.Below(c.Path, m.Source)
		})
	})
}

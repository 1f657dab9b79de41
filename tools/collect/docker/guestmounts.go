package docker

import (
	"slices"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadGuestMounts returns the mount table of an LXC guest that runs containers, or nil if it
// was not read completely.
func ReadGuestMounts(s *session.Session, p *DockerPlace) []parse.GuestMount {
	return readMountTable(s, p, s.Miss)
}

func readMountTable(s *session.Session, p *DockerPlace, failed func(string, error)) []parse.GuestMount {
	if p.Entry == nil { // its node does not answer
		return nil
	}
	seen, err := guestos.ReadRuntimes(s, p.Machine)
	if err == nil && seen.First == "" {
		err = session.Errorf(show.Unsupported, "the init process of CT %s was not found, so its mounts are unknown", p.Vmid())
	}
	if err != nil {
		failed(p.Entry.Name(), err)
		return nil
	}
	mounts := session.Told(s, p.Entry, "lxc-mountinfo", parse.GuestMounts, failed, seen.First, p.Vmid())
	if mounts.Lost {
		return nil
	}
	return mounts.Value
}

// ReadScannedGuestMounts is ReadGuestMounts for a scan. It reads the table only if a volume could be
// bound to a mount point that backups skip. The scan is complete without it.
func ReadScannedGuestMounts(s *session.Session, p *DockerPlace) []parse.GuestMount {
	if p.Guest == nil || p.Guest.Type != "lxc" || p.Guest.Config == nil || len(p.Containers) == 0 {
		return nil
	}
	unintended := func(v model.ExcludedVolume) bool { return v.Cause != model.ExcludedByChoice }
	if !slices.ContainsFunc(model.Excluded("lxc", p.Guest.Config.Current), unintended) {
		return nil
	}
	return readMountTable(s, p, session.IgnoreProblem)
}

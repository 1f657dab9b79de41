// Package guestfiles reads what decides whether a guest's backups have the data of its containers and services.
package guestfiles

import (
	"slices"

	"pvelens/tools/collect/appread"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/pathsearch"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/parse/blockdevices"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Request says what to read of a guest. Its functions may wait for reads that are under way.
type Request struct {
	// Place must have been reached, if other reads share it.
	Place *docker.DockerPlace
	// Survey is called several times. Without it, nothing is read that needs the guest's processes.
	Survey func() services.Host
	// Neighbours are the guests of the same node whose tables will be read too.
	Neighbours []services.Host
	Backups    func() judge.BackupReport
	// NeedsOwnTable is set for an LXC guest whose verdicts depend on the devices of its mounts.
	NeedsOwnTable bool
	// Groups are the containers that will be judged together.
	Groups [][]model.Container
	// IsQuiet keeps the result complete if only a verdict says that the tables or paths are unknown.
	IsQuiet bool
}

// Read sends its commands at once. It then searches for the paths whose place or age they leave open.
func Read(s *session.Session, r Request) judge.GuestFiles {
	guest := r.Place.Guest
	files := judge.GuestFiles{Kind: guest.Type, Config: guest.Config}
	inner := s
	if r.IsQuiet {
		inner = s.Isolated()
	}
	// Only readBackups may touch files until all reads have ended.
	var ownTable []parse.GuestMount
	var tables blockdevices.Tables
	var unmounted []parse.SystemMount
	var isFstabUnread bool
	reads := []func(){func() { r.readBackups(s, &files) }}
	if r.NeedsOwnTable {
		reads = append(reads, func() { ownTable = docker.ReadGuestMounts(s, r.Place) })
	}
	if r.Survey != nil {
		reads = append(reads,
			func() { tables = appread.ReadTables(inner, r.Place, r.Survey(), r.Neighbours) },
			func() { unmounted, isFstabUnread = appread.ReadUnmounted(inner, r.Place, r.Survey()) },
		)
	}
	concurrent.Together(reads...)
	files.Mounts, files.Tables, files.Unmounted, files.IsFstabUnread = ownTable, tables, unmounted, isFstabUnread
	if r.Survey != nil {
		files.Paths = pathsearch.Read(inner, r.Place, r.Survey().Mounts, slices.Concat(show.Each(r.Groups, files.PathsToSearch)...))
	}
	return files
}

func (r Request) readBackups(s *session.Session, files *judge.GuestFiles) {
	place := r.Place
	files.Judge(r.Backups(), place.Guest.Guest)
	if !files.ObeysPxarExcludes() {
		return
	}
	hasUnlistedContainers := place.Containers == nil && r.Survey != nil && slices.Contains(r.Survey().Runtimes, services.Docker)
	if hasUnlistedContainers {
		place = docker.NewDockerPlace(place.Guest)
		docker.ReadContainers(s.Isolated(), []*docker.DockerPlace{place}) // the survey has sent those commands
	}
	files.Excludes = appread.FindPxarExcludes(s, place)
}

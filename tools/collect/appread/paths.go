package appread

import (
	"bytes"

	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse/datapaths"
	"pvelens/tools/session"
)

// SearchPaths lists the directories, symlinks and unit files in the usual places of a running guest. Besides its
// root filesystem, it searches the disks whose mount points wanted returns, if that wakes none. It asks again with
// the result, since a symlink can lead to a further disk.
func SearchPaths(s *session.Session, place *docker.DockerPlace, wanted func(datapaths.Search) []string) (found datapaths.Search) {
	if !canEnter(s, place) {
		return found
	}
	if place.Guest.Type == "lxc" {
		err := lxc.LookInto(s, place.Machine)
		if err != nil {
			s.Tolerate(place.ProblemNode(), err)
			return found
		}
	}
	searched := map[string]bool{}
	starts := startingPoints(place, wanted(found), searched)
	if starts == nil {
		starts = [][]string{{"none", "none", "none"}}
	}
	var outputs [][]byte
	for starts != nil {
		outputs = append(outputs, concurrent.Each(starts, func(values []string) []byte { return searchFrom(s, place, values) })...)
		found = datapaths.Parse(bytes.Join(outputs, []byte("\n")))
		starts = startingPoints(place, wanted(found), searched)
	}
	return found
}

// searchFrom returns nothing of a search that has failed, because its output may lack a symlink.
func searchFrom(s *session.Session, place *docker.DockerPlace, start []string) []byte {
	out, err := runFind(s, place, "data-paths", start...)
	if err != nil {
		s.Tolerate(place.ProblemNode(), err)
		return nil
	}
	return out
}

func canEnter(s *session.Session, place *docker.DockerPlace) bool {
	guest := place.Guest
	if guest == nil || guest.Config == nil || guest.Status != model.Running || s.Profile.AllowsOnlyReports() {
		return false
	}
	return docker.FindFallbackHost(s, guest) == nil && place.Reach() == nil
}

// startingPoints returns the parameters for each disk that can be searched and has not been, and marks it as searched.
func startingPoints(place *docker.DockerPlace, disks []string, searched map[string]bool) (starts [][]string) {
	const mostDisks = 6
	for _, disk := range disks {
		values := composefiles.StartAt(place.Guest.Type, place.Guest.Config.Current, disk)
		if values != nil && !searched[disk] && len(searched) < mostDisks {
			searched[disk] = true
			starts = append(starts, values)
		}
	}
	return starts
}

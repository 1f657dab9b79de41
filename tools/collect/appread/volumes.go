package appread

import (
	"strconv"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/concurrent"
	"pvelens/tools/parse/appfiles"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// SearchVolumes searches the anonymous volumes of root's Docker on a machine for databases, and at least the named
// ones that are wanted.
func SearchVolumes(s *session.Session, place *docker.DockerPlace, wanted []string) appfiles.Listing {
	search := databaseSearch{s: s, subject: place.Name(), place: searchedFrom(s, place), machine: 1}
	if search.place == nil || !s.Permits("host-database-files") {
		return appfiles.Listing{}
	}
	if docker.WithFallback(s, place).Kind() == "lxc" {
		pid, _, err := lxc.FindInits(s, place.Entry, place.Guest.VMID)
		if err != nil {
			s.Tolerate(place.ProblemNode(), err)
			return appfiles.Listing{}
		}
		number, _ := strconv.Atoi(pid) // its parser admits only digits
		search.machine = procfs.PID(number)
	}
	var joined appfiles.Listing
	for _, result := range search.inVolumes(wanted) {
		s.Tolerate(place.ProblemNode(), result.err)
		joined.Files = append(joined.Files, result.Files...)
		joined.Volumes = append(joined.Volumes, result.Volumes...)
	}
	return joined
}

// inVolumes searches all volumes at once. If a large one spoils that, it searches the first few wanted ones singly.
func (d databaseSearch) inVolumes(wanted []string) []rootResult {
	if len(wanted) == 0 {
		return []rootResult{d.inChosen(anonymousVolumes)}
	}
	all := d.inChosen(allVolumes)
	isTooLarge := all.hasFailed() && (session.SpoiledOutput(all.err) || session.AsError(all.err).Code == show.Timeout)
	if !isTooLarge || !d.hasTimeToRetry() {
		return []rootResult{all}
	}
	var choices []volumeChoice
	for _, name := range wanted {
		if len(choices) < mostShares && isName(name) && len(name) <= longestName {
			choices = append(choices, volumeChoice(name))
		}
	}
	results := concurrent.Each(choices, d.inChosen)
	if len(choices) < len(wanted) {
		results = append(results, all)
	}
	return results
}

// longestName is the most that the parameter {name} admits.
const longestName = 121

func (d databaseSearch) inChosen(volumes volumeChoice) rootResult {
	d.volumes = volumes
	listings, err := d.send([]string{strconv.Itoa(int(d.machine))})
	return rootResult{listings[d.machine], err}
}

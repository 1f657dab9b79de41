package workloadread

import (
	"maps"
	"slices"
	"strconv"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/pathsearch"
	"pvelens/tools/collect/treesearch"
	"pvelens/tools/collect/vm"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/workloads"
	"pvelens/tools/parse"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/workload"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

func (q Query) containers() ([]model.Container, error) {
	if err := q.reachRuntime(); err != nil {
		return nil, err
	}
	place := *q.Place
	place.Brief = true
	answers := docker.Answers(docker.ReadContainers(q.Session, []*docker.DockerPlace{&place}))
	switch {
	case place.Place.Status == model.PlaceOK:
		return model.Containers(answers...), nil
	case place.Err != nil:
		return nil, place.Err
	}
	return nil, q.unsupported(place.Place.Reason)
}

// MountOwners lists the mounts of containers with the type, mode and owner of their sources.
func (q Query) MountOwners() (r workloads.Report, err error) {
	containers, err := q.containers()
	if err != nil {
		return r, err
	}
	containers, err = selected(q, "container or stack", containers, func(c model.Container) []string {
		return []string{c.Name, c.Project}
	})
	if err != nil {
		return r, err
	}
	var files owners
	roots, err := q.roots(containers)
	if err == nil {
		files, err = q.readOwners(roots, containers)
	}
	q.miss(err)
	r.Mounts = append([]workloads.Mount{}, workloads.Mounts(containers, roots, files, q.Place.Config)...)
	if err != nil {
		return r, nil
	}
	q.addUnseenOwners(r.Mounts, containers)
	if slices.ContainsFunc(r.Mounts, func(m workloads.Mount) bool { return m.UID == nil }) {
		r.Notes = append(r.Notes, "A missing owner is not known: the source is gone, is on a share or a disk that may sleep, "+
			"has an unusual name, or is not one of root's Docker.")
	}
	return r, nil
}

// addUnseenOwners asks for the sources that are neither in a usual place nor seen in a running container.
func (q Query) addUnseenOwners(mounts []workloads.Mount, containers []model.Container) {
	var sources []string
	for _, m := range mounts {
		isHolder := func(c model.Container) bool { return c.Name == m.Container && c.IsOfRootDocker() }
		if m.UID == nil && slices.ContainsFunc(containers, isHolder) {
			sources = append(sources, m.Source)
		}
	}
	found := pathsearch.Read(q.Session, q.Place, nil, sources)
	for i, m := range mounts {
		status, isPresent := found.StatusOf(m.Source)
		if isPresent && m.UID == nil {
			mounts[i].SetStatusInGuest(status, show.Either(q.isLXC(), q.Place.Config, nil))
		}
	}
}

func (q Query) isLXC() bool { return q.Place.Guest != nil && q.Place.Guest.Type == "lxc" }

func (q Query) roots(containers []model.Container) (roots workloads.Roots, err error) {
	s, place := q.Session, q.Place
	var snapshot procfs.Snapshot
	init, vmid := 1, 0
	switch {
	case q.isLXC():
		runtimes, _ := guestos.ReadRuntimes(s, place.Machine) // it has just led to the containers
		if init, err = strconv.Atoi(runtimes.First); err != nil || place.Config == nil {
			return roots, q.errorf(show.Unsupported, "its init process or its configuration was not found")
		}
		vmid = place.Guest.VMID
		snapshot, err = session.Hear(s, place.Entry, "processes", procfs.Parse)
	case place.Guest != nil:
		snapshot, err = vm.ReadProcesses(s, place.Entry, place.Guest)
	default:
		snapshot, err = session.Hear(s, place.Entry, "host-processes", procfs.Parse)
	}
	return workloads.RootsOf(init, services.ByContainer(snapshot.Processes)[vmid], containers), err
}

type owners = map[workload.Location]workload.FileStatus

func (q Query) readOwners(roots workloads.Roots, containers []model.Container) (owners, error) {
	files := owners{}
	if err := q.searchRoots(files, append([]int{roots.Machine}, slices.Sorted(maps.Values(roots.Containers))...)); err != nil {
		return files, q.searchBesideShares(files, roots, containers, err)
	}
	if _, ok := files[workload.Location{PID: roots.Machine, Path: "/"}]; !ok {
		return files, q.unsupported("the owners of mounts were not read; that needs root and GNU find, which BusyBox systems lack")
	}
	return files, nil
}

// searchRoots adds what processes see below their root directories to files.
func (q Query) searchRoots(files owners, pids []int) error {
	place := q.Place
	if q.isLXC() {
		place = docker.NewDockerHost(place.Entry) // its node
	}
	const pidsPerCommand = 100
	for batch := range slices.Chunk(pids, pidsPerCommand) {
		out, err := q.run(place, "mount-owners", show.Each(batch, strconv.Itoa)...)
		maps.Copy(files, workload.ParseOwners(out.Stdout))
		if err != nil {
			return err
		}
	}
	return nil
}

// searchBesideShares repeats a failed search, on the machine and in the containers that use no share.
func (q Query) searchBesideShares(files owners, roots workloads.Roots, containers []model.Container, cause error) error {
	rest, err := treesearch.Retry(q.Session, q.Place, cause)
	if err != nil {
		return err
	}
	maps.Copy(files, workload.ParseOwners(rest.Output))
	var pids []int
	for _, c := range containers {
		pid, isRunning := roots.Containers[c.Name]
		switch {
		case !isRunning:
		case slices.ContainsFunc(c.Mounts, func(m parse.ContainerMount) bool { return rest.IsOnShare(m.Source) }):
			rest.Omitted = append(rest.Omitted, "container "+show.ID(c.Name))
		default:
			pids = append(pids, pid)
		}
	}
	q.miss(q.searchRoots(files, pids))
	if rest.Omitted == nil {
		return nil
	}
	return session.Wrapf(rest.Err(), "%s", q.Place.Name())
}

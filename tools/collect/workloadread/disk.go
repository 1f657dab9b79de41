package workloadread

import (
	"slices"

	"pvelens/allowlist"
	"pvelens/tools/collect/docker"
	"pvelens/tools/model/dockerobjects"
	"pvelens/tools/model/workloads"
	"pvelens/tools/parse"
	"pvelens/tools/parse/workload"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// largestItems is how many items a concise report has.
const largestItems = 20

// DockerDisk measures what Docker stores, if its daemon runs.
func (q Query) DockerDisk() (r workloads.Report, err error) {
	disk, err := q.Disk()
	if err != nil {
		return r, err
	}
	if disk.Objects != nil {
		disk.Objects = new(q.withOverlookedUsers(*disk.Objects))
	}
	r.DiskTotals = workloads.DiskTotals(disk)
	r.DiskItems, err = selected(q, "image, container or volume", workloads.DiskItems(disk), func(item workloads.DiskItem) []string {
		return []string{item.Name, string(item.Kind)}
	})
	if q.Name == "" && !q.Session.Detailed && len(r.DiskItems) > largestItems {
		r.DiskItems, r.MoreDiskItems = workloads.LargestOfEachKind(r.DiskItems, largestItems), len(r.DiskItems)-largestItems
		r.Notes = append(r.Notes, "The detailed result has the smaller items too.")
	}
	if names := workloads.WithoutLogFiles(disk); len(names) > 0 {
		r.Notes = append(r.Notes, "Logs not measured, because of another log driver or data directory: "+show.Few(show.IDs(names))+".")
	}
	r.Notes = append(r.Notes, "Bind mounts are not counted, and images share layers. An unused volume may still hold data that you need.")
	return r, err
}

// Disk is the output behind [Query.DockerDisk].
func (q Query) Disk() (disk workload.Disk, err error) {
	runtimes, err := q.Runtimes()
	switch {
	case err != nil:
		return disk, err
	case runtimes.Docker == parse.Present:
		if slices.Contains(runtimes.Elsewhose, "docker") {
			q.Session.Note(q.Place.ProblemNode(), q.unsupported("the disk usage of rootless Docker is not read"))
		}
	case runtimes.Podman == parse.Present:
		return disk, q.unsupported("the disk usage of Podman is not read")
	case slices.Contains(runtimes.Elsewhose, "docker"):
		return disk, q.unsupported("the disk usage of rootless Docker is not read")
	default:
		return disk, q.unsupported("no running Docker daemon was found")
	}
	out, err := q.run(q.Place, "docker-disk")
	if err != nil {
		return disk, err
	}
	if disk, err = workload.ParseDisk(out.Stdout); err != nil {
		return disk, session.Unread(out.Form.ID, err)
	}
	if disk.Objects != nil && len(disk.Totals) > 0 {
		return disk, nil
	}
	hint := "it needs access to Docker's socket, and is slow if volumes hold very many files"
	if q.Place.Guest == nil && out.Become == allowlist.ViaGate {
		hint += "; it also fails behind a gate that `pvelens doctor` reports as outdated"
	}
	err = q.errorf(show.HostUnreachable, "docker system df failed or exceeded its time limit").WithHint("%s", hint)
	if len(workloads.DiskTotals(disk)) == 0 {
		return disk, err
	}
	q.miss(err)
	return disk, nil
}

// withOverlookedUsers inspects the containers only if Docker calls something unused. If that fails, its count stands.
func (q Query) withOverlookedUsers(objects workload.DiskObjects) workload.DiskObjects {
	if !slices.ContainsFunc(slices.Concat(objects.Images, objects.Volumes), func(o workload.DiskObject) bool { return o.Users == "0" }) {
		return objects
	}
	place := *q.Place
	place.Brief, place.OnlyRoot = true, true
	docker := docker.ReadContainers(q.Session.Isolated(), []*docker.DockerPlace{&place})[0]
	return dockerobjects.Machine{RuntimeAnswer: docker.RuntimeAnswer}.WithOverlookedUsers(objects)
}

package containers

import (
	"cmp"
	"strings"

	"pvelens/tools/collect"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inspect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/workloadread"
	"pvelens/tools/model/dockerobjects"
	"pvelens/tools/model/workloads"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
)

// WorkloadList is the result of list_workloads.
type WorkloadList struct {
	show.Answer
	Machine string `json:"machine"`
	workloads.Report
	Volumes     []dockerobjects.Volume `json:"volumes,omitzero"`
	Images      []dockerobjects.Image  `json:"images,omitzero"`
	NotSearched []string               `json:"not_searched,omitempty"`
}

// ListWorkloadsIn is the input of list_workloads.
type ListWorkloadsIn struct {
	toolkit.Common
	Subject inventory.Text `json:"subject,omitempty" help:"guest, node or Docker host; default: all" pos:"true"`
	Topic   string         `json:"topic,omitempty" help:"what to show" enum:"usage,services,schedules,docker_disk,mount_owners,volumes,images" default:"usage" pos:"true"`
	Name    string         `json:"name,omitempty" help:"only this service, container, stack or job"`
	By      string         `json:"by,omitempty" help:"order of usage" enum:"cpu,memory" default:"memory"`
	Unused  bool           `json:"unused,omitempty" help:"only volumes or images without a container"`
	Sizes   bool           `json:"sizes,omitempty" help:"measure volumes or images (slow)"`
}

// ListWorkloadsTool is the tool list_workloads.
var ListWorkloadsTool = toolkit.Define("list_workloads", "Show usage, timers and Docker's disk",
	"Looks inside machines. usage: CPU, memory and limits of each container and service; services: their user and start at boot; "+
		"schedules: timers and cron jobs; docker_disk: sizes of images, volumes, logs and build cache (slow); "+
		"mount_owners: owner and mode of what containers mount; volumes, images: their use and stack. An unused volume may hold the only copy of its data.",
	toolkit.Policy[ListWorkloadsIn, *WorkloadList]{
		MaxBytes: toolkit.MaxList,
		Deep:     func(in ListWorkloadsIn) bool { return in.Topic == "docker_disk" || in.Sizes }, // Docker measures every volume
	},
	func(s *session.Session, in ListWorkloadsIn) (*WorkloadList, error) {
		if in.Topic == "volumes" || in.Topic == "images" {
			return storedForModel(s, in)
		}
		if in.Unused || in.Sizes {
			return nil, session.Errorf(show.InvalidArgument, "unused and sizes are only for the topics volumes and images")
		}
		if in.Subject == "" {
			return allWorkloads(s, in)
		}
		place, err := workloadPlace(s, in.Subject)
		if err != nil {
			return nil, err
		}
		out := &WorkloadList{Machine: place.Name()}
		switch report, err := ReadWorkloads(s, place, in); {
		case session.CauseOf(err) == show.CauseNotAllowed, session.CauseOf(err).IsRefusal(), session.IsUnrecorded(err):
			s.Miss(place.ProblemNode(), err)
			out.InShort = out.Machine + " was not inspected."
		case err != nil:
			return nil, err
		default:
			out.Report, out.InShort = report, out.Machine+": "+report.Summary()+"."
		}
		return out, nil
	})

// Tables shows the result to people.
func (l *WorkloadList) Tables() []show.Table {
	switch {
	case l.Volumes != nil:
		return storedTables(volumeColumns, nil, l.InShort, l.Volumes, l.NotSearched, l.Notes...)
	case l.Images != nil:
		return storedTables(imageColumns, nil, l.InShort, l.Images, l.NotSearched, l.Notes...)
	}
	return append([]show.Table{{Title: l.InShort}}, l.Screen()...)
}

// ReadWorkloads answers list_workloads.
func ReadWorkloads(s *session.Session, place *docker.DockerPlace, in ListWorkloadsIn) (r workloads.Report, err error) {
	s.Whole = true
	query := workloadread.Query{Session: s, Place: docker.WithFallback(s, place), Name: in.Name}
	switch {
	case in.Topic == "services":
		r, err = query.Services()
	case in.Topic == "schedules":
		r, err = query.Schedules()
	case in.Topic == "docker_disk":
		r, err = query.DockerDisk()
	case in.Topic == "mount_owners":
		r, err = query.MountOwners()
	case in.By == "memory":
		r, err = query.Usage(workloads.ByMemory)
	default:
		r, err = query.Usage(workloads.ByCPU)
	}
	r.Omits.OtherNames, r.Omits.Unread = in.Name != "", !s.IsComplete()
	return r.Cleaned(), err
}

// workloadPlace prefers a Docker host to the node or guest of the same name, which is the same
// machine by a slower or more limited route.
func workloadPlace(s *session.Session, subject inventory.Text) (*docker.DockerPlace, error) {
	name := string(subject)
	hosts, _, err := collect.FindDockerPlaces(s, "", cmp.Or(strings.TrimPrefix(name, "host/"), name))
	if err == nil {
		return hosts[0], nil
	}
	if len(s.Nodes) == 0 {
		return nil, err
	}
	inv, err := collect.ReadInventory(s, inventory.NeedConfigs|inventory.NeedLive)
	if err != nil {
		return nil, err
	}
	target, err := lookup.MachineNamed(inv, subject, show.Each(s.Dockers, func(e *session.Entry) string { return e.Dest })...)
	if err != nil {
		return nil, err
	}
	if target.Guest != nil {
		return docker.NewDockerPlace(target.Guest), nil
	}
	return nodePlace(target)
}

func nodePlace(target inspect.Target) (*docker.DockerPlace, error) {
	entry, err := target.Cluster.At(target.Node)
	if err != nil {
		return nil, err
	}
	place := docker.NewDockerHost(entry)
	place.Place.Host = target.Node
	return place, nil
}

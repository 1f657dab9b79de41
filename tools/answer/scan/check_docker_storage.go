package scan

import (
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/judge"
)

func init() {
	Register(judge.Check{
		ID:      "docker-storage",
		Title:   "Docker's storage driver",
		Scope:   judge.ScopeGuest,
		Codes:   []string{"DOCKER_VFS_DRIVER"},
		Running: true,
	}, checkDockerStorage)
}

func checkDockerStorage(t *Target) []*judge.Finding {
	if t.Place.Type != "lxc" {
		t.NotApplicable("the driver is read only in LXC containers")
		return nil
	}
	root, err := lxc.ReadDockerRoot(t.Session, t.Entry, t.Place.VMID)
	t.Miss(err)
	if err == nil && root.PID == "" {
		t.NotApplicable("no Docker container is running")
	}
	if root.VFSDevice == "" {
		return nil
	}
	place := docker.NewDockerPlace(t.Place)
	place.Entry = t.Entry
	measured, err := measureContainer(t)
	t.Miss(err)
	containers, _ := docker.RootContainers(t.Session.Isolated(), docker.NewDockerPlace(t.Place)) // without them, the advice has a caution
	return []*judge.Finding{judge.DockerUsesVFS(&t.Target, root.VFSDevice, docker.ReadGuestMounts(t.Session, place), measured, containers)}
}

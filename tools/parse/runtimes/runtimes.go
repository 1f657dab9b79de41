// Package runtimes identifies the container runtimes that can run beside root's Docker and Podman,
// and keeps the names of their containers apart.
package runtimes

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// A Kind is a program that runs containers.
type Kind string

// The kinds.
const (
	Docker     Kind = "docker"
	Podman     Kind = "podman"
	Kubernetes Kind = "kubernetes"
	Containerd Kind = "containerd"
	LXC        Kind = "lxc"
	Nspawn     Kind = "systemd-nspawn"
)

var titles = map[Kind]string{Docker: "Docker", Podman: "Podman", Kubernetes: "Kubernetes", LXC: "LXC or Incus"}

// Title names a runtime for people. user is empty for root's.
func (k Kind) Title(user string) string {
	title := cmp.Or(titles[k], string(k))
	if user == "" {
		return title
	}
	return "rootless " + title + " of user " + user
}

// An Instance is a runtime that a machine's processes show to be running.
type Instance struct {
	Kind Kind
	// UID is empty for root.
	UID string
	// Cgroups are those of its daemon and its containers, sorted.
	Cgroups []string
}

// Add records a process of a runtime. The list stays sorted.
func Add(all []Instance, kind Kind, uid, cgroup string) []Instance {
	instance := Instance{Kind: kind, UID: uid}
	i, isKnown := slices.BinarySearchFunc(all, instance, func(a, b Instance) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(len(a.UID), len(b.UID)), cmp.Compare(a.UID, b.UID))
	})
	if !isKnown {
		all = slices.Insert(all, i, instance)
	}
	if j, isKnown := slices.BinarySearch(all[i].Cgroups, cgroup); !isKnown {
		all[i].Cgroups = slices.Insert(all[i].Cgroups, j, cgroup)
	}
	return all
}

var userSlice = regexp.MustCompile(`/user-([1-9][0-9]{0,9})\.slice(?:/|$)`)

// UIDOf returns the user to whom a cgroup belongs, or "" for root.
func UIDOf(cgroup string) string {
	if m := userSlice.FindStringSubmatch(cgroup); m != nil {
		return m[1]
	}
	return ""
}

var otherCgroups = map[Kind]*regexp.Regexp{
	Kubernetes: regexp.MustCompile(`^/kubepods`),
	Containerd: regexp.MustCompile(`^/nerdctl-`),
	LXC:        regexp.MustCompile(`^/(?:lxc\.payload|lxc/)`),
	Nspawn:     regexp.MustCompile(`^/systemd-nspawn@`),
}

var kubelet = regexp.MustCompile(`/(?:(?:kubelet|k3s|k3s-agent|rke2-server|rke2-agent|k0sworker|snap\.microk8s\.daemon-kubelite)\.service|openrc\.k3s(?:-agent)?)$`)

// KindOf recognises the runtimes other than Docker and Podman by a cgroup, which is split where its
// outermost container begins. It returns "" for any other process.
func KindOf(outside, container string) Kind {
	if container == "" && kubelet.MatchString(outside) || strings.HasSuffix(outside, "/k8s.io") {
		return Kubernetes
	}
	for kind, pattern := range otherCgroups {
		if pattern.MatchString(container) {
			return kind
		}
	}
	return ""
}

// Qualify makes the name of a container, project or network unique on its machine, as NAME@SCOPE.
// The scope is a user or a namespace, and is empty for root's. No runtime allows @ in a container's name.
func Qualify(name, scope string) string {
	if name == "" || scope == "" {
		return name
	}
	return name + "@" + scope
}

// Unqualify undoes [Qualify]. It keeps any other @, which a project's label can have.
func Unqualify(name, scope string) string { return strings.TrimSuffix(name, "@"+scope) }

// NativeName is [Unqualify] for a name whose scope is not known.
func NativeName(name string) string {
	native, _, _ := strings.Cut(name, "@")
	return native
}

// RootlessDockerClient is the command with which root reaches the Docker daemon of a user.
func RootlessDockerClient(user, uid string) []string {
	return []string{"runuser", "-u", user, "--", "docker", "--host", "unix:///run/user/" + uid + "/docker.sock"}
}

package judge

import (
	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

var startObstacles = map[parse.StartObstacle]failureMeaning{
	parse.ObstacleDevice: {
		what:        "One of its devices is missing",
		advice:      "Reconnect the device or correct its path in the Compose file, then start the container.",
		inContainer: "State.Error names the device. For /dev/fuse, enable FUSE under {vmid} → Options → Features. Add any other " + passDevice,
		replaces:    true,
	},
	parse.ObstacleVolume: {
		what:   "One of its volumes could not be mounted",
		advice: "Check the file server or disk behind the volume, then start the container. Docker does not retry.",
	},
	parse.ObstacleBindSource: {
		what:   "The source of a bind mount is missing or inaccessible",
		advice: "Mount or restore the directory that State.Error names, then start the container.",
	},
	parse.ObstacleBindKind: {
		what:   "A bind mount puts a directory in the place of a file",
		advice: logErrorMeanings[allowlist.LogDirectory].advice,
	},
	parse.ObstaclePropagation: {
		what:   "A bind mount needs shared mount propagation",
		advice: "Make the mount point that State.Error names shared with mount --make-rshared, also at boot.",
	},
	parse.ObstacleRuntime: {
		what:   "Docker does not know its runtime",
		advice: "Install the runtime and register it in /etc/docker/daemon.json.",
	},
	parse.ObstacleLogDriver: {
		what:     "Its log driver failed",
		advice:   "Start the log server, or recreate the container with another log driver.",
		replaces: true,
	},
	parse.ObstacleLayer: {
		what:     "Its writable layer is gone",
		advice:   "Recreate the container from its Compose file.",
		replaces: true,
	},
	parse.ObstacleAppArmor: {
		what:        "Docker could not load its AppArmor profile",
		advice:      logErrorMeanings[allowlist.LogAppArmor].advice,
		inContainer: logErrorMeanings[allowlist.LogAppArmor].inContainer,
	},
	parse.ObstaclePort: {
		what:     "One of its ports is taken",
		advice:   logErrorMeanings[allowlist.LogAddressInUse].advice,
		replaces: true,
	},
	parse.ObstacleHostAddress: {
		what:     "It publishes a port on an address that its host did not have",
		advice:   "Correct the address in the Compose file. If it appears only later in the boot, start the container again.",
		replaces: true,
	},
	parse.ObstacleFirewall: {
		what:   "Docker could not add its firewall rules",
		advice: "Restart the Docker daemon, which recreates its chains after a firewall has flushed them.",
	},
	parse.ObstacleNetwork: {
		what:     "Its network no longer exists",
		advice:   "Recreate the container from its Compose file. It still refers to the old network's ID.",
		replaces: true,
	},
	parse.ObstacleCapability: {
		what:     "Docker does not accept one of its capabilities",
		advice:   "Remove that capability from cap_add or cap_drop, and recreate the container.",
		replaces: true,
	},
	parse.ObstacleUser: {
		what:     "Its user or group does not exist in the image",
		advice:   "Give the user as a numeric ID, or pull the image again, and recreate the container.",
		replaces: true,
	},
	parse.ObstacleParentInterface: {
		what:     "The parent interface of its macvlan or ipvlan network is missing",
		advice:   "Recreate the network with the interface's current name.",
		replaces: true,
	},
	parse.ObstacleStaticAddress: {
		what:   "Another container has taken its static IP address",
		advice: "Restart the other container after this one, and keep static addresses outside the network's ip_range.",
	},
	parse.ObstacleStaleEndpoint: {
		what:   "Its network still holds an endpoint with its name",
		advice: "Disconnect that name with docker network disconnect --force, then start the container.",
	},
	parse.ObstacleCPULimit: {
		what:     "Its CPU limit exceeds the number of CPUs",
		advice:   "Lower cpus in its Compose file, or give the guest more cores.",
		replaces: true,
	},
	parse.ObstacleSysctl: {
		what:   "AppArmor blocks a sysctl write that newer versions of runc and containerd.io make",
		advice: "Update the node's lxc-pve package, then restart the LXC container. Leave AppArmor enabled.",
	},
	parse.ObstacleKeyring: {
		what:        "No kernel keyring could be created",
		advice:      logErrorMeanings[allowlist.LogKeyring].advice,
		inContainer: logErrorMeanings[allowlist.LogKeyring].inContainer,
	},
}

// explainObstacle adds the step at which a container's start failed, if that is known.
func (f *Finding) explainObstacle(c model.Container) *Finding {
	meaning, known := obstacleOf(c)
	if f == nil || !known {
		return f
	}
	if c.Told.Obstacle == parse.ObstacleBindSource {
		f.mayFollowFrom(shareCause(c.Subject("")))
		if sources := boundSources(c); len(sources) > 0 { // the error's own path stays on the host
			meaning.what += "; it binds " + show.Few(sources)
		}
	}
	return f.detail(meaning.what+".").adviseStep(meaning.adviceFor(c.GuestType), meaning.replaces)
}

func boundSources(c model.Container) (sources []string) {
	for _, m := range c.Mounts {
		if m.Type == "bind" && m.Source != "" {
			sources = show.AppendOnce(sources, show.ID(m.Source))
		}
	}
	return sources
}

func obstacleOf(c model.Container) (meaning failureMeaning, known bool) {
	if c.Told == nil {
		return meaning, false
	}
	meaning, known = startObstacles[c.Told.Obstacle]
	return meaning, known
}

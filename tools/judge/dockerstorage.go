package judge

import (
	"fmt"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:     "DOCKER_VFS_DRIVER",
		Severity: Warning,
		Priority: priorityGuest,
		Why: "The vfs driver stores every image layer and container as a full copy, which takes several times the space. " +
			"Docker falls back on it where overlay2 does not work, as on ZFS before 2.2.",
		Detection: "The root of a running Docker container in an LXC container is a vfs directory. Information only " +
			"while the filesystem that holds it is below nine tenths of the GUEST_FS_FULL threshold, or has 256 GiB available.",
		Notes: "As a warning, it is named as the cause of the full filesystem. Containers that " +
			"vanish after a change of driver look like an empty Docker host.",
		Remedy: &Remedy{
			Advice: "Changing the driver hides the existing images and containers, so first save any data that is not in " +
				"a volume. Then set storage-driver to overlay2 in /etc/docker/daemon.json, restart Docker and recreate the " +
				"containers. On ZFS before 2.2, use fuse-overlayfs instead. Once they work, delete the vfs directory in " +
				"Docker's root directory to free the space.",
			Commands: []Command{inGuest("docker", "info")},
			replaces: true,
		},
	})
}

// DockerUsesVFS reports the vfs driver of the target's LXC container. device is that of the
// filesystem with the layers.
func DockerUsesVFS(t *Target, device string, mounts []parse.GuestMount, measured []parse.GuestFilesystem, containers []model.Container) *Finding {
	const summary = "Docker uses the vfs storage driver, which copies every layer in full"
	guest := t.Guest.GuestLook
	for _, fs := range containerFilesystems(guest, BuildGuestStatus(guest), measured) {
		holdsLayers := slices.ContainsFunc(mounts, func(m parse.GuestMount) bool {
			return m.Device == device && m.Target == fs.MountPoint
		})
		ample := model.ValueOr(fs.AvailableBytes, 0) >= ampleSpace
		if !holdsLayers || ample || !t.Judge.Approaches("GUEST_FS_FULL", fs.UsedRatio) {
			continue
		}
		filling := fmt.Sprintf("%s, and %s is %s full", summary, show.ID(fs.MountPoint), show.Percent(fs.UsedRatio))
		f := t.Judge.Find("DOCKER_VFS_DRIVER", "", t.Subject, filling)
		return f.explains(fullFilesystemCause(t.Subject, fs.MountPoint)).remedy(Remedy{
			Advice:   "Free up or add space first, because the images will have to be pulled again. " + RuleOf(f.Code).Remedy.Advice,
			Commands: []Command{inGuest("du", "-xhd2", operand(fs.MountPoint))},
			replaces: true,
		}).replacing(containers)
	}
	return t.Judge.Find("DOCKER_VFS_DRIVER", Info, t.Subject, summary).replacing(containers)
}

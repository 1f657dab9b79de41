package facts

import (
	"regexp"
	"strings"

	"pvelens/tools/internal/decode/machine"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A Mount is shown as it was read.
type Mount = machine.Mount

var systemDirectory = regexp.MustCompile(`^/(proc|sys|dev|run)(/|$)`)

// isSystemMount reports whether a mount belongs to the kernel, the init system or a container's image.
func isSystemMount(m Mount) bool {
	kind := parse.Mount{Target: m.Target, Type: m.Type}
	isImage := m.Type == "overlay" && (strings.HasSuffix(m.Target, "/merged") || strings.Contains(m.Target, "/rootfs/"))
	return kind.IsKernelInterface() || kind.IsVirtual() && systemDirectory.MatchString(m.Target) || isImage
}

func mountNames(m Machine) (names []string) {
	for _, mount := range m.Mounts {
		if !isSystemMount(mount) {
			names = append(names, mount.Target)
		}
	}
	return names
}

func keepMounts(m *Machine, name string) bool {
	m.Mounts = show.Only(m.Mounts, func(mount Mount) bool {
		if name == "/" {
			return mount.Target == name
		}
		return contains(name, mount.Target+"/", mount.Source, mount.Type)
	})
	return len(m.Mounts) > 0
}

func mountSummary(m Machine) string {
	var readOnly []string
	for _, mount := range m.Mounts {
		if mount.ReadOnly {
			readOnly = append(readOnly, show.ID(mount.Target))
		}
	}
	return show.Join("; ", count(len(m.Mounts), "mount"), labelled("read-only:", show.Few(readOnly)))
}

func mountTables(m Machine) []show.Table {
	source := func(mount Mount) string {
		if mount.SourceWithheld {
			return "(withheld)"
		}
		return mount.Source + show.If(mount.Subpath != "", "["+mount.Subpath+"]")
	}
	access := func(mount Mount) string { return show.Either(mount.ReadOnly, "ro", "rw") }
	options := func(mount Mount) string {
		return strings.Join(show.Only(mount.Options, func(option string) bool { return option != "relatime" }), ",")
	}
	return []show.Table{show.TableOf("", m.Mounts, "target source() type mode() options()", source, access, options)}
}

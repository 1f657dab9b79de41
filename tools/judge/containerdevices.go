package judge

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/parse/machine"
	"pvelens/tools/show"
)

var (
	deviceModesSource      = NewSource("node-device-modes", parse.NodeDeviceModes)
	containerDevicesSource = NewSource("lxc-devices", parse.ContainerDevices)
)

func init() {
	registerCheck(Check{ID: "container-devices", Title: "Access to devices in LXC guests", Scope: ScopeGuest, Running: true}, checkContainerDevices, Rule{
		Code:     "CT_DEVICE_UNUSABLE",
		Severity: Warning,
		Path:     impact.Path{At: impact.Guest, Effect: impact.MayBreak},
		Why:      "The node has the device, but the guest cannot use it. Applications fail, or silently fall back to the CPU.",
		Detection: "The device as the guest sees it is absent or an empty file, is out of date, has no cgroup rule, or " +
			"has permissions that exclude the guest or its media server. Or the NVIDIA libraries differ from the node's " +
			"driver. Of several GPUs, one is enough. It is informational for serial ports that a setup script added just in case, " +
			"and for /dev/kfd unless a known inference server runs.",
		Notes: "It covers GPUs, Coral and Hailo accelerators, serial ports, USB, video and " +
			"optical devices, and /dev/net/tun.\n" +
			"An absent device means that the configuration changed without a restart, or that " +
			"create= is missing. An empty file or directory means that the device appeared " +
			"after the start. A removed or renumbered one was reconnected since.\n" +
			"A missing or outdated cgroup rule, or a cgroup v1 key, matters only in a " +
			"privileged container. Permissions are judged by owner, mode and lxc.idmap, and " +
			"an ACL is assumed to grant access.\n" +
			"A GPU's group is compared with those of a running Jellyfin, Plex, Emby, Tdarr, " +
			"Ollama or Frigate. Only the last two need /dev/kfd. NVIDIA's version is that of " +
			"libnvidia-ml. An LXC guest with FUSE mounts of its own may not be examined.",
		Remedy: &Remedy{
			Advice: "Replace the lxc.mount.entry line with a device under {vmid} → Resources → Add → Device Passthrough, with " +
				"the GID of the application's group in the guest. Then restart the guest.",
		},
		Priority: priorityGuest,
		Keyed:    true,
	})
}

// A containerDevice is a device of the node, or a directory of devices, and its place in a container.
type containerDevice struct {
	passthrough
	target string
}

func containerDevicesOf(settings parse.GuestSettings) []containerDevice {
	var devices []containerDevice
	for _, d := range settings.Devices {
		if d.Kind == "dev" && len(d.Hosts) == 1 {
			devices = append(devices, containerDevice{passthrough{d.Key, d.Hosts[0]}, d.Hosts[0]})
		}
	}
	for _, m := range settings.Mounts {
		if machine.IsListedDevice(m.Source) {
			devices = append(devices, containerDevice{passthrough{rawMountKey, path.Clean(m.Source)}, path.Join("/", m.Target)})
		}
	}
	return slices.DeleteFunc(devices, func(d containerDevice) bool {
		return d.device != amdComputeDevice && machine.DispensableDevice.MatchString(d.device)
	})
}

// amdComputeDevice is needed for ROCm, but not for video. Its number can change with the kernel.
const amdComputeDevice = "/dev/kfd"

// A deviceInspection compares the devices of one container with those of its node.
type deviceInspection struct {
	t              *Target
	passed         []containerDevice
	ids            containerIDs
	onNode, inside parse.FileListing
}

func checkContainerDevices(t *Target) []*Finding {
	settings := t.Guest.Config.Current
	in := deviceInspection{t: t, passed: containerDevicesOf(settings), ids: containerIDsOf(settings)}
	if len(in.passed) == 0 {
		t.NotApplicable("no device node is passed through")
		return nil
	}
	in.onNode = deviceModesSource.Get(t)
	if !slices.ContainsFunc(in.passed, func(d containerDevice) bool { return in.onNode[d.device].Kind != "" }) {
		return nil
	}
	var ok bool
	if in.inside, ok = listInContainer(t, containerDevicesSource); !ok {
		return nil
	}

	faults := map[string]*Finding{}
	usable := map[string]bool{}
	for _, device := range in.expected() {
		group := device.alternatives()
		if f := in.fault(device); f == nil {
			usable[group] = true
		} else if faults[group] == nil {
			faults[group] = in.unlessOptional(f, device)
		}
	}
	out := []*Finding{in.nvidiaMismatch()}
	for _, group := range slices.Sorted(maps.Keys(faults)) {
		if !usable[group] {
			out = append(out, faults[group])
		}
	}
	return out
}

// usbRootHub matches the controller of a bus, which no application needs.
var usbRootHub = regexp.MustCompile(`^/dev/bus/usb/\d+/001$`)

// expected returns the devices that the node has and the container should have. A directory
// with entries is replaced by them. Those that the container lacks altogether come last.
func (in deviceInspection) expected() []containerDevice {
	names := slices.Sorted(maps.Keys(in.inside))
	parents := map[string]bool{}
	for _, name := range names {
		parents[path.Dir(name)] = true
	}
	for _, d := range in.passed {
		if _, present := in.inside[d.target]; !present && parse.ListsContainerDevice(d.target) {
			names = append(names, d.target)
		}
	}
	var devices []containerDevice
	for _, name := range names {
		if device, ok := in.origin(name); ok && !parents[name] && !usbRootHub.MatchString(device.device) {
			devices = append(devices, device)
		}
	}
	return devices
}

// origin returns the device of the node that a file of the container stands for.
func (in deviceInspection) origin(name string) (containerDevice, bool) {
	var found containerDevice
	for _, d := range in.passed {
		if model.Below(name, d.target) && len(d.target) > len(found.target) {
			found = d
		}
	}
	if found.key == "" {
		return found, false
	}
	found.device += strings.TrimPrefix(name, found.target)
	found.target = name
	if in.onNode[found.device].Kind != parse.Directory {
		return found, in.onNode.Follow(found.device).IsDevice()
	}
	for entry := range in.onNode {
		// Of /dev/dri, the container's listing has only the render nodes.
		if path.Dir(entry) == found.device && (found.device != "/dev/dri" || renderNode.MatchString(entry)) {
			return found, true
		}
	}
	return found, false
}

// alternatives returns the same value for devices of which one is enough.
func (d containerDevice) alternatives() string {
	switch {
	case model.Below(d.device, "/dev/bus/usb"):
		return "/dev/bus/usb"
	case machine.SerialPort.MatchString(d.device) && d.key != rawMountKey:
		return d.device
	}
	return machine.DeviceFamily(d.device)
}

func (in deviceInspection) unlessOptional(f *Finding, d containerDevice) *Finding {
	ports := show.Only(in.passed, func(o containerDevice) bool { return o.key == rawMountKey && machine.SerialPort.MatchString(o.device) })
	speculative := len(ports) > 2 && d.key == rawMountKey && machine.SerialPort.MatchString(d.device)
	switch {
	case speculative && !parse.NamesSerialApplication(in.t.Guest.Row.Name):
		return f.asInformation("The configuration lists several alternatives, so it may not be needed.")
	case d.device == amdComputeDevice && len(containerApps(in.t, parse.Inference)) == 0:
		return f.asInformation("Only compute workloads (ROCm) need it.")
	case model.Below(d.device, "/dev/dri") && in.inside["/dev/nvidiactl"].IsDevice():
		return f.asInformation("Applications may use the NVIDIA devices instead.")
	}
	return f
}

func (in deviceInspection) finding(device, summary string) *Finding {
	return in.t.Judge.Find("CT_DEVICE_UNUSABLE", "", in.t.Subject, summary, fact("device", device)).keyed(device)
}

func (in deviceInspection) needsRestart(d containerDevice, state string) *Finding {
	advice := "Restart the guest to pick up the device."
	if strings.HasPrefix(d.device, "/dev/nvidia") {
		advice += " " + createNVIDIADevices
	}
	return in.finding(d.target, show.ID(d.target)+" "+state).
		remedy(Remedy{Advice: advice, Commands: []Command{guestTool("reboot")}}).
		unlessLocked(in.t.Guest.GuestLook)
}

func (in deviceInspection) fault(d containerDevice) *Finding {
	source := in.onNode.Follow(d.device)
	file := in.inside.Follow(d.target)
	// The kernel clears the mode of a removed device node, which does not stop the node's root.
	removed := file.Links == 0 && !(in.ids.privileged && file.IsDevice())
	switch {
	case in.inside[d.target].Kind == "":
		return in.absent(d)
	case file.Kind == "":
		return in.danglingLink(d)
	case removed, file.IsDevice() && file.Number != source.Number:
		return in.needsRestart(d, "is stale: the device was reconnected after the guest started")
	case (file.Kind == parse.Directory) != (source.Kind == parse.Directory):
		return in.finding(d.target, show.ID(d.target)+" is not mounted: its lxc.mount.entry has the wrong create= type").
			remedy(Remedy{Advice: "Use create=file for a device and create=dir for a directory, then restart the guest."})
	case !file.IsDevice():
		return in.needsRestart(d, "is an empty placeholder: the device did not exist yet when the guest started")
	case d.key == rawMountKey && !in.cgroupAllows(file):
		return in.deniedByCgroup(d, file)
	}
	file.HasACL = source.HasACL && d.key == rawMountKey
	return in.deniedByMode(d, file)
}

func (in deviceInspection) absent(d containerDevice) *Finding {
	advice := "Restart the guest to apply its configuration."
	if d.key == rawMountKey {
		advice = "Check that its lxc.mount.entry has create=file for a device or create=dir for a directory, then restart the guest."
	}
	return in.finding(d.target, show.ID(d.target)+" is configured and exists on the node, but not in the guest").
		remedy(Remedy{Advice: advice, Commands: []Command{guestTool("reboot")}}).
		unlessLocked(in.t.Guest.GuestLook)
}

func (in deviceInspection) danglingLink(d containerDevice) *Finding {
	port := path.Base(in.inside[d.target].Target)
	if !parse.ListsContainerDevice("/dev/" + port) {
		return nil
	}
	return in.finding(d.target, show.ID(d.target)+" links to "+show.ID(port)+", which is not passed through")
}

// cgroupAllows reports whether the device controller can admit a device. Proxmox restricts
// only privileged containers, and adds the rules for devN itself.
func (in deviceInspection) cgroupAllows(file parse.FileStatus) bool {
	settings := in.t.Guest.Config.Current
	if !in.ids.privileged || slices.Contains(settings.SetKeys, "lxc.include") {
		return true
	}
	for _, d := range in.passed {
		if d.key != rawMountKey && in.onNode.Follow(d.device).Number == file.Number {
			return true
		}
	}
	for _, line := range settings.Lines {
		clearsRules := strings.HasPrefix(line.Key, "lxc.cgroup2.devices.") && line.Value == ""
		if clearsRules || line.Key == "lxc.cgroup2.devices.allow" && ruleCovers(line.Value, file) {
			return true
		}
	}
	mounts, ok := MountsSource.Read(in.t)
	legacyHierarchy := slices.ContainsFunc(mounts, func(m parse.Mount) bool { return m.Target == "/sys/fs/cgroup/devices" })
	return !ok || legacyHierarchy
}

// ruleCovers reports whether a rule such as "c 226:* rwm" applies to a device.
func ruleCovers(rule string, device parse.FileStatus) bool {
	fields := strings.Fields(rule)
	if len(fields) < 2 {
		return rule == "a"
	}
	matches, _ := path.Match(fields[1], device.Number)
	return fields[0] == "a" || matches && parse.FileKind(fields[0]) == device.Kind
}

func (in deviceInspection) deniedByCgroup(d containerDevice, file parse.FileStatus) *Finding {
	reason := "no lxc.cgroup2.devices.allow rule covers its number " + file.Number
	for _, line := range in.t.Guest.Config.Current.Lines {
		if line.Key == "lxc.cgroup.devices.allow" && ruleCovers(line.Value, file) {
			reason = "its lxc.cgroup.devices.allow rule has no effect on cgroup v2"
		}
	}
	advice := fmt.Sprintf(`Add "lxc.cgroup2.devices.allow: %s %s rwm" to /etc/pve/lxc/%d.conf and restart the container. `+
		"If the number changes between boots, use Resources → Add → Device Passthrough instead.", file.Kind, file.Number, in.t.Guest.Row.VMID)
	return in.finding(d.target, "access to "+show.ID(d.target)+" is denied: "+reason).remedy(Remedy{Advice: advice})
}

func (in deviceInspection) deniedByMode(d containerDevice, file parse.FileStatus) *Finding {
	access := toReadAndWrite
	if file.Kind == parse.BlockDevice {
		access = toRead
	}
	var users []parse.AppProcess
	if isGPUDevice(d.device) {
		users = containerApps(in.t, parse.MediaServer, parse.Inference)
	}
	if !in.ids.lockedOut(users, access, file) {
		return nil
	}
	f := in.finding(d.target, in.ids.denial(users, "open "+show.ID(d.target), file))
	switch {
	case model.Below(d.device, "/dev/bus/usb"):
		return f.remedy(Remedy{Advice: "Add a udev rule on the node that gives the USB device a group that the guest maps, then reconnect it. " +
			"A Coral accelerator needs one for each of its two IDs."})
	case d.key == rawMountKey || len(users) == 0:
		return f
	}
	gid, _ := in.ids.groups.inside(users[0].Groups[0])
	advice := "Give the device to the application's group and restart the guest."
	changes := []parse.Option{{Key: "gid", Value: strconv.FormatInt(gid, 10)}}
	if mode := file.Mode | access<<3; mode != file.Mode {
		advice = "Give the device to the application's group, let that group use it, and restart the guest."
		changes = append(changes, parse.Option{Key: "mode", Value: fmt.Sprintf("%04o", uint32(mode))})
	}
	return f.remedy(Remedy{
		Advice:   advice,
		Commands: []Command{setOptions(in.t.Guest.Config, d.key, changes...), guestTool("reboot")},
	}).changes(in.t.Guest.GuestLook, d.key)
}

func (in deviceInspection) nvidiaMismatch() *Finding {
	var versions []string
	for _, name := range slices.Sorted(maps.Keys(in.inside)) {
		if version, ok := parse.NVIDIALibraryVersion(name); ok {
			versions = show.AppendOnce(versions, version)
		}
	}
	// A bind mount can supply the node's library under any name.
	fromNode := slices.ContainsFunc(in.t.Guest.Config.Current.Mounts, func(m parse.RawMount) bool { return strings.Contains(m.Source, "libnvidia-ml") })
	if len(versions) == 0 || fromNode || !in.inside["/dev/nvidiactl"].IsDevice() {
		return nil
	}
	driver := nodeAccessSource.Get(in.t).NVIDIAVersion
	if driver == "" || slices.Contains(versions, driver) {
		return nil
	}
	return in.finding("nvidia", "its NVIDIA libraries are version "+show.Few(show.IDs(versions))+", but the node's driver is "+show.ID(driver)).
		remedy(Remedy{Advice: "Install the node's driver version in the guest, without the kernel module. If the node's driver was just upgraded, reboot the node instead."})
}

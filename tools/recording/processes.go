package recording

import "regexp"

const (
	kernelEndpoint = `[0-9A-F]{8,32}:[0-9A-F]{4} `
	kernelGateway  = `(?:\t|\\t)00000000(?:\t|\\t)[0-9A-F]{8}` // a VM's output can be JSON
)

// procFields is the syntax of the commands that read processes and sockets. What it leaves over
// is ordinary text: the names of processes, cgroups and interfaces, and dotted addresses.
var procFields = field{
	regexp.MustCompile(`/proc/(?:\d+/)?(?:stat|cgroup|fdinfo/\d+|net/\w+):\d+:` +
		`(?:btime|mnt_id:|ino:|local_address|/32 host LOCAL|(?:` + kernelEndpoint + `){2}[0-9A-F: ]+)?` +
		`|\) [A-Za-z](?: -?\d+){19}|` + kernelGateway),
	func(a *anonymiser, syntax string) string {
		return addressInProc.ReplaceAllStringFunc(syntax, a.kernelAddresses)
	},
}

// addressInProc spares timers and inodes, which can also have eight digits.
var addressInProc = regexp.MustCompile(kernelEndpoint + `|` + kernelGateway)

package allowlist

// dockerRootPattern (PCRE) matches the root mount in a mountinfo file: its device if it is a
// layer of the vfs driver, and otherwise only the slash.
const dockerRootPattern = `^\d+ \d+ \K\d+:\d+(?= \S*/vfs/dir/[0-9a-f]{64} / )|^\d+ \d+ \S+ \S+ \K/(?= )`

// startErrorPhrases prints which fixed phrases a container's start error contains, and nothing of its
// text, which can repeat the command line or the options of a mount.
const startErrorPhrases = `{{with $e := .State.Error}}"failed"` +
	`{{range split "` + startSteps + `" "|"}}{{if gt (len (split $e .)) 1}},{{json .}}{{end}}{{end}}` +
	`{{range split "` + startReasons + `" "|"}}{{if gt (len (split (lower $e) .)) 1}},{{json .}}{{end}}{{end}}` +
	`{{range split $e "network "}}{{if gt (len (split $e (print "network " (index (split . " ") 0) " not found"))) 1}}` +
	`,"network id not found"{{end}}{{end}}{{end}}`

const startSteps = `error gathering device information|error while mounting volume|error while creating mount source path|` +
	`bind source path does not exist|error mounting|it is not a shared mount|it is not a shared or slave mount|` +
	`unknown or invalid runtime name|failed to initialize logging driver|RWLayer of container|AppArmor enabled on system but|` +
	`: address already in use|Address already in use|: cannot assign requested address|iptables failed|` +
	`unable to join session keyring|unable to create session key|invalid CapAdd|invalid CapDrop|unknown capability|` +
	`no matching entries in passwd file|no matching entries in group file|parent interface|was not found|` +
	`endpoint with name|already exists in network|Range of CPUs is from|range of CPUs is from|` +
	`open sysctl net.ipv4.ip_unprivileged_port_start`

// startReasons match in any case.
const startReasons = `port is already allocated|address already in use|no space left on device|cannot allocate memory|` +
	`executable file not found|not a directory|operation not permitted|permission denied|no such file or directory|` +
	`no such device|invalid argument|read-only file system|network not found|input/output error|cannot join network|` +
	`no such container|cannot assign requested address|nvidia-container-|nvml error|auto-detected mode as|device driver|gpu`

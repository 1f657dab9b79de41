package allowlist

// trustedDirectories hold only what the administrator, a package or the kernel wrote. Every
// other path is untrusted, and so is the directory of a container's process in /proc: a guest
// or a file server may choose the length of a line there, and grep holds a whole line in memory.
var trustedDirectories = argv{"/etc", "/usr", "/dev", "/sys", "/proc"}

// streamingPrograms need the same memory for any input. A command that begins with one is limited
// only if it starts grep, since the limit applies to all that it starts, and Docker dies under it.
// The tests in memory_test.go check both for each program, at any depth.
var streamingPrograms = argv{"/usr/bin/env", "/usr/bin/find", "/usr/bin/head", "/usr/bin/stat"}

// unlimitedSearches also run on Docker hosts that have only BusyBox, which lacks prlimit. Below /var,
// the first one's grep reads only the host's own crontabs, which no guest or file server writes.
// The second one's is given no file that find saw with more than 1 MiB, and ends within nine seconds.
var unlimitedSearches = argv{"host-workloads", "host-busybox-compose-files"}

const (
	grepPath = "/bin/grep"
	prlimit  = "/usr/bin/prlimit"
)

// Prefixes of the command line; see [Form.MemoryLimit].
var (
	fileMemoryWords = argv{prlimit, "--as=268435456", "--"}

	// pvesh reads the first line of every notes file. Its helpers reserve far more address
	// space than they use, so this limits writable memory instead.
	storageMemoryWords = argv{prlimit, "--data=1073741824", "--"}
)

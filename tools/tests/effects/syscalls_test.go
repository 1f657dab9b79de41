package effects

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
)

// harmlessCalls only read, or concern the caller's own memory, threads, descriptors and rights.
// strace reports all others, so one that nobody thought of fails the trace.
var harmlessCalls = strings.Fields(`
	read readv pread64 preadv lseek getdents64 readlink readlinkat access faccessat faccessat2
	stat lstat fstat newfstatat statx statfs fstatfs getxattr lgetxattr fgetxattr listxattr
	llistxattr flistxattr name_to_handle_at fadvise64 getcwd chdir fchdir umask fsync fdatasync
	close close_range dup dup2 dup3 pipe pipe2 fcntl flock eventfd2 memfd_create pidfd_open
	inotify_init inotify_init1 inotify_add_watch inotify_rm_watch
	brk mmap munmap mremap mprotect madvise mincore membarrier
	clone clone3 fork vfork exit wait4 waitid futex set_tid_address set_robust_list rseq
	arch_prctl prctl seccomp restart_syscall sched_yield sched_getaffinity getpriority
	sched_getparam sched_getscheduler ioprio_get personality
	rt_sigaction rt_sigprocmask rt_sigreturn rt_sigsuspend rt_sigtimedwait sigaltstack signalfd4
	nanosleep clock_nanosleep pause alarm setitimer timer_create timer_settime timer_delete
	timerfd_create timerfd_settime clock_gettime clock_getres gettimeofday time times
	poll ppoll select pselect6 epoll_create epoll_create1 epoll_ctl epoll_wait epoll_pwait epoll_pwait2
	socket socketpair accept accept4 shutdown recvfrom recvmsg recvmmsg getsockname getpeername getsockopt
	getpid getppid gettid getpgrp getpgid getsid setpgid setsid getrlimit setrlimit getrusage
	getuid geteuid getgid getegid getresuid getresgid getgroups capget capset
	setuid setgid setresuid setresgid setgroups uname sysinfo getrandom`)

// These calls change the files that they name, or the one whose descriptor comes first.
var (
	pathCalls = strings.Fields(`creat unlink unlinkat rmdir rename renameat renameat2 link linkat
		mknod mknodat truncate chmod fchmodat chown lchown fchownat utimes utimensat`)
	descriptorCalls = strings.Fields(`write writev pwrite64 pwritev sendfile ftruncate fallocate fchmod fchown`)
)

// Parts of strace's output with --decode-fds=path.
var (
	callLine     = regexp.MustCompile(`^(\d+) +(\w+)\((.*?)(?:\) += ([^=]*))?$`)
	pathArgument = regexp.MustCompile(`(?:<([^>]*)>, )?"((?:[^"\\]|\\.)*)"`)
	descriptor   = regexp.MustCompile(`^\d+<([^>]*)>`)
	unixAddress  = regexp.MustCompile(`sun_path=(@?)"([^"]*)"`)
	inetAddress  = regexp.MustCompile(`port=htons\((\d+)\)[^"]*"([^"]*)"`)
	netlinkType  = regexp.MustCompile(`nlmsg_type=([^,]*)`)

	writingFlags = regexp.MustCompile(`O_WRONLY|O_RDWR|O_CREAT`)
	notAFile     = regexp.MustCompile(`^((pipe|socket|anon_inode|/memfd):|/dev/(null|fuse)$)`)
	readingIoctl = regexp.MustCompile(`^(TCGETS2?|TIOCG\w+|SIOCG\w+|FIONREAD|FIONBIO|FIOCLEX|FS_IOC_FIEMAP|FS_IOC_(FS)?GET\w+)$`)
	// ip pads its requests with zeros, and iptables sends an empty batch. In another network
	// namespace, strace prints RTM_GETLINK, RTM_GETADDR and the GET messages of nftables as numbers.
	readingMessage = regexp.MustCompile(`_GET|^(0|0x12|0x16|0xa0[147a]|0xa10|0xb00) |^NFNL_MSG_BATCH_(BEGIN|END)$`)
)

// A call is one line of strace's output.
type call struct{ thread, name, arguments, result string }

func parseCalls(log string) (all []call) {
	for line := range strings.Lines(log) {
		// strace ends a line early if another thread exits during the call.
		line = strings.TrimSuffix(strings.TrimSpace(line), " <unfinished ...>")
		if m := callLine.FindStringSubmatch(line); m != nil {
			all = append(all, call{m[1], m[2], m[3], m[4]})
		}
	}
	return all
}

// argument returns one that no string or structure precedes.
func (c call) argument(i int) string {
	if all := strings.Split(c.arguments, ", "); i < len(all) {
		return all[i]
	}
	return ""
}

// paths returns the quoted arguments, each resolved against the descriptor before it.
func (c call) paths() (all []string) {
	for _, m := range pathArgument.FindAllStringSubmatch(c.arguments, -1) {
		if path.IsAbs(m[2]) {
			m[1] = ""
		}
		all = append(all, path.Join(m[1], m[2]))
	}
	if all == nil {
		return []string{fileOf(c.arguments)}
	}
	return all
}

// fileOf returns the file of the descriptor with which text begins, or "".
func fileOf(text string) string {
	if m := descriptor.FindStringSubmatch(text); m != nil {
		return strings.TrimSuffix(m[1], " (deleted)")
	}
	return ""
}

func onFiles(a action, files ...string) (effects []effect) {
	for _, file := range files {
		if !notAFile.MatchString(file) {
			effects = append(effects, effect{a, file})
		}
	}
	return effects
}

// effects returns what a call asks for, whether or not the kernel grants it.
func (c call) effects() []effect {
	switch {
	case slices.Contains(pathCalls, c.name):
		return onFiles(writes, c.paths()...)
	case slices.Contains(descriptorCalls, c.name):
		return onFiles(writes, fileOf(c.arguments))
	}
	switch c.name {
	case "execve", "execveat", "exit_group":
		return nil
	case "open", "openat", "openat2":
		return c.openEffects()
	case "mkdir", "mkdirat":
		return onFiles(makesDir, c.paths()...)
	case "symlink", "symlinkat":
		return onFiles(writes, c.paths()[1:]...) // without the link's text
	case "umount2":
		return onFiles(mounts, c.paths()...)
	case "move_mount":
		return onFiles(mounts, c.paths()[1:]...)
	case "mount":
		_, c.arguments, _ = strings.Cut(c.arguments, ", ") // without the source
		return onFiles(mounts, c.paths()[0])
	case "connect", "sendto", "sendmsg", "sendmmsg", "bind":
		return c.socketEffects()
	case "kill", "tkill", "tgkill", "pidfd_send_signal":
		// Signal 0 is only a question, and Go schedules its threads with SIGURG.
		if c.argument(1) == "0" || c.argument(2) == "SIGURG" {
			return nil
		}
		return []effect{{signals, c.argument(0)}}
	case "ioctl":
		if readingIoctl.MatchString(c.argument(1)) {
			return nil
		}
		return []effect{{calls, "ioctl " + c.argument(1)}}
	case "setsockopt":
		if !strings.Contains(c.argument(2), "SO_SET_") { // with which iptables changes its rules
			return nil
		}
	case "prlimit64":
		if c.argument(0) == "0" { // the caller's own
			return nil
		}
	}
	return []effect{{calls, c.name}}
}

func (c call) openEffects() []effect {
	flags := c.arguments[strings.LastIndex(c.arguments, `"`)+1:]
	a := opens
	if strings.Contains(flags, "O_TRUNC") {
		a = writes
	} else if !writingFlags.MatchString(flags) {
		return nil
	}
	return onFiles(a, cmp.Or(fileOf(c.result), c.paths()[0]))
}

func (c call) socketEffects() (effects []effect) {
	if m := unixAddress.FindStringSubmatch(c.arguments); m != nil {
		return []effect{{connects, m[1] + strings.ReplaceAll(m[2], `\0`, "")}}
	}
	if m := inetAddress.FindStringSubmatch(c.arguments); m != nil {
		return []effect{{connects, m[2] + ":" + m[1]}}
	}
	for _, m := range netlinkType.FindAllStringSubmatch(c.arguments, -1) {
		if !readingMessage.MatchString(m[1]) {
			effects = append(effects, effect{calls, "netlink " + m[1]})
		}
	}
	if c.name == "connect" {
		return []effect{{connects, c.argument(1)}}
	}
	return effects
}

func effectsOf(log []call) (effects []effect) {
	for _, c := range log {
		effects = append(effects, c.effects()...)
	}
	return effects
}

// commandEffects leaves out signals to the command's own processes, such as those of timeout.
func commandEffects(log []call) []effect {
	const ownGroup = "0"
	return slices.DeleteFunc(effectsOf(log), func(e effect) bool {
		isTarget := func(c call) bool { return c.thread == e.target }
		return e.action == signals && (e.target == ownGroup || slices.ContainsFunc(log, isTarget))
	})
}

func startedPrograms(log []call) (names []string) {
	for _, c := range log {
		if c.name == "execve" && c.result == "0" {
			names = append(names, path.Base(c.paths()[0]))
		}
	}
	return names
}

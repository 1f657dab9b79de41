//go:build unix

package transport

import (
	"io"
	"io/fs"
	"net"
	"os"
	"syscall"
)

// usualAgent is asked when nothing names one.
const usualAgent = ""

func dialAgent(path string) (io.ReadWriteCloser, error) { return net.Dial("unix", path) }

// othersMay is what a file's mode permits to others than its owner, and whether that is
// this user.
func othersMay(fi fs.FileInfo) (mode fs.FileMode, mine bool) {
	st, ok := fi.Sys().(*syscall.Stat_t)
	return fi.Mode().Perm() & 0o077, ok && int(st.Uid) == os.Getuid()
}

// errHeld is tryLock's error when another process has the lock.
const errHeld = syscall.EWOULDBLOCK

func tryLock(f *os.File, alone bool) (err error) {
	how := syscall.LOCK_SH
	if alone {
		how = syscall.LOCK_EX
	}
	for err = syscall.EINTR; err == syscall.EINTR; { // a FUSE home may say so
		err = syscall.Flock(int(f.Fd()), how|syscall.LOCK_NB)
	}
	return err
}

package collect

import (
	"strconv"

	"pvelens/tools/parse/busybox"
	"pvelens/tools/show"
)

// SearchGuest returns what the command lxc-NOUN-VERB, which reads a container's files from its
// node, or qemu-NOUN-VERB prints for a guest.
func SearchGuest(s *Session, e *Entry, p *Place, noun, verb string) ([]byte, error) {
	if p.Type == "lxc" {
		pid, _, err := findInits(s, e, p.VMID)
		if err != nil {
			return nil, err
		}
		id, vmid := "lxc-"+noun+"-"+verb, strconv.Itoa(p.VMID)
		return Once(s, question{e: e, form: "search " + id, values: vmid}, func() ([]byte, error) {
			out, err := s.Exec(s.Ctx, e, id, pid, vmid)
			if err != nil {
				return nil, err
			}
			// find exits with 1 after a full search if it met a broken share or a user's FUSE mount.
			if bad := Failure(out); bad != nil && (out.Exit != 1 || len(out.Stdout) == 0) {
				return nil, bad
			}
			return out.Stdout, nil
		})
	}
	if usesBusyBox(e, p) {
		if noun == "package" {
			return nil, nil // it has no dpkg, and the changed files include the database of apk
		}
		noun, verb = "busybox", "changes"
	}
	out, err := runInGuest(s, e, p, noun, verb)
	if busybox.Rejected(out.Stdout, out.Stderr) {
		return nil, needsGNU(p.Subject(), "the search", "find")
	}
	if err == nil && (out.Exit == exitTimedOut || out.Exit == 143) { // the timeout of GNU and of BusyBox
		return nil, Errorf(show.Timeout, "%s: %s exceeded its time limit", p.Who(), out.Form.ID).About(p.Subject())
	}
	if err == nil && out.Exit > 2 { // find and grep exit with 1 or 2 if a file is missing
		return nil, Wrapf(failureOf(out), "%s", p.Who()).About(p.Subject())
	}
	return out.Stdout, err
}

package guestos

import (
	"strconv"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/parse/busybox"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Search returns what the command lxc-NOUN-VERB, which reads a container's files from its
// node, or qemu-NOUN-VERB prints for a guest.
func Search(s *session.Session, e *session.Entry, p *inventory.Place, noun, verb string) ([]byte, error) {
	if p.Type == "lxc" {
		pid, _, err := lxc.FindInits(s, e, p.VMID)
		if err != nil {
			return nil, err
		}
		id, vmid := "lxc-"+noun+"-"+verb, strconv.Itoa(p.VMID)
		return session.Once(s, session.Question{Entry: e, Form: "search " + id, Values: vmid}, func() ([]byte, error) {
			out, err := s.Exec(s.Ctx, e, id, pid, vmid)
			if err != nil {
				return nil, err
			}
			// find exits with 1 after a full search if it met a broken share or a user's FUSE mount.
			if bad := session.Failure(out); bad != nil && (out.Exit != 1 || len(out.Stdout) == 0) {
				return nil, bad
			}
			return out.Stdout, nil
		})
	}
	if vm.UsesBusyBox(e, p) {
		if noun == "package" {
			return nil, nil // it has no dpkg, and the changed files include the database of apk
		}
		noun, verb = "busybox", "changes"
	}
	out, err := RunInGuest(s, e, p, noun, verb)
	if busybox.Rejected(out.Stdout, out.Stderr) {
		return nil, machines.NeedsGNU(p.Subject(), "the search", "find")
	}
	if err == nil && (out.Exit == session.ExitTimedOut || out.Exit == 143) { // the timeout of GNU and of BusyBox
		return nil, session.Errorf(show.Timeout, "%s: %s exceeded its time limit", p.Who(), out.Form.ID).About(p.Subject())
	}
	if err == nil && out.Exit > 2 { // find and grep exit with 1 or 2 if a file is missing
		return nil, session.Wrapf(session.FailureOf(out), "%s", p.Who()).About(p.Subject())
	}
	return out.Stdout, err
}

package guestos

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// ReadSymlinks returns those in the usual places of a running guest's mount points, or none if the search fails. It
// walks the guest's directories, and so is only for an entry of fstab that seems not to be mounted.
func ReadSymlinks(s *session.Session, e *session.Entry, p *inventory.Place) parse.Symlinks {
	out, _ := Search(s.Isolated(), e, p, "changed", "files")
	links, _, _ := parse.ReadSymlinks(out)
	return links
}

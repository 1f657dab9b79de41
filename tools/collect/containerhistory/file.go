package containerhistory

import (
	"os"
	"path/filepath"
	"sync"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/history/statefile"
	"pvelens/tools/session"
)

// A File is the path of one machine's [List]. It is "" if no history is kept, and for a recording.
type File string

// FileOfGuest returns the file of an LXC guest or a VM.
func FileOfGuest(s *session.Session, p *inventory.Place) File {
	if s.Source != "" {
		return ""
	}
	return File(p.ForSession().HistoryFile(s.Backend, "containers-%s.json"))
}

// FileOfHost returns the file of a Docker host that is no guest.
func FileOfHost(s *session.Session, e *session.Entry) File {
	identity := inventory.IdentityFile(s, e)
	if identity == "" {
		return ""
	}
	return File(filepath.Join(s.History, "containers-"+filepath.Base(identity)))
}

// Read returns an empty list if the file is missing or damaged.
func (f File) Read() (list List) {
	if statefile.ReadJSON(string(f), statefile.LargestCache, &list) != nil {
		return List{}
	}
	return list
}

// locks has a mutex for each file, because several collectors, and a server's calls, change different parts of one
// list at once. What another process overwrites is stored again by the next call that sees it.
var locks session.Memory

// Change stores the list if change reports that it has changed it. It ignores errors: doctor reports them, and the
// ports and addresses in a stack's files stay taken without the list.
func (f File) Change(change func(*List) (hasChanged bool)) {
	if f == "" {
		return
	}
	lock := session.KeptFor[sync.Mutex](&locks, f)
	lock.Lock()
	defer lock.Unlock()
	if list := f.Read(); change(&list) && os.MkdirAll(filepath.Dir(string(f)), 0o700) == nil {
		_ = statefile.Replace(string(f), "", statefile.JSON(list))
	}
}

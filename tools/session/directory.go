package session

// A Directory tells the guards which nodes and guests exist. The inventory is one.
type Directory interface {
	// Nodes names the nodes of all clusters.
	Nodes() []string
	// AllGuests returns the guests of all clusters.
	AllGuests() []Guest
	// GuestName returns the name of a guest in the cluster of a node, or "".
	GuestName(node *Entry, vmid string) string
}

// SetDirectory replaces the directory of the call and its views.
func (s *Session) SetDirectory(d Directory) { s.root().directory.Store(&d) }

// Directory is empty until the call has set one.
func (s *Session) Directory() Directory {
	if d := s.root().directory.Load(); d != nil {
		return *d
	}
	return emptyDirectory{}
}

type emptyDirectory struct{}

func (emptyDirectory) Nodes() []string                 { return nil }
func (emptyDirectory) AllGuests() []Guest              { return nil }
func (emptyDirectory) GuestName(*Entry, string) string { return "" }

package backupjobs

import (
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// How old pvestatd's report of a storage may be. It activates the storage every
// ten seconds, so that reading its content then activates nothing new.
const freshFor = time.Minute

// ReachStorage is who can be asked for a storage's content on a node; the error says why
// nobody can, or must be.
func ReachStorage(s *session.Session, c *inventory.Cluster, st parse.StorageConfig, node string) (*session.Entry, error) {
	if model.Offline(c.State, node) {
		if model.Quorate(c.State) {
			return nil, session.NodeOffline(node)
		}
		return nil, session.Errorf(show.HostUnreachable, "the node's state is unknown without quorum").WithCause(show.CauseNoQuorum)
	}
	if err := inventory.CheckReporting(s, c, node); err != nil {
		return nil, session.Errorf(show.HostUnreachable, "%s", err.Message).WithCause(show.CauseStaleStatus)
	}
	switch row := c.State.RRD.Storages[parse.StorageOn{Node: node, Storage: st.ID}]; {
	case row == nil:
		return nil, session.Errorf(show.HostUnreachable, "the storage is inactive").WithCause(show.CauseStorageInactive)
	case row.Time == nil || inventory.IsOlder(s, c, node, *row.Time, freshFor):
		err := session.Errorf(show.HostUnreachable, "pvestatd has not reported the storage for over a minute").WithCause(show.CauseStorageInactive)
		if _, wholeNode := inventory.SampleAge(s, c, node); wholeNode {
			err.Cause = show.CauseStaleStatus
		}
		return nil, err
	}
	e, err := c.At(node)
	if err == nil {
		s.NoteAwake(e, session.ActiveStorage, st.ID)
	}
	return e, err
}

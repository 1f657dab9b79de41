package usagehistory

import (
	"strconv"

	"pvelens/tools/collect/backupjobs"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/storages"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// historyReads limits how many history files a call holds in memory at once.
const historyReads = 16

// readHistory runs a history command and passes the result to use, which must keep only a
// summary. The output is not cached, so it stops counting against the host's size limit.
func readHistory[T any](s *session.Session, e *session.Entry, command, value string, parser func([]byte) (T, []parse.Note, error), use func(T)) error {
	out, err := s.Ask(s.Ctx, e, command, value)
	if err != nil {
		return err
	}
	defer s.Release(e, out)
	parsed, _, err := parser(out)
	if err != nil {
		return session.Unread(command, err)
	}
	use(parsed)
	return nil
}

// ReadStorages passes the history of each of a node's storages to use.
func ReadStorages(s *session.Session, at inventory.Site, use func(map[string]parse.StorageHistory)) error {
	e, err := at.Cluster.At(at.Node)
	if err != nil {
		return err
	}
	return readHistory(s, e, "storage-history", at.Node, parse.ReadStorageHistories, use)
}

// ReadStorageTrends returns the growth of a node's storages by ID, reading them once per call.
func ReadStorageTrends(s *session.Session, at inventory.Site) (map[string]model.StorageTrend, error) {
	type key inventory.Site
	return session.Once(s, key(at), func() (map[string]model.StorageTrend, error) {
		trends := map[string]model.StorageTrend{}
		err := ReadStorages(s, at, func(histories map[string]parse.StorageHistory) {
			for id, history := range histories {
				trends[id] = model.StorageTrendOf(history, s.Judged)
			}
		})
		return trends, err
	})
}

// ReadNode passes a node's history to use.
func ReadNode(s *session.Session, at inventory.Site, use func(parse.RRDHistory)) error {
	e, err := at.Cluster.At(at.Node)
	if err != nil {
		return err
	}
	return readHistory(s, e, "node-history", at.Node, parse.ReadRRDHistory, use)
}

// ReadGuest passes a guest's whole history to use, including its peaks.
func ReadGuest(s *session.Session, g *inventory.Place, use func(parse.RRDHistory)) error {
	return readHistory(s, historyHost(g), "guest-history", strconv.Itoa(g.VMID), parse.ReadRRDHistory, use)
}

// historyHost is the guest's node or, since every member records all guests, another one.
func historyHost(g *inventory.Place) *session.Entry {
	if e, err := g.In.At(g.Node); err == nil {
		return e
	}
	return g.In.Server
}

// ReadGuestLoads summarises each guest's history, and is nil for one that could not be read.
// For the last 30 days it reads only the start of each file.
func ReadGuestLoads(s *session.Session, guests []*inventory.Place, period model.Period) []*model.GuestLoad {
	withinMonth := period.From >= model.LastDays(s.Begun, 30).From
	slots := make(chan struct{}, historyReads)
	return concurrent.Each(guests, func(g *inventory.Place) (load *model.GuestLoad) {
		readTasks(s, g.In) // not while it holds a slot
		slots <- struct{}{}
		defer func() { <-slots }()
		use := func(history parse.RRDHistory) {
			load = new(model.LoadOf(history, OfPresentGuest(s, g, history, period)))
		}
		if withinMonth {
			s.Miss(g.Node, readHistory(s, historyHost(g), "guest-history-month", strconv.Itoa(g.VMID), parse.ReadRRDMonth, use))
		} else {
			s.Miss(g.Node, ReadGuest(s, g, use))
		}
		return load
	})
}

// ReadSpaceUsers lists what takes up the space of an active storage.
func ReadSpaceUsers(s *session.Session, c *inventory.Cluster, r model.Storage) ([]model.SpaceUser, error) {
	storage := *r.Config
	e, err := backupjobs.ReachStorage(s, c, storage, r.Node)
	if err != nil {
		return nil, err
	}
	switch storage.Type {
	case "zfspool":
		if datasets, ok := storages.ReadDatasets(s, c, e); ok {
			return model.DatasetSpace(storage, datasets), nil
		}
	case "lvm", "lvmthin":
		if volumes, ok := storages.ReadLogicalVolumes(s, c, e); ok {
			return model.LVMSpace(storage, volumes), nil
		}
	default:
		if !model.HoldsDisks(storage) && !model.HoldsBackups(storage) {
			return nil, nil
		}
		withDisks := s.ForCheck()
		withDisks.Whole = true
		content, err := storages.ReadContent(withDisks, c, e, r.Node, storage)
		return model.ContentSpace(storage, content), err
	}
	return nil, session.Errorf(show.Unsupported, "its volumes could not be listed").WithHint("storage_health shows why")
}

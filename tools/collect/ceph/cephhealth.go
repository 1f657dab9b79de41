package ceph

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// CheckAnswers returns an error if listing a storage would hang, although pvestatd's last sample
// still shows it as active.
func CheckAnswers(s *session.Session, c *inventory.Cluster, st parse.StorageConfig) error {
	if !model.OwnCeph([]parse.StorageConfig{st}) {
		return nil
	}
	if _, health := ReadHealth(s.Isolated(), c); health.Ok && health.Value.NoAnswer {
		return session.Errorf(show.HostUnreachable, "Ceph's monitors do not answer").WithCause(show.CauseStorageInactive)
	}
	return nil
}

// readHealthAt treats a connection timeout as an answer, because monitors without quorum do not
// reply at all.
func readHealthAt(s *session.Session, e *session.Entry) session.Heard[*parse.CephHealth] {
	const command = "ceph-health"
	type key struct{ entry *session.Entry }
	result, err := session.Once(s, key{e}, func() (result session.Parsed[*parse.CephHealth], err error) {
		out, err := s.Exec(s.Ctx, e, command)
		if err != nil {
			return result, err
		}
		if out.Exit == 1 && parse.CephTimedOut(out.Stderr) {
			result.Value = &parse.CephHealth{NoAnswer: true}
			return result, nil
		}
		if failure := session.Failure(out); failure != nil {
			return result, failure
		}
		result.Value, result.Notes, err = parse.ReadCephHealth(out.Stdout)
		if err != nil {
			return result, session.Unread(command, err)
		}
		return result, nil
	})
	if err != nil {
		s.Miss(e.Name(), err)
		return session.Heard[*parse.CephHealth]{Why: session.AsError(err).Message, Cause: session.CauseOf(err)}
	}
	s.Notes(e.Name(), command, result.Notes)
	return session.Heard[*parse.CephHealth]{Value: result.Value, Ok: true, Lost: len(result.Notes) > 0}
}

// ReadHealthWithOSDs is [ReadHealth], and also reads [parse.CephHealth.Out].
func ReadHealthWithOSDs(s *session.Session, c *inventory.Cluster) (node string, h session.Heard[*parse.CephHealth]) {
	node, h = ReadHealth(s, c)
	if !h.Ok || h.Value.NoAnswer {
		return node, h
	}
	if e, err := c.At(node); err == nil {
		health := *h.Value
		health.Out = session.Told(s, e, "ceph-osds-down", parse.CephOutOSDs, s.Tolerate).Value
		h.Value = &health
	}
	return node, h
}

// ReadHealth asks the first member that answers for the health of the cluster's own Ceph.
// There is no answer, and no trouble, where no storage lies on it.
func ReadHealth(s *session.Session, c *inventory.Cluster) (node string, h session.Heard[*parse.CephHealth]) {
	if c.Cluster == nil || !model.OwnCeph(c.Cluster.Storages) {
		return "", h
	}
	h.Why = "no cluster member is reachable"
	for _, node := range c.ServerFirst() {
		if e, err := c.At(node); err == nil {
			return node, readHealthAt(s, e)
		}
	}
	return "", h
}

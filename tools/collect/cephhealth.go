package collect

import (
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// checkCephAnswers returns an error if listing a storage would hang, although pvestatd's last sample
// still shows it as active.
func checkCephAnswers(s *Session, c *Cluster, st parse.StorageConfig) error {
	if !model.OwnCeph([]parse.StorageConfig{st}) {
		return nil
	}
	if _, health := ReadCeph(s.Isolated(), c); health.Ok && health.Value.NoAnswer {
		return Errorf(show.HostUnreachable, "Ceph's monitors do not answer").WithCause(show.CauseStorageInactive)
	}
	return nil
}

// readCephHealthAt treats a connection timeout as an answer, because monitors without quorum do not
// reply at all.
func readCephHealthAt(s *Session, e *Entry) Heard[*parse.CephHealth] {
	const command = "ceph-health"
	type key struct{ entry *Entry }
	result, err := Once(s, key{e}, func() (result parsed[*parse.CephHealth], err error) {
		out, err := s.Exec(s.Ctx, e, command)
		if err != nil {
			return result, err
		}
		if out.Exit == 1 && parse.CephTimedOut(out.Stderr) {
			result.value = &parse.CephHealth{NoAnswer: true}
			return result, nil
		}
		if failure := Failure(out); failure != nil {
			return result, failure
		}
		result.value, result.notes, err = parse.ReadCephHealth(out.Stdout)
		if err != nil {
			return result, Unread(command, err)
		}
		return result, nil
	})
	if err != nil {
		s.Miss(e.Name(), err)
		return Heard[*parse.CephHealth]{Why: AsError(err).Message, Cause: CauseOf(err)}
	}
	s.Notes(e.Name(), command, result.notes)
	return Heard[*parse.CephHealth]{Value: result.value, Ok: true, Lost: len(result.notes) > 0}
}

// ReadCephWithOSDs is [ReadCeph], and also reads [parse.CephHealth.Out].
func ReadCephWithOSDs(s *Session, c *Cluster) (node string, h Heard[*parse.CephHealth]) {
	node, h = ReadCeph(s, c)
	if !h.Ok || h.Value.NoAnswer {
		return node, h
	}
	if e, err := c.At(node); err == nil {
		health := *h.Value
		health.Out = Told(s, e, "ceph-osds-down", parse.CephOutOSDs, s.Tolerate).Value
		h.Value = &health
	}
	return node, h
}

// ReadCeph asks the first member that answers for the health of the cluster's own Ceph.
// There is no answer, and no trouble, where no storage lies on it.
func ReadCeph(s *Session, c *Cluster) (node string, h Heard[*parse.CephHealth]) {
	if c.Cluster == nil || !model.OwnCeph(c.Cluster.Storages) {
		return "", h
	}
	h.Why = "no cluster member is reachable"
	for _, node := range c.serverFirst() {
		if e, err := c.At(node); err == nil {
			return node, readCephHealthAt(s, e)
		}
	}
	return "", h
}

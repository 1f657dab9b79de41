package evidence

import "pvelens/tools/diagnosis"

// matchSkippedUnit finds a unit that systemd will skip again at each start.
func (s *selection) matchSkippedUnit(c candidate) *diagnosis.Match {
	if !c.quote.Skipped {
		return nil
	}
	found := c.match(diagnosis.UnitRow, "systemd skipped the start of "+c.name())
	found.InFault = true
	found.Hint = "Meet the condition that systemd names, or correct it in the unit. Until then, every start is skipped."
	found.Fault = c.fault(c.who().Does("was skipped by systemd for an unmet condition"), found.Hint)
	return found
}

package judge

import (
	"slices"
	"strconv"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/phrase"
	"pvelens/tools/show"
)

// findingFacts is what logic needs to know about a finding, beyond its exported fields. A check
// sets a fact and also shows it as [Evidence], which is for display.
//
// Facts are not stored, and other programs cannot set them. For such findings, the accessors in
// this file recover them from the evidence; no other logic may read it.
type findingFacts struct {
	awaits  []string
	ofSites string // the predicate of its summary for several sites
	wording wording
	// siteCause says why its site is down, or is zero. inRuleWords is set if it has the predicate of a rule.
	siteCause   phrase.Clause
	inRuleWords bool
	// siteSymptom is the summary without that cause.
	siteSymptom string
	// containers names those that it is about.
	containers []string
	// step is the remedy before guard has changed it, and replaced are the containers that it may recreate or remove.
	step     Remedy
	guard    guard
	replaced []model.Container
	// openPorts are those that it finds published on all interfaces.
	openPorts []model.ContainerPort
	// blockedPorts are the TCP ports to which the firewall admits nobody.
	blockedPorts []uint16
	// spared holds the VMIDs of the guests that a fault of their node does not reach.
	spared []int
	// detached holds the keys of the network devices that have lost their bridge, by VMID.
	detached     map[int][]string
	firstFailure time.Time
	errors       float64 // the value of an error counter
	parts        int     // how many disks, ports or the like have failed
	ongoing      bool    // it is a state, although its rule is about events
	retirable    bool    // the owner may have meant to get rid of its site
	killed       bool    // a container received SIGKILL
	silent       bool    // a VM has stopped all activity
	crash        bool    // a service or VM did not stop in an orderly way
	localReason  bool    // a service would have failed even with its dependencies working
	latent       bool    // it keeps nothing from working yet, although its rule is on the path
}

const (
	errorUnit  = "errors"
	killedExit = 137
)

// failingSince dates the first failure, in Unix seconds, so that earlier changes become leads. 0 is an unknown time.
func (f *Finding) failingSince(unix int64) *Finding {
	if f != nil && unix != 0 {
		f.facts.firstFailure = time.Unix(unix, 0).UTC()
	}
	return f
}

// awaiting records the signs of something that is missing.
func (f *Finding) awaiting(signs []string) *Finding {
	if f != nil {
		f.facts.awaits = signs
	}
	return f
}

// Awaits returns what [ScanRecord.Listed] must hold for the finding to count as repaired. It is
// nil if the finding's absence is enough.
func (f *Finding) Awaits() []string { return f.facts.awaits }

func (f *Finding) aboutContainers(containers []model.Container) *Finding {
	if f != nil {
		f.facts.containers = show.Each(containers, func(c model.Container) string { return c.Name })
	}
	return f.replacing(containers)
}

// Containers names the Docker or Podman containers that the finding is about. It is nil for a stored finding.
func (f Finding) Containers() []string { return f.facts.containers }

// IsAboutState reports whether the finding says that containers or a stack do not run as they should.
func (f Finding) IsAboutState() bool {
	switch f.Code {
	case "DOCKER_DOWN", "DOCKER_EXITED_NONZERO", "DOCKER_NETWORK_LOST", "DOCKER_OOM", "DOCKER_RESTARTING", "DOCKER_START_DENIED",
		"DOCKER_UNHEALTHY", "COMPOSE_PARTIAL", "COMPOSE_SERVICE_MISSING":
		return true
	}
	return false
}

func (f *Finding) sparing(vmids []int) *Finding {
	if f != nil {
		f.facts.spared = vmids
	}
	return f
}

// Spares reports whether a fault of a node is known not to reach one of its guests.
func (f Finding) Spares(vmid int) bool { return slices.Contains(f.facts.spared, vmid) }

// failingSinceTask is failingSince for the start or end of a task, in RFC 3339.
func (f *Finding) failingSinceTask(taskTime string) *Finding {
	at, err := time.Parse(time.RFC3339, taskTime)
	if err != nil {
		return f
	}
	return f.failingSince(at.Unix())
}

// countingErrors records an error counter, whose growth renews an alert and ends an acceptance.
// [Judge.Measure] does so for a rule whose unit is errors.
func (f *Finding) countingErrors(n int64) *Finding {
	if f != nil {
		f.facts.errors = float64(n)
	}
	return f
}

// countingParts records how many parts of one whole have failed. One more renews an alert and ends
// an acceptance. Unlike keys, a count survives a reboot that renames the parts.
func (f *Finding) countingParts(n int) *Finding {
	if f != nil {
		f.facts.parts = n
	}
	return f
}

// FailedParts returns how many disks, ports or the like the finding covers, or 0 if that is unknown.
func (f Finding) FailedParts() int { return f.facts.parts }

// stillOngoing marks a finding of an Event rule as a state.
func (f *Finding) stillOngoing() *Finding {
	if f != nil {
		f.facts.ongoing = true
	}
	return f
}

// IsOngoing reports whether a finding of an Event rule resolves instead of ageing out.
func (f Finding) IsOngoing() bool { return f.facts.ongoing }

// exitedWith records the exit code of a container.
func (f *Finding) exitedWith(code int) *Finding {
	if f != nil {
		f.facts.killed = code == killedExit
	}
	return f
}

// goneSilent marks a VM as one that has stopped all activity.
func (f *Finding) goneSilent() *Finding {
	if f != nil {
		f.facts.silent = true
	}
	return f
}

// crashedIf records whether a service or VM failed, as opposed to being stopped.
func (f *Finding) crashedIf(crashed bool) *Finding {
	if f != nil {
		f.facts.crash = crashed
	}
	return f
}

// IsCrash reports whether a node's service or a VM has failed. It is false for a stored finding.
func (f Finding) IsCrash() bool { return f.facts.crash }

// HasLocalReason reports whether the exit status or log of a failed service shows a fault that no
// dependency causes. It is false for a stored finding.
func (f Finding) HasLocalReason() bool { return f.facts.localReason }

// latentIf records whether the fault has no effect until something else changes.
func (f *Finding) latentIf(latent bool) *Finding {
	if f != nil {
		f.facts.latent = latent
	}
	return f
}

// IsLatent reports whether the fault has no effect yet, like the address of a stopped guest. It is false for a
// stored finding.
func (f Finding) IsLatent() bool { return f.facts.latent }

// DetachedDevices returns the keys of a guest's network devices that the finding says have lost their bridge.
func (f Finding) DetachedDevices(vmid int) []string { return f.facts.detached[vmid] }

// BlocksPort reports whether the finding says that the firewall admits nobody to a TCP port.
func (f Finding) BlocksPort(port uint16) bool { return slices.Contains(f.facts.blockedPorts, port) }

// FirstFailure returns the time of the finding's earliest failure.
func (f Finding) FirstFailure() (at time.Time, ok bool) {
	if !f.facts.firstFailure.IsZero() {
		return f.facts.firstFailure, true
	}
	for _, name := range []string{"first_at", "at"} {
		if i := f.evidenceNamed(name); i >= 0 {
			at, err := time.Parse(time.RFC3339, f.Evidence[i].Value)
			return at, err == nil
		}
	}
	return at, false
}

// Count is the first of the finding's numbers in a unit, such as errors; else 0.
func (f Finding) Count(unit string) float64 {
	if unit == errorUnit && f.facts.errors != 0 {
		return f.facts.errors
	}
	for _, e := range f.Evidence {
		if n, err := strconv.ParseFloat(e.Value, 64); err == nil && e.Unit == unit {
			return n
		}
	}
	return 0
}

// IsHungVM reports whether the finding is about a VM that has gone silent.
func (f Finding) IsHungVM() bool {
	return f.facts.silent || f.Code == "GUEST_FROZEN" && f.evidenceNamed("since") >= 0
}

func (f Finding) wasKilled() bool {
	return f.facts.killed || slices.Contains(f.Evidence, Evidence{Name: "exit_code", Value: strconv.Itoa(killedExit)})
}

func (f Finding) evidenceNamed(name string) int {
	return slices.IndexFunc(f.Evidence, func(e Evidence) bool { return e.Name == name })
}

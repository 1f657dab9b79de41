package judge

import (
	"maps"
	"slices"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// harmlessOpenRCServices lists the services that OpenRC skips in containers, or that need
// hardware or kernel access.
var harmlessOpenRCServices = []string{
	"backlight", "binfmt", "consolefont", "dmesg", "fsck", "hostname", "hwclock", "keymaps", "localmount",
	"modules", "mount-ro", "net-online", "netmount", "numlock", "procfs", "root", "save-keymaps",
	"save-termencoding", "seedrng", "swap", "swclock", "sysfs", "termencoding", "urandom",
	"*getty", "*getty.*", "*ntpd", "acpid", "apparmor", "auditd", "chronyd", "devfs", "haveged", "hwdrivers", "irqbalance",
	"klogd", "loadkmap", "mdev*", "qemu-guest-agent", "rngd", "smartd", "sysctl", "udev*",
}

// openRCSettleTime covers a service that started between the reads of processes and of states.
const openRCSettleTime = time.Minute

const openRCLogAdvice = "Its log is usually /var/log/messages, or a file or directory in /var/log with its name."

// An openRCFault is what is wrong with a service. The zero value means nothing.
type openRCFault struct {
	predicate string
	severity  Severity
	advice    string
	verb      string // of rc-service
	since     int64  // 0 if unknown
}

// OpenRCServices reports the OpenRC services of a container that have crashed or did not start.
// running holds the services that have a process.
func OpenRCServices(t *Target, state parse.OpenRC, running map[string]bool) []*Finding {
	var findings []*Finding
	for _, name := range slices.Sorted(maps.Keys(state.Services)) {
		if matchesAny(harmlessOpenRCServices, name) {
			continue
		}
		service := state.Services[name]
		fault := stoppedServiceFault(t.Now, state, service)
		if service.Started != 0 {
			fault = startedServiceFault(t.Now, service, running[name])
		}
		if fault.predicate == "" {
			continue
		}
		if service.Enabled == 0 && !service.InBootRunlevel {
			fault.severity = Info
		}
		f := reportOpenRCFault(t, name, fault)
		t.Judge.suggestLogAccess(f)
		findings = append(findings, f)
	}
	return findings
}

func startedServiceFault(now time.Time, service parse.OpenRCService, hasProcess bool) openRCFault {
	settled := show.Age(now, service.Started) >= openRCSettleTime
	crashed := settled && service.HasDaemon && service.HasCgroup && !hasProcess
	respawned := service.Spawned-service.Started >= int64(openRCSettleTime.Seconds())
	switch {
	case crashed:
		return openRCFault{
			predicate: "has crashed",
			severity:  Warning,
			advice:    "Check its log, then restart it.",
			verb:      "restart", // start does nothing, because it is still marked as started
		}
	case respawned && show.Age(now, service.Spawned) < justStarted:
		return openRCFault{
			predicate: "has just exited and been restarted by supervise-daemon",
			severity:  Info,
			advice:    "If this recurs, check its log.",
			verb:      "status",
		}
	}
	return openRCFault{}
}

func stoppedServiceFault(now time.Time, state parse.OpenRC, service parse.OpenRCService) openRCFault {
	const startAdvice = "Start it, and check its log if it fails again."
	changingRunlevel := show.Age(now, state.Booted) < containerBootTime
	switch {
	case service.Waiting, !service.Installed, changingRunlevel:
		return openRCFault{}
	case service.Failed != 0:
		return openRCFault{predicate: "has failed", severity: Warning, advice: startAdvice, verb: "start", since: service.Failed}
	case service.Enabled == 0:
		return openRCFault{}
	case service.Enabled <= state.Booted && state.LastStop <= state.Booted:
		// It was due to start at boot, and no service has been stopped since.
		return openRCFault{predicate: "did not start at boot", severity: Warning, advice: startAdvice, verb: "start", since: state.Booted}
	}
	return openRCFault{
		predicate: "is enabled but not running",
		severity:  Info,
		advice:    "OpenRC does not record whether it failed to start or was stopped on purpose. Start it if it should run.",
		verb:      "start",
	}
}

func reportOpenRCFault(t *Target, name string, fault openRCFault) *Finding {
	evidence := []Evidence{fact("unit", name)}
	if fault.since != 0 {
		evidence = append(evidence, fact("first_at", show.At(fault.since)))
	}
	summary := "the service " + show.ID(name) + " " + fault.predicate
	f := serviceFailure(t, fault.severity, name, summary, evidence).ofService(fault.predicate).remedy(Remedy{
		Advice:   fault.advice + " " + openRCLogAdvice,
		Commands: []Command{inGuest("rc-service", operand(name), fault.verb)},
	})
	if fault.since != 0 {
		f.failingSince(fault.since)
	}
	if fault.severity != Info {
		linkServiceFailure(t, f, name, name == "docker")
	}
	return f
}

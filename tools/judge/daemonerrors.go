package judge

import (
	"fmt"
	"path"
	"strings"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:       "daemon-errors",
		Title:    "Errors of Proxmox daemons",
		Scope:    ScopeNode,
		Requires: []Input{journalSource},
		HostOnly: true,
	}, checkDaemonErrors, Rule{
		Code:     "NODE_DAEMON_ERROR",
		Severity: Critical,
		Priority: priorityOutage,
		Keyed:    true,
		Why:      "A Proxmox daemon cannot do its work, even if systemd shows it as running.",
		Detection: "Looks in the journal for fatal errors of pveproxy in the last ten minutes (unless a restart fixed them), for a Perl module " +
			"that keeps it or pvedaemon from starting or reloading, and for database errors, forced local mode or a newer local corosync.conf since pmxcfs started.",
		Notes: "For an API daemon, it names the innermost Perl module that is missing or does " +
			"not load, or a partial major upgrade.",
		Remedy: &Remedy{
			Advice:   "Read the log of the daemon.",
			Commands: []Command{onNode("journalctl", "-b", "-n", "30", "-t", "{key}")},
		},
	})
}

func checkDaemonErrors(t *Target) []*Finding {
	return []*Finding{proxyError(t), perlLoadError(t), configDatabaseError(t), localMode(t), newerLocalConfig(t)}
}

func proxyError(t *Target) *Finding {
	failures := journalEvents(t, allowlist.EventProxyLog, allowlist.EventProxyKey)
	// A failing worker is restarted every five seconds.
	if !failures.ongoing(t) || failures.count() < 2 {
		return nil
	}
	last := failures.last()
	// The daemon that has started may be pvedaemon, so the errors must also have stopped.
	const quietPeriod = 30 * time.Second
	if show.Age(t.Now, last.Time) > quietPeriod && loadedAfter(t, last.Time) {
		return nil
	}
	reason := "load " + show.ID(last.Name)
	remedy := Remedy{Advice: "Replace or remove the custom certificate and key, then restart pveproxy."}
	switch {
	case last.Kind == allowlist.EventProxyLog:
		reason = fmt.Sprintf("open %s (%s)", last.Name, show.Quote(last.Info))
		remedy = Remedy{
			Advice:   "The log and its directory must belong to www-data, on a filesystem with free space.",
			Commands: []Command{onNode("namei", "-l", operand(last.Name))},
		}
	case t.View.State == nil:
		return nil // the key is on /etc/pve, which is down
	case strings.HasPrefix(path.Base(last.Name), "pve-ssl."):
		remedy = regenerateCertificate(last.Name)
	}
	summary := "the web interface is down, because pveproxy cannot " + reason
	f := daemonError(t, "", summary, fact("last_at", show.At(last.Time))).givingReason()
	if units, _ := nodeUnitsSource.Try(t); units.Service("pveproxy").Failed() {
		f.explains(servicesCause(t.Subject))
	}
	return f.keyed("pveproxy").remedy(remedy)
}

func regenerateCertificate(brokenFile string) Remedy {
	r := Remedy{
		Advice:       "Regenerate the node's certificate.",
		Precondition: "The node needs quorum. Clients that pin its fingerprint must be updated afterwards.",
	}
	// updatecerts keeps an existing key, even a damaged one.
	if key := "/etc/pve/local/pve-ssl.key"; brokenFile == key {
		r.Advice = "Delete the key if it exists, and regenerate the node's certificate."
		r.Commands = []Command{onNode("rm", "-f", key)}
	}
	r.Advice += " If signing fails, the cluster's CA key is damaged and the CA must be created again."
	r.Commands = append(r.Commands, onNode("pvecm", "updatecerts", "--force"), onNode("systemctl", "restart", "pveproxy"))
	return r
}

// configDatabaseError reports a database that pmxcfs could not open or write.
// After one failed write it rejects all changes until it is restarted.
func configDatabaseError(t *Target) *Finding {
	last := journalEvents(t, allowlist.EventConfigDatabase, allowlist.EventConfigStarted).last()
	if last.Kind != allowlist.EventConfigDatabase || last.Time < nodeBootTime(t) {
		return nil
	}
	summary := "pmxcfs cannot use the database behind /etc/pve: " + show.Quote(last.Info)
	f := daemonError(t, "", summary, fact("last_at", show.At(last.Time)))
	if last.SuggestsFullDisk() {
		f.mayFollowFrom(rootSpaceCause(t))
	} else if reason := unitErrors(t, allowlist.EventPmxcfsStart).since(last.Time - 5); reason.count() > 0 {
		explainDaemonStart(t, f, reason.last())
	}
	return f.keyed("pmxcfs").explains(servicesCause(t.Subject)).remedy(Remedy{
		Advice: "Make sure that / is writable and has free space, then restart pve-cluster. " +
			"Copy /var/lib/pve-cluster/config.db before any repair.",
		Commands: []Command{journalAround(last.Time, "-t", "pmxcfs")},
	})
}

// localMode reports a cluster member whose pmxcfs was started with -l and left running. It then
// presents the node as standalone.
func localMode(t *Target) *Finding {
	forced := journalEvents(t, allowlist.EventLocalMode).since(nodeBootTime(t)).last()
	if forced.Time == 0 || t.View.State == nil || inCluster(t) {
		return nil
	}
	// After a node has been separated for good, the service runs pmxcfs again.
	if units, err := nodeUnitsSource.Try(t); err != nil || units.Service("pve-cluster").Running() {
		return nil
	}
	summary := "pmxcfs was started in local mode at " + nodeTime(t, forced.Time) + ", so the node ignores its cluster"
	return daemonError(t, "", summary).keyed("local-mode").explains(servicesCause(t.Subject)).remedy(Remedy{
		Advice:       "When the repair is finished, end that pmxcfs process and start the pve-cluster service.",
		Precondition: "Changes made in local mode can be lost when the node rejoins.",
	})
}

// newerLocalConfig reports a corosync.conf that was edited outside /etc/pve. Making both copies
// identical is not logged, so it is only information while the node has quorum.
func newerLocalConfig(t *Target) *Finding {
	last := journalEvents(t, allowlist.EventLocalConfig, allowlist.EventConfigSynced, allowlist.EventConfigStarted).last()
	if last.Kind != allowlist.EventLocalConfig || last.Time < nodeBootTime(t) || !inCluster(t) {
		return nil
	}
	severity := Info
	if !t.View.State.Members.HasQuorum() {
		severity = Critical
	}
	summary := "/etc/corosync/corosync.conf was newer than the cluster's copy at " + nodeTime(t, last.Time) + ", so pmxcfs did not replace it"
	f := daemonError(t, severity, summary)
	return f.keyed("corosync.conf").explains(quorumCause(t.View.Name)).remedy(Remedy{
		Advice:   "Compare the two files. All nodes need the same configuration, with the same config_version.",
		Commands: []Command{onNode("diff", "/etc/pve/corosync.conf", "/etc/corosync/corosync.conf")},
	})
}

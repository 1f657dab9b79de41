package scan

import (
	"slices"
	"strings"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/judge"
	"pvelens/tools/model/normal"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

func init() {
	Register(judge.Check{
		ID:    "baseline",
		Title: "Services, ports, mounts and devices that used to be there",
		Scope: judge.ScopeHost,
		Codes: []string{"DEVICE_GONE", "MOUNT_GONE", "SERVICE_GONE", "SERVICE_LOOPBACK_ONLY"},
	}, checkBaseline)
}

func checkBaseline(t *Target) []*judge.Finding {
	host := t.surveyed.Host
	known := baseline.Load(t.Session)
	record, _ := known.For(host)
	for _, gap := range t.surveyed.gaps {
		if record.ExpectsAnything() {
			t.Miss((*session.Error)(&gap))
		}
	}
	_, report := normal.Compare(record, host, t.Now)
	if forAlerts := len(t.Session.Reads()) > 0; forAlerts {
		t.listed = report.Signs
	}
	if known == nil {
		t.NotApplicable(show.Either(baseline.Kept(t.Session), "there is no baseline yet; this scan starts one", "there is no baseline"))
		t.decidesNothing = true
		return nil
	}
	switch {
	case host.State == services.Stopped, host.State == services.Paused:
		t.NotApplicable("the guest is not running")
	case !record.ExpectsAnything():
		t.NotApplicable("nothing has been there long enough to count as normal")
	case report.Booting:
		t.NotApplicable("it has just started")
	case host.State != services.Running && len(t.surveyed.gaps) == 0:
		t.Session.Incomplete()
	}
	for i, loss := range report.Losses {
		if loss.Kind == normal.ServiceStopped && loss.Rebooted {
			report.Losses[i].NotEnabled = isNotEnabled(t, loss)
		}
	}
	if all := report.ServicesDecided && report.MountsDecided && report.DevicesDecided; !all || len(t.Session.Gaps()) > 0 {
		t.Settle(t.Subject, report.ServicesDecided, "SERVICE_GONE", "SERVICE_LOOPBACK_ONLY")
		t.Settle(t.Subject, report.MountsDecided, "MOUNT_GONE")
		t.Settle(t.Subject, report.DevicesDecided, "DEVICE_GONE")
	}
	return show.Each(report.Losses, func(loss normal.Loss) *judge.Finding { return judge.Lost(&t.Target, loss) })
}

// isNotEnabled uses only what a scan reads anyway, so it is false for the systemd units of a VM or a host.
func isNotEnabled(t *Target, loss normal.Loss) bool {
	if t.Place == nil {
		return false
	}
	switch loss.Manager {
	case services.Systemd:
		links := unitLinks(t)
		isInstance := strings.Contains(loss.Key, "@") // another unit usually starts it
		return len(links.Started) > 0 && !isInstance && !slices.Contains(links.Enabled, loss.Key)
	case services.OpenRC:
		script := unitLinks(t).OpenRC.Services[loss.Key]
		return script.Installed && script.Enabled == 0 && !script.InBootRunlevel
	}
	return false
}

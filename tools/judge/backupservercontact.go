package judge

import (
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:     "PBS_CERT_EXPIRING",
		Severity: Warning,
		Compare:  "<=", Warning: acmeRenewalOverdue, Critical: 3, Unit: "days",
		Priority:  priorityCertificate,
		Why:       "Once a backup server's certificate has expired, backups and syncs fail unless they pin its fingerprint.",
		Detection: "Reads the expiry of proxy.pem.",
		Remedy: &Remedy{
			Advice: "Renew it on the backup server under Configuration → Certificates. Then update the fingerprint in " +
				"each storage and remote that has one.",
		},
	}, Rule{
		Code:     "PBS_NOTIFICATION_FAILED",
		Severity: Warning,
		Priority: priorityNode,
		Why:      "A backup server reports failed jobs through its notification targets, and these messages are not arriving.",
		Detection: "The journal shows that the latest notification failed. It is informational if another target received " +
			"it. Only times and priorities are read, because the error can quote a token.",
		Notes: "It clears with the next notification that is sent, or after a week. A test message is not logged.",
		Remedy: &Remedy{
			Advice:   "Correct and test the target on the backup server under Configuration → Notifications. The log has its name and the reason.",
			Commands: []Command{journalLatest("-u", "proxmox-backup", "-p", "err")},
		},
	})
}

func (c *serverCheck) certificate() {
	expiry := c.server.CertificateExpiry
	if expiry == nil {
		return
	}
	days := expiry.Sub(c.server.Now).Hours() / 24
	summary := "the backup server's certificate " + show.Either(days < 0, "expired", "expires") + " on " + expiry.Format(time.DateOnly)
	c.measure("PBS_CERT_EXPIRING", summary, EvidenceDaysLeft, days)
}

// notificationSeconds is how long one notification may take to reach all its targets, with timeouts.
const notificationSeconds = 180

func (c *serverCheck) notifications() {
	attempts := c.server.Notifications
	latest := show.Only(attempts, func(n parse.PBSNotification) bool { return attempts[0].Time-n.Time <= notificationSeconds })
	failed := show.Only(latest, func(n parse.PBSNotification) bool { return n.Failed })
	if len(failed) == 0 {
		return
	}
	summary := "the backup server could not send its latest notification, " + c.ago(new(time.Unix(failed[0].Time, 0)))
	f := c.find("PBS_NOTIFICATION_FAILED", "", summary)
	if len(failed) < len(latest) {
		f.expected("Another attempt or target succeeded.")
	}
}

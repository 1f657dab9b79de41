package judge

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:      "REBOOT_PENDING",
		Severity:  Info,
		Notable:   true,
		Why:       "The node is not running the kernel that it would boot next.",
		Detection: "Compares the running kernel with the pinned or newest installed one.",
		Remedy: &Remedy{
			Advice:   "Reboot when convenient. Check the impact first.",
			Commands: []Command{pvelens("reboot", "{node}")},
		},
	}, Rule{
		Code:     "REPO_ENTERPRISE_NO_SUB",
		Severity: Info,
		Group:    groupUpdates,
		Why:      "The enterprise repository provides updates only with a subscription.",
		Detection: "The repository is enabled, but APT has never downloaded its index. A warning if no other Proxmox " +
			"VE repository is enabled.",
		Remedy: &Remedy{
			Advice: "Without a subscription, disable it and add the no-subscription repository under {node} → Updates " +
				"→ Repositories.",
		},
	}, Rule{
		Code:     "REPO_NONE",
		Severity: Warning,
		Why:      "Without a usable Proxmox VE repository, the node gets no Proxmox or kernel updates.",
		Detection: "Reads the components of the enabled APT sources, and looks for a malformed entry, which makes APT reject them all. " +
			"On a backup server, APT must have fetched the index.",
		Remedy: &Remedy{
			Advice: "Add the enterprise or no-subscription repository under {node} → Updates → Repositories.",
		},
	}, Rule{
		Code:      "REPO_SEVERAL",
		Severity:  Info,
		Why:       "With several Proxmox VE repositories enabled, packages come from the least tested one.",
		Detection: "Reads the components of the enabled APT sources.",
		Remedy: &Remedy{
			Advice: "Disable all but one under {node} → Updates → Repositories.",
		},
	}, Rule{
		Code:      "UPDATES_PENDING",
		Severity:  Info,
		Group:     groupUpdates,
		Notable:   true,
		Why:       "Package updates are available.",
		Detection: "Reads the update list that Proxmox refreshes daily, without packages installed since.",
		Remedy: &Remedy{
			Advice:   "Install the updates.",
			Commands: []Command{onNode("apt", "dist-upgrade").interactive()},
		},
	}, Rule{
		Code:      "UPDATES_SECURITY",
		Severity:  Warning,
		Group:     groupUpdates,
		Why:       "Security updates are available.",
		Detection: "Looks in the update list for a security origin or a Debian stable update (+debNuM).",
		Remedy: &Remedy{
			Advice:   "Install the updates.",
			Commands: []Command{onNode("apt", "dist-upgrade").interactive()},
		},
	}, Rule{
		Code:     "UPDATES_STALE",
		Severity: Warning,
		Compare:  ">",
		Warning:  7,
		Unit:     "days",
		Group:    groupUpdates,
		Why:      "An outdated update list can hide available updates.",
		Detection: "Checks the age of the list that Proxmox keeps. Information only if it is recent but packages " +
			"changed after it was written.",
		Remedy: &Remedy{
			Advice:   "Refresh the update list.",
			Commands: []Command{onNode("pvesh", "create", "/nodes/{node}/apt/update")},
		},
	})
}

// NodeUpdatesOf builds one node's row and judges it.
func (j Judge) NodeUpdatesOf(v model.UpdateFacts) (model.NodeUpdates, []*Finding) {
	r := model.NodeUpdates{
		Node: v.Node, Cluster: v.Cluster, PVEVersion: show.Clean(v.Packages.PVE), PBSVersion: show.Clean(v.PBSVersion),
		Reboot: model.Unknown, Repositories: []string{}, Reason: v.Reason,
	}
	if v.Reason != "" {
		r.RebootReason = v.Reason
		return r, nil
	}
	subject := model.Subject(v.Cluster, show.Either(v.BackupServer, "host", "node"), v.Node)
	reboot, list := j.rebootPending(subject, &r, v), j.updateList(subject, &r, v)
	if v.BackupServer {
		reboot.remedy(Remedy{Advice: "Reboot while no backup or job is running."})
		list.remedy(Remedy{Advice: "Refresh the update list on the backup server under Administration → Updates."})
	}
	found := append(j.repositories(subject, &r, v), reboot, list)
	old := Judge{Limits: j.Limits}.updateList(subject, &r, v) != nil // whatever is ignored
	return r, append(found, j.waiting(subject, &r, v, old))
}

// updateList tells how old the list of updates is, and judges whether it can still be
// believed: Proxmox makes it anew when packages were installed or the package cache was
// made after it.
func (j Judge) updateList(subject string, r *model.NodeUpdates, v model.UpdateFacts) *Finding {
	if v.Listed && v.Updates == nil {
		r.List = model.ListMissing
		return j.Find("UPDATES_STALE", Warning, subject, "the update list has never been refreshed")
	}
	at := v.ListedAt()
	if at == nil {
		return nil
	}
	r.List = show.Either(v.ListOutdated(), model.ListOutdated, model.ListValid)
	r.ListedAt, r.ListAgeS = show.At(*at), show.AgeS(v.Now, *at)
	state := fact("list", r.List)
	f := j.Measure("UPDATES_STALE", subject, "the update list is "+show.Long(*r.ListAgeS)+" old", "age", float64(*r.ListAgeS)/86400, state)
	if f == nil && r.List == model.ListOutdated {
		f = j.Find("UPDATES_STALE", Info, subject, "packages changed after the update list was last refreshed", state, fact("list of", r.ListedAt))
	}
	return f
}

// UpdateListIsStale reports whether a list of this age exceeds a threshold of UPDATES_STALE,
// even if that finding is ignored.
func (j Judge) UpdateListIsStale(age time.Duration) bool {
	return Judge{Limits: j.Limits}.Measure("UPDATES_STALE", "", "", "age", age.Hours()/24) != nil
}

// waiting counts what waits, and judges it by the most urgent. That nothing does, only a
// list says that is not old, and where somebody would tell of an update.
func (j Judge) waiting(subject string, r *model.NodeUpdates, v model.UpdateFacts, old bool) *Finding {
	tells := func(kind string) bool { return kind != repoEnterprise || v.Subscribed() }
	told := v.Repos == nil || slices.ContainsFunc(r.Repositories, tells)
	if len(v.Updates) == 0 && (v.Updates == nil || old || r.ListAgeS == nil || !told || v.MalformedSource != "") {
		return nil
	}
	r.Packages = show.Cleaned(v.Updates)
	security := len(show.Only(v.Updates, func(u parse.Update) bool { return u.Security == "yes" }))
	fixes := len(show.Only(v.Updates, func(u parse.Update) bool { return u.Security == "likely" }))
	r.Updates, r.Security, r.StableFixes = show.Ptr(len(v.Updates)), &security, &fixes
	if fixes > 0 {
		r.SecurityUpTo = security + fixes
	}
	find := func(code string, n int, what, note string) *Finding {
		message := show.Many(n, what) + " available" + note
		all := Evidence{"updates", fmt.Sprint(*r.Updates), "packages"}
		return j.Find(code, "", subject, message, all, fact("list of", cmp.Or(r.ListedAt, model.Unknown)))
	}
	switch {
	case security > 0:
		return find("UPDATES_SECURITY", security, "security update", "")
	case fixes > 0:
		return find("UPDATES_SECURITY", fixes, "Debian stable update", " (security or point-release fixes)")
	case *r.Updates > 0:
		return find("UPDATES_PENDING", *r.Updates, "update", "")
	}
	return nil
}

// rebootPending tells which kernel runs, and whether another one waits.
func (j Judge) rebootPending(subject string, r *model.NodeUpdates, v model.UpdateFacts) *Finding {
	if v.Proc != nil {
		r.RunningKernel, r.PinnedKernel = show.Clean(v.Proc.Kernel), show.Clean(v.Proc.PinnedKernel)
	}
	r.NewestKernel = show.Clean(v.Packages.NewestKernel)
	next := cmp.Or(r.PinnedKernel, r.NewestKernel)
	whose := show.Either(r.PinnedKernel == "", "the newest installed kernel", "the pinned kernel")
	switch {
	case r.RunningKernel == "" || next == "":
		r.RebootReason = "the running or the installed kernel could not be read"
	case r.RunningKernel == next:
		r.Reboot = model.BackupNo
	case r.PinnedKernel == "" && parse.CompareReleases(r.RunningKernel, next) > 0:
		r.RebootReason = "the running kernel " + r.RunningKernel + " is newer than " + whose + " " + next
	default:
		r.Reboot, r.RebootReason = model.BackupYes, fmt.Sprintf("running kernel %s, but %s is %s", r.RunningKernel, whose, next)
		f := j.Find("REBOOT_PENDING", "", subject, r.RebootReason, fact("running", r.RunningKernel), fact("next", next))
		if r.PinnedKernel != "" {
			f.advise("Reboot when convenient. Check the impact first. " + refreshAfterPin)
		}
		return f
	}
	return nil
}

const repoEnterprise = "enterprise" // wants a subscription

// repoKinds are the repositories of Proxmox VE and of the backup server, by their components.
var repoKinds = map[string]string{
	"pve-enterprise": repoEnterprise, "pve-no-subscription": "no-subscription", "pvetest": "test", "pve-test": "test",
	"pbs-enterprise": repoEnterprise, "pbs-no-subscription": "no-subscription", "pbs-test": "test",
}

func (j Judge) repositories(subject string, r *model.NodeUpdates, v model.UpdateFacts) []*Finding {
	if v.Repos == nil {
		return nil
	}
	var files []Evidence
	for _, repo := range v.Repos {
		for _, c := range repo.Components {
			isOwn := strings.HasPrefix(c, "pbs") == v.BackupServer
			if kind := repoKinds[c]; kind != "" && isOwn && repo.Enabled && !slices.Contains(r.Repositories, kind) {
				r.Repositories, files = append(r.Repositories, kind), append(files, fact(kind, repo.File))
			}
		}
	}
	slices.Sort(r.Repositories)
	if v.MalformedSource != "" {
		summary := "APT rejects all sources, because " + show.ID(path.Base(v.MalformedSource)) + " is malformed"
		return []*Finding{j.Find("REPO_NONE", "", subject, summary, fact("entry", v.MalformedSource)).remedy(Remedy{
			Advice:   "Correct or remove that entry. Until then, the node gets no updates.",
			Commands: []Command{pvelens("settings", "repositories")},
		}).causedBy(groupCause(groupUpdates, subject))}
	}
	var out []*Finding
	if slices.Contains(r.Repositories, repoEnterprise) && !v.Subscribed() {
		severity, message := Severity(""), "the enterprise repository is enabled but has never been accessible, so every package list refresh fails"
		if v.Stamps == nil {
			message = "the enterprise repository is enabled, and the subscription status is unknown"
		} else if len(files) == 1 {
			severity = Warning
			message = "no Proxmox updates are received, because only the enterprise repository is enabled and it has never been accessible"
		}
		out = append(out, j.Find("REPO_ENTERPRISE_NO_SUB", severity, subject, message, files...))
	}
	switch {
	case v.BackupServer && len(files) == 0:
		advice := "Add a subscription, or the no-subscription repository under Administration → Repositories. Then refresh the updates."
		out = append(out, j.Find("REPO_NONE", "", subject, "no Proxmox Backup Server repository has been fetched").advise(advice))
	case v.BackupServer:
	case len(files) == 0:
		out = append(out, j.Find("REPO_NONE", "", subject, "no Proxmox VE repository is enabled"))
	case len(files) > 1:
		message := "several Proxmox VE repositories are enabled: " + strings.Join(r.Repositories, ", ")
		out = append(out, j.Find("REPO_SEVERAL", "", subject, message, files...))
	}
	return out
}

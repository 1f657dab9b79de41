package judge

import (
	"fmt"
	"maps"
	"path"
	"slices"

	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:       "release",
		Title:    "Proxmox VE release and APT suites",
		Scope:    ScopeNode,
		Requires: []Input{PackagesSource},
		Uses:     []Input{nodeConfigSource},
		HostOnly: true,
	}, checkRelease, Rule{
		Code:     "PVE_EOL",
		Severity: Warning,
		Priority: priorityNode,
		Why: "After its end of life, a release gets no Proxmox, kernel or QEMU security fixes, even while " +
			"Debian's updates continue.",
		Detection: "Compares the major version with the dates in the Proxmox VE FAQ. Information only in the 90 days " +
			"before.",
		Remedy: &Remedy{
			Advice: "Run the checklist for the next major release, such as pve8to9, then upgrade by the guide on pve.proxmox.com.",
		},
	}, Rule{
		Code:     "REPO_SUITE_MIXED",
		Severity: Warning,
		Priority: priorityNode,
		Why: "Mixing packages of two Debian releases breaks dependencies, and an upgrade can then remove " +
			"Proxmox VE.",
		Detection: "Compares the suites of enabled debian.org and proxmox.com repositories with the installed " +
			"release. Information only if all of them name the next release, as during an upgrade.",
		Remedy: &Remedy{
			Advice: "Correct the suite before installing any updates.",
		},
	})
}

var debianSuites = []string{"stretch", "buster", "bullseye", "bookworm", "trixie", "forky", "duke", "testing", "sid", "unstable"}

func checkRelease(t *Target) []*Finding {
	major := pveMajor(t)
	if major == 0 {
		t.NotApplicable("the installed release is unknown")
		return nil
	}
	unsupported := releaseEndOfLife(t, major)
	if newest, outdated := mixedReleases(t); len(outdated) > 0 {
		// The sources have to name the release that the interrupted upgrade leads to.
		major = newest
		unsupported.remedy(Remedy{Advice: fmt.Sprintf("First complete the interrupted upgrade to Proxmox VE %d.", newest)})
	}
	return []*Finding{unsupported.mayFollowFrom(partialUpgradeCause(t)), mixedSuites(t, major).mayFollowFrom(partialUpgradeCause(t))}
}

func releaseEndOfLife(t *Target, major int) *Finding {
	return pveReleases[major].report(t, "PVE_EOL", fmt.Sprint("Proxmox VE ", major)).remedy(Remedy{
		Advice:   fmt.Sprintf("Install all updates, then upgrade to Proxmox VE %d. Start with its checklist.", major+1),
		Commands: []Command{onNode(fmt.Sprintf("pve%dto%d", major, major+1))},
	})
}

// isForeignSuite reports whether a Debian suite belongs to another release of Proxmox VE. For a
// release that is not in the table, that is known only of the suites that are.
func isForeignSuite(suite string, major int) bool {
	if release, known := pveReleases[major]; known {
		return suite != release.debian
	}
	return slices.ContainsFunc(slices.Collect(maps.Values(pveReleases)), func(r pveRelease) bool { return r.debian == suite })
}

func mixedSuites(t *Target, major int) *Finding {
	var suites, foreign []string
	for _, source := range nodeConfigSource.Get(t).Sources {
		for _, suite := range source.Releases {
			if source.Disabled || source.SourceOnly || !source.Official || !slices.Contains(debianSuites, suite) {
				continue
			}
			suites = show.AppendOnce(suites, suite)
			if isForeignSuite(suite, major) {
				foreign = show.AppendOnce(foreign, suite+" in "+show.ID(path.Base(source.File)))
			}
		}
	}
	if foreign == nil {
		return nil
	}
	slices.Sort(foreign)
	release, known := pveReleases[major]
	if !known {
		summary := fmt.Sprintf("the system is Proxmox VE %d, but APT sources use %s", major, show.Few(foreign))
		return t.Judge.Find("REPO_SUITE_MIXED", "", t.Subject, summary)
	}
	severity := Warning
	if next := debianSuites[slices.Index(debianSuites, release.debian)+1]; slices.Equal(suites, []string{next}) {
		severity = Info
	}
	summary := fmt.Sprintf("the system is Debian %s, but APT sources use %s", release.debian, show.Few(foreign))
	return t.Judge.Find("REPO_SUITE_MIXED", severity, t.Subject, summary)
}

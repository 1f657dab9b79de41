package judge

import (
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:       "package-files",
		Title:    "Files of Proxmox packages",
		Scope:    ScopeNode,
		Requires: []Input{webFilesSource},
		HostOnly: true,
	}, checkPackageFiles, Rule{
		Code:     "PACKAGE_FILE_DAMAGED",
		Severity: Warning,
		Path:     impact.Path{At: impact.Node, Effect: impact.MayBreak},
		During:   impact.Packages,
		Priority: priorityNode,
		Keyed:    true,
		Why:      "A file of a Proxmox package is missing, empty or changed, so the web interface or a service can fail.",
		Detection: "A script of the web interface is missing or empty. A deep scan also runs dpkg --verify on the " +
			"core packages; files that are only modified, as by a patch that hides the subscription notice, are information.",
		Notes: "pvelens cannot tell whether a modified script works.",
		Remedy: &Remedy{
			Advice:   "To restore the file, look up its package and reinstall it.",
			Commands: []Command{onNode("dpkg", "--search", "{key}")},
		},
	})
}

func checkPackageFiles(t *Target) []*Finding {
	var findings []*Finding
	reported := map[string]bool{}
	scripts, reinstall := webFilesSource.Get(t), []string{"apt", "reinstall"}
	for _, file := range scripts {
		reinstall = show.AppendOnce(reinstall, operand(file.Package))
	}
	for i, file := range scripts {
		reported[file.Path] = true
		f := t.Judge.Find("PACKAGE_FILE_DAMAGED", "", t.Subject, "the web interface cannot load, because "+describeFile(file)).givingReason()
		if i == 0 { // so that all are one problem
			f.explains(webScriptsCause(t))
		} else {
			f.causedBy(webScriptsCause(t))
		}
		f.keyed(file.Path).mayFollowFrom(servicesCause(t.Subject)).remedy(Remedy{
			Advice:       show.Either(len(scripts) == 1, "Reinstall its package.", "Reinstall the packages of the scripts."),
			Precondition: "First remove any hook in /etc/apt/apt.conf.d that patches it.",
			Commands:     []Command{onNode(reinstall...).interactive()},
		})
		findings = append(findings, f)
	}
	if !t.Deep {
		return findings
	}
	var patched []parse.DamagedFile
	for _, file := range packageFilesSource.Get(t) {
		if reported[file.Path] {
			continue
		}
		severity := Warning
		if file.Damage == parse.FileModified {
			severity = Info
		}
		f := t.Judge.Find("PACKAGE_FILE_DAMAGED", severity, t.Subject, describeFile(file))
		if file.RunsInBrowser() && file.Damage == parse.FileModified {
			f.detail("A faulty patch in it can leave the web interface blank.")
			patched = append(patched, file)
		}
		findings = append(findings, f.keyed(file.Path).causedBy(packageFilesCause(t)))
	}
	// Only a browser can tell a working patch from a broken one.
	if len(patched) > 0 {
		t.NotInspected("whether the web interface works, as " + show.Few(show.Each(patched, describeFile)))
	}
	return findings
}

package judge

import "pvelens/tools/model"

// setupFailures explains the exit statuses with which systemd reports that it could not start
// a program; see systemd.exec(5).
var setupFailures = map[int]failureMeaning{
	200: {what: "its working directory is missing", advice: "Restore the directory, or correct WorkingDirectory in the unit."},
	203: {what: "its program is missing or not executable", advice: "Reinstall the program, or correct ExecStart in the unit."},
	209: {what: "its output file cannot be opened", advice: "Create the directory of the file in the unit's StandardOutput."},
	216: {what: "its group does not exist", advice: "Create the group, or correct Group in the unit."},
	217: {
		what:        "it cannot switch to its user",
		advice:      "Create the user, or correct User in the unit.",
		inContainer: "Create the user in the unit. If it exists, enable nesting under {vmid} → Options → Features.",
	},
	226: {
		what:        "systemd could not set up its sandbox",
		advice:      "Create the path that the log names, or remove it from the unit's sandbox settings.",
		inContainer: "Enable nesting under {vmid} → Options → Features and restart the guest. If it is enabled, create the path that the log names.",
	},
	243: {
		what:        "systemd could not set up its credentials",
		advice:      "Restore the credential file that the log names.",
		inContainer: "Enable nesting under {vmid} → Options → Features, then restart the guest.",
	},
}

// explainSetupFailure joins the services of a container that fail for lack of nesting.
func explainSetupFailure(t *Target, f *Finding, setup failureMeaning) {
	advice := setup.adviceFor(t.Guest.Row.Type)
	mayNeedNesting := t.Guest.Row.Type == "lxc" && setup.inContainer != ""
	if mayNeedNesting && !model.MayNest(t.Guest.Config.Current) {
		f.causedBy(nestingCause(t.Subject))
		if !t.Guest.Config.Current.Unprivileged {
			advice += " Nesting exposes the node's /proc and /sys to a privileged container, so prefer an unprivileged one."
		}
	}
	f.facts.localReason = true
	f.because(setup.what).advise(advice)
}

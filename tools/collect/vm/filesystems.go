package vm

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/parse"
	"pvelens/tools/parse/reply"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// measureVM asks one source after another until nothing is unmeasured: the df of the survey, a df
// that includes ZFS, and the agent itself, which needs no program but leaves out ZFS on Linux.
func measureVM(s *session.Session, e *session.Entry, p *inventory.Place) (*parse.AgentFilesystems, error) {
	if p.RunsWindows() {
		return readAgentFilesystems(s, e, p)
	}
	var measured parse.AgentFilesystems
	var mounts []parse.SystemMount
	var err error
	place := machines.At(e, p)
	if !s.Whole && !UsesBusyBox(e, p) && p.Config.Current.OSType == "l26" {
		measured, err = runDF(s, place)
	}
	if s.Whole || UsesBusyBox(e, p) { // a scan makes this request anyway
		measured, mounts, err = readSurveyedFilesystems(s, place)
	}
	if AgentTroubleOf(err) == parse.AgentSilent { // do not wait for a dead agent twice
		return nil, err
	}
	if slices.ContainsFunc(unmeasured(measured, mounts), onlyDFMeasures) {
		more, err := runDF(s, place)
		if err != nil && session.CauseOf(err) != show.CauseNotRecorded {
			s.Tolerate(p.Node, session.Wrapf(err, "%s", p.Who()).About(p.Subject()))
		}
		measured = more.With(measured)
	}
	missing := unmeasured(measured, mounts)
	if measured.Counted == 0 || slices.ContainsFunc(missing, func(m parse.SystemMount) bool { return !onlyDFMeasures(m) }) {
		listed, err := readAgentFilesystems(s, e, p)
		if err != nil {
			return nil, err
		}
		measured = listed.With(measured)
	}
	for _, mount := range unmeasured(measured, mounts) {
		measured.Unmeasured = show.AppendOnce(measured.Unmeasured, mount.Target)
	}
	return &measured, nil
}

// readSurveyedFilesystems returns what the search of a VM has measured, and its mount table.
func readSurveyedFilesystems(s *session.Session, p machines.Machine) (measured parse.AgentFilesystems, _ []parse.SystemMount, _ error) {
	_, err := ReadRuntimes(s, p)
	search, _ := searchVM(s, p) // the request is that of Runtimes
	if df, isPart := TakePart(s, p.Entry, session.AgentFilesystemsCommand, []string{p.Vmid()}); isPart {
		measured, _ = parse.FilesystemsOfDF(df.Stdout) // the caller looks for the root
		s.Grades().Record(session.QuestionOf(p.Entry, session.AgentFilesystemsCommand, []string{p.Guest.Node, fmt.Sprint(p.Guest.VMID)}), reply.Answered)
	}
	return measured, search.overview.System.Mounts, err
}

// runDF measures nothing, and returns no error, if the VM lacks GNU df.
func runDF(s *session.Session, p machines.Machine) (measured parse.AgentFilesystems, _ error) {
	out, err := Run(s, p, session.DFCommand, []string{p.Vmid()})
	if err != nil || noteBusyBox(p, out) || out.Exit == session.ExitNotInstalled {
		return measured, err
	}
	if out.Exit > 1 { // with 1, it has printed the filesystems that it could reach
		return measured, session.FailureOf(out)
	}
	measured, _ = parse.FilesystemsOfDF(out.Stdout) // the caller looks for the root
	return measured, nil
}

func onlyDFMeasures(m parse.SystemMount) bool { return m.Type == "zfs" || m.Type == "fuseblk" }

// unmeasured returns the local filesystems whose usage is unknown. Without a mount table, only the
// root is known to exist. Other mounts are compared by type, since df lists one mount of a device.
func unmeasured(measured parse.AgentFilesystems, mounts []parse.SystemMount) (missing []parse.SystemMount) {
	hasRoot, types := false, map[string]bool{}
	for _, f := range measured.Filesystems {
		if f.Total != nil && f.Used != nil {
			isDrive := strings.HasSuffix(f.Mountpoint, `:\`) // of Windows under another OS type
			hasRoot = hasRoot || f.Mountpoint == "/" || isDrive
			types[f.Type] = true
		}
	}
	if mounts == nil {
		mounts = []parse.SystemMount{{Target: "/"}}
	}
	for _, m := range mounts {
		switch {
		case m.IsShare(), m.Type == "autofs":
		case m.ReadOnly && m.Type != "zfs": // it cannot fill up, and shares no pool that can
		case m.Target == "/" && !hasRoot, m.Target != "/" && !types[m.Type]:
			missing = append(missing, m)
		}
	}
	return missing
}

// CheckAgentBesideSSH returns the trouble of the agent of a VM that is read without it, since backups and
// shutdowns still need it. With trustsProcess, an agent whose process runs is not asked.
func CheckAgentBesideSSH(s *session.Session, e *session.Entry, p *inventory.Place, trustsProcess bool) parse.Trouble {
	if !p.HasAgent() || !p.Routes(s).ReadsOverSSH() {
		return parse.NoTrouble
	}
	if trustsProcess {
		search, _ := searchVM(s, machines.At(e, p)) // after a failure, the agent is asked
		for _, process := range search.proc.Processes {
			if process.Name == "qemu-ga" {
				return parse.NoTrouble
			}
		}
	}
	return p.Routes(s).AgentTrouble(e)
}

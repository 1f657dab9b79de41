package session

import (
	"context"
	"path"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A MountedFileError is the refusal of a command that would open what a container has mounted over a file.
type MountedFileError struct{ Reason error }

func (e MountedFileError) Error() string { return e.Reason.Error() }
func (e MountedFileError) Unwrap() error { return e.Reason }

// checkMountedFiles refuses such a command. A recording that lacks the evidence is replayed, since that opens nothing.
func (p precondition) checkMountedFiles(ctx context.Context) error {
	pids := p.c.SearchedProcesses()
	if len(pids) == 0 {
		return nil
	}
	tables, err := HearWithin(ctx, p.s, p.e, mountTables, parse.ReadGuestSystems, pids)
	if IsUnrecorded(err) {
		return nil
	}
	if err != nil {
		return err
	}
	if tables.Lost {
		return Errorf(show.Internal, "%s was skipped: a table of mounts could not be read", p.c.ID())
	}
	for _, pid := range pids {
		err := p.checkMountsOf(ctx, pid, tables.Value.ByInit[pid].AllMounts)
		if err != nil {
			return err
		}
	}
	return nil
}

// checkMountsOf reads the types of a process's files only if the name of a mount point makes them matter.
func (p precondition) checkMountsOf(ctx context.Context, pid string, table []parse.SystemMount) error {
	var mounts []allowlist.Mount
	for _, m := range table {
		mounts = append(mounts, allowlist.Mount{Target: m.Target, Type: m.Type})
	}
	var listErr error
	opened, isOpened := p.c.OpenedMount(mounts, func(target string) allowlist.FileKind {
		var types Heard[map[string]parse.FileTypes]
		types, listErr = HearWithin(ctx, p.s, p.e, "lxc-file-types", parse.ReadFileTypes, []string{pid})
		return kindOf(target, types.Value[pid])
	})
	switch {
	case !isOpened, IsUnrecorded(listErr):
		return nil
	case listErr != nil:
		return listErr
	}
	return MountedFileError{Errorf(show.Unsupported, "%s was skipped: the node would open what the guest has mounted at %s", p.c.ID(), show.ID(opened.Target))}
}

func kindOf(target string, types parse.FileTypes) allowlist.FileKind {
	switch {
	case types.Directories[target]:
		return allowlist.Directory
	case types.Entered[path.Dir(target)] && !types.Others[target]:
		return allowlist.RegularFile
	}
	return allowlist.OtherFile
}

package history

import (
	"slices"
	"testing"

	"pvelens/tools/judge"
	"pvelens/tools/show"
)

func TestAStoredCommandThatWasMaskedIsNotShownAgain(t *testing.T) {
	const (
		poisoned = `ssh birch 'pct exec 101 -- mount '\''/mnt/token '[hidden]'''\\''\'''\'';touch MARK;#'\'''`
		healthy  = "ssh birch mount /mnt/a"
	)
	stored := func(advice, line, fix string) Finding {
		remedy := &judge.Remedy{Advice: advice, Commands: []judge.Command{{Line: line}}}
		return Finding{Finding: judge.Finding{Code: "GUEST_SHARE_NOT_MOUNTED", Fix: fix, Remedy: remedy}, State: StateFiring}
	}
	folder := Folder(t.TempDir())
	err := folder.write("state", &Look{Version: formatVersion, Findings: []Finding{
		stored("Mount it.", poisoned, "Mount it. Run: "+poisoned),
		stored("Mount it.", healthy, "Mount it. Run: ssh [hidden]"),
		stored("Run `pvelens accept X:'token '[hidden]';touch MARK`.", healthy, "[hidden]"),
		{Finding: judge.Finding{Fix: poisoned}, State: StateFiring},
		stored("Mount it.", healthy, "Mount it. Run: "+healthy),
	}}, "")
	if err != nil {
		t.Fatal(err)
	}
	look, err := folder.readLook("state")
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"Mount it.", "Mount it.", "", "", "Mount it. Run: " + healthy}
	fixes := show.Each(look.Findings, func(f Finding) string { return f.Fix })
	remedies := show.Each(look.Findings, func(f Finding) string { return f.Remedy.String() })
	if !slices.Equal(fixes, want) || !slices.Equal(remedies, want) || look.Findings[0].State != StateFiring {
		t.Errorf("got %q and %q, want %q", fixes, remedies, want)
	}
}

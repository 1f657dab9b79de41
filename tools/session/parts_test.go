package session

import (
	"testing"

	"pvelens/tools/parse"
)

func TestARecordingKeepsTheDFOfBusyBox(t *testing.T) {
	const df, rest = `\u0000qemu-df\ntank\n`, `\u0000rest\nown\n`
	out, err := parse.QemuGuestExec(withoutParts([]byte(`{"exitcode":0,"exited":1,"out-data":"` + df + `\u0000ok\n\u0000a\nfirst\n` + rest + `"}`)))
	if err != nil || string(out.Stdout) != "\x00qemu-df\ntank\n\x00rest\nown\n" {
		t.Errorf("%q, %v", out.Stdout, err)
	}
}

func TestARecordingHoldsNoParts(t *testing.T) {
	out, err := parse.QemuGuestExec(withoutParts([]byte(`{"exitcode":0,"exited":1,"out-data":"\u0000a\nfirst\n\u0000ok\n\u0000rest\nown\n"}`)))
	if err != nil || string(out.Stdout) != "own\n" {
		t.Errorf("%q, %v", out.Stdout, err)
	}
}

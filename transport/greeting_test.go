package transport

import (
	"io"
	"regexp"
	"sync/atomic"
	"testing"
)

var clockOutput = regexp.MustCompile(`^\d+\.\d+[+-]\d{4}\n$`)

// The forced command simulates a startup file, whatever the shell of the user who runs the test.
func TestGreetingMayChangeOnOneConnection(t *testing.T) {
	s := newSetup(t).working()
	s.sshdConfig = []string{`ForceCommand . $DIR/startup; eval "$SSH_ORIGINAL_COMMAND"`}
	h, err := s.host()
	if err != nil {
		t.Fatal(err)
	}
	p := newPool(t)
	for i, tt := range []struct {
		startup        string
		isNewCall      bool
		noise, isWrong bool
	}{
		{startup: "", isNewCall: true},
		{startup: "echo Welcome", isNewCall: true, noise: true},
		{startup: "echo Welcome; echo to pve1", isNewCall: true, noise: true},
		{startup: "printf Hello", noise: true},
		{startup: ""},
		{startup: "echo Memory: $$ kB", isNewCall: true, noise: true},
		{startup: "echo $$", isNewCall: true, isWrong: true},
		{startup: "echo 'bash: .cargo/env: No such file' >&2; echo \"[$$] warning\" >&2; printf unfinished >&2", isNewCall: true},
	} {
		s.put("startup", tt.startup+"\n")
		var asker Asker
		if tt.isNewCall {
			asker.Call = uint64(i + 1)
		}
		res, err := p.Run(AskedBy(t.Context(), asker), h, clock(t))
		if tt.isWrong {
			if codeOf(err) != Unsupported {
				t.Errorf("%s: got %q, %v", tt.startup, res.Stdout, err)
			}
		} else if err != nil || !clockOutput.Match(res.Stdout) || len(res.Stderr) > 0 || res.Noise != tt.noise || res.Connection != 1 {
			t.Errorf("%s: stdout %q, stderr %q, noise %v, connection %d, %v", tt.startup, res.Stdout, res.Stderr, res.Noise, res.Connection, err)
		}
	}
}

func TestCommandKeepsItsOwnComplaint(t *testing.T) {
	const shell = ".bashrc: line 3: env: No such file\n"
	for stderr, want := range map[string]string{shell + "no systemd\n": "no systemd\n", "no systemd\n": "no systemd\n", shell + shell: shell, "": ""} {
		if got, _ := cutShellText([]byte(stderr), []byte(shell)); string(got) != want {
			t.Errorf("%q: got %q", stderr, got)
		}
	}
}

// A probe that an overloaded node does not finish fails no call, and each call has only one.
func TestLaterProbesCostLittle(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newServer(t)
		var probes atomic.Int32
		s.run = func(c *call) {
			io.WriteString(c, "Welcome\n")
			if isProbe(c) && probes.Add(1) == 2 {
				c.exit(124)
				return
			}
			answer(c)
		}
		p, h := newPool(t), s.start().hostOf("pve1")
		for _, call := range []uint64{1, 1, 2, 1, 2, 3} {
			res, err := p.Run(AskedBy(t.Context(), Asker{Call: call}), h, clock(t))
			if err != nil || !clockOutput.Match(res.Stdout) {
				t.Errorf("call %d: %q, %v", call, res.Stdout, err)
			}
		}
		if n := probes.Load(); n != 3 {
			t.Errorf("%d probes for 3 calls", n)
		}
	})
}

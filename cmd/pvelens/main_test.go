package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
)

// busy is a program that computes and listens to nobody.
func busy() {
	if os.Getenv("PATIENT") != "" {
		lastWords = time.Hour
	}
	os.Exit(untilSignal(func(context.Context) int {
		fmt.Println("ready")
		for n := 1; n != 0; { // for ever
			n |= 1
		}
		return 0
	}))
}

// A signal ends also a program that is computing, a second one at once.
func TestSignalsEndComputing(t *testing.T) {
	testbed.Slow(t)
	testbed.Needs(t, testbed.Unix)
	for name, tt := range map[string]struct {
		env     string
		signals []os.Signal
	}{
		"once":  {"PATIENT=", []os.Signal{syscall.SIGTERM}},
		"twice": {"PATIENT=1", []os.Signal{syscall.SIGTERM, os.Interrupt}},
	} {
		t.Run(name, func(t *testing.T) {
			self, err := os.Executable()
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			cmd := exec.CommandContext(ctx, self)
			cmd.Args = []string{"busy"}
			cmd.Env = append(os.Environ(), tt.env)
			out, err := cmd.StdoutPipe()
			if err != nil {
				t.Fatal(err)
			}
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			if line, err := bufio.NewReader(out).ReadString('\n'); line != "ready\n" {
				t.Fatal(line, err)
			}
			for _, s := range tt.signals {
				if err := cmd.Process.Signal(s); err != nil {
					t.Fatal(err)
				}
			}
			if cmd.Wait(); cmd.ProcessState.ExitCode() != exitFailed {
				t.Errorf("ended with %v", cmd.ProcessState)
			}
		})
	}
}

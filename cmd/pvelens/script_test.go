package main

import (
	"context"
	"flag"
	"os"
	"runtime"
	"strconv"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"pvelens/cmd/pvelens/heap"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/monitor"
)

func TestMain(m *testing.M) {
	if node := os.Getenv("PVELENS_TEST_NODE"); node != "" {
		os.Exit(forcedCommand(node, os.Getenv("SSH_ORIGINAL_COMMAND")))
	}
	if program := os.Getenv(standIn); program != "" {
		os.Exit(standInProgram(program, os.Args[1:]))
	}
	// The golden screens are in this zone. It must be set before any goroutine starts, because
	// every call of time.Now reads it.
	time.Local = time.FixedZone("CET", 3600)
	heap.StopTuning()
	testbed.CollectGarbageRarely()
	monitor.ReleaseMemory = func() {}
	// The labs and the served nodes mostly wait, and must not keep other tests from the cores.
	_ = flag.Set("test.parallel", strconv.Itoa(runtime.GOMAXPROCS(0)+2)) // -parallel overrides it
	testscript.Main(m, map[string]func(){
		"busy": busy,
		"pvelens": func() {
			os.Exit(run(context.Background(), os.Args[1:], stdio{in: os.Stdin, out: os.Stdout, err: os.Stderr}, os.Getenv))
		},
	})
}

func TestScripts(t *testing.T) {
	refusingPort := testbed.RefusingPort(t)
	testscript.Run(t, testscript.Params{
		Dir: "testdata/script",
		Setup: func(e *testscript.Env) error {
			e.Setenv("PVELENS_HOME", e.WorkDir+"/conf")
			e.Setenv("XDG_STATE_HOME", e.WorkDir+"/state")
			e.Setenv("REFUSING_PORT", strconv.Itoa(refusingPort))
			return os.MkdirAll(e.WorkDir+"/conf", 0o700)
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"expand": func(ts *testscript.TestScript, _ bool, files []string) { // the variables in files
				for _, file := range files {
					ts.Check(os.WriteFile(ts.MkAbs(file), []byte(os.Expand(ts.ReadFile(file), ts.Getenv)), 0o600))
				}
			},
		},
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
	})
}

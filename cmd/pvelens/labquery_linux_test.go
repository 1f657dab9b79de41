package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/itchyny/gojq"

	"pvelens/allowlist"
	"pvelens/transport"
)

// A labQuery is a command line and the jq conditions on its output; see testdata/lab/faults.txtar.
type labQuery struct {
	line       string
	conditions []string
}

// queries reads files of queries, and merges those with the same command line.
func (l *realLab) queries(t *testing.T, files ...string) (queries []labQuery) {
	for _, file := range files {
		current := 0
		for line := range strings.SplitSeq(strings.TrimSpace(l.read(t, file)), "\n") {
			if condition, ok := strings.CutPrefix(line, "\t"); ok {
				queries[current].conditions = append(queries[current].conditions, condition)
			} else if current = slices.IndexFunc(queries, func(q labQuery) bool { return q.line == line }); current < 0 {
				current, queries = len(queries), append(queries, labQuery{line: line})
			}
		}
	}
	return queries
}

// scan checks that the lab is healthy, and adds to the history in state.
func (l *realLab) scan(t *testing.T, state string) {
	l.updateCluster(t)
	for _, q := range l.queries(t, "quiet") {
		l.check(t, state, q)
	}
}

// ask checks queries side by side, since some wait for sites that hang. Each is the first run after
// the history in state.
func (l *realLab) ask(t *testing.T, state string, files ...string) {
	l.updateCluster(t)
	var running sync.WaitGroup
	slots := make(chan struct{}, 6)
	for _, q := range l.queries(t, files...) {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			l.check(t, copyHistory(t, state), q)
		})
	}
	running.Wait()
}

// pvelens runs the CLI with the real transport. Only its clock is the lab's.
func (l *realLab) pvelens(t *testing.T, state, config string, args []string) (output string, exit int) {
	env := map[string]string{"HOME": state, "XDG_STATE_HOME": state, "PVELENS_HOME": l.path(config), "COLUMNS": "80", "PVELENS_NTFY": l.phone.url}
	var out bytes.Buffer
	a := &app{stdio: stdio{out: &out, err: &out}, getenv: func(name string) string { return env[name] }}
	defer a.shutdown()
	backend, err := a.open("")
	if err == nil {
		backend.Now = l.clock.now
		root := a.root()
		root.SetArgs(args)
		err = root.ExecuteContext(t.Context())
	}
	if err != nil {
		a.code = a.fail(err)
	}
	return out.String(), a.code
}

func (l *realLab) check(t *testing.T, state string, q labQuery) {
	config := "full"
	line, isBasic := strings.CutPrefix(q.line, "basic ")
	if isBasic {
		config = "basic"
	}
	args := strings.Fields(line)
	output, exit := l.pvelens(t, state, config, args)
	if args[0] == "watch" && exit == 0 {
		output = l.phone.take()
	}
	var input any = output
	isJSON := slices.Contains(args, "--json")
	failed := false
	if isJSON && json.Unmarshal([]byte(output), &input) != nil || strings.Contains(output, "PLANTED") {
		t.Errorf("%s: the output is invalid or has a secret", q.line)
		failed = true
	}
	for _, condition := range q.conditions {
		if ok, err := l.holds(condition, input, exit); !ok {
			t.Errorf("%s: want %s (error: %v)", q.line, condition, err)
			failed = true
		}
	}
	if failed || !isJSON {
		t.Logf("$ pvelens %s\n%s[exit %d]", q.line, output, exit)
	}
	if args[0] == "why" && !isBasic {
		checkLogCommands(t, state, q.line)
	}
}

// holds evaluates a condition with the functions of conditions.jq and homelab.jq.
func (l *realLab) holds(condition string, input any, exit int) (bool, error) {
	common, commonErr := os.ReadFile(l.path("conditions.jq"))
	own, err := os.ReadFile(l.path("homelab.jq"))
	if err := errors.Join(commonErr, err); err != nil {
		return false, err
	}
	query, err := gojq.Parse(string(common) + string(own) + "[" + condition + "] | unique == [true]")
	if err != nil {
		return false, err
	}
	code, err := gojq.Compile(query, gojq.WithVariables([]string{"$exit"}))
	if err != nil {
		return false, err
	}
	result, _ := code.Run(input, exit).Next()
	err, _ = result.(error)
	return result == true, err
}

// checkLogCommands limits what a diagnosis with log access costs each guest: three commands, and in
// a VM the preview of its files, which replaces the search of its containers' logs.
func checkLogCommands(t *testing.T, state, query string) {
	audit, err := os.ReadFile(filepath.Join(state, "pvelens/audit.jsonl"))
	if err != nil {
		t.Error(err)
	}
	readsLogs := map[string]bool{}
	for _, form := range allowlist.Forms() {
		readsLogs[form.ID] = form.ReadsLogs()
	}
	reads, previewed := map[string]int{}, map[string]bool{}
	for text := range bytes.Lines(audit) {
		var line transport.AuditLine
		if err := json.Unmarshal(text, &line); err != nil {
			t.Error(err)
		}
		switch vmid := line.Values["vmid"]; {
		case line.Event != "allowed":
		case strings.HasPrefix(line.Form, "lxc-errors-"):
			t.Errorf("%s: %s was sent although the journal may be read", query, line.Form)
		case line.Form == "qemu-log-files-tail" && !previewed[vmid]:
			previewed[vmid] = true
		case readsLogs[line.Form] && vmid != "":
			if reads[vmid]++; reads[vmid] > 3 {
				t.Errorf("%s: more than three log commands for CT %s", query, vmid)
			}
		}
	}
}

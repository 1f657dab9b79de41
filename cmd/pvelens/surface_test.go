package main

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"flag"
	"io"
	"maps"
	"net/http"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pvelens/fixtures"
	"pvelens/tools"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/notify"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/topics/addresses"
	"pvelens/tools/topics/backups"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/find"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/topics/nodes"
	"pvelens/tools/topics/setup"
	"pvelens/tools/topics/status"
	"pvelens/tools/topics/watch"
	"pvelens/transport"
)

const surfaceFile = "testdata/released/surface.txt"

// Deliberately separate from -update, so that regenerating golden files cannot hide a break.
var freezeSurface = flag.Bool("freeze-surface", false, "for .ci/freeze-release: replace "+surfaceFile+" with the current public surface")

// A surface is a set of statements that users can rely on, such as "flag pvelens --json bool".
type surface map[string]bool

func (s surface) add(parts ...string) { s[strings.Join(parts, " ")] = true }

// TestPublicSurface fails if anything that the last release offered is gone or has another type, unless
// [correctionsFile] lists it.
func TestPublicSurface(t *testing.T) {
	current := surface{}
	current.addCommands((&app{getenv: func(string) string { return "" }}).root())
	current.addResults()
	current.addServer(t)
	for _, rule := range judge.Catalogue {
		current.add("finding", rule.Code)
	}
	for _, code := range show.Codes {
		current.add("error", string(code.Code))
	}
	if *freezeSurface {
		text := strings.Join(slices.Sorted(maps.Keys(current)), "\n") + "\n"
		if err := os.WriteFile(surfaceFile, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	var gone []string
	for line := range strings.Lines(fileText(t, surfaceFile)) {
		if line = strings.TrimSpace(line); !strings.HasPrefix(line, "# ") && !current[line] {
			gone = append(gone, surfaceSection+": "+line)
		}
	}
	last := lastRelease(t)
	last.expectOnlyCorrections(t, gone, last.corrections(t)[surfaceSection])
}

func (s surface) addCommands(c *cobra.Command) {
	for _, name := range append([]string{c.Name()}, c.Aliases...) {
		path := strings.TrimSuffix(c.CommandPath(), c.Name()) + name
		s.add("command", path)
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			kind := "VALUE" // a flag's parser may come to accept more spellings
			if f.Value.Type() == "bool" {
				kind = "bool"
			}
			s.add("flag", path, "--"+f.Name, kind)
			if f.Shorthand != "" {
				s.add("flag", path, "-"+f.Shorthand, "--"+f.Name)
			}
		})
	}
	for _, sub := range c.Commands() {
		s.addCommands(sub)
	}
}

func (s surface) addResults() {
	results := map[string]reflect.Type{
		"doctor":       reflect.TypeFor[setup.Doctor](),
		"allowlist":    reflect.TypeFor[setup.AllowlistRow](),
		"audit":        reflect.TypeFor[transport.AuditLine](),
		"audit-verify": reflect.TypeFor[transport.Proof](),
		"accept":       reflect.TypeFor[history.Acceptance](),
		"webhook":      reflect.TypeFor[notify.Message](),
	}
	for _, tool := range append(tools.All(), status.StatusTool, guests.GuestsTool, guests.TopTool, backups.BackupsTool,
		find.FindTool, nodes.RebootTool, homelab.ReportTool, watch.WatchTool, homelab.ShowTool, containers.StacksTool, addresses.MachineAddressTool) {
		results[tool.Name] = tool.Out
		for _, p := range tool.Params {
			s.add("argument", tool.Name, p.Name, p.Type)
			if p.Type == "text" { // accepts strings and numbers
				s.add("argument", tool.Name, p.Name, "string")
				s.add("argument", tool.Name, p.Name, "integer")
			}
			if !p.Required {
				s.add("argument", tool.Name, p.Name, "optional")
			}
			for _, value := range p.Enum {
				s.add("argument", tool.Name, p.Name, "=", value)
			}
		}
	}
	for name, result := range results {
		s.addJSON(name, result, nil)
	}
}

// addJSON adds the path and JSON type of every value that a Go type encodes.
func (s surface) addJSON(path string, t reflect.Type, parents []reflect.Type) {
	zero := reflect.Zero(t)
	switch {
	case slices.Contains(parents, t):
	case t.Kind() == reflect.Pointer:
		s.addJSON(path, t.Elem(), parents)
	case t.Kind() == reflect.String, t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		s.add("json", path, "string")
	case t.Kind() == reflect.Slice, t.Kind() == reflect.Array:
		s.addJSON(path+"[]", t.Elem(), parents)
	case t.Kind() == reflect.Map:
		s.addJSON(path+".*", t.Elem(), parents)
	case t.Kind() == reflect.Struct:
		for field := range t.Fields() {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if field.Anonymous && name == "" {
				s.addJSON(path, field.Type, append(parents, t))
			} else if field.IsExported() && name != "-" {
				s.addJSON(path+"."+cmp.Or(name, field.Name), field.Type, append(parents, t))
			}
		}
	case zero.CanInt(), zero.CanUint():
		s.add("json", path, "integer")
	case zero.CanFloat():
		s.add("json", path, "number")
	default:
		s.add("json", path, t.Kind().String())
	}
}

// addServer adds the routes, metrics and MCP listings of a running server.
func (s surface) addServer(t *testing.T) {
	fetch := startSurfaceServer(t)
	request := func(scope, method, path, body string) []byte {
		status, response := fetch(scope, method, path, body)
		if status == http.StatusOK {
			s.add("route", method, path, scope)
		}
		return response
	}
	request("page", http.MethodGet, "/", "")
	request("public", http.MethodGet, "/healthz", "")
	request("read", http.MethodGet, "/api/list_nodes", "")
	request("read", http.MethodPost, "/api/list_nodes", "{}")
	for _, path := range regexp.MustCompile(`/api/\w+`).FindAll(request("read", http.MethodGet, "/openapi.json", ""), -1) {
		s.add("route", string(path))
	}
	label := regexp.MustCompile(`[{,](\w+)="`)
	for line := range strings.SplitSeq(string(request("metrics", http.MethodGet, "/metrics", "")), "\n") {
		if nameAndType, ok := strings.CutPrefix(line, "# TYPE "); ok {
			s.add("metric", nameAndType)
		}
		name, _, _ := strings.Cut(line, "{")
		for _, match := range label.FindAllStringSubmatch(line, -1) {
			s.add("metric", name, "label", match[1])
		}
	}
	for _, kind := range []string{"tools", "prompts", "resources"} {
		var reply struct {
			Result struct {
				Tools, Prompts, Resources []struct {
					Name, URI string
					Arguments []struct{ Name string }
				}
			}
		}
		body := request("read", http.MethodPost, "/mcp", `{"jsonrpc":"2.0","id":1,"method":"`+kind+`/list"}`)
		if err := json.Unmarshal(body[max(0, bytes.IndexByte(body, '{')):], &reply); err != nil {
			t.Fatalf("%s/list: %v: %.200s", kind, err, body)
		}
		for _, item := range slices.Concat(reply.Result.Tools, reply.Result.Prompts, reply.Result.Resources) {
			s.add("mcp", kind, cmp.Or(item.URI, item.Name))
			for _, argument := range item.Arguments {
				s.add("mcp", kind, item.Name, argument.Name)
			}
		}
	}
}

// startSurfaceServer serves the demo cluster on loopback, with a token for each scope.
func startSurfaceServer(t *testing.T) func(scope, method, path, body string) (int, []byte) {
	backend, err := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{}).Open("")
	if err != nil {
		t.Fatal(err)
	}
	home := testHome(t)
	variables := map[string]string{"PVELENS_HOME": home, "XDG_STATE_HOME": home}
	run := func(out, errs io.Writer, args ...string) error {
		return command(t, &app{
			stdio:    stdio{out: out, err: errs},
			backends: map[string]*session.Backend{"test": backend},
			getenv:   func(name string) string { return variables[name] },
		}, args...)
	}
	tokens := map[string]string{}
	for _, scope := range []string{"read", "page", "metrics"} {
		var out strings.Builder
		if err := run(&out, io.Discard, "token", "for-"+scope, scope); err != nil {
			t.Fatal(err)
		}
		tokens[scope] = strings.TrimSpace(out.String())
	}
	log, logWriter := io.Pipe()
	var running sync.WaitGroup
	running.Go(func() { logWriter.CloseWithError(run(io.Discard, logWriter, "serve", "--http", "127.0.0.1:0")) })
	t.Cleanup(running.Wait)
	loopback := regexp.MustCompile(`127\.0\.0\.1:\d+`)
	address := ""
	for lines := bufio.NewScanner(log); address == ""; address = loopback.FindString(lines.Text()) {
		if !lines.Scan() {
			t.Fatal("the server did not start: ", lines.Err())
		}
	}
	go func() { _, _ = io.Copy(io.Discard, log) }()
	return func(scope, method, path, body string) (int, []byte) {
		request, err := http.NewRequestWithContext(t.Context(), method, "http://"+address+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Authorization", "Bearer "+tokens[scope])
		request.Header.Set("Content-Type", "application/json")
		request.Header.Set("Accept", "application/json, text/event-stream")
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		if err != nil {
			t.Fatal(err)
		}
		return response.StatusCode, text
	}
}

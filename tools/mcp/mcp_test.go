package mcp

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/modelcontextprotocol/go-sdk/mcp"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
)

// wire speaks to a server as a client does, a message a line.
type wire struct {
	t    *testing.T
	in   *io.PipeWriter
	out  *bufio.Scanner
	done chan error
}

func dialServer(t *testing.T, ctx context.Context, env *session.Env, ts []toolkit.Tool) *wire {
	t.Helper()
	inR, inW := io.Pipe()
	outR, outW := io.Pipe()
	w := &wire{t: t, in: inW, out: bufio.NewScanner(outR), done: make(chan error, 1)}
	w.out.Buffer(nil, 8<<20)
	go func() {
		w.done <- Serve(ctx, env, ts, inR, outW)
		outW.Close()
	}()
	t.Cleanup(func() { inW.Close(); outR.Close() })
	return w
}

func (w *wire) send(format string, args ...any) {
	w.t.Helper()
	if _, err := fmt.Fprintf(w.in, format+"\n", args...); err != nil {
		w.t.Fatal(err)
	}
}

type reply struct {
	ID     int
	Method string
	Raw    string
	Error  *struct {
		Code    int
		Message string
	}
	Result struct {
		IsError           bool
		Content           []struct{ Text string }
		StructuredContent json.RawMessage
		Meta              map[string]any `json:"_meta"`
		ProtocolVersion   string
	}
}

func (w *wire) read() (r reply, ok bool) {
	w.t.Helper()
	if !w.out.Scan() {
		return r, false
	}
	if err := json.Unmarshal(w.out.Bytes(), &r); err != nil {
		w.t.Fatalf("not a message: %v", err)
	}
	r.Raw = w.out.Text()
	return r, true
}

// reply reads up to the reply to a request.
func (w *wire) reply(id int) reply {
	w.t.Helper()
	for {
		r, ok := w.read()
		if !ok {
			w.t.Fatalf("no reply to %d", id)
		}
		if r.ID == id && r.Method == "" {
			return r
		}
	}
}

func (w *wire) hello() {
	w.t.Helper()
	w.send(`{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}}`)
	if r := w.reply(1); r.Result.ProtocolVersion != "2025-06-18" {
		w.t.Fatalf("initialize: %s", r.Raw)
	}
	w.send(`{"jsonrpc":"2.0","method":"notifications/initialized"}`)
}

func (w *wire) call(id int, name, args string) reply {
	w.t.Helper()
	w.send(`{"jsonrpc":"2.0","id":%d,"method":"tools/call","params":{"name":%q,"arguments":%s}}`, id, name, args)
	return w.reply(id)
}

func TestTextAndStructuredContentAreTheSameFacts(t *testing.T) {
	w := dialServer(t, t.Context(), collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{}), tools.All())
	w.hello()
	r := w.call(2, "list_guests", `{}`)
	var text, structured any
	if err := json.Unmarshal([]byte(r.Result.Content[0].Text), &text); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(r.Result.StructuredContent, &structured); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(text, structured); diff != "" {
		t.Errorf("text and structured content differ (-text +structured):\n%s", diff)
	}
	if strings.Contains(r.Result.Content[0].Text, "\n") || strings.Contains(r.Result.Content[0].Text, ": ") && strings.Contains(r.Result.Content[0].Text, "  ") {
		t.Error("the text is not compact")
	}
}

func TestNullArgumentsAreNone(t *testing.T) {
	w := dialServer(t, t.Context(), collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{}), tools.All())
	w.hello()
	if r := w.call(2, "list_nodes", `null`); r.Error != nil || r.Result.IsError {
		t.Errorf("arguments null: %s", r.Raw)
	}
	w.send(`{"jsonrpc":"2.0","id":3,"method":"tools/call","params":{"name":"list_nodes"}}`)
	if r := w.reply(3); r.Error != nil || r.Result.IsError {
		t.Errorf("no arguments: %s", r.Raw)
	}
}

func TestBadArgumentsNameWhatWasWanted(t *testing.T) {
	w := dialServer(t, t.Context(), collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{}), tools.All())
	w.hello()
	for i, c := range []struct{ tool, args, want string }{
		{"list_guests", `{"limit":0}`, "INVALID_ARGUMENT: limit must be a whole number from 1 to 500"},
		{"list_guests", `{"limit":1000000000}`, "INVALID_ARGUMENT: limit must be a whole number from 1 to 500"},
		{"list_guests", `{"limit":"five"}`, "INVALID_ARGUMENT: limit must be a whole number from 1 to 500"},
		{"list_guests", `{"limit":1.5}`, "INVALID_ARGUMENT: limit must be a whole number from 1 to 500"},
		{"list_guests", `{"type":"jail"}`, "INVALID_ARGUMENT: type must be one of lxc, qemu"},
		{"list_guests", `{"Limit":5}`, `INVALID_ARGUMENT: unknown argument "Limit"`},
		{"list_guests", `{"template":"yes"}`, "INVALID_ARGUMENT: template must be true or false"},
		{"list_guests", `{"node":"pve9"}`, "NOT_FOUND: no node named pve9. Hint: nodes are: pve1, pve2, pve3"},
		{"list_guests", `[1]`, "INVALID_ARGUMENT: arguments must be one JSON object"},
		{"get_guest_config", `{}`, "INVALID_ARGUMENT: guest is required: VMID"},
		{"get_guest_config", `{"guest":99}`, "INVALID_ARGUMENT: a VMID is a number from 100 to 999999999"},
		{"get_guest_config", `{"guest":""}`, "INVALID_ARGUMENT: guest must be text of 1 to 200 printable characters"},
		{"get_guest_config", `{"guest":"999"}`, "NOT_FOUND: no guest 999"},
		{"get_guest_config", `{"guest":999.0}`, "NOT_FOUND: no guest 999"},
		{"get_guest_config", `{"guest":102.5}`, "INVALID_ARGUMENT: guest must be text"},
		{"get_guest_config", `{"guest":100000000000000000000}`, "INVALID_ARGUMENT: guest must be text"},
		{"get_guest_config", `{"guest":"a\u0000b"}`, "INVALID_ARGUMENT: guest must be text"},
	} {
		r := w.call(10+i, c.tool, c.args)
		if !r.Result.IsError || len(r.Result.Content) != 1 || !strings.HasPrefix(r.Result.Content[0].Text, c.want) {
			t.Errorf("%s %s:\n got %s\nwant %s", c.tool, c.args, r.Raw, c.want)
			continue
		}
		if code, _, _ := strings.Cut(c.want, ":"); r.Result.Meta[CodeMeta] != code || r.Result.StructuredContent != nil {
			t.Errorf("%s %s: code %v, structured %s", c.tool, c.args, r.Result.Meta[CodeMeta], r.Result.StructuredContent)
		}
	}
}

type nothingIn struct{ toolkit.Common }

type oddOut struct {
	show.Answer
	Big  int64            `json:"big"`
	Text string           `json:"text"`
	Rows []judge.Evidence `json:"rows"`
}

func (*oddOut) Tables() []show.Table { return nil }

func TestAPanicEndsOneCallOnly(t *testing.T) {
	bad := harness.NewTool("bad", "Bad", "Panics.", func(*session.Session, nothingIn) (*oddOut, error) { panic("secret words") })
	deep := harness.NewTool("deep", "Deep", "Panics in a goroutine.", func(*session.Session, nothingIn) (*oddOut, error) {
		concurrent.Parallel([]int{1, 2, 3}, func(int, int) { panic("secret words") })
		return &oddOut{}, nil
	})
	w := dialServer(t, t.Context(), collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{}), append(tools.All(), bad, deep))
	w.hello()
	r := w.call(2, "bad", `{}`)
	if !r.Result.IsError || strings.Contains(r.Raw, "secret") || r.Result.Meta[CodeMeta] != "INTERNAL" {
		t.Errorf("panic: %s", r.Raw)
	}
	if r := w.call(3, "list_nodes", `{}`); r.Result.IsError {
		t.Errorf("after the panic: %s", r.Raw)
	}
	if r := w.call(4, "deep", `{}`); !r.Result.IsError || strings.Contains(r.Raw, "secret") || r.Result.Meta[CodeMeta] != "INTERNAL" {
		t.Errorf("panic beside the call: %s", r.Raw)
	}
}

func TestOddValuesArriveAsTheyAre(t *testing.T) {
	odd := harness.NewTool("odd", "Odd", "Odd values.", func(*session.Session, nothingIn) (*oddOut, error) {
		return &oddOut{Big: 9007199254740993, Text: "<none> && ok", Rows: []judge.Evidence{}}, nil
	})
	w := dialServer(t, t.Context(), collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{}), []toolkit.Tool{odd})
	w.hello()
	r := w.call(2, "odd", `{}`)
	text := r.Result.Content[0].Text
	if !strings.Contains(text, `"<none> && ok"`) || !strings.Contains(text, "9007199254740993") || !strings.Contains(string(r.Result.StructuredContent), "9007199254740993") {
		t.Errorf("odd values: %s", r.Raw)
	}
}

func TestDiscoverThenInitialize(t *testing.T) {
	w := dialServer(t, t.Context(), collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{}), tools.All())
	w.send(`{"jsonrpc":"2.0","id":1,"method":"server/discover","params":{"_meta":{"io.modelcontextprotocol/protocolVersion":"2026-07-28","io.modelcontextprotocol/clientInfo":{"name":"t","version":"1"},"io.modelcontextprotocol/clientCapabilities":{}}}}`)
	if r := w.reply(1); r.Error != nil {
		t.Fatalf("discover: %s", r.Raw)
	}
	w.send(`{"jsonrpc":"2.0","id":2,"method":"initialize","params":{"protocolVersion":"2025-11-25","capabilities":{},"clientInfo":{"name":"t","version":"1"}}}`)
	if r := w.reply(2); r.Error != nil || r.Result.ProtocolVersion != "2025-11-25" {
		t.Fatalf("initialize after discover: %s", r.Raw)
	}
	w.send(`{"jsonrpc":"2.0","method":"notifications/initialized"}`)
	if r := w.call(3, "list_nodes", `{}`); r.Error != nil || r.Result.IsError {
		t.Errorf("call after both: %s", r.Raw)
	}
}

func TestTheNewEraNeedsNoInitialize(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{})
	w := dialServer(t, t.Context(), env, tools.All())
	w.send(`{"jsonrpc":"2.0","id":3,"method":"tools/call","params":{"name":"list_nodes","arguments":{},"_meta":{"io.modelcontextprotocol/protocolVersion":"2026-07-28","io.modelcontextprotocol/clientInfo":{"name":"t","version":"1"},"io.modelcontextprotocol/clientCapabilities":{}}}}`)
	if r := w.reply(3); r.Error != nil || r.Result.IsError {
		t.Errorf("call: %s", r.Raw)
	}
	noted(t, env, "list_nodes", "t 1")
}

// TestAuditNamesTheClient: what a client calls itself is foreign text.
func TestAuditNamesTheClient(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{})
	w := dialServer(t, t.Context(), env, tools.All())
	w.send(`{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"cl\u001b[31m\u202eaude\n","version":%q}}}`, strings.Repeat("9", 500))
	w.reply(1)
	w.call(2, "list_guests", `{}`)
	noted(t, env, "list_guests", "claude "+strings.Repeat("9", 50)+"…")
}

// noted looks for the commands of one question in the audit log.
func noted(t *testing.T, env *session.Env, tool, client string) {
	t.Helper()
	n := 0
	for _, l := range collecttest.AuditLines(t, env) {
		if l.Event == "start" {
			continue
		}
		if n++; l.Tool != tool || l.Client != client || l.Profile != "test" {
			t.Errorf("%s %s: tool %q, client %q, profile %q; want %q of %q", l.Event, l.Form, l.Tool, l.Client, l.Profile, tool, client)
		}
	}
	if n == 0 {
		t.Error("no command was noted")
	}
}

func TestRepliesComeAfterTheInputEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		env := collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{Spoil: func(_ context.Context, _ string, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
			time.Sleep(20 * time.Millisecond)
			return a
		}})
		w := dialServer(t, t.Context(), env, tools.All())
		w.hello()
		w.send(`{"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"list_guests","arguments":{}}}`)
		w.in.Close()
		if r := w.reply(2); r.Error != nil || r.Result.IsError {
			t.Errorf("reply: %s", r.Raw)
		}
		if err := <-w.done; err != nil {
			t.Errorf("Serve: %v", err)
		}
	})
}

func TestASignalEndsRunningCalls(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	entered := make(chan bool)
	slow := harness.NewTool("slow", "Slow", "Waits.", func(s *session.Session, _ nothingIn) (*oddOut, error) {
		close(entered)
		<-s.Ctx.Done()
		return nil, s.Ctx.Err()
	})
	w := dialServer(t, ctx, collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{}), []toolkit.Tool{slow})
	w.hello()
	w.send(`{"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"slow","arguments":{}}}`)
	<-entered
	cancel()
	for {
		if _, ok := w.read(); !ok {
			break
		}
	}
	if err := <-w.done; err != nil {
		t.Errorf("Serve after a signal: %v", err)
	}
}

func TestACancelledCallEnds(t *testing.T) {
	entered, ended := make(chan bool), make(chan error, 1)
	slow := harness.NewTool("slow", "Slow", "Waits.", func(s *session.Session, _ nothingIn) (*oddOut, error) {
		close(entered)
		<-s.Ctx.Done()
		ended <- context.Cause(s.Ctx)
		return nil, s.Ctx.Err()
	})
	w := dialServer(t, t.Context(), collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{}), []toolkit.Tool{slow})
	w.hello()
	w.send(`{"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"slow","arguments":{}}}`)
	<-entered
	w.send(`{"jsonrpc":"2.0","method":"notifications/cancelled","params":{"requestId":2}}`)
	<-ended
	if r := w.reply(2); !r.Result.IsError && r.Error == nil {
		t.Errorf("cancelled call: %s", r.Raw)
	}
}

// TestNobodyWaitsForACancelledCall: since 2026-07-28 it has no reply.
func TestNobodyWaitsForACancelledCall(t *testing.T) {
	entered := make(chan bool)
	slow := harness.NewTool("slow", "Slow", "Waits.", func(s *session.Session, _ nothingIn) (*oddOut, error) {
		close(entered)
		<-s.Ctx.Done()
		return nil, s.Ctx.Err()
	})
	w := dialServer(t, t.Context(), collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{}), []toolkit.Tool{slow})
	const meta = `"_meta":{"io.modelcontextprotocol/protocolVersion":"2026-07-28","io.modelcontextprotocol/clientInfo":{"name":"t","version":"1"},"io.modelcontextprotocol/clientCapabilities":{}}`
	w.send(`{"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"slow","arguments":{},` + meta + `}}`)
	<-entered
	w.send(`{"jsonrpc":"2.0","method":"notifications/cancelled","params":{"requestId":2,` + meta + `}}`)
	w.in.Close()
	select {
	case <-w.done:
	case <-time.After(30 * time.Second):
		t.Error("the server still waits")
	}
}

func TestPromptsAndResources(t *testing.T) {
	w := dialServer(t, t.Context(), collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{}), tools.All())
	w.hello()
	for i, c := range []struct{ method, params, want string }{
		{"prompts/get", `{"name":"diagnose_guest"}`, `required argument \"guest\"`},
		{"prompts/get", `{"name":"diagnose_guest","arguments":{"guest":"102"}}`, "guest 102"},
		{"prompts/get", `{"name":"diagnose_guest","arguments":{"guest":"%[profile]s","profile":"p"}}`, "guest %[profile]s with"},
		{"resources/read", `{"uri":"pvelens://allowlist"}`, "guest-configs"},
		{"resources/read", `{"uri":"pvelens://findings"}`, "BACKUP_NONE"},
		{"resources/read", `{"uri":"pvelens://skill"}`, "Reading a result"},
		{"resources/read", `{"uri":"pvelens://findings/BACKUP_NONE"}`, judge.RuleOf("BACKUP_NONE").Why},
		{"resources/read", `{"uri":"pvelens://findings/..%2fallowlist"}`, "-32602"},
		{"resources/read", `{"uri":"pvelens://findings/"}`, "-32602"},
		{"resources/read", `{"uri":"pvelens://findings/NOPE"}`, "-32602"},
		{"completion/complete", `{"ref":{"type":"ref/prompt","name":"diagnose_guest"},"argument":{"name":"guest","value":"im"}}`, `"values":["immich"]`},
		{"completion/complete", `{"ref":{"type":"ref/prompt","name":"diagnose_guest"},"argument":{"name":"guest","value":"zzz"}}`, `"values":[]`},
	} {
		w.send(`{"jsonrpc":"2.0","id":%d,"method":%q,"params":%s}`, 20+i, c.method, c.params)
		if r := w.reply(20 + i); !strings.Contains(r.Raw, c.want) {
			t.Errorf("%s %s: got %s, want %s in it", c.method, c.params, r.Raw, c.want)
		}
	}
}

// Names are offered only to who may list them.
func TestCompletionTellsNoMoreThanTheTools(t *testing.T) {
	ts, err := tools.Offered([]string{"list_nodes"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	w := dialServer(t, t.Context(), collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{}), ts)
	w.hello()
	for i, c := range []struct{ argument, want string }{{"node", `"values":["pve1"`}, {"guest", `"values":[]`}} {
		w.send(`{"jsonrpc":"2.0","id":%d,"method":"completion/complete","params":{"ref":{"type":"ref/prompt","name":"x"},"argument":{"name":%q,"value":""}}}`, 20+i, c.argument)
		if r := w.reply(20 + i); !strings.Contains(r.Raw, c.want) {
			t.Errorf("%s: got %s, want %s in it", c.argument, r.Raw, c.want)
		}
	}
}

// TestToolList pins what every client is given and pays for.
func TestToolList(t *testing.T) {
	client, server := mcp.NewInMemoryTransports()
	s := newServer(t.Context(), &session.Env{}, tools.All())
	go s.Run(t.Context(), server)
	c, err := mcp.NewClient(&mcp.Implementation{Name: "t", Version: "1"}, nil).Connect(t.Context(), client, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	list, err := c.ListTools(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	whole := 0
	for _, tool := range list.Tools {
		b, err := json.Marshal(tool)
		if err != nil {
			t.Fatal(err)
		}
		whole += len(b)
		a := tool.Annotations
		if tool.Title == "" || tool.Description == "" || a == nil || !a.ReadOnlyHint || a.DestructiveHint == nil || *a.DestructiveHint || a.OpenWorldHint == nil || *a.OpenWorldHint {
			t.Errorf("%s: title, description or annotations", tool.Name)
		}
		if len(tool.Description) > 512 {
			t.Errorf("%s: description of %d bytes", tool.Name, len(tool.Description))
		}
		if bytes.Contains(b, []byte("null")) && !strings.Contains(tool.Description, "null") {
			t.Errorf("%s: null in its schemas", tool.Name)
		}
	}
	if whole > 36<<10 {
		t.Errorf("tools/list: %d bytes, want at most 36 KiB", whole)
	}
	if len(instructions(tools.All())) > 2048 {
		t.Errorf("instructions of %d bytes", len(instructions(tools.All())))
	}
}

// TestReportsHoldNoNull checks every report type: a list is never null.
func TestReportsHoldNoNull(t *testing.T) {
	for _, tool := range tools.All() {
		for i := range tool.Out.NumField() {
			f := tool.Out.Field(i)
			if f.IsExported() && f.Type.Kind() == reflect.Map { // JSON has no other fields
				t.Errorf("%s: field %s is a map, whose nil is null", tool.Name, f.Name)
			}
		}
	}
}

func BenchmarkNewServer(b *testing.B) {
	ts := tools.All()
	for b.Loop() {
		newServer(b.Context(), &session.Env{}, ts)
	}
}

// TestALineThatIsNoMessageEndsNothing: it is answered, and so is the next one.
func TestALineThatIsNoMessageEndsNothing(t *testing.T) {
	w := dialServer(t, t.Context(), collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{}), tools.All())
	w.hello()
	for i, c := range []struct {
		line string
		code int // 0: no answer
	}{
		{"not json", -32700},
		{`{"jsonrpc":"2.0","id":5,"method":"ping"`, -32700},
		{`{"jsonrpc":"2.0","method":"ping","params":{"x":"` + strings.Repeat("x", MaxFrame) + `"}}`, -32600},
		{`{"jsonrpc":"1.0","id":5,"method":"ping"}`, -32600},
		{`[{"jsonrpc":"2.0","id":5,"method":"ping"}]`, -32600},
		{`"text"`, -32600},
		{`{}`, -32600},
		{`{"jsonrpc":"2.0"}`, -32600},
		{`{"jsonrpc":"2.0","id":null}`, -32600},
		{`{"jsonrpc":"2.0","id":{},"method":"ping"}`, -32600},
		{`{"jsonrpc":"2.0","id":5,"method":7}`, -32600},
		{"", 0},
		{" \t", 0},
		{`{"jsonrpc":"2.0","method":"nothing/known"}`, 0},
	} {
		w.send("%s", c.line)
		if c.code != 0 {
			if r, ok := w.read(); !ok || r.Error == nil || r.Error.Code != c.code || r.ID != 0 {
				t.Fatalf("%.60s: got %s, want error %d", c.line, r.Raw, c.code)
			}
		}
		w.send(`{"jsonrpc":"2.0","id":%d,"method":"ping"}`, 30+i)
		if r := w.reply(30 + i); r.Error != nil {
			t.Errorf("after %.60s: %s", c.line, r.Raw)
		}
	}
	// Nobody waits for the reply to a request that has no id.
	w.send(`{"jsonrpc":"2.0","id":null,"method":"ping"}`)
	w.in.Close()
	if err := <-w.done; err != nil {
		t.Errorf("Serve: %v", err)
	}
}

func TestBatchesOfTheVersionThatHasThem(t *testing.T) {
	w := dialServer(t, t.Context(), collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{}), tools.All())
	w.send(`{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-03-26","capabilities":{},"clientInfo":{"name":"t","version":"1"}}}`)
	w.reply(1)
	w.send(`[{"jsonrpc":"2.0","id":5,"method":"ping"},{"jsonrpc":"2.0","id":6,"method":"ping"}]`)
	if !w.out.Scan() || !strings.HasPrefix(w.out.Text(), `[{"jsonrpc":"2.0","id":`) {
		t.Errorf("batch: %s", w.out.Text())
	}
}

// A model is sent to no tool that it is not offered.
func TestInstructionsNameWhatIsOffered(t *testing.T) {
	few, err := tools.Offered(nil, []string{"config_audit", "list_backups", "list_snapshots"})
	if err != nil {
		t.Fatal(err)
	}
	text := instructions(few)
	for word, want := range map[string]bool{"config_audit": false, "list_backups": false, "Snapshots:": false, "backups: backup_coverage\n": true, "list_storage\n": true, "complete is false": true} {
		if strings.Contains(text, word) != want {
			t.Errorf("%q: want %v in:\n%s", word, want, text)
		}
	}
	if prompts[0].available(few) || !prompts[2].available(few) {
		t.Error("a prompt needs config_audit, and another does not")
	}
}

func TestPromptsDeclareTheirTools(t *testing.T) {
	for _, p := range prompts {
		for _, tool := range tools.All() {
			if regexp.MustCompile(`\b`+tool.Name+`\b`).MatchString(p.text) != slices.Contains(p.tools, tool.Name) {
				t.Errorf("%s: its text and its list of tools disagree about %s", p.name, tool.Name)
			}
		}
	}
}

func TestFindingResourceSuggestsTools(t *testing.T) {
	w := dialServer(t, t.Context(), &session.Env{}, tools.All())
	w.hello()
	w.send(`{"jsonrpc":"2.0","id":2,"method":"resources/read","params":{"uri":"pvelens://findings/BACKUP_STALE"}}`)
	if r := w.reply(2); !strings.Contains(r.Raw, "Call recent_tasks") || strings.Contains(r.Raw, "pvelens recent-tasks") {
		t.Errorf("got %s", r.Raw)
	}
}

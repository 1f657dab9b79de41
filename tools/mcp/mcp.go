package mcp

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/jsonschema-go/jsonschema"
	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	"github.com/modelcontextprotocol/go-sdk/mcp"

	"pvelens/allowlist"
	"pvelens/tools"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/setup"
	"pvelens/tools/topics/status"
)

const (
	maxCalls = 8       // tool calls at once; further ones wait
	MaxFrame = 1 << 20 // bytes of one message from a client
	CodeMeta = "pvelens/code"
)

// The sizes of a tool's result, in bytes.
const (
	maxResult      = 40_000 // Codex and Gemini CLI cut longer ones
	maxSmallResult = 8_000
	envelope       = 400 // what the protocol puts around it
)

// Skill is the manual for models.
//
//go:embed SKILL.md
var Skill string

// who is what the server says of itself.
func who(env *session.Env) *mcp.Implementation {
	return &mcp.Implementation{Name: "pvelens", Title: "pvelens: read-only inspector for Proxmox VE", Version: env.Version}
}

// newServer returns the MCP server of the tools. root ends running calls.
func newServer(root context.Context, env *session.Env, ts []toolkit.Tool) *mcp.Server {
	s := mcp.NewServer(who(env), &mcp.ServerOptions{
		Instructions: instructions(ts),
		Logger:       slog.Default(),
		Capabilities: &mcp.ServerCapabilities{
			Tools: &mcp.ToolCapabilities{}, Prompts: &mcp.PromptCapabilities{}, Resources: &mcp.ResourceCapabilities{},
		},
		CompletionHandler: completer(env, ts),
		SetCacheable: func(_ context.Context, _ mcp.Request, c *mcp.Cacheable) {
			c.CacheScope = "private" // answers describe somebody's infrastructure
		},
	})
	pager := newPager(ts)
	for _, t := range ts {
		s.AddTool(mcpTool(t, ts), handler(env, pager, t, ts))
	}
	addPrompts(s, ts)
	addResources(s, ts)
	s.AddReceivingMiddleware(guard(root))
	return s
}

// newPager limits whole results, because some clients show their model both copies.
func newPager(ts []toolkit.Tool) *toolkit.Pager {
	if isForSmallModels(ts) {
		return &toolkit.Pager{MaxBytes: maxSmallResult - envelope}
	}
	return &toolkit.Pager{MaxBytes: maxResult - envelope, IsSentTwice: true}
}

func mcpTool(t toolkit.Tool, offered []toolkit.Tool) *mcp.Tool {
	tool := &mcp.Tool{
		Name: t.Name, Title: t.Title, Description: description(t, offered), InputSchema: inputSchema(t),
		Annotations: &mcp.ToolAnnotations{ReadOnlyHint: true, IdempotentHint: true, DestructiveHint: new(false), OpenWorldHint: new(false)},
	}
	switch {
	case t.ForSmallModels: // its results have no structured copy
		tool.Title = ""
	case t.ListsAnswerSchema:
		tool.OutputSchema = listedSchema(t)
	default:
		tool.OutputSchema = &jsonschema.Schema{Type: "object"} // whole: pvelens://schemas
	}
	return tool
}

// description leaves out the sentences that send a model to a tool that it lacks.
func description(t toolkit.Tool, offered []toolkit.Tool) string {
	lacking := show.Only(tools.All(), func(other toolkit.Tool) bool {
		return strings.Contains(other.Name, "_") && toolkit.Named(offered, other.Name) == nil // the rest are ordinary words
	})
	sentences := slices.DeleteFunc(strings.SplitAfter(t.Description, ". "), func(sentence string) bool {
		return slices.ContainsFunc(lacking, func(other toolkit.Tool) bool { return strings.Contains(sentence, other.Name) })
	})
	return cmp.Or(strings.TrimSpace(strings.Join(sentences, "")), t.Description)
}

// resultSchema adds to a tool's schema the field that a [toolkit.Pager] adds to its results.
func resultSchema(t toolkit.Tool) *jsonschema.Schema {
	s := t.AnswerSchema()
	s.Properties["rest"] = &jsonschema.Schema{Type: "string"}
	return s
}

// listedSchema is the schema that clients validate each result against. The argument fields can
// leave out any field of a row, so none is required.
func listedSchema(t toolkit.Tool) *jsonschema.Schema {
	s := resultSchema(t)
	allowParts(s)
	if slices.ContainsFunc(t.Params, func(p toolkit.Param) bool { return p.Name == "fields" }) {
		s.Properties["items"].Items.Required = nil
	}
	return s
}

// allowParts stops requiring the texts, lists and objects, which can be in another part of a result.
func allowParts(s *jsonschema.Schema) {
	if s == nil {
		return
	}
	s.Required = slices.DeleteFunc(s.Required, func(name string) bool {
		return !slices.Contains([]string{"boolean", "integer", "number"}, s.Properties[name].Type)
	})
	allowParts(s.Items)
	for _, p := range s.Properties {
		allowParts(p)
	}
}

type progressKey struct{}

// handler answers one tool call: the report as text and, except for a small model, as structured
// content with the same bytes.
func handler(env *session.Env, pager *toolkit.Pager, t toolkit.Tool, offered []toolkit.Tool) mcp.ToolHandler {
	return func(ctx context.Context, req *mcp.CallToolRequest) (*mcp.CallToolResult, error) {
		if token := req.Params.GetProgressToken(); token != nil && req.Session != nil {
			// MCP requires progress to increase, but each phase of a call counts from 1.
			var mu sync.Mutex
			steps := 0
			ctx = context.WithValue(ctx, progressKey{}, func(done, total int, what string) {
				mu.Lock()
				defer mu.Unlock()
				steps++
				_ = req.Session.NotifyProgress(ctx, &mcp.ProgressNotificationParams{ProgressToken: token, Progress: float64(steps), Total: float64(steps + total - done), Message: what})
			})
		}
		client := session.Client(ctx)
		if c := req.ClientInfo(); c != nil {
			client = show.Join(": ", client, c.Name+" "+c.Version)
		}
		ctx = toolkit.WithOffered(session.ForClient(ctx, client), offered)
		text, err := pager.Call(ctx, env, t, req.Params.Arguments)
		if err != nil {
			return failed(err, pager), nil
		}
		result := &mcp.CallToolResult{Content: []mcp.Content{&mcp.TextContent{Text: string(text)}}}
		if pager.IsSentTwice {
			result.StructuredContent = json.RawMessage(text)
		}
		return result, nil
	}
}

// MCPProgress passes progress on to the client that asked for it.
func MCPProgress(ctx context.Context, done, total int, what string) {
	if f, ok := ctx.Value(progressKey{}).(func(int, int, string)); ok {
		f(done, total, what)
	}
}

func failed(err error, pager *toolkit.Pager) *mcp.CallToolResult {
	e := session.AsError(err)
	return &mcp.CallToolResult{
		IsError: true,
		Content: []mcp.Content{&mcp.TextContent{Text: show.Clip(e.Error(), pager.MaxBytes/len(`\u003c`))}}, // the longest escape
		Meta:    mcp.Meta{CodeMeta: string(e.Code)},
	}
}

// guard keeps one call from harming the others: a panic ends that call only, at most
// maxCalls run at once, and root ends them all.
func guard(root context.Context) mcp.Middleware {
	turns := make(chan struct{}, maxCalls)
	calls := []string{"tools/call", "resources/read", "prompts/get", "completion/complete"}
	return func(next mcp.MethodHandler) mcp.MethodHandler {
		return func(ctx context.Context, method string, req mcp.Request) (res mcp.Result, err error) {
			if !slices.Contains(calls, method) {
				return next(ctx, method, req)
			}
			ctx, cancel := context.WithCancelCause(ctx)
			defer cancel(nil)
			defer context.AfterFunc(root, func() { cancel(context.Cause(root)) })()
			defer func() {
				if p := recover(); p != nil {
					slog.Error("panic in a call", "method", method, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
					res, err = nil, &jsonrpc.Error{Code: jsonrpc.CodeInternalError, Message: "INTERNAL: internal error; see the server log"}
				}
			}()
			select {
			case turns <- struct{}{}:
				defer func() { <-turns }()
			case <-ctx.Done():
				return nil, ctx.Err()
			}
			return next(ctx, method, req)
		}
	}
}

// greet lets a client that asked server/discover fall back to initialize on the
// same connection, which the SDK refuses as a second initialize.
func greet(env *session.Env) mcp.Middleware {
	return func(next mcp.MethodHandler) mcp.MethodHandler {
		var met *mcp.DiscoverResult
		return func(ctx context.Context, method string, req mcp.Request) (mcp.Result, error) {
			res, err := next(ctx, method, req)
			if d, ok := res.(*mcp.DiscoverResult); ok && d != nil {
				met = d
			}
			p, ok := req.GetParams().(*mcp.InitializeParams)
			if err == nil || !ok || p == nil || met == nil {
				return res, err
			}
			version := "2025-11-25"
			if slices.Contains(mcp.SupportedProtocolVersions(), p.ProtocolVersion) && p.ProtocolVersion < "2026" {
				version = p.ProtocolVersion
			}
			return &mcp.InitializeResult{ProtocolVersion: version, Instructions: met.Instructions, Capabilities: met.Capabilities, ServerInfo: who(env)}, nil
		}
	}
}

// HTTP returns a handler that speaks MCP with clients over HTTP. Each request stands for
// itself.
func HTTP(root context.Context, env *session.Env, ts []toolkit.Tool) http.Handler {
	s := newServer(root, env, ts)
	return mcp.NewStreamableHTTPHandler(func(*http.Request) *mcp.Server { return s }, &mcp.StreamableHTTPOptions{
		Stateless: true, PropagateRequestCancellation: true, Logger: slog.Default(),
		DisableLocalhostProtection: true, // who stands before it knows by which names it is reached
	})
}

// Serve speaks MCP on in and out until in ends or root is done. Requests that
// were read before in ended are answered.
func Serve(root context.Context, env *session.Env, ts []toolkit.Tool, in io.Reader, out io.Writer) error {
	s := newServer(root, env, ts)
	s.AddReceivingMiddleware(greet(env))
	d := newDrain(in, out)
	err := s.Run(root, &mcp.IOTransport{Reader: d, Writer: d})
	if errors.Is(err, context.Canceled) || errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// completer offers profiles, and guests and nodes of the last inventory to who may list
// them. Who begins with a prompt has asked for nothing yet, so a first list is made then.
func completer(env *session.Env, ts []toolkit.Tool) func(context.Context, *mcp.CompleteRequest) (*mcp.CompleteResult, error) {
	lists := map[string]string{"guest": "list_guests", "node": "list_nodes"}
	return func(ctx context.Context, req *mcp.CompleteRequest) (*mcp.CompleteResult, error) {
		arg := req.Params.Argument
		if name := lists[arg.Name]; name != "" {
			list := toolkit.Named(ts, name)
			if list == nil {
				return &mcp.CompleteResult{Completion: mcp.CompletionResultDetails{Values: []string{}}}, nil
			}
			if len(toolkit.CompletionsOf(env, arg.Name, "")) == 0 {
				ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
				_, _ = list.Call(ctx, env, nil) // without an answer there is nothing to offer
				cancel()
			}
		}
		values := toolkit.CompletionsOf(env, arg.Name, arg.Value)
		total := len(values)
		return &mcp.CompleteResult{Completion: mcp.CompletionResultDetails{Values: values[:min(total, 100)], Total: total, HasMore: total > 100}}, nil
	}
}

// addPrompts adds those whose tools are offered.
func addPrompts(s *mcp.Server, ts []toolkit.Tool) {
	for _, p := range prompts {
		if !p.available(ts) {
			continue
		}
		args := []*mcp.PromptArgument{{Name: "profile", Description: "profile to use; default: the configured one"}}
		for _, a := range p.args {
			args = append(args, &mcp.PromptArgument{Name: a.name, Description: a.description, Required: a.required})
		}
		asked := &mcp.Prompt{Name: p.name, Title: p.title, Description: p.description, Arguments: args}
		s.AddPrompt(asked, func(_ context.Context, req *mcp.GetPromptRequest) (*mcp.GetPromptResult, error) {
			profile := show.Clean(req.Params.Arguments["profile"])
			if profile != "" {
				profile = " and profile=" + profile
			}
			fill := []string{"%[profile]s", profile}
			for _, a := range p.args {
				v := show.Clean(req.Params.Arguments[a.name])
				if a.required && v == "" {
					return nil, &jsonrpc.Error{Code: jsonrpc.CodeInvalidParams, Message: "INVALID_ARGUMENT: " + a.name + " is required: " + a.description}
				}
				fill = append(fill, "%["+a.name+"]s", v)
			}
			text := strings.NewReplacer(fill...).Replace(p.text)
			return &mcp.GetPromptResult{Description: p.description, Messages: []*mcp.PromptMessage{{Role: "user", Content: &mcp.TextContent{Text: text}}}}, nil
		})
	}
}

func addResources(s *mcp.Server, ts []toolkit.Tool) {
	const markdown, data, finding = "text/markdown", "application/json", "pvelens://findings/"
	add := func(name, kind, title, description string, make func() any) {
		s.AddResource(&mcp.Resource{URI: "pvelens://" + name, Name: name, Title: title, Description: description, MIMEType: kind},
			read(kind, func(string) any { return make() }))
	}
	add("skill", markdown, "Guide for AI agents", "Which tool to use, and how to read its results and errors.", func() any { return Skill })
	add("allowlist", data, "Every command pvelens can run", "The allowlist: each command's arguments, privileges, side effects and what it reveals.",
		func() any { return setup.AllowlistRows(allowlist.Guests) })
	add("schemas", data, "Result schemas", "The JSON Schema of each tool's result.", func() any {
		schemas := map[string]any{}
		for _, t := range tools.All() {
			schemas[t.Name] = resultSchema(t)
		}
		return schemas
	})
	add("findings", data, "Finding catalogue", "Every finding code with its meaning, default thresholds and fix.", func() any { return status.CatalogueFor(ts) })
	one := &mcp.ResourceTemplate{URITemplate: finding + "{code}", Name: "finding", Title: "One finding", MIMEType: data}
	one.Description = "The meaning, default thresholds and fix of one finding code."
	s.AddResourceTemplate(one,
		read(data, func(uri string) any {
			for _, f := range status.CatalogueFor(ts) {
				if uri == finding+f.Code {
					return f
				}
			}
			return nil
		}))
}

// read answers with what find finds at an address, nil for nothing: a text, or what is
// written as JSON.
func read(kind string, find func(uri string) any) mcp.ResourceHandler {
	return func(_ context.Context, req *mcp.ReadResourceRequest) (*mcp.ReadResourceResult, error) {
		v := find(req.Params.URI)
		if v == nil {
			return nil, mcp.ResourceNotFoundError(req.Params.URI)
		}
		text, plain := v.(string)
		if !plain {
			encoded, err := toolkit.Encode(v)
			if err != nil {
				return nil, err
			}
			text = string(encoded)
		}
		return &mcp.ReadResourceResult{Contents: []*mcp.ResourceContents{{URI: req.Params.URI, MIMEType: kind, Text: text}}}, nil
	}
}

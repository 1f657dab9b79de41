package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools"
	"pvelens/tools/mcp"
	"pvelens/tools/session"
	"pvelens/tools/toolkit"
	"pvelens/tools/web"
)

// A call that does not end by itself after a signal is left behind.
const lastGrace = 3 * time.Second

// serveOptions are the flags of serve.
type serveOptions struct {
	only, without []string
	node, listen  string
	watchInterval time.Duration
	outputSchemas bool
	small         bool
}

func (a *app) serveCommand(c *cobra.Command) {
	var o serveOptions
	c.Flags().StringSliceVar(&o.only, "tools", nil, "serve only these comma-separated tools")
	c.Flags().StringSliceVar(&o.without, "without", nil, "disable these comma-separated tools")
	c.Flags().StringVar(&o.node, "node", "", "if no profile exists, create one from this node, as init does")
	c.Flags().StringVar(&o.listen, "http", "", "listen for HTTP on `ADDRESS`, such as 127.0.0.1:8765")
	c.Flags().BoolVar(&o.outputSchemas, "output-schemas", false, "list each MCP tool with the full schema of its result")
	c.Flags().BoolVar(&o.small, "small", false, "for a small model: fewer tools, and MCP results under 8 KB")
	interval := durationFlag(c, "watch", 0, "with --http, also run watch --follow, and scan at this interval, such as 1h")
	c.RunE = func(c *cobra.Command, _ []string) error {
		if c.Flags().Changed("watch") && (o.listen == "" || *interval < time.Second) {
			return usage("--watch needs --http and an interval of at least a second").WithHint("pvelens serve --http 127.0.0.1:8765 --watch 1h")
		}
		if o.small && o.outputSchemas {
			return usage("--small cannot be used with --output-schemas")
		}
		o.watchInterval = *interval
		return a.runServer(c.Context(), o)
	}
}

// selectedProfile is the configured profile that --profile or the default selects, or nil.
func (a *app) selectedProfile() *profiles.Profile {
	cfg, err := a.config()
	if err != nil || a.replay != "" {
		return nil
	}
	p, _ := cfg.Select(a.profile)
	return p
}

// selectedName names the selected profile, even if it cannot be opened.
func (a *app) selectedName() string {
	if p := a.selectedProfile(); p != nil {
		return p.Name
	}
	return a.profile
}

func (a *app) runServer(ctx context.Context, o serveOptions) error {
	if a.at != "" {
		return usage("--at cannot be used with serve")
	}
	access := tools.Access{Default: a.selectedName(), OverrideTools: o.only != nil}
	if p := a.selectedProfile(); p != nil && o.listen == "" { // over HTTP, each token has its own list
		o.without = append(o.without, p.Without...)
		if o.only == nil {
			o.only = p.Tools
		}
	}
	ts, err := tools.Offered(o.only, o.without)
	if err != nil {
		return err
	}
	if p := a.selectedProfile(); p != nil && o.listen == "" && len(ts) > 0 {
		if ts = tools.WorkingIn(p, ts); len(ts) == 0 {
			return toolkit.BeyondReports(p)
		}
	}
	if o.small && !access.OverrideTools {
		if ts = mcp.SmallPreset(ts); len(ts) == 0 {
			return usage("every tool of --small is excluded").WithHint("name the tools with --tools")
		}
	}
	for i := range ts {
		ts[i].ListsAnswerSchema, ts[i].ForSmallModels = o.outputSchemas, o.small
	}
	slog.SetDefault(slog.New(calm{slog.NewTextHandler(a.err, &slog.HandlerOptions{Level: slog.LevelWarn})}))
	if a.out == os.Stdout { // the protocol's: whatever else prints there goes to standard error
		os.Stdout = os.Stderr
	}
	a.serving = true
	env, err := a.env()
	if err != nil {
		return err
	}
	env.Progress, env.Tools = mcp.MCPProgress, toolNames(ts)
	env.Open = func(name string) (*session.Backend, error) {
		name = cmp.Or(name, a.profile)
		if err := a.setUp(ctx, name, o.node); err != nil {
			return nil, err
		}
		return a.open(name)
	}
	fmt.Fprintf(a.err, "pvelens %s serving %d tools, allowlist sha256 %s\n", version(), len(ts), allowlist.Hash())
	access.Env = env
	if o.listen != "" {
		return a.serveHTTP(ctx, access, ts, o)
	}
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(lastGrace, func() { os.Exit(exitOK) }) })
	defer stop()
	guarded, view := access.Restrict(ts)
	return mcp.Serve(ctx, view, guarded, a.in, a.out)
}

// serveHTTP runs the HTTP server and, if it was requested, watch beside it.
func (a *app) serveHTTP(ctx context.Context, access tools.Access, ts []toolkit.Tool, o serveOptions) error {
	// Service managers send SIGHUP to reload. Tokens and certificates reload without it.
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	defer signal.Stop(hangups)

	if o.watchInterval == 0 {
		return a.answerHTTP(ctx, access, ts, o.listen, func(*web.Door) {})
	}
	return a.serveAndWatch(ctx, access, ts, o)
}

// setUp does what init does, for somebody who was asked for a node and has no terminal.
func (a *app) setUp(ctx context.Context, profile, node string) error {
	path := profiles.Path(a.getenv, home(a.getenv))
	if _, err := os.Lstat(path); node == "" || a.isBuiltIn(profile) || !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	first := profiles.First{Nodes: []string{node}}
	if _, err := a.discover(ctx, &first, path); err != nil {
		return err
	}
	return first.Write(path)
}

// calm leaves out that a signal ended the server: the SDK calls it an error, and
// clients end servers so.
type calm struct{ slog.Handler }

func (h calm) Handle(ctx context.Context, r slog.Record) error {
	if r.Message == "server run cancelled" {
		return nil
	}
	return h.Handler.Handle(ctx, r)
}

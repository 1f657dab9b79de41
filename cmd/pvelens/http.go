package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools"
	"pvelens/tools/judge"
	"pvelens/tools/mcp"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/topics/watch"
	"pvelens/tools/web"
)

// httpPath is the file that says who may ask over HTTP.
func (a *app) httpPath() string {
	return filepath.Join(filepath.Dir(profiles.Path(a.getenv, home(a.getenv))), "http.toml")
}

// usableHTTPSettings fails if they admit nobody.
func (a *app) usableHTTPSettings() (*web.Settings, error) {
	_, settings, err := a.readHTTPSettings()
	if err == nil && len(settings.Tokens) == 0 && settings.Issuer == "" {
		return nil, session.Errorf(show.Config, "no API tokens in %s", a.httpPath()).WithHint("create one, for example: pvelens token phone page")
	}
	return settings, err
}

// answerHTTP serves the tools over HTTP, and calls ready once it listens.
func (a *app) answerHTTP(ctx context.Context, access tools.Access, ts []toolkit.Tool, address string, ready func(*web.Door)) error {
	load := func() (*web.Settings, error) {
		_, settings, err := a.readHTTPSettings()
		return settings, err
	}
	settings, err := a.usableHTTPSettings()
	if err != nil {
		return err
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return usage("--http: %s", err).WithHint("use a local address and a free port, such as 127.0.0.1:8765")
	}
	timelines := watch.NewTimelines(access.Env)
	served := httpProfiles{ctx, access, a.config, a.profilesPath(), a.isBuiltIn, timelines}
	door := &web.Door{
		Settings:  settings,
		Reload:    load,
		Tools:     ts,
		Version:   version(),
		For:       session.ForClient,
		Profiles:  served,
		Timelines: timelines,
		Call: func(ctx context.Context, t toolkit.Tool, args json.RawMessage) ([]byte, *show.Problem) {
			r, err := t.Call(ctx, access.Env, args)
			if err != nil {
				return nil, served.problem(err)
			}
			text, _ := toolkit.Encode(r)
			return text, nil
		},
	}
	door.Ready = func() {
		fmt.Fprint(a.err, a.pageAdvice(settings, l.Addr().String()))
		fmt.Fprintf(a.err, "pvelens listens on %s\n", l.Addr())
		ready(door)
	}
	if err := door.Serve(ctx, l); err != nil {
		return session.Errorf(show.Config, "%s", err).WithHint("see %s", a.httpPath())
	}
	return nil
}

// pageAdvice says how to open the page. It holds no token, because it may go to a log.
func (a *app) pageAdvice(settings *web.Settings, address string) string {
	host, port, _ := net.SplitHostPort(address) // a listener's address is valid
	ip, _ := netip.ParseAddr(host)
	if ip.IsUnspecified() {
		host = lanAddress(cmp.Or(a.selectedProfile(), &profiles.Profile{}).PermittedNetworks)
	}
	name := "browser"
	for n := 2; settings.Tokens[name] != nil; n++ {
		name = fmt.Sprint("browser", n)
	}
	return fmt.Sprintf("Page:  %s/\nToken: enter one as the password. To create one: pvelens token %s page\n",
		pageURL(settings, host, port, &pageAccess{isLocal: ip.IsLoopback()}), name)
}

// httpProfiles connects the HTTP server to the configured profiles.
type httpProfiles struct {
	server    context.Context // ends with the server
	access    tools.Access
	config    func() (*profiles.Config, error)
	path      string // of the profiles file
	isBuiltIn func(profile string) bool
	timelines *watch.Timelines
}

// problem does not tell a client where the profiles file is. Without that file, a profile is simply unknown.
func (h httpProfiles) problem(err error) *show.Problem {
	e := session.AsError(err)
	if strings.Contains(e.Message, h.path) {
		if _, statErr := os.Stat(h.path); errors.Is(statErr, fs.ErrNotExist) {
			return &show.Problem{Code: show.NotFound, Message: "this server has no such profile"}
		}
	}
	return &show.Problem{Code: e.Code, Message: strings.ReplaceAll(e.Message, h.path, filepath.Base(h.path)), Hint: e.Hint}
}

func (h httpProfiles) Grant(only []string, offered []toolkit.Tool) web.Grant {
	access := h.access
	access.Only = only
	guarded, view := access.Restrict(h.usable(access, offered))
	return web.Grant{
		Tools: guarded,
		MCP:   mcp.HTTP(h.server, view, guarded),
		Profile: func(name string) (string, *show.Problem) {
			f, err := access.Open(name)
			switch {
			case err == nil:
				return f.Profile.Name, nil
			case name == "" && only == nil:
				return access.Default, nil // the scan fails too, and is reported as pvelens_up 0
			}
			return "", h.problem(err)
		},
	}
}

// usable leaves out the tools that are disabled in all of a token's profiles.
func (h httpProfiles) usable(access tools.Access, offered []toolkit.Tool) []toolkit.Tool {
	cfg, err := h.config()
	if err != nil || h.isBuiltIn(access.Default) || slices.ContainsFunc(access.Only, h.isBuiltIn) {
		return offered
	}
	configured := slices.Collect(maps.Values(cfg.Profiles))
	return show.Only(offered, func(t toolkit.Tool) bool {
		return slices.ContainsFunc(configured, func(p *profiles.Profile) bool { return access.Permits(p, t) })
	})
}

func (h httpProfiles) Scan(ctx context.Context, profile string) (*judge.Report, error) {
	args, _ := json.Marshal(toolkit.Common{Profile: profile})
	r, err := homelab.ReportTool.Call(session.ForClient(ctx, "the page"), h.access.Env, args)
	if err != nil {
		slog.Warn("scan failed", "profile", profile, "error", err)
		return nil, err
	}
	return r.(*judge.Report), nil
}

// Metrics writes those of the scan and then those of the sites, which a monitor knows without one.
func (h httpProfiles) Metrics(w io.Writer, profile string, r *judge.Report) error {
	if err := writeScanMetrics(w, profile, r); err != nil {
		return err
	}
	sites := &judge.Report{}
	sites.Profile = profile
	sites.Timeline, _ = h.timelines.Of(profile) // the scan counts the error as a problem
	if r != nil {
		sites.Profile, sites.Sites = r.Profile, r.Sites
	}
	return writeSiteMetrics(w, sites)
}

// writeScanMetrics writes the metrics of `config-audit --format prometheus`, then the usage gauges.
func writeScanMetrics(w io.Writer, profile string, r *judge.Report) error {
	if r == nil {
		return writeScanFailed(w, profile)
	}
	audit := *r.Audit
	audit.Answer = r.Answer
	if err := exportTemplates.ExecuteTemplate(w, "prometheus", &audit); err != nil {
		return err
	}
	return writeUsageMetrics(w, r)
}

package main

import (
	"context"
	"fmt"
	"os/user"
	"path/filepath"
	"time"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools"
	"pvelens/tools/desktop"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/transport"
)

// home is where a shell's ~ is: HOME, else the account's home directory.
func home(getenv func(string) string) string {
	if dir := getenv("HOME"); filepath.IsAbs(dir) {
		return dir
	}
	if u, err := user.Current(); err == nil {
		return u.HomeDir
	}
	return ""
}

func (a *app) expandHome(path string) string {
	if rest, ok := desktop.Current.CutHome(path); ok {
		return filepath.Join(home(a.getenv), rest)
	}
	return path
}

// forWindows expands a leading ~ on Windows, whose shells and editors do not.
func (a *app) forWindows(path string) string {
	if desktop.Current != desktop.Windows {
		return path
	}
	return a.expandHome(path)
}

func (a *app) config() (*profiles.Config, error) {
	cfg, err := profiles.Load(a.profilesPath())
	if a.keepsWatching && a.mistakeIn(cfg, err) != nil {
		if usable := profiles.Salvage(a.profilesPath(), a.profile, tools.CheckProfile); usable != nil {
			return usable, nil
		}
	}
	return cfg, err
}

// env returns what the tools need. Nothing is read or dialled before a profile
// is opened.
func (a *app) env() (*session.Env, error) {
	if a.sharedEnv != nil {
		a.lastEnv.Store(a.sharedEnv)
		return a.sharedEnv, nil
	}
	at, err := a.judgedAt()
	if err != nil {
		return nil, err
	}
	env := &session.Env{Open: a.open, Recording: a.replay, At: at, Progress: a.progress, Uncut: !a.serving, Version: version(), Tools: toolNames(tools.All()), Profiles: a.profileNames}
	env.ProfilesFile = a.profilesPath
	a.lastEnv.Store(env)
	return env, nil
}

func (a *app) fleet() (*session.Env, *session.Fleet, error) {
	env, err := a.env()
	if err != nil {
		return nil, nil, err
	}
	f, err := env.Fleet(a.profile)
	return env, f, err
}

func toolNames(ts []toolkit.Tool) []string {
	return show.Each(ts, func(t toolkit.Tool) string { return t.Name })
}

func (a *app) profileNames() []string {
	names := []string{demoName}
	if cfg, err := a.config(); err == nil {
		for name := range cfg.Profiles {
			names = append(names, name)
		}
	}
	return names
}

func (a *app) open(name string) (*session.Backend, error) {
	if a.replay != "" {
		return a.replayBackend()
	}
	if a.isBuiltIn(name) {
		return a.builtInBackend(name), nil
	}
	cfg, err := a.config()
	if err != nil {
		return nil, err
	}
	p, err := cfg.Select(name)
	if err != nil {
		return nil, err
	}
	if b := a.backends[p.Name]; b != nil {
		return b, nil
	}
	b, err := a.openProfile(cfg, p)
	if err != nil {
		return nil, err
	}
	if a.backends == nil {
		a.backends = map[string]*session.Backend{}
	}
	a.backends[p.Name] = b
	return b, nil
}

// openAgain returns a backend of its own for the profile as it is now.
func (a *app) openAgain(name string) (*session.Backend, error) {
	cfg, err := a.config()
	if err != nil {
		return nil, err
	}
	p, err := cfg.Select(name)
	if err != nil {
		return nil, err
	}
	return a.openProfile(cfg, p)
}

func (a *app) openProfile(cfg *profiles.Config, p *profiles.Profile) (*session.Backend, error) {
	if err := tools.CheckProfile(p); err != nil {
		return nil, cfg.Locate(p.Name, err)
	}
	audit, err := a.openAudit()
	if err != nil {
		return nil, err
	}
	b, err := a.backend(p, audit)
	if err != nil {
		return nil, err
	}
	b.Reload = func() (*profiles.Profile, error) {
		cfg, err := a.config()
		if err != nil {
			return nil, err
		}
		return cfg.Select(p.Name)
	}
	return b, nil
}

func (a *app) backend(p *profiles.Profile, audit *transport.Audit) (*session.Backend, error) {
	env, err := profiles.HostEnv()
	if err != nil {
		return nil, err
	}
	pool := transport.New(transport.Options{Audit: audit, Getenv: a.getenv})
	a.onExit(func() { _ = pool.Close() })
	resolver := profiles.NewResolver(env)
	return &session.Backend{
		Profile: p, Connections: session.ConnectionsOf(pool), Now: time.Now, History: a.historyPath(p.Name),
		Host: func(ctx context.Context, destination string, role allowlist.Role) (*transport.Host, error) {
			return resolveHost(ctx, resolver, p, destination, role)
		},
		VMHost: func(ctx context.Context, vm profiles.VM) (*transport.Host, error) {
			host, err := resolveHost(ctx, resolver, p.ForVM(vm), vm.Destination, allowlist.VM)
			if err == nil {
				host.VMID, host.Target.VMHostKey = vm.VMID, vm.HostKey
			}
			return host, err
		},
	}, nil
}

func resolveHost(ctx context.Context, resolver *profiles.Resolver, p *profiles.Profile, destination string, role allowlist.Role) (*transport.Host, error) {
	t, err := resolver.Resolve(ctx, p, destination)
	if err != nil {
		return nil, err
	}
	if p.Transport == "controlmaster" && t.ControlPath == "" {
		return nil, &profiles.Error{
			Code: "CONFIG", Message: destination + `: transport = "controlmaster", but ssh_config sets no ControlPath for it`,
			Hint: `set ControlPath and ControlMaster auto for it in ssh_config, or transport = "ssh"`,
		}
	}
	return &transport.Host{
		Target:         t,
		Role:           role,
		Become:         allowlist.Become(p.Become),
		Allow:          allowlist.Reach(p.Allow),
		Logs:           p.Logs.Any(),
		ConnectTimeout: p.ConnectTimeout,
		Profile:        p,
	}, nil
}

// auditPath is $XDG_STATE_HOME/pvelens/audit.jsonl, else below ~/.local/state.
func (a *app) auditPath() string {
	if dir := a.getenv("XDG_STATE_HOME"); filepath.IsAbs(dir) {
		return filepath.Join(dir, "pvelens", "audit.jsonl")
	}
	return filepath.Join(home(a.getenv), ".local", "state", "pvelens", "audit.jsonl")
}

// historyPath is the folder of a profile's earlier looks.
func (a *app) historyPath(profile string) string {
	return filepath.Join(filepath.Dir(a.auditPath()), "history", profile)
}

func (a *app) openAudit() (*transport.Audit, error) {
	if a.runsNothing {
		return transport.MemoryAudit(), nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed { // a server has given up on the request that asks
		return nil, session.Errorf(show.Cancelled, "pvelens is shutting down")
	}
	path := a.auditPath()
	audit := transport.FileAudit(path)
	head, err := audit.Start(version())
	if err != nil {
		return nil, err
	}
	if a.serving {
		fmt.Fprintf(a.err, "pvelens: audit log %s, head %s (keep it to check later with `pvelens audit verify --head`)\n", path, head)
	}
	return audit, nil
}

package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pvelens/tools"
	"pvelens/tools/history"
	"pvelens/tools/notify"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
	"pvelens/tools/web"
)

func (a *app) tokenCommand(c *cobra.Command) {
	c.Args = cobra.ArbitraryArgs
	c.ValidArgs = append([]string{"list", "revoke"}, web.Scopes...)
	only := c.Flags().StringSlice("tools", nil, "limit the token to these comma-separated tools")
	a.addListFormats(c)
	c.RunE = func(c *cobra.Command, args []string) error {
		literalName := c.ArgsLenAtDash() == 0
		switch {
		case len(args) == 0:
			return usage("token needs a name and a scope").WithHint("pvelens token phone page")
		case args[0] == "list" && len(args) == 1:
			return a.listTokens()
		case args[0] == "revoke" && !literalName:
			return a.revokeToken(args[1:])
		}
		return a.createToken(args[0], args[1:], *only)
	}
}

// readHTTPSettings reads http.toml. A missing file has no tokens.
func (a *app) readHTTPSettings() (text string, settings *web.Settings, err error) {
	text, err = notify.Private(a.httpPath())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", nil, session.Errorf(show.Config, "%s", err)
	}
	if settings, err = web.Decode([]byte(text)); err != nil {
		return "", nil, session.Errorf(show.Config, "%s: %s", a.httpPath(), err)
	}
	return userinput.LineFeeds(text), settings, nil
}

// editHTTPSettings changes http.toml under a lock. It writes in place, because a rename would
// change the file's owner and would not reach a container that mounts the file.
func (a *app) editHTTPSettings(edit func(text string, settings *web.Settings) (string, error)) error {
	path := a.httpPath()
	failed := func(err error) error { return session.Errorf(show.Config, "cannot update %s: %s", path, err) }
	unlock, err := history.Folder(filepath.Dir(path)).Lock(time.Now().Add(10 * time.Second))
	if err != nil {
		return failed(err)
	}
	defer unlock()
	before, settings, err := a.readHTTPSettings()
	if err != nil {
		return err
	}
	after, err := edit(before, settings)
	if err != nil {
		return err
	}
	if _, err := web.Decode([]byte(after)); err != nil {
		return failed(err)
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return failed(err)
	}
	defer f.Close()
	padding := strings.Repeat("\n", max(len(before)-len(after), 0)) // keeps the file valid until it is truncated
	if _, err := f.WriteString(after + padding); err != nil {
		return failed(errors.Join(err, f.Truncate(int64(len(before)))))
	}
	if err := errors.Join(f.Truncate(int64(len(after))), f.Sync()); err != nil {
		return failed(err)
	}
	return nil
}

// tokenProfiles are the profiles that --profile names, or nil.
func (a *app) tokenProfiles() ([]string, error) {
	if a.profile == "" {
		return nil, nil
	}
	known := a.selectableProfiles()
	names := show.Each(strings.Split(a.profile, ","), strings.TrimSpace)
	for _, name := range names {
		if slices.Contains(known, name) {
			continue
		}
		if _, err := a.config(); err != nil {
			return nil, err
		}
		slices.Sort(known)
		return nil, session.Errorf(show.NotFound, "no profile named %s", show.Quote(name)).WithHint("profiles: %s", strings.Join(known, ", "))
	}
	return names, nil
}

func (a *app) createToken(name string, scopes, only []string) error {
	if i := slices.IndexFunc(only, tools.IsRemoved); i >= 0 {
		return usage("unknown tool %s", show.Quote(only[i])).WithHint("`pvelens help tools` lists the tools")
	}
	permitted, err := a.tokenProfiles()
	if err != nil {
		return err
	}
	token, lines, err := web.Token{Scopes: scopes, Tools: only, Profiles: permitted}.Generate(name)
	if err != nil {
		return usage("%s", err).WithHint("pvelens token phone page")
	}
	err = a.editHTTPSettings(func(text string, settings *web.Settings) (string, error) {
		if settings.Tokens[name] != nil {
			return "", session.Errorf(show.Config, "a token named %s already exists", name).WithHint("to replace it, first run: pvelens token revoke %s", name)
		}
		return text + lines, nil
	})
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(a.out, token)
	if slices.Contains(scopes, web.Logs) && !slices.Contains(scopes, web.Read) {
		fmt.Fprintln(a.err, "Warning: the scope logs grants nothing without read.")
	}
	if a.draws(a.out) {
		fmt.Fprintln(a.err, `Send it as "Authorization: Bearer TOKEN", or as the password in a browser.`)
		fmt.Fprintf(a.err, "Saved in %s.\n", a.httpPath())
	}
	return err
}

func (a *app) revokeToken(args []string) error {
	if len(args) != 1 {
		return usage("token revoke needs the name of one token").WithHint("pvelens token list")
	}
	name := args[0]
	err := a.editHTTPSettings(func(text string, settings *web.Settings) (string, error) {
		if settings.Tokens[name] == nil {
			hint := cmp.Or(show.DidYouMean(name, slices.Sorted(maps.Keys(settings.Tokens))), "pvelens token list")
			return "", session.Errorf(show.NotFound, "no token named %s", show.Quote(name)).WithHint("%s", hint)
		}
		text, err := web.RemoveToken(text, name)
		if err != nil {
			return "", session.Errorf(show.Config, "%s: %s", a.httpPath(), err)
		}
		return text, nil
	})
	if err != nil {
		return err
	}
	if a.json {
		return a.printJSON(map[string]string{"revoked": name})
	}
	_, err = fmt.Fprintf(a.out, "Revoked token %s.\n", name)
	return err
}

func (a *app) listTokens() error {
	_, settings, err := a.readHTTPSettings()
	if err != nil {
		return err
	}
	type row struct {
		Name     string   `json:"name"`
		Scopes   []string `json:"scopes"`
		Profiles []string `json:"profiles,omitempty"`
		Tools    []string `json:"tools,omitempty"`
	}
	rows := []row{}
	table := show.Table{Columns: []string{"name", "scopes", "profiles", "tools"}}
	cell := func(values []string) string { return cmp.Or(strings.Join(values, ", "), "all") }
	for _, name := range slices.Sorted(maps.Keys(settings.Tokens)) {
		t := settings.Tokens[name]
		rows = append(rows, row{name, t.Scopes, t.Profiles, t.Tools})
		table.Rows = append(table.Rows, []string{name, cell(t.Scopes), cell(t.Profiles), cell(t.Tools)})
	}
	if a.json {
		return a.printJSON(struct {
			Items []row `json:"tokens"`
		}{rows})
	}
	if len(rows) == 0 {
		table.Notes = []string{"pvelens has no tokens of its own."}
	}
	table = table.Noted("For the API tokens of Proxmox VE, run `pvelens settings access`.")
	return a.printList(list{tables: []show.Table{table}})
}

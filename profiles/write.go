package profiles

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"text/template"
)

//go:embed first.toml
var first string

var firstText = template.Must(template.New("first.toml").Funcs(template.FuncMap{"toml": quoteTOML}).Parse(first))

// A First is what a first profiles.toml says; what is empty is left to ssh.
type First struct {
	User                         string
	Nodes, DockerHosts, Networks []string
	BackupServers, DHCPRanges    []string
	SSHConfig                    string
	Become, Allow                string
	IdentityFile                 string
	KnownHosts                   string
	Logs, Probe                  bool
	ProbeDomains                 []string
	Name                         string // of the profile; empty means homelab
	AllowLocalCommands           bool
}

// text is the file, checked as [Load] would.
func (f First) text(path string) (string, *Config, error) {
	f.Name = cmp.Or(f.Name, "homelab")
	if !nameShape.MatchString(f.Name) {
		return "", nil, configError("", "%s: %s", quoteName(f.Name), nameRule)
	}
	var text strings.Builder
	if err := firstText.Execute(&text, f); err != nil {
		return "", nil, err
	}
	cfg, err := parse(path, []byte(text.String()))
	return text.String(), cfg, err
}

// Profile is the profile that the file would have. Errors are *Error.
func (f First) Profile(path string) (*Profile, error) {
	_, cfg, err := f.text(path)
	if err != nil {
		return nil, err
	}
	return cfg.Select("")
}

// Write makes the file with one profile: mode 0600, its directory 0700 if it is new. It never
// overwrites a file, and writes none that [Load] would refuse. Errors are *Error.
func (f First) Write(path string) error {
	text, _, err := f.text(path)
	if err != nil {
		return err
	}
	return writeNew(path, text)
}

// writeNew creates a private file, and fails if one exists.
func writeNew(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return configError("", "%s: %v", filepath.Dir(path), plainError(err))
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return configError("Edit it, or move it away first.", "%s: already exists; nothing was written", path)
	}
	if err != nil {
		return configError("", "%s: %v", path, plainError(err))
	}
	_, err = file.WriteString(text)
	if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
		os.Remove(path)
		return configError("", "%s: %v", path, plainError(err))
	}
	return nil
}

// quoteTOML writes text or a list of it; TOML has JSON's form for both.
func quoteTOML(v any) (string, error) {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false) // a device's entry has an arrow
	err := encoder.Encode(v)
	return strings.TrimSpace(text.String()), err
}

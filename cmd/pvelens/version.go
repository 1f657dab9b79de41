package main

import (
	"cmp"
	_ "embed"
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/allowlist"
)

// releaseNumber is also the version of the packages.
//
//go:embed version.txt
var releaseNumber string

// versionOf adds the commit to the release's number, unless the program was built from that release's tag.
func versionOf(info *debug.BuildInfo) (version, commit string) {
	version = strings.TrimSpace(releaseNumber)
	if info == nil {
		return version, ""
	}
	settings := map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	commit = settings["vcs.revision"]
	if commit == "" || info.Main.Version == "v"+version {
		return version, commit
	}
	version = fmt.Sprintf("%s+%.8s", version, commit)
	if settings["vcs.modified"] == "true" {
		version += ".dirty"
	}
	return version, commit
}

func built() (version, commit string) {
	info, _ := debug.ReadBuildInfo()
	return versionOf(info)
}

func version() string {
	v, _ := built()
	return v
}

func (a *app) versionCommand(c *cobra.Command) {
	c.RunE = func(*cobra.Command, []string) error {
		v, commit := built()
		if a.json {
			return a.printJSON(map[string]string{"version": v, "commit": commit, "allowlist_sha256": allowlist.Hash()})
		}
		_, err := fmt.Fprintf(a.out, "pvelens %s\ncommit %s\nallowlist sha256 %s\n", v, cmp.Or(commit, "unknown (not recorded by this build)"), allowlist.Hash())
		return err
	}
}

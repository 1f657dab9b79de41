package allowlist

import (
	"fmt"
	"testing"
)

// A homeRead is an exception to the rule that no command enters /root or /home.
type homeRead struct {
	commands []string
	// enters and opens are what TestOnlyListedCommandsEnterHomes must see in the tree that it plants.
	enters, opens []string
	// hasNoSite is set if no planted file has anything that the commands print.
	hasNoSite bool
	does      string
}

var bothHomes = []string{"/home", "/root"}

var homeReads = []homeRead{
	{
		commands: []string{"lxc-cloudflared-state", "qemu-cloudflared-state", "host-cloudflared-state", "lxc-cloudflared-origins", "qemu-cloudflared-origins"},
		enters:   bothHomes,
		opens: []string{
			"/home/user/.cloudflared/compose.yaml", "/home/user/.cloudflared/config.yml",
			"/root/.cloudflared/compose.yaml", "/root/.cloudflared/config.yml",
		},
		does: "They open every YAML file in `/root/.cloudflared` and `/home/USER/.cloudflared`, and print its path and its tunnel rules " +
			"or origin settings. They do not open `cert.pem` or the JSON credentials.",
	},
	{
		commands: []string{"qemu-proxy-config", "host-proxy-config", "qemu-busybox-proxy-config"},
		enters:   []string{"/root"},
		opens:    []string{"/root/.config/caddy/autosave.json"},
		does:     "They open `/root/.config/caddy/autosave.json`, and print its metadata and its routes.",
	},
	{
		commands: []string{"lxc-caddy-routes"},
		enters:   []string{"/root"},
		opens:    []string{"/root/.config/autosave.json", "/root/.config/caddy/autosave.json", "/root/autosave.json", "/root/config/autosave.json"},
		does: "It opens every `autosave.json` in `/root`, and in directories below it with names like `.config`, `config` and `caddy`, " +
			"and prints its routes.",
	},
	{
		commands: []string{"lxc-podman-files", "qemu-podman-files"},
		enters:   []string{"/home"},
		opens:    []string{"/home/user/.local/share/containers/storage/overlay-containers/containers.json"},
		does:     "They open Podman's lists of containers in `/home/USER/.local/share/containers/storage`, and print each ID, name and image.",
	},
	{
		commands: []string{"lxc-compose-files", "qemu-compose-files", "host-compose-files", "lxc-busybox-compose-files", "qemu-busybox-compose-files", "host-busybox-compose-files"},
		enters:   bothHomes,
		opens: []string{
			"/home/.env", "/home/compose.yaml", "/home/config.yml",
			"/home/user/.env", "/home/user/compose.yaml", "/home/user/config.yml",
			"/home/user/config/.env", "/home/user/config/compose.yaml", "/home/user/config/config.yml",
			"/home/user/etc/.env", "/home/user/etc/compose.yaml", "/home/user/etc/config.yml",
			"/home/user/stack/.env", "/home/user/stack/compose.yaml", "/home/user/stack/config.yml",
			"/root/.env", "/root/compose.yaml", "/root/config.yml",
			"/root/config/.env", "/root/config/compose.yaml", "/root/config/config.yml",
			"/root/etc/.env", "/root/etc/compose.yaml", "/root/etc/config.yml",
			"/root/stack/.env", "/root/stack/compose.yaml", "/root/stack/config.yml",
		},
		does: "They open every YAML and env file outside a home's own hidden directories, and print its path and time, [some keys](../../SECURITY.md#compose-files) " +
			"of a Compose file, and the ports and private addresses in an env file. They also print the paths of symlinks. They do the same in any directory to which they are steered, even a hidden one.",
	},
	{
		commands:  []string{"lxc-script-versions"},
		enters:    []string{"/root"},
		opens:     []string{"/root/.env"},
		hasNoSite: true,
		does:      "It opens the dotfiles directly in `/root`, except those named like logs, histories and dumps, and prints the name and content of those that hold [only a version](../../SECURITY.md#applications).",
	},
	{
		commands: []string{"host-database-files", "qemu-database-files"},
		enters:   bothHomes,
		does:     "They open no file. They print the path, size and time of files that are named like databases in a container's homes, and of `.pxarexclude` files.",
	},
	{
		commands: []string{"lxc-file-types"},
		enters:   []string{"/root"},
		does:     "It opens no file. It prints the names of the directories and special files in `/root` and `/root/.config`.",
	},
	{
		commands: []string{"lxc-data-paths", "qemu-data-paths", "host-data-paths"},
		enters:   bothHomes,
		does: "They open no file there. They print the type, mode, owner and times of each home, of the volumes of a user's Docker, of " +
			"[the given paths and a few near them](../../SECURITY.md#applications), and the targets of such symlinks.",
	},
	{
		commands: []string{"lxc-proxy-files"},
		enters:   []string{"/root"},
		does:     "It opens no file. It prints the metadata of `/root/.config/caddy/autosave.json` and of the directories that lead to it.",
	},
	{
		commands: []string{"lxc-changed-files", "qemu-changed-files", "host-changed-files", "qemu-checkup", "qemu-busybox-changes"},
		enters:   bothHomes,
		does: "They open no file. They print the path, owner, mode and times of Compose files, and of configuration files that changed " +
			"in the last week, outside hidden directories.",
	},
	{
		commands: []string{"lxc-foreign-directories"},
		enters:   bothHomes,
		does:     "It opens no file. It prints the path, owner and mode of directories that belong to a user of the node.",
	},
	{
		commands: []string{"host-mount-owners", "qemu-mount-owners"},
		enters:   bothHomes,
		does:     "They open no file. They print the path, owner and mode of the directories and configuration files directly in `/root` and `/home/USER`.",
	},
	{
		commands: []string{"host-trees", "qemu-trees", "qemu-busybox-trees"},
		enters:   bothHomes,
		does:     "They open no file. They print what the searches for changed files and for the owners of mounts do.",
	},
	{
		commands: []string{"host-directories", "lxc-directories", "qemu-directories"},
		enters:   bothHomes,
		does:     "They open no file. They print the path, owner and mode of `/root` and `/home/USER`, and sizes without names for all that is inside.",
	},
	{
		commands: []string{"root-usage", "root-inodes"},
		enters:   bothHomes,
		does:     "They open no file. They print the paths and sizes of very large files and directories on the node.",
	},
}

func TestDocsHomeReads(t *testing.T) {
	table := "| Commands | Directories | What they do there |\n|---|---|---|\n"
	for _, r := range homeReads {
		table += fmt.Sprintf("| %s | %s | %s |\n", codeList("and", r.commands...), codeList("and", r.enters...), r.does)
	}
	keepCurrent(t, "../docs/reference/exposure.md", "home-reads", table)
}

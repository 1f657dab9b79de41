package allowlist

// Patterns for recent changes. Like allowlist.go, this file is data only.

// searchRoot is the root directory of a host, or of a container as its node sees it.
const searchRoot = `(/proc/[0-9]+/root)?/`

// plainName admits no line break, so a file's name cannot forge a line of the output.
const plainName = `[^/[:cntrl:]]+`

// unsearchedPattern matches the cluster filesystem, and trees that are large or only churn.
const unsearchedPattern = searchRoot + `(etc/(pve|\.git|alternatives|ssl/certs|selinux/[a-z]+)` +
	`|.*/(node_modules|site-packages|venv|vendor|overlay2|cache|logs?))`

// composeDirectory matches the usual places of Compose projects, without hidden directories.
const composeDirectory = `(opt|srv|home|root|mnt|data|docker|compose|stacks|apps?)` +
	`(/[^./[:cntrl:]][^/[:cntrl:]]*){0,4}`

// landmarkPattern matches files that are listed at any age, to show where the search went.
const landmarkPattern = searchRoot + `(etc/passwd|` +
	composeDirectory + `/(docker-)?compose\.ya?ml)?`

// timeZonePattern matches the symlink whose target names the zone of the times in dpkg's log.
const timeZonePattern = searchRoot + `etc/localtime`

// changedFilePattern matches what is listed if it changed: everything in /etc, configuration
// beside Compose files, and the databases of apk and RPM.
const changedFilePattern = searchRoot + `(etc(/` + plainName + `)+|` +
	composeDirectory + `/(\.env|Caddyfile|Dockerfile|(config|settings)\.(json|xml|php)|` +
	plainName + `\.(ya?ml|env|conf|cfg|cnf|toml|ini))` +
	`|(usr/)?lib/apk/db/installed|(var/lib|usr/lib/sysimage)/rpm/rpmdb\.sqlite)`

// searchedDirectoryPattern matches the directories that lead to those files.
const searchedDirectoryPattern = searchRoot + `(etc(/` + plainName + `)*|` + composeDirectory +
	`|usr|(usr/)?lib(/apk(/db)?)?|var(/lib(/rpm)?)?|usr/lib/sysimage(/rpm)?)?`

// changedFileFormat prints the change time and its zone, the modification time, the type, the
// mode, the owner and the path.
const changedFileFormat = `%Cs %Cz %Ts %y %m %U %u /%P\n`

const timeZoneFormat = `zone %l\n`

// linkPlaces matches where a symlink can be on the way to a mount point.
const linkPlaces = searchRoot + `([^./[:cntrl:]][^/[:cntrl:]]*` +
	`|(opt|srv|home|root|mnt|data|docker|compose|stacks|apps?|var)(/[^./[:cntrl:]][^/[:cntrl:]]*){1,3})`

const linkFormat = `link /%P\t%l\n`

// packageChangePattern matches a line of dpkg's log: time, action, package and two versions.
const packageChangePattern = packageLogPattern + `[a-z0-9.+:-]+( [A-Za-z0-9.+:~<>-]+){2}$`

// configFilePattern matches the files of Proxmox VE that decide how a guest runs and is reached.
const configFilePattern = `/etc/(network/interfaces|pve/(sdn/\.running-config` +
	`|firewall/(cluster|[0-9]+)\.fw|nodes/[A-Za-z0-9.-]+/(lxc|qemu-server)/[0-9]+\.conf))`

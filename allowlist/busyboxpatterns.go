package allowlist

// Patterns for BusyBox. Like allowlist.go, this file is data only. Those whose names end in Paths
// are for find, which knows only basic regular expressions there.

// statusBesideNet is /proc/PID/status, when find is at /proc/PID/net.
const statusBesideNet = "{}/../status"

// dockerStartedPaths adds OpenRC's record to systemd's. OpenRC starts nothing on demand.
const dockerStartedPaths = dockerIsActive + `\|/var/run/openrc/started/docker`

const (
	openRCStatePaths = `/var/run/openrc/\(softlevel\|stopping\|daemons/` + openRCName + `/001\|` +
		`options/` + openRCName + `/start_count\)\|` +
		`\(/etc/init\.d/\|/etc/runlevels/\(boot\|default\)/\|/sys/fs/cgroup/openrc\.\|` +
		`/var/run/openrc/\(started\|starting\|inactive\|failed\|scheduled/` + openRCName + `\)/\)` + openRCName

	surveyedDirectoryPaths = `/proc\|/proc/[0-9]*\|/proc/[0-9]*/\(fdinfo\|net\)\|` +
		`/sys/fs/cgroup\|/etc/init\.d\|/etc/runlevels.*\|/var/run/openrc.*`

	processFilePaths = `/proc/[0-9]*/\(stat\|cgroup\|comm\|fdinfo/[0-9]*\|net/\(tcp\|tcp6\|udp\|udp6\)\)`

	processFilesPattern = processesPattern + `|^dockerd$|` + socketTablesPattern
)

// The counterparts of changepatterns.go.
const (
	unsearchedPaths = `/etc/\(\.git\|ssl/certs\)\|` +
		`.*/\(node_modules\|site-packages\|venv\|vendor\|overlay2\|cache\|log\|logs\)`

	composePaths = `/\(opt\|srv\|home\|root\|mnt\|data\|docker\|compose\|stacks\|app\|apps\)\(/[^./][^/]*\)*`

	landmarkPaths = `/\|/etc/passwd\|` + composePaths + `/\(docker-compose\|compose\)\.\(yml\|yaml\)`

	changedFilePaths = `/etc/.*\|/lib/apk/db/installed\|/usr/lib/apk/db/installed\|` +
		composePaths + `/\(Caddyfile\|Dockerfile\|\(config\|settings\)\.\(json\|xml\|php\)\|` +
		`[^/]*\.\(yml\|yaml\|env\|conf\|cfg\|cnf\|toml\|ini\)\)`

	searchedPaths = `/\|/etc\|/usr\|\(/lib\|/usr/lib\)\(/apk\|/apk/db\)*\|` + composePaths + `\|` + changedFilePaths
)

// The counterparts of the files in routepatterns.go.
const (
	processRootPaths = `.*/proc/[0-9]*/root/`

	nginxDirectoryPaths = `\(etc\|data\|config\|usr/local\|usr/local/openresty\)/nginx\(/\(conf\|conf\.d\|` +
		`http\.d\|sites\|default\.d\|vhosts\|custom\|include\|includes\|snippets\|proxy_host\|site-confs\|` +
		`proxy-confs\|sites-enabled\|sites-available\)\)*`
	nginxPaths = processRootPaths + `\(` + nginxDirectoryPaths + `/[^/:]*\.conf\|` +
		`etc/nginx/sites-\(enabled\|available\)/[^/:]*\)`

	caddyPaths = processRootPaths + `\(config\|root/\.config\|var/lib/caddy/\.config\)/caddy/autosave\.json`

	traefikDirectoryPaths = `\(etc/traefik\|traefik\|data\|conf\|conf\.d\|config\|configs\|configuration\|` +
		`configurations\|dynamic\|rules\)`
	traefikParentPaths = processRootPaths + `\(` + traefikDirectoryPaths + `/\)*`
	traefikYAMLPaths   = traefikParentPaths + `[^/:]*\.\(yml\|yaml\)`

	containerRecordPaths = processRootPaths + `var/lib/docker/containers/[0-9a-f]*/config\.v2\.json`

	proxyEntryPaths = processRootPaths + `\|` + processRootPaths + `\(etc\|usr\|usr/local\|usr/local/openresty\|` +
		`var\|var/lib\|var/lib/docker\|var/lib/docker/containers\|var/lib/docker/containers/[0-9a-f]*\|` +
		`config/caddy\|\(root\|var/lib/caddy\)\(/\.config\|/\.config/caddy\)*\|` + nginxDirectoryPaths + `\)\|` +
		traefikParentPaths + `\(` + traefikDirectoryPaths + `\|[^/:]*\.\(yml\|yaml\|toml\)\|` +
		`\(etc/traefik\|dynamic\|rules\|conf\.d\)/[A-Za-z0-9_-]*\)\|` +
		nginxPaths + `\|` + caddyPaths + `\|` + containerRecordPaths
)

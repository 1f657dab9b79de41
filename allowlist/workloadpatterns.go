package allowlist

// Patterns of commands_workloads.go. Like allowlist.go, this file is data only.

// Paths, in the basic syntax that the find of GNU and of BusyBox share.
const (
	entryName = `[A-Za-z0-9_][A-Za-z0-9_@:.+-]*`

	// A line of a system crontab names a user before its command.
	systemCrontabs = `/etc/\(crontab\|cron\.d/` + entryName + `\)`
	userCrontabs   = `/\(etc/crontabs\|var/spool/cron\(/crontabs\|/tabs\)*\)/` + entryName

	periodicDirectories = `cron\.[a-z]*ly\|periodic/` + entryName

	// startedEntries matches what cron and OpenRC start, and the sign that systemd runs.
	startedEntries = `/\(etc/\(` + periodicDirectories + `\|cron\.d\|init\.d\|runlevels/[a-z]*\)/` +
		entryName + `\|var/run/\(openrc/\(started\|failed\)/` + entryName + `\|systemd/system\)\)`
	unitFiles = `/\(etc\|usr/lib\)/systemd/system/` + entryName + `\.\(service\|timer\)`

	// usageFiles has the names of cgroup v2, and then those of v1.
	usageFiles = `/\(proc/[0-9]*/\(status\|cgroup\)\|sys/fs/cgroup/.*/` +
		`\(memory\.\(current\|max\|stat\)\|cpu\.max` +
		`\|memory\.\(usage\|limit\)_in_bytes\|cpu\.cfs_\(quota\|period\)_us\)\)`

	// workloadDirectories matches the directories that lead to all of those.
	workloadDirectories = `/\(proc\(/[0-9]*\)*\|sys/fs/cgroup.*` +
		`\|etc\(/\(` + periodicDirectories + `\|periodic\|cron\.d\|crontabs\|init\.d\)\)*` +
		`\|etc/runlevels\(/[a-z]*\)*\|\(etc\|usr/lib\)/systemd\(/system\)*` +
		`\|var/run/openrc\(/started\|/failed\)*\|var\(/spool\(/cron\(/crontabs\|/tabs\)*\)*\)*\)`
)

// cpuCounterPattern matches the uptime, and the CPU time of a cgroup in v2 and v1.
const cpuCounterPattern = `^[0-9]+\.[0-9]{2} |^(usage_usec|user|system) [0-9]+$`

// usagePattern matches numbers and limits of a cgroup, and the cgroup, user and memory of a process.
const usagePattern = `^(max|-?[0-9]+)( [0-9]+)?$|^(total_)?inactive_file [0-9]+$` +
	`|^[0-9]+:(name=systemd|name=openrc)?:/.*|^(Uid|VmRSS):([[:blank:]]+[0-9]+){1,2}`

// accountPattern matches the name and ID of a user, unless a password stands between them. It also
// matches mounts at which the search for crontabs stops.
const accountPattern = `^[A-Za-z0-9_.-]{1,32}:[x*!]?:[0-9]+:| /var/spool(/cron(/crontabs|/tabs)?)? `

// A cron pattern ends with the first word of the command, and before it unless that word is a plain
// path. A variable, a comment and a quoted word therefore never match. The btime of /proc/stat
// always does, because the find of BusyBox starts no further program after one has failed.
const (
	cronNumbers = `[0-9*,/~-]+[[:blank:]]+`
	cronNames   = `([0-9*,/~-]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec` +
		`|(sun|mon|tue|wed|thu|fri|sat)((s|nes|rs|ur)?day)?)+[[:blank:]]+`
	cronSchedule = `^btime [0-9]+$|^[[:blank:]]*((` + cronNumbers + `){3}(` + cronNames + `){2}` +
		`|@(reboot|yearly|annually|monthly|weekly|daily|midnight|hourly)[[:blank:]]+)`
	cronProgram = `[a-z0-9_./~+-]+([[:blank:];>]|$)`

	userCronPattern = cronSchedule + `(` + cronProgram + `)?`

	// If a line lacks its user, the second word is an argument. So that word must be an absolute
	// path, unless the first is certainly a user.
	systemCronPattern = cronSchedule + `((root|www-data)[[:blank:]]+` + cronProgram +
		`|[a-z0-9_-]+[[:blank:]]+(/` + cronProgram + `)?)?`
)

// workloadProperties has no description, command line, environment or credential.
const workloadProperties = "--property=Id,ActiveState,SubState,UnitFileState,User,Result," +
	"WantedBy,RequiredBy,TriggeredBy,Unit,TimersCalendar,TimersMonotonic,LastTriggerUSec," +
	"NextElapseUSecRealtime,NextElapseUSecMonotonic,StateChangeTimestamp," +
	"StateChangeTimestampMonotonic"

// The templates of docker system df leave out labels, commands and the records of the build cache,
// whose descriptions quote a Dockerfile.
const (
	diskTotalsTemplate = `{"total":{{json .Type}},"count":{{json .TotalCount}},` +
		`"active":{{json .Active}},"size":{{json .Size}},"unused":{{json .Reclaimable}}}`

	diskItemsTemplate = `{"images":[{{range $n, $i := .Images}}{{if $n}},{{end}}` +
		`{"id":{{json $i.ID}},"name":{{json $i.Repository}},"tag":{{json $i.Tag}},` +
		`"size":{{json $i.Size}},"users":{{json $i.Containers}}}{{end}}],` +
		`"containers":[{{range $n, $c := .Containers}}{{if $n}},{{end}}` +
		`{"id":{{json $c.ID}},"name":{{json $c.Names}},"size":{{json $c.Size}},` +
		`"state":{{json $c.State}}}{{end}}],` +
		`"volumes":[{{range $n, $v := .Volumes}}{{if $n}},{{end}}` +
		`{"name":{{json $v.Name}},"size":{{json $v.Size}},"users":{{json $v.Links}}}{{end}}]}`
)

// mountPlaces matches where images usually expect a mount, and where its source usually is.
const mountPlaces = searchRoot + `(` + plainName + `(/` + plainName + `)?` +
	`|(etc|app|var/(lib|log|opt|run|www)|usr/src|usr/local/etc|usr/share/(nginx|caddy))` +
	`(/` + plainName + `){0,2}|(opt|srv|docker|stacks)(/` + plainName + `){1,3}` +
	`|home/` + plainName + `/` + plainName + `|var/lib/docker/volumes/` + plainName + `(/_data)?)?`

// MountedFiles matches the names of files that are commonly mounted by themselves.
const MountedFiles = `.*(/Caddyfile|/localtime|/timezone` +
	`|\.(ya?ml|json|toml|conf|cfg|cnf|ini|env|xml|db|sqlite3?|pem|crt|key|sock))`

// mountFormat prints the type, mode, owner, group and path.
const mountFormat = `%y %m %U %G %p\n`

package allowlist

// vzdumpExtrasPattern selects what vzdumpPattern and the cluster configuration lack. Of a
// hook script it sends only the key. Mail addresses and notes templates never match.
const vzdumpExtrasPattern = vzdumpConfExtras + `|` + vzdumpJobExtras + `|` + vzdumpCronJob + `|` + vzdumpCronOption

const (
	vzdumpConfExtras = `^\s+(storage|mode|prune-backups|maxfiles|exclude-path|stdexcludes|remove):.*` +
		`|^\s*dumpdir:.*|^\s*script(?=[:\s])`
	vzdumpJobExtras  = `^vzdump: \S+|^\s+stdexcludes [a-z01]+$`
	vzdumpCronJob    = `^\d+\s+\d+\s+\*\s+\*\s+\S+\s+root\s+(/\S+/)?#?vzdump( +\d+\b)*`
	vzdumpCronOption = `^\s*(#|comment\s|notes-template[:\s]).*(*SKIP)(*FAIL)| --script\b` +
		`| --(all|vmid|exclude|pool|node|storage|dumpdir|mode|remove|maxfiles|prune-backups` +
		`|stdexcludes|exclude-path)(?![\w-])([ =]('[^']*'|[^\s'-]\S*))?`
)

// backupLogDetailsPattern matches fixed phrases only, so no file name leaves the node.
const backupLogDetailsPattern = backupLogPhrases + `|` + taskPhrasesInBackups

// taskPhrasesInBackups are the phrases of taskFailures that contain no name and can also end a
// backup, which mounts a container's volumes or starts a stopped VM. Network errors are absent:
// a hook script or a notification can print them without harm.
const taskPhrasesInBackups = `[ug]id range \[[0-9-]+\) -> \[[0-9-]+\) not allowed|invalid map entry '[ug 0-9]+'` +
	`|hugepage allocation failed|cannot set up guest memory|timeout waiting on systemd` +
	`|KVM virtualisation configured, but not available|failed to initialize kvm|Could not access KVM kernel module` +
	`|Host doesn't support requested features|phys-bits too low` +
	`|group [0-9]+ is not viable|error getting device from group [0-9]+|failed to open /dev/vfio/[0-9]+` +
	`|Failed to set (iommu for container|group container)|(PCI|USB) device mapping not found` +
	`|Failed to get (shared )?"(write|resize|consistent read)" lock|(does|may) not support O_DIRECT` +
	`|Image is corrupt|Image is not in qcow2 format|Could not read (qcow2 header|L1 table)` +
	`|Manual repair required|Multiple VGs found with the same name|PVs appear on duplicate devices` +
	`|encryption key not loaded|failed to set ?up loop device|cannot find an unused loop device` +
	`|Too many open files|no quorum`

const backupLogPhrases = `INFO: status = stopped$|(\.tmp: )?Cannot open: Permission denied` +
	`|No space left on device|Disk quota exceeded|Read-only file system|Input/output error` +
	`|Stale file handle|backup owner check failed|set_acl: sys_acl_set_file|dataset already exists` +
	`|[Ii]nsufficient free space|Cannot create new thin volume|: out of space|File too large` +
	`|pool I/O is currently suspended|wrong fs type|can't read superblock|Too many links` +
	`|Transport endpoint is not connected|exceeded allowed number of file entries` +
	`|another backup is already running|permission check failed|tcp connect error` +
	`|HTTP/2\.0 connection failed|error pruning backups` +
	`|Cannot allocate memory|Structure needs cleaning|Bad message|Host is down` +
	`|timestamp is older than last backup|namespace not found|missing permissions|(offline|read-only) maintenance mode` +
	`|fingerprint was not confirmed|certificate verify failed|unable to open chunk store|inserting chunk on store` +
	`|no encryption key file found|snapshot name 'vzdump' already used|_vzdump" already exists` +
	`|(backup-start|backup-end|pre-stop|pre-restart|post-restart) (snapshot|suspend|stop) [0-9]+' failed`

// storageFilesPattern matches the dump and images directories, backup archives with their
// .notes and .protected files, and the entries of images/VMID.
const storageFilesPattern = `[[:print:]]*/(dump(/[^/[:cntrl:]]+\.(tgz|tar|vma)[.a-z0-9]*)?` +
	`|images(/[0-9]+(/[^/[:cntrl:]]+)?)?)`

// storageFilesFormat prints type, size, modification time, its UTC offset, and the path.
const storageFilesFormat = `%y %s %Ts %Tz %p\n`

// pbsConfigPattern lists the keys that may leave a backup server. Comments and maintenance
// messages are free text and do not match, nor do the bucket and client of an S3 backend.
const pbsConfigPattern = `^[a-z-]+: *\S+` +
	`|^\s+(path|gc-schedule|prune-schedule|verify-new|store|ns|max-depth|schedule|disable` +
	`|keep-[a-z]+|remote|remote-store|sync-direction|remove-vanished|run-on-mount)\s.*` +
	`|^\s+(backing-device|backend|maintenance-mode)(?=\s)` +
	`(\s+(type=)?(s3-refresh|s3|filesystem|read-only|offline|delete|unmount)\b)?` +
	`|,type=(s3-refresh|s3|filesystem|read-only|offline|delete|unmount)\b`

// pbsJobsPattern splits a job's state file into its keys, numbers, task ID without the user,
// and the error message as filtered for Proxmox VE tasks. From the list of active tasks it
// takes the IDs of those that have not ended. Any other content yields one character.
const pbsJobsPattern = `"(created|started|finished|OK|Warning|Error|Unknown)"(?=: ?\{)` +
	`|"(time|endtime|updated|count)": ?[0-9]+` +
	`|"upid": ?"\K` + pbsTaskID + `|^` + pbsTaskID + `(?=\S*$)` +
	`|"message": ?"(` + noSecret + errorWord + `)?[:,.)]*` + errorWords + `?` +
	`|^(?!UPID:).`

const pbsTaskID = `UPID:[\w.-]+(:[0-9A-F]+){4}:`

// pbsChunksPattern matches the count of corrupt chunks in .gc-status.
const pbsChunksPattern = `"still-bad": ?[0-9]+`

// pbsGCLogPattern matches two counts in the summary of a garbage collection's task log.
const pbsGCLogPattern = `(Leftover bad|On-Disk) chunks: [0-9]+$`

// pbsManifestPattern matches the manifest of a guest's snapshot, which exists once the
// snapshot is complete.
const pbsManifestPattern = `[[:graph:]]*/(vm|ct)/[0-9]+/[0-9T:-]+Z/index\.json\.blob`

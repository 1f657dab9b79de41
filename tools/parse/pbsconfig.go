package parse

import (
	"cmp"
	"errors"
	"path"
	"regexp"
	"strings"
)

// PBSConfig is the configuration of a Proxmox Backup Server.
type PBSConfig struct {
	Datastores []PBSDatastore
	// Jobs includes one garbage collection per datastore, with or without a schedule.
	Jobs []PBSJob
}

// A PBSBackend is where a datastore keeps its chunks. The zero value is a filesystem.
type PBSBackend string

// PBSBackendS3 keeps chunks in a bucket. The datastore's path is only a cache.
const PBSBackendS3 PBSBackend = "s3"

// A PBSMaintenance is a maintenance mode: read-only, offline, delete, unmount or s3-refresh.
// The zero value is normal operation.
type PBSMaintenance string

const (
	PBSReadOnly           PBSMaintenance = "read-only"
	PBSMaintenanceUnknown PBSMaintenance = "unknown"
)

// A PBSDatastore is one section of datastore.cfg.
type PBSDatastore struct {
	Name        string
	Path        string `key:"path"`
	GCSchedule  string `key:"gc-schedule"`
	VerifyNew   bool   `key:"verify-new"`
	Removable   bool   `key:"backing-device"`
	Backend     PBSBackend
	Maintenance PBSMaintenance
	// GCOnUnmount is read separately, by PBSGCOnUnmount.
	GCOnUnmount bool
}

// Directory returns where the datastore is mounted. The path of a removable datastore is
// relative to its device.
func (d PBSDatastore) Directory() string {
	if d.Removable {
		return "/mnt/datastore/" + d.Name
	}
	return path.Clean(d.Path)
}

// A PBSJobKind is a type of scheduled job on a backup server.
type PBSJobKind string

const (
	PBSGarbageCollection PBSJobKind = "gc"
	PBSPrune             PBSJobKind = "prune"
	PBSVerify            PBSJobKind = "verify"
	PBSSync              PBSJobKind = "sync"
)

// A PBSJobID identifies a job. The ID of a garbage collection is its datastore's name.
type PBSJobID struct {
	Kind PBSJobKind
	ID   string
}

// A PBSJob is one configured job.
type PBSJob struct {
	PBSJobID
	Store          string `key:"store"`
	Namespace      string `key:"ns"`
	MaxDepth       *int64 `key:"max-depth"`
	Schedule       string `key:"schedule"`
	Disabled       bool   `key:"disable"`
	Remote         string `key:"remote"`
	RemoteStore    string `key:"remote-store"`
	Direction      string `key:"sync-direction"`
	RemoveVanished bool   `key:"remove-vanished"`
	RunOnMount     bool   `key:"run-on-mount"`
	// HasRetention is set when a prune job has a keep-* option. Without one it never runs.
	HasRetention bool
}

// PBSMaxDepth is how deeply namespaces can be nested.
const PBSMaxDepth = 7

// Depth returns how many levels below its namespace a job reaches.
func (j PBSJob) Depth() int {
	if j.MaxDepth == nil {
		return PBSMaxDepth
	}
	return int(min(*j.MaxDepth, PBSMaxDepth))
}

// Pulls reports whether the job copies snapshots into its datastore, from a remote or a local one.
func (j PBSJob) Pulls() bool { return j.Kind == PBSSync && j.Direction != "push" }

var (
	pbsConfigLine  = regexp.MustCompile(`^/etc/proxmox-backup/(datastore|prune|verification|sync)\.cfg:(.+)$`)
	pbsJobSections = map[string]PBSJobKind{"prune": PBSPrune, "verification": PBSVerify, "sync": PBSSync}
)

// ParsePBSConfig reads the output of pbs-config:
//
//	/etc/proxmox-backup/datastore.cfg:datastore: main
//	/etc/proxmox-backup/datastore.cfg:	gc-schedule daily
func ParsePBSConfig(out []byte) (PBSConfig, []Note, error) {
	var r pbsConfigReader
	notes, err := checkLines("backup server configuration", "FILE.cfg:SECTION or its KEY VALUE", out, r.line)
	if err != nil {
		return PBSConfig{}, nil, err
	}
	if len(r.Datastores)+len(r.Jobs) > maxStorages {
		return PBSConfig{}, nil, errors.New("backup server configuration: too many datastores and jobs")
	}
	for _, job := range r.Jobs {
		if job.Store == "" {
			notes = append(notes, "expected a store for each job")
		}
	}
	for _, store := range r.Datastores {
		if store.Path == "" && !store.Removable {
			return PBSConfig{}, nil, errors.New("backup server configuration: expected a path for each datastore")
		}
		r.Jobs = append(r.Jobs, PBSJob{PBSJobID: PBSJobID{PBSGarbageCollection, store.Name}, Store: store.Name, Schedule: store.GCSchedule})
	}
	return r.PBSConfig, notes, nil
}

type pbsConfigReader struct {
	PBSConfig
	section string // the type of the current section, which is also the name of its file
	key     string // the key of the previous line
}

func (r *pbsConfigReader) line(line string) bool {
	m := pbsConfigLine.FindStringSubmatch(line)
	if m == nil {
		return false
	}
	file := m[1]
	text := m[2]
	key, value := cutWord(text)
	switch text[0] {
	case ' ', '\t':
		r.key = key
	case ',': // "type" was not the first item of the previous line's property string
		if r.key != "backend" && r.key != "maintenance-mode" {
			return true
		}
		value = text[1:]
	default:
		return r.begin(file, text)
	}
	return r.section == file && r.set(value)
}

func (r *pbsConfigReader) begin(file, header string) bool {
	kind, id, _ := strings.Cut(header, ":")
	id = strings.TrimSpace(id)
	r.section = ""
	switch {
	case kind != file || id == "":
		return false
	case kind == "datastore":
		r.Datastores = append(r.Datastores, PBSDatastore{Name: id})
	default:
		r.Jobs = append(r.Jobs, PBSJob{PBSJobID: PBSJobID{pbsJobSections[kind], id}})
	}
	r.section = kind
	return true
}

func (r *pbsConfigReader) set(value string) bool {
	if r.section != "datastore" {
		job := &r.Jobs[len(r.Jobs)-1]
		job.HasRetention = job.HasRetention || strings.HasPrefix(r.key, "keep-")
		ok, _ := setField(job, r.key, value)
		return ok
	}
	store := &r.Datastores[len(r.Datastores)-1]
	switch kind := strings.TrimPrefix(value, "type="); r.key {
	case "backend":
		store.Backend = PBSBackend(kind)
	case "maintenance-mode":
		store.Maintenance = cmp.Or(PBSMaintenance(kind), PBSMaintenanceUnknown)
	}
	ok, _ := setField(store, r.key, value)
	return ok
}

// PBSGCOnUnmount reads the output of pbs-gc-on-unmount and returns that setting by datastore.
func PBSGCOnUnmount(out []byte) (map[string]bool, []Note, error) {
	enabled := map[string]bool{}
	store := ""
	notes, err := checkLines("datastore settings", "datastore: NAME or gc-on-unmount", out, func(line string) bool {
		if name, ok := strings.CutPrefix(line, "datastore:"); ok {
			store = strings.TrimSpace(name)
			return true
		}
		key, value := cutWord(line)
		var on bool
		ok := key == "gc-on-unmount" && store != "" && setValue(&on, value, "")
		if ok {
			enabled[store] = on
		}
		return ok
	})
	return enabled, notes, err
}

var pbsVersionLine = regexp.MustCompile(`^proxmox-backup-server\t(\S*)\t.(.)`)

// PBSVersion reads the output of pbs-version. It returns "" if the server is not installed.
func PBSVersion(out []byte) (string, []Note, error) {
	version := ""
	notes, err := checkLines("backup server version", "PACKAGE VERSION STATE", out, func(line string) bool {
		m := pbsVersionLine.FindStringSubmatch(line)
		if m != nil && m[2] != "n" && m[2] != "c" { // not installed; only configuration files
			version = m[1]
		}
		return m != nil
	})
	return version, notes, err
}

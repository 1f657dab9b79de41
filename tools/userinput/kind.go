package userinput

// A Kind is the sort of thing that a name stands for, as sentences call it.
type Kind string

// The kinds, in the order in which they win a name that several have.
const (
	KindGuest        Kind = "guest"
	KindNode         Kind = "node"
	KindHost         Kind = "Docker host"
	KindStorage      Kind = "storage"
	KindBackupServer Kind = "backup server"
	KindStack        Kind = "stack"
	KindContainer    Kind = "container"
	KindSite         Kind = "site"
	KindService      Kind = "service"
)

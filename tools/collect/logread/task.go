package logread

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/rawlogs"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Task is a Proxmox VE task, as its UPID describes it.
type Task struct {
	Node, Type string
	Start      time.Time
	// ID is the UPID up to its type. That is unique, and needs no quotes in a shell.
	ID string
}

// IsTask reports whether a subject is meant as a UPID.
func IsTask(subject string) bool { return strings.HasPrefix(strings.ToUpper(subject), "UPID:") }

var upidPrefix = regexp.MustCompile(`^UPID:([A-Za-z0-9-]{1,63}):[0-9A-F]{8}:[0-9A-F]{8,9}:([0-9A-F]{8}):([a-z0-9_-]+)`)

// ParseTask reads a UPID. What follows its type is optional.
func ParseTask(upid string) (Task, error) {
	m := upidPrefix.FindStringSubmatch(upid)
	if m == nil {
		return Task{}, session.Errorf(show.InvalidArgument, "%s is not a UPID", show.Quote(upid)).WithHint("recent_tasks shows the UPID of a task")
	}
	if model.IsConsole(m[3]) {
		return Task{}, session.Errorf(show.Refused, "the log of a console is never read")
	}
	start, _ := strconv.ParseInt(m[2], 16, 64) // the pattern has checked it
	return Task{Node: m[1], Type: m[3], Start: time.Unix(start, 0), ID: m[0]}, nil
}

// ReadTask reads the log of a task from its node.
func ReadTask(s *session.Session, e *session.Entry, task Task) (logtext.Log, error) {
	s = s.Isolated()
	reply, err := rawlogs.Read(s, e, nil, rawlogs.TaskLog, task.ID)
	if err != nil {
		return logtext.Log{}, err
	}
	if len(reply.Stdout) == 0 {
		return logtext.Log{}, session.Errorf(show.NotFound, "%s has no log of this task; it may have been rotated away", task.Node).
			WithHint("recent_tasks lists the tasks")
	}
	read := logtext.Read{Host: task.Node, At: s.Begun, Limit: taskTailBytes, Cut: reply.Cut || reply.Failure != nil}
	isThis := func(t parse.Task) bool { return strings.HasPrefix(t.Name, task.ID+":") }
	if listed := model.Find(inventory.ReadTasks(s, e).Value.Tasks, isThis); listed == nil {
		read.Until = task.Start // it is too old to be running
	} else if listed.End != nil {
		read.Until = time.Unix(*listed.End, 0)
	}
	return logtext.ParseTask(reply.Stdout, task.ID, read), nil
}

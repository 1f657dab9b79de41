package logread

import (
	"regexp"

	"pvelens/tools/collect/rawlogs"
	"pvelens/tools/model"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// serverUPID has one more number than the UPID of a Proxmox VE task.
var serverUPID = regexp.MustCompile(`^UPID:([A-Za-z0-9-]{1,63})(?::[0-9A-F]{8,16}){4}:([a-z][a-z0-9_-]*)`)

// ParseServerTask reads the UPID of a backup server's task, without its start. ok is false for any other text.
func ParseServerTask(upid string) (task Task, ok bool) {
	m := serverUPID.FindStringSubmatch(upid)
	if m == nil {
		return task, false
	}
	return Task{Node: m[1], Type: m[2], ID: m[0]}, true
}

// ReadServerTask reads the log of a task from a backup server.
func ReadServerTask(s *session.Session, e *session.Entry, task Task) (logtext.Log, error) {
	if model.IsConsole(task.Type) {
		return logtext.Log{}, session.Errorf(show.Refused, "the log of a console is never read")
	}
	reply, err := rawlogs.Read(s.Isolated(), e, nil, rawlogs.BackupServerTaskLog, task.ID)
	if err != nil {
		return logtext.Log{}, err
	}
	if len(reply.Stdout) == 0 {
		return logtext.Log{}, session.Errorf(show.NotFound, "%s has no log of this task; it may have been rotated away", e.Name()).
			WithHint("recent_tasks lists the tasks")
	}
	read := logtext.Read{Host: task.Node, At: s.Begun, Limit: taskTailBytes, Cut: reply.Cut || reply.Failure != nil}
	return logtext.ParseTask(reply.Stdout, task.ID, read), nil
}

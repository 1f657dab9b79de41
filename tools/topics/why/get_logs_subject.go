package why

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/logread"
	"pvelens/tools/collect/rawlogs"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/lookup"
)

// subjectLogs is what was read for a subject.
type subjectLogs struct {
	logread.Result
	about  string
	isTask bool
	// selector is the subject that means the whole machine, if only a part of it was asked for.
	selector string
	// exact is a subject that means the same without a search of other machines, or "".
	exact string
	// hosts names, by place, the other machines whose logs mention the subject.
	hosts map[string]string
}

func readSubjectLogs(s *session.Session, text string, request logread.Request) (logs subjectLogs, err error) {
	if task, ok := logread.ParseServerTask(text); ok {
		return readBackupServerTaskLog(s, task)
	}
	if logread.IsTask(text) {
		return readTaskLog(s, text)
	}
	subject, err := resolveSubject(s, text, forLogs)
	// A follower sees a new container up to a minute late, but then gets its earlier lines too.
	if err == nil && !request.Follows && !namesOneService(text, subject.target) && s.StartOver() {
		subject, err = resolveSubject(s, text, forLogs)
	}
	if err != nil {
		return logs, err
	}
	switch {
	case subject.withoutClusterFS, subject.backupServer != nil:
		request.Machine = subject.target.Machine
		logs = subjectLogs{Result: logread.Read(s, request), about: request.Machine.Who}
	case subject.remote != nil:
		logs = readRemoteLogs(s, *subject.remote, request)
	default:
		if err := logread.Allowed(s, subject.target.Machine); err != nil {
			return logs, err
		}
		if t := subject.target; slices.ContainsFunc(t.Services, locate.IsContainer) && len(t.Via) == 0 && t.Machine.Entered && t.Machine.State == services.Running {
			if absence := t.Absence(s, text); absence != nil && absence.Cause != show.CauseOnlyRemembered { // its runtime has its log
				return logs, absence
			}
		}
		logs = readTargetLogs(s, subject.source.Directory, subject.target, request)
		logs.exact = subject.target.Selector()
	}
	notRefused := func(g logread.Gap) bool { return session.AsError(g.Err).Code != show.Refused }
	if !logs.Answered && len(logs.Gaps) > 0 && !slices.ContainsFunc(logs.Gaps, notRefused) {
		return logs, logs.Gaps[0].Err
	}
	return logs, nil
}

// namesOneService reports whether an earlier listing suffices for a target. Reading a container shows
// that it was replaced, but not that a project or machine has another, or that a port or site has moved.
func namesOneService(text string, t locate.Target) bool {
	if len(t.Services) != 1 || t.Project != "" || t.Port.Number != 0 || len(t.Via) > 0 {
		return false
	}
	name := path.Base(text)
	return strings.EqualFold(name, t.Services[0].Name) || name == t.Services[0].Unit
}

func readTargetLogs(s *session.Session, directory *locate.Directory, t locate.Target, request logread.Request) subjectLogs {
	m := t.Machine
	if m.Docker != nil { // where it costs no Perl start
		directory.Enter(m)
	}
	request.Machine, request.Services = m, t.Services
	logs := subjectLogs{Result: logread.Read(s, request), about: m.Who}
	if len(t.Services) > 0 {
		logs.about, logs.selector = t.String(), locate.Target{Machine: m}.Selector()
	}
	if m.Guest == nil || m.State != services.Stopped && m.State != services.Paused {
		return logs
	}
	logs.about = m.Who + ", as its node logged it"
	for i := range logs.Gaps {
		logs.Gaps[i].What = "the guest's own logs"
	}
	node := directory.Machine(model.Subject(m.Cluster, "node", m.Node))
	if node == nil {
		return logs
	}
	request.Mentioning = guestMention(m.VMID)
	logs.addMentions(s, node, request)
	logs.Log = logtext.Merge(logs.Log, lastFailedTaskLog(s, m))
	return logs
}

// guestMention matches how Proxmox VE, systemd, LXC and the kernel refer to a guest.
func guestMention(vmid int) *regexp.Regexp {
	const named = `(?i)(?:\b(?:ct|vm|vmid|lxc|subvol)[ /-]|@)%[1]d\b`
	return regexp.MustCompile(fmt.Sprintf(named+`|[: ]%[1]d:|\b%[1]d\.(?:scope|conf)|\b(?:veth|tap|fwbr)%[1]di\d`, vmid))
}

// lastFailedTaskLog is empty unless the guest's latest task failed. It only adds detail to the
// node's journal, which reports the same obstacles.
func lastFailedTaskLog(s *session.Session, m *locate.Machine) (log logtext.Log) {
	e, err := m.Site.Cluster.At(m.Node)
	if err != nil || rawlogs.CheckAccess(s, e, nil) != nil {
		return log
	}
	last := model.Find(inventory.ReadTasks(s.Isolated(), e).Value.Tasks, func(t parse.Task) bool {
		return model.ValueOr(t.VMID, 0) == m.VMID && !model.IsConsole(t.Type)
	})
	if last == nil || last.Class != parse.TaskFailed {
		return log
	}
	if task, err := logread.ParseTask(last.Name); err == nil {
		log, _ = logread.ReadTask(s, e, task)
	}
	return log
}

// addMentions adds the lines of another machine's journal that the request selects.
func (l *subjectLogs) addMentions(s *session.Session, m *locate.Machine, request logread.Request) {
	request.Machine, request.Services = m, nil
	more := logread.Read(s, request)
	for _, gap := range more.Gaps {
		gap.What += " of " + m.Who
		l.Gaps = append(l.Gaps, gap)
	}
	if l.hosts == nil {
		l.hosts = map[string]string{}
	}
	l.hosts[m.Place] = m.Who
	l.Log, l.Answered, l.Memory = logtext.Merge(l.Log, more.Log), l.Answered || more.Answered, cmp.Or(more.Memory, l.Memory)
}

// readRemoteLogs returns what the clients of a storage or server logged about it. Nodes mount
// storages for their guests, so guests are read only if no node is a client.
func readRemoteLogs(s *session.Session, r remote, request logread.Request) subjectLogs {
	names := []string{show.If(r.address.IsValid(), r.address.String())}
	for _, storage := range r.storages {
		names = append(append(names, storage.ID), storage.Servers()...)
	}
	request.Mentioning = regexp.MustCompile(`(?i)\b(?:` + show.Join("|", show.Each(names, regexp.QuoteMeta)...) + `)\b`)
	clients := show.Only(r.clients, func(m *locate.Machine) bool { return m.Kind == services.Node })
	if len(clients) == 0 {
		clients = r.clients
	}
	logs := subjectLogs{about: r.who + ", as its clients logged it"}
	const mostClients = 8
	for _, m := range clients[:min(len(clients), mostClients)] {
		logs.addMentions(s, m, request)
	}
	if more := len(clients) - mostClients; more > 0 {
		err := session.NotInspectable(r.subject, "there are too many").WithHint("give one of them as the subject")
		logs.Gaps = append(logs.Gaps, logread.Gap{What: "the logs of " + show.Many(more, "more client"), Err: err})
	}
	return logs
}

// readBackupServerTaskLog tries every server, because a UPID has the host name and not the SSH destination.
func readBackupServerTaskLog(s *session.Session, task logread.Task) (logs subjectLogs, err error) {
	logs = subjectLogs{about: "task " + task.Type + " on " + task.Node, isTask: true}
	err = session.Errorf(show.NotFound, "the task ran on a backup server, and the profile has none")
	named := lookup.BackupServerNamed(s, task.Node)
	servers := show.Only(s.BackupServers, func(e *session.Entry) bool { return e != named })
	if named != nil {
		servers = slices.Insert(servers, 0, named)
	}
	for i, e := range servers {
		log, failure := logread.ReadServerTask(s, e, task)
		if failure == nil {
			logs.Log, logs.Answered = log, true
			return logs, nil
		}
		if i == 0 || named == nil && session.AsError(err).Code == show.NotFound {
			err = failure
		}
	}
	return logs, err
}

func readTaskLog(s *session.Session, upid string) (subjectLogs, error) {
	task, err := logread.ParseTask(upid)
	if err != nil {
		return subjectLogs{}, err
	}
	inv, err := collect.ReadInventory(s.Isolated(), 0)
	if err != nil {
		return subjectLogs{}, err
	}
	logs := subjectLogs{about: "task " + task.Type + " on " + task.Node, isTask: true}
	err = session.Errorf(show.NotFound, "the task ran on %s, which is not a node of this profile", task.Node)
	for _, c := range inv.Clusters { // several can have a node of that name
		if !slices.ContainsFunc(c.Nodes(), func(node string) bool { return strings.EqualFold(node, task.Node) }) {
			continue
		}
		var e *session.Entry
		if e, err = c.At(task.Node); err == nil {
			logs.Log, err = logread.ReadTask(s, e, task)
		}
		if logs.Answered = err == nil; logs.Answered {
			break
		}
	}
	return logs, err
}

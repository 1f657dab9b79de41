package workloadread

import (
	"bytes"
	"slices"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/workloads"
	"pvelens/tools/parse/workload"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// The values of the parameter {sample}.
const (
	withCPU    = "proc"
	withoutCPU = "none"
)

func (q Query) snapshot(sample string) (snapshot workload.Snapshot, stderr []byte, err error) {
	out, err := q.run(q.Place, "workloads", sample)
	if err != nil {
		return snapshot, nil, err
	}
	if snapshot, err = workload.Parse(out.Stdout); err != nil {
		return snapshot, nil, session.Wrapf(session.Unread(out.Form.ID, err), "%s", q.Place.Name())
	}
	if snapshot.HasSystemd && len(snapshot.Units) == 0 {
		q.miss(q.errorf(show.HostUnreachable, "systemd did not answer, so its units are not known"))
	}
	if snapshot.Processes[1] == nil {
		q.miss(q.errorf(show.PermissionDenied, "the processes of other users are hidden"))
	}
	return snapshot, out.Stderr, nil
}

func workloadNames(w workloads.Workload) []string {
	if w.IsContainer() || w.Kind == services.Program {
		return []string{w.Name, w.Project}
	}
	return []string{w.Name, w.Name + ".service"}
}

// Usage measures the running services and containers.
func (q Query) Usage(order func(a, b workloads.Workload) int) (r workloads.Report, err error) {
	snapshot, _, err := q.snapshot(withCPU)
	if err != nil {
		return r, err
	}
	var containers []model.Container
	if workloads.HasContainers(snapshot) { // only now, or the query would show as Docker's CPU usage
		containers, err = q.containers()
		q.miss(err)
	}
	r.Omits.Guests = workloads.HasGuests(snapshot) || q.Place.Guest == nil && q.Place.Entry.Role != allowlist.Docker
	running := workloads.Running(snapshot, containers)
	if q.Name == "container/*" {
		running = show.Only(running, workloads.Workload.IsContainer)
		q.Name = ""
	}
	if r.Running, err = selected(q, "running service or container", running, workloadNames); err != nil {
		return r, err
	}
	show.Sort(r.Running, order)
	if slices.ContainsFunc(r.Running, func(w workloads.Workload) bool { return w.MemoryEstimated }) {
		r.Notes = append(r.Notes, "Without a memory cgroup, memory is estimated (~) from processes, which counts shared pages repeatedly.")
	}
	if slices.ContainsFunc(r.Running, func(w workloads.Workload) bool { return w.CPUCores == nil || w.MemoryLimit == "" }) {
		r.Notes = append(r.Notes, "A missing value was not measured: no cgroup reports it.")
	}
	return r, nil
}

// Services lists services with their users and whether they start at boot.
func (q Query) Services() (r workloads.Report, err error) {
	snapshot, _, err := q.snapshot(withoutCPU)
	if err != nil {
		return r, err
	}
	if !snapshot.HasSystemd && !workloads.HasOpenRC(snapshot) {
		return r, q.unsupported("it runs neither systemd nor OpenRC")
	}
	var running, stopped, dormant []workloads.Workload
	for _, w := range workloads.List(snapshot, nil) {
		w.Usage = workloads.Usage{}
		switch {
		case w.IsContainer():
			r.Notes = show.AppendOnce(r.Notes, "Containers are under the topic usage.")
		case w.IsRunning:
			running = append(running, w)
		case w.IsDormant:
			dormant = append(dormant, w)
		default:
			stopped = append(stopped, w)
		}
	}
	if q.Name == "" && !q.Session.Detailed && len(dormant) > 0 {
		r.Notes = append(r.Notes, "Left out: "+show.Many(len(dormant), "service")+" not in use. The detailed result has all.")
		dormant = nil
	}
	if !snapshot.HasSystemd {
		r.Notes = append(r.Notes, "OpenRC also starts what the services of its runlevels need, which is not read. "+
			"A user is known only while the service runs in its own cgroup.")
	}
	r.Services, err = selected(q, "service", slices.Concat(running, stopped, dormant), workloadNames)
	if err != nil && workloads.HasContainers(snapshot) {
		unknown := session.AsError(err)
		return r, unknown.WithHint("containers are under the topic usage; %s", unknown.Hint)
	}
	return r, err
}

// Schedules lists timers and cron jobs.
func (q Query) Schedules() (r workloads.Report, err error) {
	snapshot, stderr, err := q.snapshot(withoutCPU)
	if err != nil {
		return r, err
	}
	if snapshot.SpoolIsMounted {
		q.miss(q.unsupported("the crontabs in /var/spool were not read, because they are on a separate mount"))
	}
	for line := range bytes.Lines(stderr) {
		if bytes.Contains(line, []byte("/cron")) {
			q.miss(q.errorf(show.PermissionDenied, "some crontabs could not be read").WithHint("log in as root, or use the gate"))
		}
	}
	if workloads.CronIsMissing(snapshot) {
		r.Notes = append(r.Notes, "No running cron service was found, so the cron jobs may not run.")
	}
	r.Notes = append(r.Notes, "Schedules are in the machine's time zone. Not shown: arguments, jobs inside containers, and users' own timers.")
	jobs := workloads.Jobs(snapshot)
	if slices.ContainsFunc(jobs, func(j workloads.Job) bool { return j.Kind == workloads.Cron && j.Runs == "" }) {
		r.Notes = append(r.Notes, "A job's program is left out if it cannot be told from an argument or a variable.")
	}
	r.Schedules, err = selected(q, "name or known program among the jobs", jobs, func(j workloads.Job) []string {
		return []string{j.Name, j.Name + "." + string(j.Kind), j.Runs}
	})
	if slices.ContainsFunc(r.Schedules, func(j workloads.Job) bool { return j.DefersTo != "" }) {
		r.Notes = append(r.Notes, "Under systemd, a package's cron job usually does nothing, even if its timer is stopped.")
	}
	unsearched := show.Only(jobs, func(j workloads.Job) bool { return j.HidesProgram() && !slices.Contains(r.Schedules, j) })
	if unsearched == nil {
		return r, err
	}
	slices.Reverse(unsearched) // the crontabs of users first
	caveat := "the program is unknown for " + show.Few(show.Each(unsearched, func(j workloads.Job) string { return show.ID(j.Name) }))
	if err != nil {
		unknown := session.AsError(err)
		return r, unknown.WithHint("%s; %s", caveat, unknown.Hint)
	}
	r.Notes = append(r.Notes, "Other jobs may match: "+caveat+".")
	return r, nil
}

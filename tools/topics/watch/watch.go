package watch

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/gates"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/routine"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/history"
	"pvelens/tools/history/sitealert"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/places"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

type watchIn struct {
	toolkit.Common
	Deep bool `json:"deep,omitempty" help:"also run the slow checks"`
}

var watchPolicy = toolkit.Policy[watchIn, *history.Look]{
	Deep:  toolkit.Always[watchIn], // nobody waits for it, and an incomplete scan resolves no alert
	Whole: true,                    // it is compared with the next scan
}

// watchName is the name of WatchTool.
const watchName = "watch"

// WatchTool is the audit as it is written down: the findings, and facts that a later look
// can be held against.
var WatchTool = toolkit.Define(watchName, "Scan and report what changed since the last scan",
	"Runs all checks, saves the result, and reports the findings that are new, worse, improved or resolved since the last run.",
	watchPolicy,
	watchScan)

func watchScan(s *session.Session, in watchIn) (*history.Look, error) {
	run, err := runChecksForAlerts(s, in.Deep)
	if err != nil {
		return nil, err
	}
	look, _ := run.look(s)
	return look, nil
}

// A checkRun is a scan, with what its alerts need to know about it.
type checkRun struct {
	*scan.Result
	values *measurements
	hosts  destinations
	// upToDate holds, for the code of each refusal, the hosts that have no reason for it.
	upToDate map[string][]string
}

// runChecksForAlerts turns a failure to reach any node into findings.
func runChecksForAlerts(s *session.Session, deep bool) (*checkRun, error) {
	s.Deep = deep
	s.TraceReads()
	j := toolkit.JudgeOf(s)
	values := newMeasurements(j)
	j.Measured = values.add
	result, err := scan.Run(s, j)
	if err != nil {
		if !IsOutage(err) {
			return nil, err
		}
		s.Miss("", err)
		result = &scan.Result{Inv: &inventory.Inventory{}}
	}
	renamePauses(s)
	hosts := destinationsOf(s, result.Inv)
	if len(result.Record.Clusters) == 0 {
		if notice := leftNetwork(s, j, err); notice != nil {
			result.Findings = judge.Findings(notice)
		} else {
			result.Findings = append(result.Findings, outageFindings(s, j, result.Findings)...)
			result.Findings = append(result.Findings, judge.Findings(hosts.probeOthers(s, j)...)...)
		}
		result.Work = routine.Find(s, result.Inv, nil, nil)
		result.Findings = result.Work.Explain(j, result.Findings)
	}
	run := &checkRun{result, values, hosts, map[string][]string{}}
	run.addRefusals(s, j)
	return run, nil
}

// addRefusals makes one finding of each cause, however many hosts and checks it affects.
func (result *checkRun) addRefusals(s *session.Session, j judge.Judge) {
	refusals := s.Refusals()
	for cause, code := range judge.RefusalCodes {
		if refusal := model.Find(refusals, func(r session.Refusal) bool { return r.Cause == cause }); refusal == nil {
			result.upToDate[code] = gates.FindUpToDate(s, cause)
		}
	}
	for _, refusal := range refusals {
		subject := model.HostSubject(refusal.Hosts[0])
		if clusters := result.Inv.Clusters; len(clusters) > 0 {
			subject = model.Subject(result.Inv.Label(clusters[0]), "cluster")
		}
		result.Findings = append(result.Findings, judge.Findings(j.Refused(subject, refusal.Problem, refusal.Hosts))...)
	}
}

// observeRefusals lets only the hosts that have refused end such an alert, and not a scan that has asked them less.
func (result *checkRun) observeRefusals(o *history.Observation) {
	coverage, support := o.Coverage, o.Support
	o.Coverage = func(code, subject string) (bool, []string) {
		if judge.IsRefusal(code) {
			return false, nil
		}
		return coverage(code, subject)
	}
	o.Support = func(code, subject string) history.Support {
		if judge.IsRefusal(code) {
			return history.Support{Present: result.upToDate[code]}
		}
		return support(code, subject)
	}
}

// look ends the session's reading. It also returns what the scan has examined.
func (result *checkRun) look(s *session.Session) (*history.Look, history.Observation) {
	rebuiltAt := baseline.RebuiltAt(s)
	interrupted, shutdowns := result.Work.Interrupted(), result.Work.Shutdowns()
	s.DropCache() // makes room for the facts
	out := &history.Look{Rules: RulesOf(s), Clusters: []history.Cluster{}, Facts: map[string]map[string]string{}, Spaces: []judge.Space{}}
	out.Shutdowns, out.FormerNames = shutdowns, result.Inv.FormerNames()
	if s.Deep && len(result.Record.Clusters) > 0 {
		out.Deep = true
		out.DeepAt = s.Judged.UTC()
	}
	out.BaselineRebuiltAt = rebuiltAt
	names := judge.GuestLabels(result.Guests)
	out.Findings = show.Each(result.Findings, func(f judge.Finding) history.Finding {
		stored := history.Finding{Finding: f, Name: judge.Who(f.Subject, names)}
		if f.Code == history.UnreachableCode {
			stored.Place = result.hosts.places[f.Subject]
		}
		return stored
	})
	for _, c := range result.Clusters {
		out.Clusters = append(out.Clusters, clusterFacts(result.Inv, c, out.Facts))
		out.Spaces = append(out.Spaces, judge.Spaces(c.Storages)...)
	}
	for _, a := range result.Runtimes {
		containerFacts(a, out)
	}
	observed := observationOf(s, result.Record, result.hosts, result.values)
	observed.Interrupted = interrupted
	result.observeRefusals(&observed)
	if plan := result.Plan; plan != nil {
		sites := sitealert.Scanned(plan.Distinct(), plan.Retired(), s.Judged)
		observed.Site = func(url string) sitealert.Circumstances { return sites[url] }
	}
	out.Observe(observed)
	return out, observed
}

// IsOutage reports whether a failure to read any cluster lies with the nodes, and not with the
// profile or the caller.
func IsOutage(err error) bool {
	code := session.AsError(err).Code
	return code != show.Config && code != show.Cancelled
}

// leftNetwork returns a finding if a scan failed because this computer is elsewhere, or nil.
func leftNetwork(s *session.Session, j judge.Judge, scanErr error) *judge.Finding {
	if scanErr == nil || slices.ContainsFunc(s.Nodes, func(e *session.Entry) bool { return !inventory.IsDown(s, e) }) {
		return nil
	}
	if place, isAway := sitecheck.Away(s); isAway {
		return j.LeftNetwork(place)
	}
	return nil
}

// outageFindings reports each node that has no critical finding yet, when no cluster could be read.
func outageFindings(s *session.Session, j judge.Judge, found []judge.Finding) []judge.Finding {
	answering := inventory.NodesWithoutClusterFS(s)
	var findings []*judge.Finding
	for _, e := range s.Nodes {
		subject := model.HostSubject(e.Dest)
		_, answers := answering[e]
		switch {
		case slices.ContainsFunc(found, func(f judge.Finding) bool { return f.Subject == subject && f.Severity == judge.Critical }):
		case answers:
			findings = append(findings, j.ClusterFSDown(subject))
		default:
			findings = append(findings, scan.SilentHost(s, j, e, e.Dest))
		}
	}
	return judge.Findings(findings...)
}

// RulesOf is the same for two looks that judge the same things by the same limits.
func RulesOf(s *session.Session) string {
	p := s.Profile
	text, _ := json.Marshal([]any{s.Env.Version, p.Nodes, p.DockerHosts, p.BackupServers, p.Allow, p.Ignore, p.Thresholds})
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}

// factsSchema must be raised when a subject gains or loses a field.
const factsSchema = "1"

// noteIn makes a function that writes down the facts of one thing of a cluster.
func noteIn(cluster string, into map[string]map[string]string) func(kind, id string, facts map[string]string) map[string]string {
	return func(kind, id string, facts map[string]string) map[string]string {
		facts[history.Schema] = factsSchema
		into[model.Subject(cluster, kind, id)] = facts
		return facts
	}
}

// clusterFacts are the settings of a cluster, its backup jobs, and how its nodes are.
func clusterFacts(inv *inventory.Inventory, c *scan.Cluster, into map[string]map[string]string) history.Cluster {
	note := noteIn(c.Of.Name, into)
	for _, n := range c.Health.Nodes {
		note("node", n.Node, map[string]string{"online": show.YesNo(n.Online), "pve_version": OrUnknown(n.PVEVersion)})
	}
	backups := model.ValueOr(c.Backups.Kept, model.Backups{})
	lacksDefaults := slices.ContainsFunc(backups.Nodes, func(node string) bool { return backups.Sites[node].Defaults == nil })
	for _, job := range c.Backups.Jobs {
		if lacksDefaults || len(backups.Storages) == 0 { // a job can inherit it from either
			job.Retention = OrUnknown(job.Retention)
		}
		job.Cluster, job.Guests, job.Problem, job.IntervalS = "", 0, "", nil // which follow from others
		flatten(note("job", job.Job, map[string]string{}), "", job)
	}
	cluster := SettingsOf(inv, c.Of, into)
	// The search for jobs also prints nothing if it cannot read their files, which all nodes share.
	cluster.CronJobsUnread = !slices.ContainsFunc(backups.Nodes, func(node string) bool {
		settings := backups.Sites[node].Settings
		return len(settings.Jobs)+len(settings.CronJobs) > 0
	})
	return cluster
}

// SettingsOf are what a cluster's files say of its guests and storages.
func SettingsOf(inv *inventory.Inventory, c *inventory.Cluster, into map[string]map[string]string) history.Cluster {
	note := noteIn(c.Name, into)
	configs := model.Index(c.Configs, func(c *parse.GuestConfig) int { return c.VMID })
	// The search for pools and firewalls also prints nothing if it cannot read their files.
	knowsPools := c.Has(inventory.NeedPools) && len(c.Pools)+len(c.Firewalls) > 0
	for _, g := range model.Guests(c.View(inv), false) {
		facts := note("guest", fmt.Sprint(g.VMID), map[string]string{
			"name": g.Name, "type": g.Type, "node": g.Node, "status": g.Status,
			history.Settings: model.Unknown, "pool": show.Either(knowsPools, g.Pool, model.Unknown),
		})
		if g.Type == "qemu" && g.Status == model.Running && c.State.RRD.Guests[g.VMID].Mem == nil {
			facts["status"] = model.Unknown // without a current sample, a paused or failed VM is listed as running
		}
		if config := configs[g.VMID]; config != nil {
			settings := model.RenderSettings(config.Kind, config.Current)
			for _, key := range settings.SetKeys { // whose values stay on the node
				facts[key] = "set"
			}
			settings.SetKeys = nil
			flatten(facts, "", settings)
			facts[history.Settings], facts["tags"], facts["template"] = "known", strings.Join(g.Tags, ", "), show.YesNo(&g.Template)
			if at := config.Current.CreatedAt; at != nil {
				facts["created_at"] = show.At(*at)
			}
		}
	}
	if c.StoragesUnlisted() {
		note("storage", "local", map[string]string{history.Settings: model.Unknown})
	} else if c.Cluster != nil && c.Has(inventory.NeedCluster) {
		for _, st := range c.Cluster.Storages {
			note("storage", show.Clean(st.ID), map[string]string{
				"type": show.Clean(st.Type), "content": strings.Join(model.CleanAll(st.Content), ", "), "nodes": strings.Join(model.CleanAll(st.Nodes), ", "),
				"enabled": show.YesNo(show.Ptr(!st.Disabled)), "path": show.Clean(st.Path), "server": show.Clean(strings.Join(st.Servers(), ", ")),
			})
		}
	}
	whole := c.Has(inventory.NeedConfigs) && c.Has(inventory.NeedCluster) && model.Quorate(c.State) && len(c.Configs) >= len(c.State.Guests)
	return history.Cluster{Name: c.Name, Whole: whole}
}

// containerFacts note the containers of a guest or host that told them.
func containerFacts(a model.RuntimeAnswer, l *history.Look) {
	place := l.Place(a.Place.Subject(""))
	if l.Facts[place] == nil {
		l.Facts[place] = map[string]string{}
	}
	switch status := a.Place.Status; {
	case a.Place.User != "" && a.Place.Reason != "": // which says nothing about the containers of others
		owner := show.Either(a.Place.User == a.Place.UID, places.AnyUser, a.Place.User)
		l.Facts[place][places.ContainersOf(owner)] = history.Unknown
	case l.Facts[place][history.Containers] == history.Unknown: // its other runtime did not answer
	case status == model.PlaceOK:
		l.Facts[place][history.Containers] = fmt.Sprint(len(a.Containers))
	case status == model.PlaceNoDocker:
		l.Facts[place][history.Containers] = "0"
	default:
		l.Facts[place][history.Containers] = history.Unknown
	}
	for _, c := range model.Containers(a) {
		if c.Pod != "" { // only a running one shows its image
			c.Image = model.Unknown
		} else if c.CreatedAt == "" { // it was not inspected, and the list alone names images and states differently
			c.Image, c.State = model.Unknown, model.Unknown
		}
		l.Facts[place+"/container/"+c.Name] = map[string]string{"image": c.Image, "state": c.State, "created_at": OrUnknown(c.CreatedAt), "started_at": OrUnknown(c.StartedAt)}
	}
}

// OrUnknown returns the value of an unknown fact for an empty text.
func OrUnknown(s string) string { return show.Either(s == "", model.Unknown, s) }

// flatten writes what v is as JSON as one text a key: memory_bytes, agent.enabled,
// net0.bridge.
func flatten(into map[string]string, prefix string, v any) {
	text, err := json.Marshal(v)
	if err != nil {
		return
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	var plain any
	if d.Decode(&plain) == nil {
		flattenPlain(into, prefix, plain)
	}
}

func flattenPlain(into map[string]string, prefix string, v any) {
	switch v := v.(type) {
	case map[string]any:
		for k, x := range v {
			flattenPlain(into, show.Join(".", prefix, k), x)
		}
	case []any:
		var words []string
		for _, x := range v {
			if m, ok := x.(map[string]any); ok && m["key"] != nil {
				key := fmt.Sprint(m["key"])
				delete(m, "key")
				flattenPlain(into, key, m)
			} else {
				words = append(words, fmt.Sprint(x))
			}
		}
		if words != nil {
			into[prefix] = strings.Join(words, ", ")
		}
	default:
		into[prefix] = fmt.Sprint(v)
	}
}

// OpenSession starts a session for the monitor, which wants fresh replies.
func OpenSession(ctx context.Context, env *session.Env, profile string) (*session.Session, error) {
	s, err := toolkit.OpenSession(env, ctx, toolkit.Common{Profile: profile})
	if err == nil {
		s.Tool, s.WantsFresh = watchName, true
	}
	return s, err
}

// Scan runs a scan with the limits of a tool.
func Scan(ctx context.Context, env *session.Env, profile string, deep bool, use func(*session.Session, *scan.Result)) (*history.Look, history.Observation, error) {
	var observed history.Observation
	tool := toolkit.Define(watchName, "", "", watchPolicy, func(s *session.Session, in watchIn) (look *history.Look, err error) {
		run, err := runChecksForAlerts(s, in.Deep)
		if err == nil {
			use(s, run.Result)
			look, observed = run.look(s)
		}
		return look, err
	})
	args, _ := json.Marshal(watchIn{toolkit.Common{Profile: profile}, deep}) // it is plain data
	look, err := tool.Call(ctx, env, args)
	if err = cmp.Or(ctx.Err(), err); err != nil { // an interrupted scan must not be saved
		return nil, history.Observation{}, err
	}
	return look.(*history.Look), observed, nil
}

// OccasionOf says on whose behalf why probes.
func OccasionOf(s *session.Session) sitecheck.Occasion {
	if s.Tool == watchName {
		return sitecheck.ForAlert
	}
	return sitecheck.Diagnosis
}

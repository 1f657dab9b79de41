package conclusion

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"pvelens/tools/ask"
	"pvelens/tools/internal/evidence"
	"pvelens/tools/internal/locate"
	"pvelens/tools/internal/logtext"
	"pvelens/tools/internal/probe"
	"pvelens/tools/internal/recent"
	"pvelens/tools/internal/routes"
	"pvelens/tools/internal/services"
	"pvelens/tools/internal/trace"
	"pvelens/tools/internal/uptime"
	"pvelens/tools/judge"
)

func service(name, vmid string) locate.Target {
	m := &locate.Machine{Guest: &ask.Place{}}
	m.Subject, m.Who, m.State, m.Kind = "guest/"+vmid, "CT "+vmid, services.Running, services.LXC
	return locate.Target{Machine: m, Services: []services.Service{{Name: name, Unit: name + ".service"}}}
}

func TestTheSentenceClaimsOnlyWhatIsShown(t *testing.T) {
	wiki, db, proxy := service("wiki", "102"), service("db", "103"), service("nginx", "101")
	returns := func(status int) probe.Result { return probe.Result{Outcome: probe.Answered, Status: status} }
	site := func(front, upstream probe.Result) []*uptime.Site {
		endpoint := func(t locate.Target, r probe.Result) *uptime.Endpoint {
			return &uptime.Endpoint{Host: &services.Host{Subject: t.Machine.Subject, State: services.Running}, Service: t.Services[0], Result: r}
		}
		return []*uptime.Site{{Site: routes.Site{Host: "w.lan", Path: "/"}, Front: endpoint(proxy, front), Upstreams: []*uptime.Endpoint{endpoint(wiki, upstream)}}}
	}
	failed := func(t locate.Target, relation trace.Relation) []trace.Fault {
		return []trace.Fault{{Target: t, Relation: relation, Stage: trace.Service, Role: trace.Symptom, Clause: t.String() + " has failed"}}
	}
	start := evidence.Start{At: time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC), Precision: evidence.Exact}
	removal := func(tie evidence.Tie) evidence.Evidence {
		lead := recent.Lead{Kind: recent.Packages, At: start.At.Add(-2 * time.Minute), Packages: []recent.Package{{Name: "driver", From: "1"}}}
		return evidence.Evidence{Start: start, Changes: []evidence.Change{{Machine: wiki.Machine, Lead: lead, Tie: tie}}}
	}
	logged := func(writer locate.Target, relation trace.Relation) evidence.Evidence {
		return evidence.Evidence{Lines: []evidence.Line{{Writer: writer, Relation: relation, Group: logtext.Group{Severity: logtext.Error}}}}
	}
	fullDisk := evidence.Evidence{Joins: []evidence.Join{{Cause: "its disk is full", Writer: wiki}}}
	resolver := failed(service("dns", "100"), trace.Needed)
	resolver[0].Role, resolver[0].Marginal, resolver[0].AboutDNS = trace.Cause, true, true
	offline := &judge.RootCause{Need: judge.Need{Who: "pve2", Code: "NODE_OFFLINE"}, Findings: []judge.Finding{{Summary: "offline"}}}

	for name, tt := range map[string]struct {
		sites    []*uptime.Site
		breaks   []trace.Fault
		evidence evidence.Evidence
		want     string
		kind     Kind
		others   int
	}{
		"healthy": {sites: site(returns(200), returns(200)), kind: OK, want: "wiki in CT 102 answers; no problem found."},
		"only the site fails": {sites: site(returns(500), returns(500)), kind: Failing,
			want: "w.lan returns 500; the cause is not established."},
		"the application logs an error": {sites: site(returns(500), returns(500)), evidence: logged(wiki, trace.Itself), kind: Failing,
			want: "w.lan returns 500, and wiki in CT 102 logs the quoted error."},
		"only its proxy does": {sites: site(returns(500), returns(500)), evidence: logged(proxy, trace.InFront), kind: Failing,
			want: "w.lan returns 500; the cause is not established."},
		"a change names its machine": {sites: site(returns(500), returns(500)), evidence: removal(evidence.OwnJustBefore), kind: Failing,
			want: "w.lan has been returning 500 since 2026-01-02T12:00:00Z, 2 minutes after package driver was removed in CT 102."},
		"no break explains a loop": {sites: site(probe.Result{Outcome: probe.Looped, Status: 301}, returns(301)), breaks: failed(db, trace.Needed), kind: Failing, others: 1,
			want: "w.lan redirects to itself; the cause is not established."},
		"a dependency explains the site": {sites: site(returns(500), returns(500)), breaks: failed(db, trace.Needed), kind: Failing,
			want: "w.lan returns 500, because db in CT 103 has failed."},
		"the application works without it": {sites: site(returns(502), returns(200)), breaks: failed(db, trace.Needed), kind: Failing, others: 1,
			want: "w.lan returns 502; the cause is not established."},
		"the request stops at the proxy": {sites: site(probe.Result{Outcome: probe.TLSFailed}, returns(500)), breaks: failed(db, trace.Needed), kind: Failing, others: 1,
			want: "w.lan fails the TLS handshake; the cause is not established."},
		"a neighbour has failed": {sites: site(returns(500), returns(500)), breaks: failed(service("job", "102"), trace.Itself), kind: Failing,
			want: "w.lan returns 500, and job in CT 102 has failed; that may or may not be the cause."},
		"nothing points to the resolver": {sites: site(returns(500), returns(500)), breaks: resolver, kind: Failing,
			want: "w.lan returns 500, and dns in CT 100 has failed; that may or may not be the cause."},
		"its own cause comes before the resolver": {sites: site(returns(500), returns(500)), breaks: resolver, evidence: fullDisk, kind: Explained, others: 1,
			want: "w.lan returns 500, because its disk is full."},
		"a backend has failed": {sites: site(returns(502), returns(502)), breaks: failed(service("php", "102"), trace.Itself), kind: Failing,
			want: "w.lan returns 502, because php in CT 102 has failed."},
		"the subject was not seen to fail": {breaks: failed(db, trace.Needed), kind: Failing,
			want: "wiki in CT 102 is running, but db in CT 103, which it needs, has failed."},
		"its own change is no cause": {breaks: failed(wiki, trace.Itself), evidence: removal(evidence.OwnJustBefore), kind: Failing,
			want: "wiki in CT 102 has been failing since 2026-01-02T12:00:00Z, 2 minutes after package driver was removed."},
		"another change is left out": {breaks: failed(wiki, trace.Itself), evidence: removal(evidence.JustBefore), kind: Failing,
			want: "wiki in CT 102 has been failing since 2026-01-02T12:00:00Z; the cause is not established."},
		"a join explains a symptom": {breaks: failed(wiki, trace.Itself), evidence: fullDisk, kind: Explained,
			want: "wiki in CT 102 is failing, because its disk is full."},
		"a summary gets its subject": {breaks: []trace.Fault{{Target: wiki, Relation: trace.Itself, Stage: trace.Node, Clause: "on pve2, offline", Problem: offline}}, kind: Failing,
			want: "wiki in CT 102 is failing, because pve2 is offline."},
	} {
		a, verdict := Draw(Facts{
			Target: wiki, Sites: tt.sites, Outcome: trace.Outcome{Breaks: tt.breaks}, Evidence: tt.evidence, Proven: true,
			Path: []trace.Step{{Stage: trace.Service, State: trace.OK}},
		})
		if a.Sentence != tt.want || a.Kind != tt.kind || len(a.OtherBreaks) != tt.others || (verdict == "ok") != (tt.kind == OK) {
			t.Errorf("%s: %s, %s, %d other breaks\n got %s\nwant %s", name, verdict, a.Kind, len(a.OtherBreaks), a.Sentence, tt.want)
		}
	}
}

func TestAChangeToTheServiceDoesNotExplainItsName(t *testing.T) {
	wiki := service("wiki", "102")
	front := &uptime.Endpoint{Host: &wiki.Machine.Host, Result: probe.Result{Outcome: probe.Answered, Status: 200}}
	resolver := service("dnsmasq", "100").Machine
	resolver.Services = []services.Service{{Ports: []services.Port{{Number: 53, Addresses: []netip.Addr{netip.IPv4Unspecified()}}}}}
	changes := []evidence.Change{{Machine: wiki.Machine, Tie: evidence.OwnJustBefore}, {Machine: resolver, Tie: evidence.JustBefore}}
	a, _ := Draw(Facts{
		Target: wiki, Sites: []*uptime.Site{{Front: front, NameFault: "no longer resolves"}},
		Evidence: evidence.Evidence{Changes: changes[:1], Leads: changes},
	})
	if !strings.Contains(a.Next.Advice, "DNS") {
		t.Errorf("advises %q", a.Next.Advice)
	}
	if len(a.Evidence) != 1 || !strings.Contains(a.Evidence[0].Text, " in CT 100, ") {
		t.Errorf("want only the change to the DNS server in %v", a.Evidence)
	}
}

func TestOnlyAChangeAtTheProxyPrecedesItsRefusal(t *testing.T) {
	wiki, proxy := service("wiki", "102"), service("nginx", "101")
	site := &uptime.Site{
		Front:     &uptime.Endpoint{Host: &proxy.Machine.Host, Closed: true, Result: probe.Result{Outcome: probe.Refused}},
		Upstreams: []*uptime.Endpoint{{Host: &wiki.Machine.Host, Result: probe.Result{Outcome: probe.Answered, Status: 200}}},
	}
	for changed, isNamed := range map[*locate.Machine]bool{wiki.Machine: false, proxy.Machine: true} {
		a, _ := Draw(Facts{
			Target: wiki, Sites: []*uptime.Site{site},
			Evidence: evidence.Evidence{
				Changes: []evidence.Change{{Machine: changed, Tie: evidence.OwnJustBefore}},
				Lines:   []evidence.Line{{Writer: locate.Target{Machine: changed}}},
			},
		})
		if a.Kind != Failing || strings.Contains(a.Sentence, ", after ") != isNamed || len(a.Quotes) > 0 != isNamed {
			t.Errorf("a change and an error in %s: %s: %s %v", changed.Who, a.Kind, a.Sentence, a.Quotes)
		}
	}
}

func TestABusyNodeIsSuspectedOnlyOfSlowness(t *testing.T) {
	wiki := service("wiki", "102")
	suspect := func(code string) trace.Fault {
		return trace.Fault{Target: wiki, Clause: code, OnlySlows: judge.RuleOf(code).Path.OnlySlows}
	}
	suspects := []trace.Fault{suspect("PRESSURE_CPU"), suspect("NODE_CPU_HIGH"), suspect("NODE_NIC_HANG")}
	for result, want := range map[probe.Result]string{
		{Outcome: probe.Answered, Status: 500}: "NODE_NIC_HANG",
		{Outcome: probe.Refused}:               "NODE_NIC_HANG",
		{Outcome: probe.Answered, Status: 504}: "NODE_NIC_HANG PRESSURE_CPU",
		{Outcome: probe.TimedOut}:              "NODE_NIC_HANG PRESSURE_CPU",
	} {
		site := &uptime.Site{Front: &uptime.Endpoint{Host: &wiki.Machine.Host, Result: result}}
		a, _ := Draw(Facts{Target: wiki, Sites: []*uptime.Site{site}, Outcome: trace.Outcome{Suspects: suspects}})
		var got []string
		for _, row := range a.Evidence {
			if row.Label == "maybe" {
				got = append(got, row.Text)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%+v: suspects %q, want %s", result, got, want)
		}
	}
}

func TestADockerHostsFirewallIsUncheckedUntilAProbePasses(t *testing.T) {
	web := service("web", "102")
	web.Machine.Kind = services.DockerHost
	for _, web.Answers = range []bool{false, true} {
		if a, _ := Draw(Facts{Target: web, Proven: true}); strings.Contains(a.Unchecked, "its firewall") == web.Answers {
			t.Errorf("answers %v: unchecked is %q", web.Answers, a.Unchecked)
		}
	}
}

func TestRoutineWorkHidesNoCause(t *testing.T) {
	wiki := service("wiki", "102")
	facts := Facts{Target: wiki, Diagnosis: judge.Diagnosis{InProgress: "CT 102 is starting"}}
	if a, _ := Draw(facts); a.Kind != InProgress {
		t.Errorf("without a cause: %+v", a)
	}
	facts.Evidence.Joins = []evidence.Join{{Cause: "its disk is full", Writer: wiki}}
	if a, _ := Draw(facts); a.Kind != Explained || len(a.Evidence) > 0 {
		t.Errorf("with a cause: %+v", a)
	}
}

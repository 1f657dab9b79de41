package conclusion

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"pvelens/tools/answer/evidence"
	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/recent"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/parse/probe"
	"pvelens/tools/parse/routes"
)

func service(name, vmid string) locate.Target {
	m := &locate.Machine{Guest: &inventory.Place{}}
	m.Subject, m.Who, m.State, m.Kind = "guest/"+vmid, "CT "+vmid, services.Running, services.LXC
	return locate.Target{Machine: m, Services: []services.Service{{Name: name, Unit: name + ".service"}}}
}

func fullDiskOf(t locate.Target) diagnosis.Clues {
	full := diagnosis.Fault{Target: t, Relation: diagnosis.Itself, Role: diagnosis.Cause, Clause: phrase.Whole("its disk is full"), Error: &diagnosis.Line{}, Confirmed: true}
	return diagnosis.Clues{Matches: []diagnosis.Match{{Writer: t, Fault: &full}}}
}

// draw first chooses the outage and the break, as a trace does.
func draw(f Facts, breaks ...diagnosis.Fault) (Answer, string) {
	for _, site := range f.Sites {
		if outages := diagnosis.Outages(site, f.Now); len(outages) > 0 {
			f.Outcome.Outage = &outages[0]
		}
	}
	if i := diagnosis.First(breaks, f.Outcome.Outage); i >= 0 {
		f.Outcome.Break = &breaks[i]
	}
	f.Outcome.OtherBreaks = diagnosis.Independent(breaks, f.Outcome.Break)
	return Draw(f)
}

func TestTheSentenceClaimsOnlyWhatIsShown(t *testing.T) {
	wiki, db, proxy := service("wiki", "102"), service("db", "103"), service("nginx", "101")
	returns := func(status int) probe.Result { return probe.Result{Outcome: probe.Answered, Status: status} }
	site := func(front, upstream probe.Result) []*uptime.Site {
		endpoint := func(t locate.Target, r probe.Result) *uptime.Endpoint {
			return &uptime.Endpoint{Host: &services.Host{Subject: t.Machine.Subject, Who: t.Machine.Who, State: services.Running}, Service: t.Services[0], Result: r}
		}
		return []*uptime.Site{{Site: routes.Site{Host: "w.lan", Path: "/"}, Front: endpoint(proxy, front), Upstreams: []*uptime.Endpoint{endpoint(wiki, upstream)}}}
	}
	failed := func(t locate.Target, relation diagnosis.Relation) []diagnosis.Fault {
		return []diagnosis.Fault{{Target: t, Relation: relation, Stage: impact.Service, Role: diagnosis.Symptom, Clause: t.Name().Does("has failed")}}
	}
	start := diagnosis.Start{At: time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC), Precision: diagnosis.Exact}
	removal := func(tie diagnosis.Tie) diagnosis.Clues {
		lead := recent.Lead{Kind: recent.Packages, At: start.At.Add(-2 * time.Minute), Packages: []recent.Package{{Name: "driver", From: "1"}}}
		return diagnosis.Clues{Start: start, Changes: []diagnosis.Change{{Machine: wiki.Machine, Lead: lead, Tie: tie}}}
	}
	logged := func(writer locate.Target, relation diagnosis.Relation) diagnosis.Clues {
		return diagnosis.Clues{Lines: []diagnosis.Line{{Writer: writer, Relation: relation, GivesReason: true, Group: logtext.Group{Severity: logtext.Error}}}}
	}
	fullDisk := fullDiskOf(wiki)
	resolver := failed(service("dns", "100"), diagnosis.Needed)
	resolver[0].Role, resolver[0].Marginal, resolver[0].AboutDNS = diagnosis.Cause, true, true

	for name, tt := range map[string]struct {
		sites    []*uptime.Site
		breaks   []diagnosis.Fault
		evidence diagnosis.Clues
		want     string
		kind     Kind
		others   int
	}{
		"healthy": {sites: site(returns(200), returns(200)), kind: OK, want: "wiki in CT 102 answers; no problem found."},
		"only the site fails": {sites: site(returns(500), returns(500)), kind: Failing,
			want: "w.lan returns 500; the cause is not established. The request fails in wiki in CT 102."},
		"the application logs an error": {sites: site(returns(500), returns(500)), evidence: logged(wiki, diagnosis.Itself), kind: Failing,
			want: "w.lan returns 500, and wiki in CT 102 logs an error."},
		"only its proxy does": {sites: site(returns(500), returns(500)), evidence: logged(proxy, diagnosis.InFront), kind: Failing,
			want: "w.lan returns 500; the cause is not established. The request fails in wiki in CT 102."},
		"a change names its machine": {sites: site(returns(500), returns(500)), evidence: removal(diagnosis.OwnJustBefore), kind: Failing,
			want: "w.lan has been returning 500 since 2026-01-02T12:00:00Z, 2 minutes after package driver was removed in CT 102. The request fails in wiki in CT 102."},
		"no break explains a loop": {sites: site(probe.Result{Outcome: probe.Looped, Status: 301}, returns(301)), breaks: failed(db, diagnosis.Needed), kind: Failing, others: 1,
			want: "w.lan redirects to itself; the cause is not established. The redirect comes from wiki in CT 102 or its proxy."},
		"a dependency explains the site": {sites: site(returns(500), returns(500)), breaks: failed(db, diagnosis.Needed), kind: Failing,
			want: "w.lan returns 500, because db in CT 103 has failed."},
		"the application works without it": {sites: site(returns(502), returns(200)), breaks: failed(db, diagnosis.Needed), kind: Failing, others: 1,
			want: "w.lan returns 502; the cause is not established. The request fails between its proxy, nginx in CT 101, and wiki in CT 102."},
		"the request stops at the proxy": {sites: site(probe.Result{Outcome: probe.TLSFailed}, returns(500)), breaks: failed(db, diagnosis.Needed), kind: Failing, others: 1,
			want: "w.lan fails the TLS handshake; the cause is not established. The request ends at its proxy, nginx in CT 101."},
		"a neighbour has failed": {sites: site(returns(500), returns(500)), breaks: failed(service("job", "102"), diagnosis.Itself), kind: Failing,
			want: "w.lan returns 500, and job in CT 102 has failed; that may or may not be the cause. The request fails in wiki in CT 102."},
		"nothing points to the resolver": {sites: site(returns(500), returns(500)), breaks: resolver, kind: Failing,
			want: "w.lan returns 500, and dns in CT 100 has failed; that may or may not be the cause. The request fails in wiki in CT 102."},
		"its own cause comes before the resolver": {sites: site(returns(500), returns(500)), breaks: resolver, evidence: fullDisk, kind: Explained, others: 1,
			want: "w.lan returns 500, because its disk is full."},
		"a backend has failed": {sites: site(returns(502), returns(502)), breaks: failed(service("php", "102"), diagnosis.Itself), kind: Failing,
			want: "w.lan returns 502, because php in CT 102 has failed."},
		"the subject was not seen to fail": {breaks: failed(db, diagnosis.Needed), kind: Failing,
			want: "wiki in CT 102 is running, but db in CT 103, which it needs, has failed."},
		"its own change is no cause": {breaks: failed(wiki, diagnosis.Itself), evidence: removal(diagnosis.OwnJustBefore), kind: Failing,
			want: "wiki in CT 102 has been failing since 2026-01-02T12:00:00Z, 2 minutes after package driver was removed."},
		"another change is left out": {breaks: failed(wiki, diagnosis.Itself), evidence: removal(diagnosis.JustBefore), kind: Failing,
			want: "wiki in CT 102 has been failing since 2026-01-02T12:00:00Z; the cause is not established."},
		"an error explains a symptom": {breaks: failed(wiki, diagnosis.Itself), evidence: fullDisk, kind: Explained,
			want: "wiki in CT 102 is failing, because its disk is full."},
	} {
		a, verdict := draw(Facts{
			Target: wiki, Sites: tt.sites, Evidence: evidence.Evidence{Clues: tt.evidence}, Proven: true,
			Path: []trace.Step{{Stage: impact.Service, State: trace.OK}},
		}, tt.breaks...)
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
	changes := []diagnosis.Change{{Machine: wiki.Machine, Tie: diagnosis.OwnJustBefore}, {Machine: resolver, Tie: diagnosis.JustBefore}}
	a, _ := draw(Facts{
		Target: wiki, Sites: []*uptime.Site{{Front: front, NameFault: "no longer resolves"}},
		Evidence: evidence.Evidence{Clues: diagnosis.Clues{Changes: changes[:1]}, Leads: changes},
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
		a, _ := draw(Facts{
			Target: wiki, Sites: []*uptime.Site{site},
			Evidence: evidence.Evidence{Clues: diagnosis.Clues{
				Changes: []diagnosis.Change{{Machine: changed, Tie: diagnosis.OwnJustBefore}},
				Lines:   []diagnosis.Line{{Writer: locate.Target{Machine: changed}}},
			}},
		})
		if a.Kind != Failing || strings.Contains(a.Sentence, ", after ") != isNamed || len(a.Quotes) > 0 != isNamed {
			t.Errorf("a change and an error in %s: %s: %s %v", changed.Who, a.Kind, a.Sentence, a.Quotes)
		}
	}
}

func TestABusyNodeIsSuspectedOnlyOfSlowness(t *testing.T) {
	wiki := service("wiki", "102")
	suspect := func(code string) diagnosis.Fault {
		return diagnosis.Fault{Target: wiki, Relation: diagnosis.Itself, Clause: phrase.Whole(code), OnlySlows: judge.RuleOf(code).Path.OnlySlows}
	}
	suspects := []diagnosis.Fault{suspect("PRESSURE_CPU"), suspect("NODE_CPU_HIGH"), suspect("NODE_NIC_HANG")}
	for result, want := range map[probe.Result]string{
		{Outcome: probe.Answered, Status: 200}:                           "",
		{Outcome: probe.Answered, Status: 200, Elapsed: 3 * time.Second}: "PRESSURE_CPU",
		{Outcome: probe.Answered, Status: 500}:                           "NODE_NIC_HANG",
		{Outcome: probe.Refused}:                                         "NODE_NIC_HANG",
		{Outcome: probe.Answered, Status: 504}:                           "NODE_NIC_HANG PRESSURE_CPU",
		{Outcome: probe.TimedOut}:                                        "NODE_NIC_HANG PRESSURE_CPU",
	} {
		site := &uptime.Site{Front: &uptime.Endpoint{Host: &wiki.Machine.Host, Result: result}}
		a, _ := draw(Facts{Target: wiki, Sites: []*uptime.Site{site}, Outcome: trace.Outcome{Faults: diagnosis.Faults{Suspects: suspects}}})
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
		if a, _ := draw(Facts{Target: web, Proven: true}); strings.Contains(a.Unchecked, "its firewall") == web.Answers {
			t.Errorf("answers %v: unchecked is %q", web.Answers, a.Unchecked)
		}
	}
}

func TestRoutineWorkHidesNoCause(t *testing.T) {
	wiki := service("wiki", "102")
	facts := Facts{Target: wiki, Diagnosis: judge.Diagnosis{InProgress: "CT 102 is starting"}}
	if a, _ := draw(facts); a.Kind != InProgress {
		t.Errorf("without a cause: %+v", a)
	}
	facts.Evidence.Clues = fullDiskOf(wiki)
	if a, _ := draw(facts); a.Kind != Explained || len(a.Evidence) > 0 {
		t.Errorf("with a cause: %+v", a)
	}
}

package recording

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/model/firewall"
	"pvelens/tools/parse"
)

const refusedByGate = "-- pve1/ID.exit --\n126\n-- pve1/ID.err --\npvelens-gate: refused (no-form): no form has these words\n"

func refused(key string) string { return strings.ReplaceAll(refusedByGate, "ID", key) }

func replayed(t *testing.T, entries string, c allowlist.Command) Answer {
	t.Helper()
	opened, err := Open([]byte("-- now --\n2026-11-29T16:00:00Z\n" + entries))
	if err != nil || opened.Notes != nil {
		t.Fatal(err, opened.Notes)
	}
	a, _ := opened.Machines[0].Source.Answer(c)
	return a
}

func TestOlderEntriesAnswerTodaysCommands(t *testing.T) {
	for key, c := range map[string]allowlist.Command{
		"host-docker-errors":                    Command("host-docker-log-errors", strings.Repeat("a", 64)),
		"host-proxy-routes":                     Command("host-proxy-config"),
		"local-notes":                           Command("local-dump-notes"),
		"lxc-compose-mount+101+2+opt+none+none": Command("lxc-compose-files", "101", "2", "/opt"),
		"qemu-compose-mount+102+3+none+mnt+ssd": Command("qemu-compose-files", "102", "3", "/mnt/ssd"),
		"lxc-container-routes+101":              Command("lxc-container-config", "101"),
		"lxc-dhcp-dnsmasq+101":                  Command("lxc-dhcp-records", "101"),
		"lxc-mounts+101":                        Command("lxc-mountinfo", "101"),
		"lxc-system-files":                      Command("lxc-fstab", "4180"),
		"lxc-traefik-routes+101":                Command("lxc-traefik-config", "101"),
		"pbs-chunks+tank":                       Command("pbs-gc-status", "tank"),
		"pbs-jobs":                              Command("pbs-job-results"),
		"qemu-dhcp-records+102":                 must(allowlist.Check(allowlist.PVE, allowlist.ByID("qemu-dhcp-config").Words("102", "700")...)),
		"qemu-proxy-routes+102":                 Command("qemu-proxy-config", "102"),
		"qemu-system-files+102":                 Command("qemu-fstab", "102"),
		"storage-notes+nas":                     Command("storage-dump-notes", "nas"),
		"task-errors":                           Command("task-log-errors"),
	} {
		for beside, want := range map[string]string{
			"":                                       "older\n",
			refused(Key(c)):                          "older\n",
			"-- pve1/" + Key(c) + ".absent --\n":     "older\n",
			"-- pve1/" + Key(c) + ".out --\nnewer\n": "newer\n",
		} {
			if got := replayed(t, "-- pve1/"+key+".out --\nolder\n"+beside, c); string(got.Stdout) != want || got.Exit != 0 {
				t.Errorf("%s beside %q: got %+v, want %q", key, beside, got, want)
			}
		}
	}
}

func TestAnOlderEntryDoesNotHideOneForAllGuests(t *testing.T) {
	const entries = "-- pve1/lxc-mounts+101.out --\nolder\n-- pve1/lxc-mountinfo.out --\nnewer\n"
	if got := replayed(t, entries, Command("lxc-mountinfo", "101")); string(got.Stdout) != "newer\n" {
		t.Errorf("got %+v", got)
	}
}

func TestListOfCertificatesBecomesTheirFiles(t *testing.T) {
	read := func(list string) ([]parse.Certificate, error) {
		certificates, _, err := parse.CertificateFiles(replayed(t, "-- pve1/certificates+pve1.out --\n"+list, Command("certificate-files")).Stdout)
		for i := range certificates {
			certificates[i].DER = nil // it holds only the date
		}
		return certificates, err
	}
	want := []parse.Certificate{
		{File: "pve-root-ca.pem", NotAfter: new(time.Unix(2111329674, 0).UTC())},
		{File: "pve-ssl.pem", NotAfter: new(time.Unix(1859041674, 0).UTC())},
	}
	got, err := read(`[{"filename":"pve-root-ca.pem","notafter":2111329674},{"filename":"pve-ssl.pem","notafter":1859041674}]`)
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
	for _, list := range []string{"[]", `[{"filename"`, `[{"filename":"pve-ssl.pem"}]`} {
		if got, err := read(list); err == nil {
			t.Errorf("%s gives %v", list, got)
		}
	}
}

func TestInboundRulesSayNothingAboutOutboundOnes(t *testing.T) {
	const rules = "/etc/pve/firewall/cluster.fw:[OPTIONS]\n/etc/pve/firewall/cluster.fw:enable: 1\n"
	outbound := func(command string) any {
		config, _, err := firewall.Parse(replayed(t, "-- pve1/"+command+".out --\n"+rules, Command("firewall-config")).Stdout)
		if err != nil {
			t.Fatal(err)
		}
		return firewall.Filter{Config: config}.Outbound()
	}
	if inbound, all := outbound("firewall-rules"), outbound("firewall-config"); reflect.DeepEqual(inbound, all) {
		t.Errorf("both give %v", all)
	}
}

func TestNodeConfigGivesTheFstab(t *testing.T) {
	const config = "-- pve1/node-config.out --\n/etc/hosts:1:127.0.0.1 localhost\n/etc/fstab:2:/mnt/nas nfs\n/etc/fstab:2:noauto\n"
	all, _, err := parse.ReadGuestSystems(replayed(t, config, Command("node-fstab")).Stdout)
	if want := []parse.SystemMount{{Target: "/mnt/nas", Type: "nfs", OnDemand: true}}; err != nil || !reflect.DeepEqual(all.ByInit[""].Fstab, want) {
		t.Errorf("got %+v, %v", all, err)
	}
	if got := replayed(t, "-- pve1/node-config.out --\n/etc/hosts:1:127.0.0.1 localhost\n", Command("node-fstab")); len(got.Stdout) == 0 {
		t.Error("an fstab without entries has no output, although the exit status reports a match")
	}
}

func TestASearchThatTheGateRefusedIsMissing(t *testing.T) {
	if got := replayed(t, refused("qemu-survey+102"), Command("qemu-survey", "102")); !got.NotRecorded {
		t.Errorf("got %+v", got)
	}
}

func TestOlderOptionsGiveTheRulesForVMIDsUnlessOneWasWithheld(t *testing.T) {
	for options, wantLowest := range map[string]int{"keyboard: de": 100, "next-id: lower=500": 500, "next-id: lower=500,unique=": 0} {
		entry := "-- pve1/option-settings.out --\n/etc/pve/datacenter.cfg:" + options + "\n/etc/pve/.members:\"nodename\"\n"
		rules, _, err := parse.ParseVMIDRules(replayed(t, entry, Command("vmid-rules")).Stdout)
		if rules.Range.First != wantLowest || (err != nil) != (wantLowest == 0) {
			t.Errorf("%s: got %+v, %v", options, rules, err)
		}
	}
}

package guests

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/model/facts"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
)

// inspected returns all rows of a topic, which must be complete.
func inspected(t *testing.T, env *session.Env, subject string, topic facts.Topic) facts.Machine {
	t.Helper()
	r := harness.MustCall[*facts.Result](t, env, "inspect_machine", fmt.Sprintf(`{"subject":%q,"topic":%q,"detail":"detailed"}`, subject, topic))
	if !r.Complete {
		t.Fatalf("%s of %s: %v", topic, subject, r.Problems)
	}
	return r.Machines[0]
}

func TestInspectionStartsLittlePerl(t *testing.T) {
	for topic, starts := range map[facts.Topic][3]int{
		facts.NetworkTopic:  {0, 1, 2}, // only the VM itself shows whether it forwards
		facts.FirewallTopic: {0, 1, 2},
		facts.MountsTopic:   {0, 1, 2},
		facts.DatasetsTopic: {0, 0, 0},
		facts.DevicesTopic:  {0, 0, 0},
		facts.PackagesTopic: {0, 1, 1},

		// The search, df, and a VM's mount table. The demo's VM has no df, so its agent is asked next.
		facts.DirectoriesTopic: {0, 2, 4},
	} {
		for i, subject := range []string{"pve1", "jellyfin", "110"} {
			env := collecttest.Replay(t, fixtures.HomelabOnline(), fixtures.Options{})
			inspected(t, env, subject, topic)
			if got := harness.PerlCommands(t, env); len(got) != starts[i] {
				t.Errorf("%s of %s: want %d starts, got %q", topic, subject, starts[i], got)
			}
		}
	}
}

func TestInspectionOfTheDemo(t *testing.T) {
	env := collecttest.Replay(t, fixtures.HomelabOnline(), fixtures.Options{})
	for question, want := range map[string]string{
		`inspect_machine {"node":"pve3","name":"bond"}`:                       `"bond_mode":"active-backup","active_port":"eno1","ports":["eno1","eno2"],"vlans":["1 untagged","2-4094"]`,
		`inspect_machine {"name":"VLAN 20"}`:                                  `"can_tag_any_vlan":true,"guests":["CT 117 (pihole-2)","CT 118 (syncthing)","CT 119 (wireguard)"]},{"bridge":"vmbr0","vlan":20,"guests":["CT 117 (pihole-2)"]}]`,
		`inspect_machine {"subject":"pve1","topic":"firewall","name":"nas"}`:  `Rules that do not mention`,
		`inspect_machine {"topic":"datasets","name":"tank"}`:                  `pve2: no ZFS dataset matches`,
		`inspect_machine {"subject":"jelyfin"}`:                               `did you mean jellyfin?`,
		`inspect_machine {"subject":"pve1"}`:                                  `"vlan_aware":false,"ports":["eno1"]`,
		`inspect_machine {"guest":103,"topic":"datasets"}`:                    `"refquota_bytes":34359738368,"mountpoint":"/rpool/data/subvol-103-disk-0"},{"name":"tank/media"`,
		`inspect_machine {"subject":"pve1","topic":"devices","name":"gpu"}`:   `"guests":["CT 103 (jellyfin) as dev0","CT 112 (frigate) as dev0"]`,
		`inspect_machine {"subject":115,"topic":"packages","name":"openssl"}`: `"complete":false,"in_short":"CT 115 (minecraft): unknown; CT 115 (minecraft) is stopped`,
		`inspect_machine {"subject":"pve1","name":"vmbr9"}`:                   `valid names: eno1, lo, vmbr0`,
		`inspect_machine {"subject":"pve9"}`:                                  `valid names: pve1, pve2, pve3, pihole,`,
		`inspect_machine {"topic":"firewall","name":"admins"}`:                `valid names: iot, nas, no-iot`,

		`list_sites {"name":"forgejo"}`: `"url":"https://git.example.com","state":"unknown","note":"probes are off"`,
		`list_sites {"name":"wiki"}`:    `valid names: cloud.example.com, git.example.com,`,
		`find {"text":"vmbr0"}`:         `{"what":"bridge","name":"vmbr0","where":"pve3","state":"up","why":"VLAN-aware; ports bond0;`,
		`find {"text":"vlan 20"}`:       `"why":"on vmbr0: CT 117 (pihole-2); can join`,
		`find {"text":"10c4:ea60"}`:     `given to VM 102 (homeassistant) as usb0`,
	} {
		tool, args, _ := strings.Cut(question, " ")
		var got []byte
		r, err := harness.Call(t, env, tool, args)
		if err == nil {
			got, err = toolkit.Encode(r)
		}
		if !strings.Contains(fmt.Sprint(string(got), err), want) {
			t.Errorf("%s: got %s, %v\nwant %s", question, got, err, want)
		}
	}
}

func isPartlyRead(m facts.Machine) bool { return m.Unread != "" }

func TestInspectionAdmitsEveryFailedSource(t *testing.T) {
	for scenario, args := range map[string]string{
		"network-sdn-zones-on-ovs":            `{"name":"vlan40"}`,
		"network-untagged-router-is-a-trunk":  `{"name":"vlan30"}`,
		"datasets-directory-storage":          `{"subject":102,"topic":"datasets"}`,
		"devices-mapping-offers-alternatives": `{"topic":"devices","name":"igpu"}`,
		"firewall-group-of-guests-not-found":  `{"topic":"firewall","name":"websites"}`,
	} {
		cluster := scenarios.Cluster(t, scenario)
		env := collecttest.Replay(t, cluster, fixtures.Options{})
		whole := harness.MustCall[*facts.Result](t, env, "inspect_machine", args)
		for command := range harness.CommandCounts(t, env) {
			env := collecttest.Replay(t, cluster, harness.WithFault(harness.TimedOut, "", command))
			answer, err := harness.Call(t, env, "inspect_machine", args)
			if err != nil {
				if session.AsError(err).Code == show.NotFound {
					t.Errorf("%s without %s: %v", scenario, command, err)
				}
			} else if r := answer.(*facts.Result); r.InShort != whole.InShort && (r.Complete || !slices.ContainsFunc(r.Machines, isPartlyRead)) {
				t.Errorf("%s without %s: %s", scenario, command, r.InShort)
			}
		}
	}
}

package recording

import (
	"strings"
	"testing"
)

func TestTheLineAfterAWithheldSecretSurvives(t *testing.T) {
	const vm, realms = "/etc/pve/nodes/pve1/qemu-server/101.conf:", "/etc/pve/domains.cfg:"
	for id, output := range map[string]string{
		"guest-configs":    vm + "cipassword:\n" + vm + "cores: 2\n",
		"guest-settings":   vm + "cipassword:\n" + vm + "tablet: 0\n",
		"service-settings": realms + "\tclient-key \n" + realms + "\tpassword \n" + realms + "\tautocreate 1\n",
	} {
		for _, filter := range []Filter{MaskSecrets{}, new(Recording).Anonymiser("a key")} {
			if got := filter.Output(id, output); got != output {
				t.Errorf("%s, %T:\n%s", id, filter, got)
			}
		}
	}
}

func TestNamesInSettingsAreReplaced(t *testing.T) {
	for id, output := range map[string]string{
		"guest-settings":   "/etc/pve/nodes/pve1/qemu-server/101.conf:ciuser: alice\n",
		"option-settings":  "/etc/pve/nodes/pve1/config:acmedomain0: pve1.alice.org\n",
		"service-settings": "/etc/pve/notifications.cfg:gotify: alice\n/etc/pve/domains.cfg:\tbase_dn dc=alice\n",
		"users":            "1:user:alice@pve:1:0:\n2:token:root@pam!alice:0:1:\n3:acl:1:/pool/alice:@alice:alice:\n",
		"apt-sources":      "/etc/apt/sources.list.d/alice.list:1:@apt.alice.org/\n/etc/apt/sources.list:2: alice main\n",
	} {
		got := new(Recording).Anonymiser("a key").Output(id, output)
		if strings.Contains(got, "alice") || strings.Count(got, ":") != strings.Count(output, ":") {
			t.Errorf("%s:\n%s", id, got)
		}
	}
}

// An edited built-in section that lost its name would appear beside the original.
func TestBuiltInSectionsKeepTheirNames(t *testing.T) {
	const output = "/etc/pve/notifications.cfg:matcher: default-matcher\n/etc/pve/notifications.cfg:sendmail: mail-to-root\n"
	if got := new(Recording).Anonymiser("a key").Output("service-settings", output); got != output {
		t.Errorf("got\n%s", got)
	}
}

func TestAnonymisationKeepsTheRulesForVMIDs(t *testing.T) {
	const output = "next-id: enforce=1,lower=500,unique=yes,upper=600\n100-104\n500\n1000000-123456789\n\"nodename\"\n"
	if got := new(Recording).Anonymiser("a key").Output("vmid-rules", output); got != output {
		t.Errorf("got\n%s", got)
	}
}

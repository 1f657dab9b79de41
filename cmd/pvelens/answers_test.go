package main

import (
	"strings"
	"testing"
)

func TestWhyTellsAMachinesStartFromTheUptimeOfItsSite(t *testing.T) {
	_, out, _ := onDemo(t, "why pve2")
	const changes = "changes node/pve2 --since 20d"
	assertContainsAll(t, unwrapped(out), "started 19 days ago; see `pvelens "+changes+"`", "100% for Proxmox UI on pve2 in 30 days; off for 5 min from")
	_, out, _ = onDemo(t, changes)
	assertContainsAll(t, out, "node booted")

	if _, out, _ = onDemo(t, "why 104"); !strings.Contains(out, "47 days ago\n") { // longer ago than changes reach
		t.Error(out)
	}
	for _, subject := range []string{"photos.example.com", "115"} {
		if _, out, _ := onDemo(t, "why "+subject); strings.Contains(out, "  started  ") {
			t.Errorf("%s is no running machine:\n%s", subject, out)
		}
	}
}

func TestANarrowListOfChangesKeepsEachVerdict(t *testing.T) {
	_, out, _ := onDemo(t, "changes --since 28d")
	assertContainsAll(t, out, "certificate renewal failed", "backup failed", "backup succeeded")
	_, out, _ = onDemo(t, "changes --since 2d -o wide")
	if text := unwrapped(out); strings.Count(text, "validating challenge") != 1 || !strings.Contains(text, "by root@pam, on 2 days in a row") {
		t.Error(out)
	}
}

func TestShowOffersEverydayCommandsThatWork(t *testing.T) {
	for name, want := range map[string]string{"104": "settings guests 104", "immich-server": "compose 104/immich-server"} {
		_, out, _ := onDemo(t, "show "+name)
		assertContainsAll(t, out, "pvelens "+want+" ")
		if code, _, errs := onDemo(t, want); code != exitOK {
			t.Errorf("%s: %s", want, errs)
		}
	}
	_, out, _ := onDemo(t, "show stack/immich")
	assertContainsAll(t, unwrapped(out), "Withheld environments")
}

func TestWhatWasNotSearchedHasOneLayout(t *testing.T) {
	for _, line := range []string{"stacks", "containers", "find jellyfin"} {
		_, out, _ := onDemo(t, line)
		assertContainsAll(t, out, "Not searched  CT 115 (minecraft), VM 116 (windows11): guest stopped\n")
	}
	for _, line := range []string{"stacks immich", "compose immich"} {
		if _, out, _ := onDemo(t, line); strings.Contains(out, "Not searched") {
			t.Errorf("%s names stopped guests:\n%s", line, out)
		}
	}
	_, out, _ := onDemo(t, "stacks immich --profile "+outageName)
	assertContainsAll(t, unwrapped(out), "Not searched node pve3")
}

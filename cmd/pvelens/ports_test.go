package main

import (
	"strings"
	"testing"
)

func TestQuietPortsHaveTheExitStatusesOfAddresses(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		line, out string
		code      int
	}{
		{"media 8080-8099 -q", "8082\n", exitOK},
		{"VM 110 8080 - 8099 --count 2 -q", "8082\n8083\n", exitOK},
		{"--guest media 8082 -q", "8082\n", exitOK},
		{"media 8080 -q", "", exitFailed},
		{"media 8080-8082 --count 2 -q", "8082\n", exitFailed},
		{"media 40000 -q", "", exitFailed},
		{"minecraft -q", "", exitIncomplete},
		{"media 90-80 -q", "", exitUsage},
		{"media -q --json", "", exitUsage},
		{"-q", "", exitUsage},
	} {
		if code, out, errs := onDemo(t, "ports free "+c.line); code != c.code || code != exitUsage && out != c.out || (errs == "") != (code == exitOK) && out == c.out {
			t.Errorf("%s: exit status %d, %q, %q", c.line, code, out, errs)
		}
	}
	if code, out, _ := onDemo(t, "ports free media 8080"); code != exitOK || !strings.Contains(out, "qbittorrent") {
		t.Errorf("a port in use, without -q: exit status %d, %q", code, out)
	}
}

func TestAPortNamesTheRemovedStackThatClaimsIt(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"ports 8081", "ports 8081 --guest media", "ports free media 8081"} {
		_, out, _ := onDemo(t, line)
		assertContainsAll(t, inOneLine(out), "stack freshrss, which was removed")
	}
}

package parse

import (
	"testing"
	"time"
)

func TestAptStateDates(t *testing.T) {
	want := time.Date(2026, 11, 5, 7, 4, 5, 0, time.UTC)
	for _, release := range []string{
		"Suite: a\nDate: Thu, 05 Nov 2026 07:04:05 UTC\nSHA256:\nSHA512:\n",
		"Suite: a\nDate: Thu, 05 Nov 2026  7:04:05 UTC\nSHA256:\n",
		"Date: Thu, 5 Nov 2026 08:04:05 +0100\nSuite: a\nSHA512:\n",
		"Suite: a\nDate: Thu, 05 Nov 2026 07:04:05 GMT\nSHA256:\nDate: Fri, 06 Nov 2026 07:04:05 UTC\nSHA256:\nSuite: a\nSHA256:\n",
	} {
		state, _, err := ReadAptState([]byte(release), nil, 0)
		if err != nil || !state.Published["a"].Equal(want) {
			t.Errorf("%q: got %v, %v", release, state.Published, err)
		}
	}
}

func TestAptPackagesRefusesWhatCouldHideAnUpdate(t *testing.T) {
	const good = "Listing...\na/now 1 all [installed,local]\n\n"
	if packages, _, err := AptPackages([]byte(good)); err != nil || len(packages) != 1 {
		t.Fatalf("got %v, %v", packages, err)
	}
	for _, out := range []string{
		"", "Listing...\n", good + "junk\n", good + "b/stable 2 all [upgradable from: 1]\n",
		good + "b/now 1 all [installed]\nc/now 1 all [installed]\n",
	} {
		if packages, _, err := AptPackages([]byte(out)); err == nil {
			t.Errorf("%q: got %v", out, packages)
		}
	}
}

func FuzzAptOutput(f *testing.F) {
	f.Add([]byte("Listing...\na/stable 2 all [upgradable from: 1]\na/now 1 all [installed]\n"))
	f.Add([]byte("Suite: a\nSHA256:\nPackage: b\nStatus: purge ok config-files\nStatus: hold ok installed\n6.1.0\n"))
	f.Fuzz(func(t *testing.T, out []byte) {
		if state, _, _ := ReadAptState(out, nil, 0); len(state.Kernels) > state.Packages {
			t.Errorf("more kernels than packages: %+v", state)
		}
		if packages, _, err := AptPackages(out); (err == nil) != (len(packages) > 0) {
			t.Errorf("got %v, %v", packages, err)
		}
	})
}

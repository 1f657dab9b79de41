package recording

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestEveryBatchOfProcessesIsKept(t *testing.T) {
	for id, end := range map[string]string{"sockets": "\n", "host-container-sockets": "\n", "lxc-fstab": "\n", "node-access-by-pid": "\x00"} {
		var r Recording
		keep := func(exit int, text string, pids ...string) {
			a := Answer{Exit: exit}
			for _, pid := range pids {
				a.Stdout = append(a.Stdout, "/proc/"+pid+"/"+text+end...)
			}
			r.Keep("pve1", Command(id, pids...), a)
		}
		keep(0, "a", "1")
		keep(0, "b", "11", "12")
		keep(2, "c", "12", "13")
		keep(1, "", "11")
		keep(124, "cut", "14")
		s, err := Open(r.Format("", time.Unix(0, 0), nil, map[string]string{"pve1": "pve1"}, MaskSecrets{}))
		if err != nil {
			t.Fatal(err)
		}
		got, _ := s.Machines[0].Source.Answer(Command(id, "1"))
		want := []string{"", "/proc/1/a", "/proc/11/b", "/proc/12/b", "/proc/13/c"}
		if !slices.Equal(slices.Sorted(strings.SplitSeq(string(got.Stdout), end)), want) || got.Exit != 0 {
			t.Errorf("%s: status %d with\n%s", id, got.Exit, got.Stdout)
		}
	}
}

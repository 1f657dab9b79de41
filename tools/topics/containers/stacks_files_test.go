package containers

import (
	"testing"
	"time"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/stackread"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/stackstate"
)

func TestStacksThatAFilterLeftOutAreToldApart(t *testing.T) {
	in := func(vmid int) (row stackRow) {
		row.Name, row.Where = "shop", model.Where{Guest: vmid, GuestType: "lxc"}
		return row
	}
	list := stackList{uncompared: []stackRow{in(101), in(102)}}
	if got := list.label(in(101)); got != "shop in CT 101" {
		t.Error(got)
	}
}

func TestTheHeadlineCountsDifferences(t *testing.T) {
	const port, newer = model.DiffersByPort, model.DiffersByTime
	for _, c := range []struct {
		kinds []model.DifferenceKind
		want  string
	}{
		{nil, "1 stack: 1 running."},
		{[]model.DifferenceKind{port}, "2 stacks: 2 running. 1 differs from its files."},
		{[]model.DifferenceKind{newer}, "2 stacks: 2 running. 1 has a newer file."},
		{[]model.DifferenceKind{port, newer, port, newer}, "5 stacks: 5 running. 2 differ from their files. 2 have newer files."},
	} {
		var alike stackstate.Stack
		alike.Name, alike.State, alike.Condition = "shop", model.StackRunning, model.ConditionOf(model.StackRunning)
		runtime := stackread.Runtime{DockerPlace: &docker.DockerPlace{}, Stacks: []stackstate.Stack{alike}}
		for _, kind := range c.kinds {
			differing := alike
			differing.Differences = []model.StackDifference{{Kind: kind}}
			runtime.Stacks = append(runtime.Stacks, differing)
		}
		var in stacksIn
		in.Limit = 10
		list := newStackList(judge.Judge{}, in, []stackread.Runtime{runtime}, time.Time{})
		if got := list.Tables()[0].Title; got != c.want {
			t.Errorf("%v: %q, want %q", c.kinds, got, c.want)
		}
	}
}

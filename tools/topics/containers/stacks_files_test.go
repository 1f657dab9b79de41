package containers

import (
	"testing"

	"pvelens/tools/model"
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

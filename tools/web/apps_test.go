package web

import (
	"slices"
	"testing"

	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/protection"
)

func TestTheStartPageBeginsWithLinks(t *testing.T) {
	where := model.Where{Guest: 110, GuestType: "qemu", GuestName: "docker"}
	unsaved := protection.Protection{InBackup: protection.NotBackedUp}
	got := appCards([]apps.App{
		{Name: "broker", Where: where, Condition: model.ConditionOf(model.Stopped), Protection: unsaved},
		{
			Name: "media", Main: "radarr", Where: where, Condition: model.ConditionOf(model.Running), Version: "6.0", URL: "http://10.0.0.5:7878",
			Others: []apps.Part{{Name: "lidarr", Condition: model.ConditionOf(model.Unknown), URL: "http://10.0.0.5:8686", Protection: unsaved}},
		},
	})
	want := []appCard{
		{Name: "lidarr", URL: "http://10.0.0.5:8686", Detail: "VM 110 (docker)", Warning: "state unknown, no backup"},
		{Name: "media (radarr)", URL: "http://10.0.0.5:7878", Detail: "6.0 · VM 110 (docker)"},
		{Name: "broker", Detail: "VM 110 (docker)", Warning: "stopped, no backup"},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %+v", got)
	}
}

package web

import (
	"slices"
	"testing"

	"pvelens/tools/model"
	"pvelens/tools/model/apps"
)

func TestTheStartPageBeginsWithLinks(t *testing.T) {
	where := model.Where{Guest: 110, GuestType: "qemu", GuestName: "docker"}
	got := appCards([]apps.App{
		{Name: "broker", Where: where, State: model.Stopped, InBackup: apps.NotBackedUp},
		{
			Name: "media", Main: "radarr", Where: where, State: model.Running, Version: "6.0", URL: "http://10.0.0.5:7878",
			Others: []apps.Part{{Name: "sonarr", State: model.Running, URL: "http://10.0.0.5:8989"}},
		},
	})
	want := []appCard{
		{Name: "media (radarr)", URL: "http://10.0.0.5:7878", Detail: "6.0 · VM 110"},
		{Name: "sonarr", URL: "http://10.0.0.5:8989", Detail: "VM 110"},
		{Name: "broker", Detail: "VM 110", Warning: "stopped, not backed up"},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %+v", got)
	}
}

package recording

import (
	"strings"
	"testing"

	"pvelens/tools/model"
	"pvelens/tools/parse"
)

func TestGuestsNamedAfterApplicationsAreAnonymised(t *testing.T) {
	const names = `jellyfin plex Plex embyserver tdarr ollama frigate sonarr radarr lidarr readarr qbittorrent
		qbittorrent-nox transmission deluged nzbget sabnzbd zigbee zigbee2mqtt z2m zwave zwave-js-ui deconz
		media-server downloader library inference postgres postgresql mysql mariadb mongo redis valkey`
	for name := range strings.FieldsSeq(names) {
		config := "/etc/pve/nodes/pve1/lxc/101.conf:hostname: " + name + "\n"
		var r Recording
		r.Keep("pve1", Command("guest-configs"), Answer{Stdout: []byte(config)})
		filter := r.Anonymiser("a key")
		for command, output := range map[string]string{
			"guest-configs": config,
			"lxc-docker-ps": `{"names":"` + name + `"}`,
			"mounts":        "tank/" + name + " /tank/" + name + " zfs rw\n",
		} {
			if got := filter.Output(command, output); strings.Contains(got, name) {
				t.Errorf("%q survives in %q", name, got)
			}
		}
		if renamed := filter.Text(name); parse.NamesSerialApplication(renamed) != parse.NamesSerialApplication(name) {
			t.Errorf("%s became %s, which changes whether it needs a serial port", name, renamed)
		}
	}
}

func TestADatabaseInAnAnonymousVolumeSurvives(t *testing.T) {
	rename := Renamer("a key")
	for image, directory := range map[string]string{
		"postgres:16":                 "/var/lib/postgresql/data",
		"docker.io/library/postgres":  "/var/lib/postgresql",
		"lscr.io/linuxserver/mariadb": "/var/lib/mysql",
		"mysql:8.4":                   "/var/lib/mysql",
		"mongo:7":                     "/data/db",
	} {
		volume := parse.ContainerMount{Destination: rename(directory), Anonymous: true}
		c := model.Container{Image: rename(image), Told: &parse.ContainerDetail{}}
		c.Told.Mounts = []parse.ContainerMount{volume}
		if len(model.LooseDatabases(c, model.DatabaseSearch{})) != 1 {
			t.Errorf("%s with %s became %s with %s, which is no database", image, directory, c.Image, volume.Destination)
		}
	}
}

func TestAnApplicationIsReducedToItsRole(t *testing.T) {
	for name, role := range map[string]parse.AppRole{
		"Plex Media Serv": parse.MediaServer,
		"ollama":          parse.Inference,
		"Sonarr":          parse.LibraryManager,
		"SABnzbd.py":      parse.Downloader,
		"proxmox-backup-": parse.BackupProgram,
	} {
		status := "/proc/7/status:Name:\t" + name + "\nUmask:\t0022\nUid:\t0\t0\t0\t101000\nGid:\t0\t0\t0\t0\nGroups:\t44 \x00"
		got := new(Recording).Anonymiser("a key").Output("node-access", status)
		access, _, err := parse.ReadNodeAccess([]byte(got))
		if err != nil || strings.Contains(got, name) {
			t.Fatalf("%q: error %v", got, err)
		}
		if process := access.Processes[0]; process.Role != role || process.UID != 101000 {
			t.Errorf("%s became %+v", name, process)
		}
	}
}

func TestFileModesSurvive(t *testing.T) {
	for command, output := range map[string]string{
		"node-device-modes": "/dev:\ndrwxrwsr-t+ 2 0 0 40 1795104000 dri\n",
		"lxc-devices":       "2000:2000:   612   0 crwxr-Sr--   1 root  root  226, 128 Nov 19 16:00 /proc/4180/root/dev/dri/renderD128\n",
	} {
		if got := new(Recording).Anonymiser("a key").Output(command, output); got != output {
			t.Errorf("%q became %q", output, got)
		}
	}
}

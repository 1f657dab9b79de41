package main

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"pvelens/tools"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/backups"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/status"
)

// awkwardNames makes the demo's names long, or gives them characters that are two columns wide.
var awkwardNames = strings.NewReplacer(
	"immich", "immich-photo-library-production-01.home.example.org", "paperless", "家族の書類アーカイブ📄サーバー本番環境",
	"pve2", "proxmox-basement-rack-02", "nas-backup", "synology-ds923-offsite-backup-nfs",
)

// rename replaces names in every exported string of a result.
func rename(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		if v.CanSet() {
			v.SetString(awkwardNames.Replace(v.String()))
		}
	case reflect.Pointer:
		rename(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			rename(v.Index(i))
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() {
				rename(value)
			}
		}
	}
}

func TestEveryListHasOneLinePerRow(t *testing.T) {
	var out strings.Builder
	a := &app{profile: outageName, stdio: stdio{out: &out, err: &out}, getenv: func(name string) string { return show.If(name == "COLUMNS", "80") }}
	defer a.shutdown()
	var lists []string
	for _, tool := range append(tools.All(), guests.GuestsTool, guests.TopTool, backups.BackupsTool, status.ChecksTool) {
		if slices.ContainsFunc(tool.Params, func(p toolkit.Param) bool { return p.Required }) {
			continue
		}
		r, err := a.answer(t.Context(), tool)
		if err != nil || !isList(r) {
			if strings.HasPrefix(tool.Name, "list_") {
				t.Errorf("%s is not printed as a list: %v", tool.Name, err)
			}
			continue
		}
		lists = append(lists, tool.Name)
		for range 2 {
			out.Reset()
			if err := a.show(r); err != nil {
				t.Fatal(err)
			}
			screen := out.String()
			for _, table := range a.listOf(r).tables {
				if table.Pairs || len(table.Rows) == 0 {
					continue
				}
				out.Reset()
				bare := show.Table{Columns: table.Columns, Rows: table.Rows, KeyColumns: table.KeyColumns, PreferredColumns: table.PreferredColumns, WholeColumns: table.WholeColumns}
				if err := a.printList(list{tables: []show.Table{bare}}); err != nil {
					t.Fatal(err)
				}
				block, _, _ := strings.Cut(out.String(), "\nAdd -o wide")
				lines := strings.Split(strings.TrimSuffix(block, "\n"), "\n")
				tooWide := slices.ContainsFunc(lines, func(line string) bool { return show.Columns(line) > 80 })
				if len(lines) != 1+len(table.Rows) || tooWide || table.WideOnly == "" && !strings.Contains(screen, block) {
					t.Errorf("%s: want %d rows of one line each:\n%s\nin:\n%s", tool.Name, len(table.Rows), block, screen)
				}
			}
			rename(reflect.ValueOf(r))
		}
	}
	if len(lists) < 20 {
		t.Errorf("only these lists were tested: %v", lists)
	}
}

func TestContainersKeepTheOwnerOfAnImage(t *testing.T) {
	if _, out, _ := onDemo(t, "containers 107 --why"); !strings.Contains(out, "vaultwarden/server:1.34.3") {
		t.Error(out)
	}
	if _, out, _ := onDemo(t, "containers"); !strings.Contains(out, " 1.34.3 ") || strings.Count(out, "\n") > 35 {
		t.Error(out)
	}
}

func TestListsPrintAdviceOnlyWithWhy(t *testing.T) {
	for command, advice := range map[string]string{
		"containers": "health check", "backups": "vzdump 107", "disks": "Replace the disk", "config-audit": "pct set 106", "updates": "apt dist-upgrade",
	} {
		_, plain, _ := onDemo(t, command)
		if strings.Contains(plain, advice) || strings.Contains(plain, "→") || strings.Count(plain, "Add -o wide to see advice") != 1 {
			t.Errorf("%s:\n%s", command, plain)
		}
		_, why, _ := onDemo(t, command+" --why")
		if !strings.Contains(why, advice) || strings.Contains(why, "Add -o wide") || strings.Contains(why, "…") {
			t.Errorf("%s --why:\n%s", command, why)
		}
	}
	if _, out, _ := onDemo(t, "vms"); strings.Contains(out, "Add -o wide to see advice") {
		t.Errorf("advice is announced, but there is none:\n%s", out)
	}
}

func TestListsSayWhatTheyShowAndOmit(t *testing.T) {
	for _, tt := range []struct{ command, want, absent string }{
		{"capacity pve1 --fields node,sensors", "sensor nct6798 fan1, fan_rpm 640;", "0x"},
		{"lxc --fields vmid --limit 2", "2 of 17 rows; more with --offset 2", "104"},
		{"history --by cpu --limit 2", "2 of 17 guests; more with --offset 2", "immich"},
		{"tasks --since 30d", "aptupdate pve3", "aptupdate -"},
		{"addresses", "CT 105 (nextcloud)", " +1"},
		{"containers", "Not searched CT 115 (minecraft), VM 116 (windows11): guest stopped", "guest_stopped"},
		{"containers zzz", `no name, image, stack or service contains "zzz"`, "sonarr"},
		{"help tools", "Find a guest, container, image, address…", " +1"},
	} {
		_, out, errs := onDemo(t, tt.command)
		if text := strings.Join(strings.Fields(out), " "); !strings.Contains(text, tt.want) || strings.Contains(text, tt.absent) {
			t.Errorf("%s: want %q and not %q in:\n%s%s", tt.command, tt.want, tt.absent, out, errs)
		}
	}
}

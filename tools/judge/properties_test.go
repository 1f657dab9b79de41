package judge

import (
	"testing"

	"pvelens/tools/parse"
)

func TestPropertyWith(t *testing.T) {
	for _, c := range []struct{ config, key, option, value, want string }{
		{"", "agent", "enabled", "1", "1"},
		{"agent: 0,future=x", "agent", "enabled", "1", "1,future=x"},
		{"agent: enabled=maybe,type=isa", "agent", "enabled", "1", ""},
		{"startup: 3,down=60", "startup", "up", "120", "order=3,up=120,down=60"},
		{"startup: order=2,future=1", "startup", "up", "120", ""},
		{"dev0: gid=4,path=/dev/a=b", "dev0", "gid", "5", "path=/dev/a=b,gid=5"},
		{"dev0: /dev/a,uid=1\n[old]\ndev0: /dev/b,uid=2", "dev0", "gid", "5", "/dev/a,uid=1,gid=5"},
		{"net0: name=eth0,stray", "net0", "host-managed", "1", ""},
		{"mp0: /a,mp=/b,ro=1", "mp0", "backup", "1", ""},
	} {
		config, err := parse.GuestConfigFile("lxc", "pve1", 101, []byte("cores: 1\n"+c.config+"\n"))
		if err != nil {
			t.Fatal(err)
		}
		if got := propertyWith(&config, c.key, parse.Option{Key: c.option, Value: c.value}); got != c.want {
			t.Errorf("%q: got %q, want %q", c.config, got, c.want)
		}
	}
}

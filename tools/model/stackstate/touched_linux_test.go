package stackstate

import (
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/parse/stackfiles"
)

func TestEditsThatKeepAFilesTime(t *testing.T) {
	testbed.Slow(t)
	if !testbed.EmptyNode(t) {
		return
	}
	const (
		text    = "services:\n  web:\n    image: nginx:1.27\n    ports: [\"8080:80\"]\n  db:\n    image: postgres:17\n"
		touched = "file_touched "
	)
	testbed.Plant(t, testbed.WithContainer(map[string]string{}))
	for name, c := range map[string]struct{ script, want string }{
		"nothing":                {`true`, ""},
		"cp -p":                  {`cp -p /run/old/compose.yaml .`, touched + shopFile},
		"cp -a of all its files": {`cp -a /run/old/. .`, touched + shopFile},
		"mv":                     {`mv older .env`, touched + envFile},
		"chown of all stacks":    {`chown -R 0 /opt/stacks`, ""},
		"chown of a lone stack":  {`rm -r ../wiki; chown -R 0 .`, ""},
		"cp -p in a lone stack":  {`rm -r ../wiki; cp -p /run/old/compose.yaml .`, touched + shopFile},
		"cp -p of a lone file":   {`rm -r ../wiki .env older; cp -p /run/old/compose.yaml .`, touched + shopFile},
		"chown of a machine":     {`rm -r ../wiki; chown -R 0 /etc/host.conf /opt`, ""},
		"restore of a machine":   {`rm -r ../wiki; tar -cf /run/a.tar -C / etc/host.conf opt; tar -xf /run/a.tar -C /`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			testbed.SetUp(t, `
				rm -rf /opt/stacks /run/old /etc/*.conf
				mkdir -p /opt/stacks/shop /opt/stacks/wiki /run/old
				echo '/dev/a / ext4 rw 0 0' >/proc/mounts
				for dir in /opt/stacks/* /run/old; do
					printf %s "$1" >$dir/compose.yaml
					echo A=1 >$dir/.env
					touch -d -2days $dir/compose.yaml $dir/.env
				done
				touch -d -3days /opt/stacks/shop/older /etc/host.conf`, text)
			m, made := newShop(), time.Now()
			for _, container := range m.containers {
				container.Created, container.Started = &made, &made
			}
			testbed.SetUp(t, `sleep 1.1; cd /opt/stacks/shop; `+c.script) // stat prints whole seconds
			m.files.Search = stackfiles.Request{}.Parse(0, testbed.Send(t, "lxc-compose-files", "101", "9"), nil)
			facts := m.facts()
			facts.Now = time.Now()
			if shop := facts.Stacks()[0]; timeVerdict(&shop) != c.want || (shop.Preview != "") != (c.want != "") {
				t.Errorf("got %q with the preview %q, want %q", timeVerdict(&shop), shop.Preview, c.want)
			}
		})
	}
}

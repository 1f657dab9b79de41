package stackstate

import (
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/parse/stackfiles"
)

func TestEditsThatKeepAFilesTime(t *testing.T) {
	testbed.Slow(t)
	if !testbed.EmptyNode(t) {
		return
	}
	const (
		text    = "services:\n  web:\n    image: nginx:1.27\n    ports: [\"8080:80\"]\n    user: ${WHO:-0}\n  db:\n    image: postgres:17\n"
		shop    = "/opt/stacks/shop"
		touched = "file_touched "
		swap    = `mv ../shop ../failed; mv ../older ../shop`
	)
	testbed.Plant(t, testbed.WithContainer(map[string]string{}))
	// unseen is the verdict of a first call, and seen that after an earlier one.
	for name, c := range map[string]struct{ before, script, unseen, seen string }{
		"nothing":                {``, `true`, "", ""},
		"cp -p":                  {``, `cp -p /run/old/compose.yaml .`, touched + shopFile, touched + shopFile},
		"cp -a over all stacks":  {``, `cp -a /run/old/. .; cp -a /run/old/. ../older`, touched + shopFile, touched + shopFile},
		"mv":                     {`touch -d -3days older`, `mv older .env`, touched + envFile, touched + envFile},
		"an older directory":     {``, swap, touched + shop, touched + shop},
		"and then a new entry":   {``, swap + `; mkdir ../shop/data`, "", touched + shopFile},
		"chmod of all stacks":    {``, `chmod -R go= /opt/stacks`, touched + shopFile, ""},
		"an edit of equal size":  {`cp -p .env /run/old/time`, `echo A=2 >.env; touch -r /run/old/time .env`, touched + envFile, touched + envFile},
		"chown of a machine":     {``, `chown -R 0 /etc/host.conf /opt`, "", ""},
		"restore of a machine":   {``, `tar -cf /run/a.tar -C / etc/host.conf opt; tar -xf /run/a.tar -C /`, "", ""},
		"a deleted .env":         {``, `rm .env`, "directory_changed " + shop, "file_missing " + envFile},
		"a new data directory":   {`rm .env`, `mkdir data; sleep 0.2; touch data/a`, "", ""},
		"a pulled README":        {`rm .env; touch README`, `rm README; echo a >README`, "", ""},
		"a deleted README":       {`rm .env; touch README`, `rm README`, "directory_changed " + shop, ""},
		"a symlink that changes": {`mv ../shop ../one; ln -s one ../shop`, `ln -sfn older /opt/stacks/shop`, touched + shop, touched + shop},
	} {
		t.Run(name, func(t *testing.T) {
			testbed.SetUp(t, `
				rm -rf /opt/stacks /run/old /etc/*.conf
				mkdir -p /opt/stacks/shop /opt/stacks/older /run/old
				echo '/dev/a / ext4 rw 0 0' >/proc/mounts
				for dir in /opt/stacks/* /run/old; do
					printf %s "$1" >$dir/compose.yaml
					echo A=1 >$dir/.env
					touch -d -2days $dir/compose.yaml $dir/.env
					sleep 0.02
				done
				touch -d -3days /etc/host.conf
				cd /opt/stacks/shop; `+c.before, text)
			m, made := newShop(), time.Now()
			for _, container := range m.containers {
				container.Created, container.Started = &made, &made
			}
			search := func(seen []Seen) Facts {
				ways := allowlist.SteerTo([]string{shop, "/opt/stacks/one", "/opt/stacks/older"})
				out := testbed.Send(t, "lxc-compose-files", "101", "9", "/", ways, "/")
				m.files.Search = stackfiles.Request{Directories: allowlist.DirectoriesIn(ways)}.Parse(0, out, nil)
				facts := m.facts()
				facts.Now, facts.Seen = time.Now(), Learn(seen, facts.Containers, time.Now())
				return facts
			}
			earlier := search(nil).Checked()
			testbed.SetUp(t, `sleep 1.1; cd /opt/stacks/shop; `+c.script) // times are compared in whole seconds
			for _, call := range []struct {
				seen []Seen
				want string
			}{{nil, c.unseen}, {earlier, c.seen}} {
				for range 2 { // what a call stores must not change the next one's verdict
					facts := search(call.seen)
					if stack := facts.Stacks()[0]; timeVerdict(&stack) != call.want {
						t.Errorf("after %d stacks were seen: got %q, want %q", len(call.seen), timeVerdict(&stack), call.want)
					}
					call.seen = facts.Checked()
				}
			}
		})
	}
}

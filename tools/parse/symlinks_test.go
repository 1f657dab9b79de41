package parse

import "testing"

func TestSymlinksResolve(t *testing.T) {
	links, _, _ := ReadSymlinks([]byte("link /data\t/mnt/disk/\nlink /mnt/disk\t../srv/a b\nlink /loop\tloop\nlink /up\t/data/..\n" +
		`lrwxrwxrwx 1 0 0 9 Jan  9 13:31 "/caf\303\251" -> "x\" -> \"y"` + "\n" + `1 +0000 1 f 644 0 root /etc/a "/b" -> "c"`))
	for name, want := range map[string]string{
		"/data/nas": "/srv/a b/nas", "/database": "/database", "/loop/a": "/loop/a", "/up/b": "/srv/b", "/café": `/x" -> "y`, "/b": "/b", "/": "/",
	} {
		if got := links.Resolve(name); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

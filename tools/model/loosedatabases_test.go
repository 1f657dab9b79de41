package model

import (
	"fmt"
	"testing"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/parse/appfiles"
)

func TestOnlyDatabasesThatWouldBeLostAreLoose(t *testing.T) {
	created := time.Unix(1_800_000_000, 0)
	written := func(paths ...string) (files []appfiles.File) {
		for _, path := range paths {
			files = append(files, appfiles.File{Path: path, Bytes: 8192, ModifiedAt: created.Add(time.Minute)})
		}
		return files
	}
	anonymous := func(at string) parse.ContainerMount {
		return parse.ContainerMount{Type: "volume", Name: "ab", Anonymous: true, Source: "/var/lib/docker/volumes/ab/_data", Destination: at}
	}
	bind := func(source, at string) parse.ContainerMount {
		return parse.ContainerMount{Type: "bind", Source: source, Destination: at}
	}
	type mounts = []parse.ContainerMount
	for _, c := range []struct {
		name, image string
		mounts      mounts
		found       DatabaseSearch
		want        string
	}{
		{"in the layer", "linkding", nil, DatabaseSearch{InLayer: written("/data/db.sqlite3")}, "[{/data/db.sqlite3 /data  }]"},
		{"two in the layer", "actual", nil, DatabaseSearch{InLayer: written("/data/user-files/a.sqlite", "/data/server-files/account.sqlite")},
			"[{/data/server-files/account.sqlite /data/server-files  } {/data/user-files/a.sqlite /data/user-files  }]"},
		{"two servers and a file", "all-in-one", nil,
			DatabaseSearch{InLayer: written("/app/a.db", "/pg/base/1/PG_VERSION", "/pg/PG_VERSION", "/var/lib/mysql/ibdata1")},
			"[{/pg /pg  } {/var/lib/mysql /var/lib/mysql  } {/app/a.db /app  }]"},
		{"two in a volume", "app", mounts{anonymous("/data")},
			DatabaseSearch{OnMachine: written("/var/lib/docker/volumes/ab/_data/a.db", "/var/lib/docker/volumes/ab/_data/b.db")},
			"[{/data/a.db /data ab /var/lib/docker/volumes/ab/_data} {/data/b.db /data ab /var/lib/docker/volumes/ab/_data}]"},
		{"shipped with the image", "app", nil, DatabaseSearch{InLayer: []appfiles.File{{Path: "/a.db", Bytes: 1, ModifiedAt: created.Add(-time.Hour)}}}, "[]"},
		{"a cache", "app", nil, DatabaseSearch{InLayer: written("/app/imagecache.db")}, "[]"},
		{"temporary", "app", nil, DatabaseSearch{InLayer: written("/app/tmp/a.db")}, "[]"},
		{"a mounted file", "app", mounts{bind("/opt/a.db", "/a.db")}, DatabaseSearch{InLayer: written("/a.db")}, "[]"},
		{"a server", "postgres:17", mounts{anonymous("/var/lib/postgresql/data"), bind("/etc/localtime", "/tz")}, DatabaseSearch{},
			"[{/var/lib/postgresql/data /var/lib/postgresql/data ab /var/lib/docker/volumes/ab/_data}]"},
		{"a server that may write elsewhere", "postgres:17", mounts{anonymous("/var/lib/postgresql/data"), bind("/opt/pg", "/pg")}, DatabaseSearch{}, "[]"},
		{"a mount at the path of an older version", "postgres:18", mounts{anonymous("/var/lib/postgresql"), bind("/opt/pg", "/var/lib/postgresql/data")},
			DatabaseSearch{OnMachine: written("/var/lib/docker/volumes/ab/_data/18/docker/PG_VERSION")}, "[{/var/lib/postgresql/18/docker /var/lib/postgresql ab /var/lib/docker/volumes/ab/_data}]"},
		{"Redis", "redis:7", mounts{anonymous("/data")}, DatabaseSearch{}, "[]"},
		{"MongoDB's settings", "mongo:7", mounts{anonymous("/data/configdb"), bind("/opt/db", "/data/db")}, DatabaseSearch{}, "[]"},
		{"another container's volume", "app", mounts{anonymous("/data")}, DatabaseSearch{OnMachine: written("/var/lib/docker/volumes/cd/_data/a.db")}, "[]"},
	} {
		container := Container{Told: &parse.ContainerDetail{}}
		container.Image, container.Told.Created, container.Told.Mounts = c.image, &created, c.mounts
		var loose []string
		for _, db := range LooseDatabases(container, c.found) {
			loose = append(loose, fmt.Sprintf("{%s %s %s %s}", db.Path, db.Directory, db.Volume, db.Source))
		}
		if got := fmt.Sprint(loose); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

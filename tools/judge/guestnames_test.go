package judge

import (
	"regexp"
	"strings"
	"testing"

	"pvelens/tools/model"
)

func TestDatabasesAreRecognisedByTheirWholeName(t *testing.T) {
	for _, c := range []struct {
		pattern         *regexp.Regexp
		servers, others string
	}{
		{
			databaseUnit,
			"mariadb mariadb.service postgresql@16-main.service postgresql-17.service redis-server.service redis_6379.service " +
				"redis.cache mongod.service mysqld.service valkey-server@a.service snap.nextcloud.mysql.service",
			"prometheus-postgres-exporter.service automysqlbackup.service redis-sentinel.service mongoose.service " +
				"postgrest.service backup@mariadb.service mysqld_exporter.service redistribute.service",
		},
		{
			model.DatabaseImage,
			"postgres postgres:16 docker.io/library/redis:7@sha256:ab ghcr.io/immich-app/postgres:14-vectorchord0.3.0 " +
				"tensorchord/pgvecto-rs:pg14 valkey/valkey@sha256:ab registry:5000/mariadb lscr.io/linuxserver/mariadb:latest",
			"prodrigestivill/postgres-backup-local mongo-express oliver006/redis_exporter postgrest/postgrest redis/redisinsight " +
				"ghcr.io/umami-software/umami:postgresql-latest postgres:5000/app mariadb/maxscale",
		},
	} {
		for name := range strings.FieldsSeq(c.servers) {
			if !c.pattern.MatchString(name) {
				t.Errorf("%s is not recognised", name)
			}
		}
		for name := range strings.FieldsSeq(c.others) {
			if c.pattern.MatchString(name) {
				t.Errorf("%s counts as a database", name)
			}
		}
	}
}

func TestHarmlessUnitsDoNotHideSimilarNames(t *testing.T) {
	for name, want := range map[string]bool{
		"console-getty.service": true, "container-getty@1.service": true, "chrony.service": true, "ntpsec.service": true,
		"gettyimages-sync.service": false, "chrony_exporter.service": false, "ntp-exporter.service": false,
	} {
		if got := harmlessUnit(model.Guest{Type: "lxc"}, name); got != want {
			t.Errorf("%s: harmless is %t", name, got)
		}
	}
}

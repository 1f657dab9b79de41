package model

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pvelens/tools/parse/appfiles"
)

func TestOnlyWhatProgramsMakeAgainIsNoDatabase(t *testing.T) {
	const databases = `/library/metadata.db /etc/shlink/data/database.sqlite /etc/pihole/gravity.db /etc/x-ui/x-ui.db /srv/blog/blog.db
		/var/www/cachet/database.sqlite /data/session-notes/notes.db /app/work-log/entries.db /app/flight-log.db /data/geocaching.db
		/app/therapy-sessions.db /data/templates/a.db /var/lib/mailman/data/mailman.db /data/aliases.db /app/cache-finder/finds.db`
	const others = `/etc/postfix/sasl_passwd.db /etc/aliases.db /etc/mail/access.db /var/lib/postfix/verify.db /etc/vsftpd/users.db
		/var/lib/misc/passwd.db /var/db/services.db /root/.pki/nssdb/cert9.db /usr/local/man/index.db /etc/bind/example.org.db
		/var/lib/dnf/history.sqlite /var/lib/plocate/plocate.db /var/lib/fail2ban/fail2ban.sqlite3 /app/cache/a.db /app/.mypy_cache/a.db
		/app/imagecache.db /app/sessions.db /app/logs/a.db /app/celerybeat-schedule.db /app/GeoLite2-City.db`
	for want, files := range []string{others, databases} {
		for file := range strings.FieldsSeq(files) {
			if got := Databases([]appfiles.File{{Path: file, Bytes: 1}}, time.Time{}); len(got) != want {
				t.Errorf("%s: got %v, want %d", file, got, want)
			}
		}
	}
	compiled := appfiles.File{Path: "/etc/squidguard/domains.db", Bytes: 1, HasSource: true}
	if got := Databases([]appfiles.File{compiled}, time.Time{}); got != nil {
		t.Errorf("a table beside its source is a database: %v", got)
	}
}

func TestADatabaseOfTheImageCountsOnceItIsWrittenTo(t *testing.T) {
	created := time.Unix(1_800_000_000, 0)
	shipped := []appfiles.File{{Path: "/app/a.db", Bytes: 4096}, {Path: "/pg/PG_VERSION", Bytes: 3}, {Path: "/mongo/WiredTiger", Bytes: 50}}
	for _, c := range []struct {
		written string
		bytes   int64
		want    string
	}{
		{"/app/a.db-wal", 0, "[]"},
		{"/app/a.db-wal", 4152, "[{/app/a.db }]"},
		{"/app/store-wal", 4152, "[{/app/store }]"},
		{"/pg/postmaster.opts", 30, "[{/pg PostgreSQL}]"},
		{"/pg/base/16384/PG_VERSION", 3, "[{/pg PostgreSQL}]"},
		{"/mongo/WiredTiger.turtle", 900, "[{/mongo MongoDB}]"},
	} {
		files := append([]appfiles.File{{Path: c.written, Bytes: c.bytes, ModifiedAt: created}}, shipped...)
		if got := fmt.Sprint(Databases(files, created)); got != c.want {
			t.Errorf("%s of %d bytes: got %s, want %s", c.written, c.bytes, got, c.want)
		}
	}
}

package judge

import "regexp"

// Exporters, backup scripts and web front ends carry a database's name too, so only the whole
// name identifies the server.
var (
	// databaseUnit matches a systemd unit or OpenRC service, with any version or instance.
	databaseUnit = regexp.MustCompile(`^(snap\.[^.]+\.)?(postgres(ql)?|mariadbd?|mysqld?|mongo(d|db)?|(redis|valkey)(-server)?)` +
		`([-_]?[0-9]+)?([@.].*)?$`)
	// databaseImage matches an image in any registry and namespace, with any tag or digest.
	databaseImage = regexp.MustCompile(`(^|/)(postgres|postgresql(-repmgr)?|vchord-postgres|pgvector|pgvecto-rs|postgis|timescaledb(-ha)?|` +
		`mariadb(-aria|-galera)?|mysql(-server)?|mongo|mongodb(-community-server)?|percona-server(-mongodb)?|` +
		`redis(-stack(-server)?)?|valkey)(-[0-9]+)?([:@][^/]*)?$`)
)

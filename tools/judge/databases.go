package judge

import "regexp"

// Exporters, backup scripts and web front ends carry a database's name too, so only the whole
// name identifies the server.
var (
	// databaseUnit matches a systemd unit or OpenRC service, with any version or instance.
	databaseUnit = regexp.MustCompile(`^(snap\.[^.]+\.)?(postgres(ql)?|mariadbd?|mysqld?|mongo(d|db)?|(redis|valkey)(-server)?)` +
		`([-_]?[0-9]+)?([@.].*)?$`)
)

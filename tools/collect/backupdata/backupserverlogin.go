package backupdata

import (
	"errors"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// CheckServerLogin returns the error of a backup server whose shell, gate or sudo runs no command, or nil.
func CheckServerLogin(s *session.Session, e *session.Entry) error {
	const config = "pbs-config" // without it, nothing is checked
	_, err := session.Hear(s, e, "pbs-version", parse.PBSVersion)
	if err == nil && allowlist.ByID(config).Raised(allowlist.Become(s.Profile.Become)) {
		_, err = session.Hear(s, e, config, parse.ParsePBSConfig)
	}
	if err == nil || session.CauseOf(err).IsLimit() {
		return nil
	}
	failure, isOfSSH := errors.AsType[*transport.Error](err)
	if isOfSSH && (failure.Code == transport.Unsupported || failure.Code == transport.Config) || session.AsError(err).Code == show.PermissionDenied {
		return err
	}
	return nil
}

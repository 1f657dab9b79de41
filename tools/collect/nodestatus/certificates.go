package nodestatus

import (
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// ReadCertificates reads the expiry dates of a node's certificates from their files.
func ReadCertificates(s *session.Session, e *session.Entry) session.Heard[[]parse.Certificate] {
	return session.Tell(s, e, "certificate-files", parse.CertificateFiles)
}

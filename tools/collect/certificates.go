package collect

import "pvelens/tools/parse"

// ReadCertificates reads the expiry dates of a node's certificates from their files.
func ReadCertificates(s *Session, e *Entry) Heard[[]parse.Certificate] {
	return Tell(s, e, "certificate-files", parse.CertificateFiles)
}

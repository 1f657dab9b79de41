package pveconfig

import (
	"crypto/sha256"
	"crypto/x509"
	"fmt"
	"strings"

	"pvelens/tools/model/settings"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// CertificateKeys are those of a certificate, named as in Proxmox VE's API.
var CertificateKeys = strings.Fields("notafter notbefore subject issuer san fingerprint")

// ParseCertificates reads the command certificate-files, with a section for the first certificate
// of each file.
func ParseCertificates(out []byte) ([]settings.Section, []parse.Note, error) {
	dated, notes, err := parse.CertificateFiles(out)
	return show.Each(dated, func(file parse.Certificate) settings.Section {
		if c, err := x509.ParseCertificate(file.DER); err == nil {
			return wholeCertificate(file.File, c)
		}
		return DatedCertificate(file) // as in an anonymised recording
	}), notes, err
}

// DatedCertificate is the section of a certificate of which only the expiry is known.
func DatedCertificate(c parse.Certificate) settings.Section {
	s := settings.Section{Kind: "certificate", ID: c.File}
	if c.NotAfter != nil {
		s.Add("notafter", show.At(c.NotAfter.Unix()))
	}
	s.Withheld = show.Only(CertificateKeys, func(key string) bool { return s.Get(key) == "" })
	return s
}

func wholeCertificate(file string, c *x509.Certificate) settings.Section {
	s := settings.Section{Kind: "certificate", ID: file}
	s.Add("notafter", show.At(c.NotAfter.Unix()))
	s.Add("notbefore", show.At(c.NotBefore.Unix()))
	s.Add("subject", c.Subject.String())
	s.Add("issuer", c.Issuer.String())
	s.Add("san", strings.Join(append(c.DNSNames, show.Texts(c.IPAddresses)...), ", "))
	s.Add("fingerprint", strings.ReplaceAll(fmt.Sprintf("% X", sha256.Sum256(c.Raw)), " ", ":"))
	return s
}

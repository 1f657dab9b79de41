package parse

import (
	"bytes"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"
)

// datedCertificate is the start of an X.509 certificate, up to its validity (RFC 5280,
// 4.1). crypto/x509 would reject certificates that pveproxy serves, such as those with a
// negative serial number.
type datedCertificate struct {
	Raw  asn1.RawContent
	Body struct {
		Version                   int `asn1:"optional,explicit,default:0,tag:0"`
		Serial, Algorithm, Issuer asn1.RawValue
		Validity                  struct{ NotBefore, NotAfter time.Time }
	}
}

const pbsCertificatePath = "/etc/proxmox-backup/proxy.pem"

var certificatePaths = []string{"/etc/pve/pve-root-ca.pem", "/etc/pve/local/pve-ssl.pem", "/etc/pve/local/pveproxy-ssl.pem", pbsCertificatePath}

// firstCertificates returns the first certificate of each file, by path. The others in a
// file are its chain.
func firstCertificates(out []byte) (map[string]datedCertificate, error) {
	found := map[string]datedCertificate{}
	for record := range strings.FieldsFuncSeq(string(out), func(r rune) bool { return r == 0 }) {
		file, text, _ := strings.Cut(record, ":")
		block, _ := pem.Decode([]byte(text))
		if block == nil || !slices.Contains(certificatePaths, file) {
			return nil, errors.New("expected a file name and a PEM certificate")
		}
		if _, seen := found[file]; seen {
			continue
		}
		var c datedCertificate
		if _, err := asn1.Unmarshal(block.Bytes, &c); err != nil {
			return nil, fmt.Errorf("%s is not an X.509 certificate", file)
		}
		found[file] = c
	}
	return found, nil
}

// CertificateFiles parses the command certificate-files: PATH:PEM records that end with a
// NUL byte. Every node has pve-ssl.pem, so an output without it is an error.
func CertificateFiles(out []byte) ([]Certificate, []Note, error) {
	found, err := firstCertificates(out)
	if err != nil {
		return nil, nil, err
	}
	if _, ok := found["/etc/pve/local/pve-ssl.pem"]; !ok {
		return nil, nil, errors.New("pve-ssl.pem is missing or unreadable")
	}
	var list []Certificate
	for _, file := range certificatePaths {
		if c, ok := found[file]; ok {
			list = append(list, Certificate{File: path.Base(file), NotAfter: new(c.Body.Validity.NotAfter.UTC()), DER: c.Raw})
		}
	}
	return list, nil, nil
}

// PBSCertificateExpiry parses the command pbs-certificate, which has the same format.
func PBSCertificateExpiry(out []byte) (*time.Time, []Note, error) {
	found, err := firstCertificates(out)
	if err != nil {
		return nil, nil, err
	}
	c, ok := found[pbsCertificatePath]
	if !ok {
		return nil, nil, errors.New("proxy.pem is missing or unreadable")
	}
	return new(c.Body.Validity.NotAfter.UTC()), nil, nil
}

// RedactCertificates reduces the output of certificate-files to the validity dates, for
// anonymised recordings. Output that cannot be parsed is dropped.
func RedactCertificates(out []byte) (redacted []byte) {
	found, _ := firstCertificates(out)
	for _, file := range slices.Sorted(maps.Keys(found)) {
		c := found[file]
		c.Raw = nil // Marshal would copy it
		c.Body.Serial = asn1.NullRawValue
		c.Body.Algorithm = asn1.NullRawValue
		c.Body.Issuer = asn1.NullRawValue
		der, err := asn1.Marshal(c)
		if err != nil {
			return nil
		}
		text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
		redacted = fmt.Appendf(redacted, "%s:%s\x00", file, bytes.TrimSpace(text))
	}
	return redacted
}

package parse

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"testing"
	"time"
)

func certificateRecord(t testing.TB, file string, expires time.Time) []byte {
	t.Helper()
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	c := &x509.Certificate{Subject: pkix.Name{CommonName: "private.example.org"}, NotAfter: expires}
	der, err := x509.CreateCertificate(rand.Reader, c, c, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	return fmt.Appendf(nil, "/etc/pve/local/%s:%s\x00", file, bytes.TrimSpace(text))
}

func TestCertificateFiles(t *testing.T) {
	soon := time.Date(2027, 1, 31, 12, 0, 0, 0, time.UTC)
	late := soon.AddDate(40, 0, 0)
	chain := append(certificateRecord(t, "pveproxy-ssl.pem", soon), certificateRecord(t, "pveproxy-ssl.pem", late)...)
	out := append(certificateRecord(t, "pve-ssl.pem", late), chain...)
	redacted := RedactCertificates(out)
	for _, text := range [][]byte{out, redacted} {
		got, _, err := CertificateFiles(text)
		wantError(t, err, "")
		first, _ := pem.Decode(text[bytes.IndexByte(text, ':')+1 : bytes.IndexByte(text, 0)])
		diff(t, []Certificate{{"pve-ssl.pem", &late, first.Bytes}, {"pveproxy-ssl.pem", &soon, got[1].DER}}, got)
	}
	block, _ := pem.Decode(redacted[bytes.IndexByte(redacted, ':')+1 : bytes.IndexByte(redacted, 0)])
	diff(t, false, bytes.Contains(block.Bytes, []byte("private")))

	_, _, err := CertificateFiles(chain)
	wantError(t, err, "pve-ssl.pem is missing")
	_, _, err = CertificateFiles(out[:200])
	wantError(t, err, "expected a file name and a PEM certificate")
}

func FuzzCertificateFiles(f *testing.F) {
	f.Add(certificateRecord(f, "pve-ssl.pem", time.Unix(1800000000, 0)))
	f.Fuzz(func(t *testing.T, out []byte) {
		want, _, _ := CertificateFiles(out)
		got, _, _ := CertificateFiles(RedactCertificates(out))
		for i := range min(len(want), len(got)) {
			want[i].DER = got[i].DER // redaction keeps only its dates
		}
		diff(t, want, got)
	})
}

//go:build linux

package main

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pvelens/fixtures/scenarios"
)

// siteAddresses are those of the proxies and upstreams in [healthySites], the first proxy first,
// and that of a device.
var siteAddresses = []string{"10.20.0.101:443", "10.20.0.102:443", "10.20.0.103:8080", "10.20.0.104:80", "10.20.0.50:631"}

// freezeSites has the release probe working sites, and then watch the losses of [troubledSites].
func (f freezer) freezeSites() {
	var troubled atomic.Bool
	f.serveSites(func(name string) int {
		switch {
		case name == "start.example.org":
			return http.StatusForbidden
		case name == neverUpSite, name == downSite && troubled.Load():
			return http.StatusBadGateway
		}
		return http.StatusOK
	})
	f.receiver()
	putFile(f.t, filepath.Join(f.dir, storedSitesBaseline), "damaged")

	f.node.become(scenarios.Cluster(f.t, healthySites))
	f.onNodeNow(f.dir, "watch", "--profile", sitesProfile)
	troubled.Store(true)
	f.node.become(scenarios.Cluster(f.t, "probes-database-down")) // the upgrade then replaces a loss
	f.onNodeNow(f.dir, "watch", "--profile", sitesProfile)
	f.node.become(troubledSites(f.t))
	f.onNodeNow(f.dir, "watch", "--profile", sitesProfile)
	f.remove(sitesHistory + "/00000001-*") // it has the path of the damaged baseline
}

// serveSites answers at [siteAddresses] and on the DNS port until the test ends, with a certificate
// that the release trusts.
func (f freezer) serveSites(status func(name string) int) {
	config := f.serveName("*.example.org")
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { w.WriteHeader(status(r.Host)) })}
	f.t.Cleanup(func() { server.Close() })
	for _, address := range siteAddresses {
		listener, err := net.Listen("tcp", address)
		if err != nil {
			f.t.Fatal(err)
		}
		if strings.HasSuffix(address, ":443") {
			listener = tls.NewListener(listener, config)
		}
		go server.Serve(listener)
	}
}

// serveName resolves every name to the first of [siteAddresses] until the test ends. It returns
// a certificate for one name, which the release trusts.
func (f freezer) serveName(name string) *tls.Config {
	requireSiteNetwork(f.t)
	certificate := siteCertificate(f.t, name)
	f.env["SSL_CERT_FILE"] = filepath.Join(f.nodeHome, "sites.pem")
	putFile(f.t, f.env["SSL_CERT_FILE"], string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Certificate[0]})))

	names, err := net.ListenPacket("udp", "127.0.0.1:53")
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { names.Close() })
	go func() {
		query := make([]byte, 1500)
		for n, client, err := names.ReadFrom(query); err == nil; n, client, err = names.ReadFrom(query) {
			_, _ = names.WriteTo(answerWithProxy(query[:n]), client) // the resolver asks again
		}
	}()
	return &tls.Config{Certificates: []tls.Certificate{certificate}}
}

// requireSiteNetwork ends the test if a probe could leave this computer.
func requireSiteNetwork(t *testing.T) {
	links, err := net.Interfaces()
	leadsOut := func(link net.Interface) bool { return link.Flags&(net.FlagUp|net.FlagLoopback) == net.FlagUp }
	if err != nil || slices.ContainsFunc(links, leadsOut) {
		t.Fatalf("this must run in .ci/site-network; interfaces %v, error %v", links, err)
	}
}

func siteCertificate(t *testing.T, name string) tls.Certificate {
	public, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{DNSNames: []string{name}, NotBefore: time.Now().AddDate(0, -1, 0), NotAfter: time.Now().AddDate(0, 2, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}

// answerWithProxy returns a DNS response in which any name has only the first proxy's IPv4 address.
func answerWithProxy(query []byte) []byte {
	const header, typeA = 12, 1
	end := header + bytes.IndexByte(query[header:], 0) + 5 // of the name, its type and its class
	response := slices.Concat(query[:2], []byte{0x85, 0x80, 0, 1, 0, 0, 0, 0, 0, 0}, query[header:end])
	if query[end-3] != typeA {
		return response
	}
	response[7] = 1 // the number of answers
	return append(response, 0xc0, header, 0, typeA, 0, 1, 0, 0, 0, 60, 0, 4, 10, 20, 0, 101)
}

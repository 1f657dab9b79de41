package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
	"pvelens/tools/web"
)

const (
	pagePort      = "8765"
	pageTokenName = "page" // the name of the token that init creates
)

// pageAccess is what the owner needs to open the page.
type pageAccess struct {
	url, token string
	// fingerprint is that of a self-signed certificate, or "".
	fingerprint string
	// isLocal is set if the page answers only on this computer.
	isLocal bool
}

func checkPageAddress(address string) error {
	if address == "" {
		return nil
	}
	host, port, err := net.SplitHostPort(address)
	ip, badHost := netip.ParseAddr(host)
	number, badPort := userinput.Port(port)
	if err != nil || badHost != nil && host != "" && host != "localhost" || ip.Zone() != "" || badPort != nil || fmt.Sprint(number.Number) != port {
		return usage("--http needs a port, optionally after an address of this computer").WithHint("use :%s for your network, or 127.0.0.1:%[1]s", pagePort)
	}
	return nil
}

// setUpPage sets the service's address, and creates the token and certificate that it needs.
func (m *monitorSetup) setUpPage(s *service) (*pageAccess, error) {
	s.address = cmp.Or(m.address, s.address)
	certificate, err := filepath.Abs(filepath.Join(filepath.Dir(m.httpPath()), "page.crt"))
	if err != nil {
		return nil, err
	}
	own := selfSigned{certificate, strings.TrimSuffix(certificate, ".crt") + ".key"}
	access := &pageAccess{}
	err = m.editHTTPSettings(func(text string, settings *web.Settings) (string, error) {
		isPlain := settings.Cert == "" && len(settings.Proxies) == 0
		hasClients := settings.Issuer != "" || len(settings.Tokens) > 0 // which TLS would lock out
		s.address = cmp.Or(s.address, show.If(isPlain && hasClients, "127.0.0.1")+":"+pagePort)
		host, port, _ := net.SplitHostPort(s.address)
		ip, _ := netip.ParseAddr(host)
		access.isLocal = host == "localhost" || ip.IsLoopback()
		if host == "" || ip.IsUnspecified() {
			host = lanAddress(m.current.PermittedNetworks)
		}
		if isPlain && !access.isLocal {
			settings.Cert, text = own.certificate, own.settings()+strings.TrimPrefix(text, "\ufeff")
		}
		if settings.Cert == own.certificate {
			if access.fingerprint, err = own.ensure(host); err != nil {
				return "", session.Errorf(show.Config, "cannot create the page's certificate: %s", err)
			}
		}
		access.url = pageURL(settings, host, port, access)
		if t := settings.Tokens[pageTokenName]; t != nil && slices.Contains(t.Scopes, web.Page) {
			access.token = t.Token
			return text, nil
		} else if t != nil {
			return "", session.Errorf(show.Config, "the token named %s lacks the scope page", pageTokenName).WithHint("pvelens token revoke %s", pageTokenName)
		}
		var lines string
		access.token, lines, err = web.Token{Scopes: []string{web.Page}}.Generate(pageTokenName)
		return text + lines, err
	})
	return access, err
}

// settings are the lines of http.toml that select the certificate.
func (c selfSigned) settings() string {
	certificate, _ := json.Marshal(c.certificate) // TOML has JSON's strings
	key, _ := json.Marshal(c.key)
	return fmt.Sprintf("cert = %s\nkey = %s\n", certificate, key)
}

// pageURL prefers a name that the owner has configured for a certificate or a proxy.
func pageURL(settings *web.Settings, host, port string, access *pageAccess) string {
	switch name := cmp.Or(settings.Names...); {
	case settings.Cert == "" && !access.isLocal:
		return "https://" + cmp.Or(name, "YOUR-PROXY")
	case settings.Cert == "":
		return "http://" + net.JoinHostPort(host, port)
	case access.fingerprint == "" && !access.isLocal:
		host = cmp.Or(name, host)
	}
	return "https://" + net.JoinHostPort(host, port)
}

// lanAddress returns this computer's likeliest address for a phone: one in the networks of the
// nodes, or else a private one, IPv4 first.
func lanAddress(networks []netip.Prefix) string {
	var own []netip.Addr
	links, _ := net.Interfaces() // without them, the page is at least on localhost
	for _, link := range links {
		addresses, _ := link.Addrs()
		for _, a := range addresses {
			if p, err := netip.ParsePrefix(a.String()); err == nil && p.Addr().IsGlobalUnicast() && link.Flags&net.FlagUp != 0 && !parse.VirtualInterface(link.Name) {
				own = append(own, p.Addr())
			}
		}
	}
	show.Sort(own, func(a, b netip.Addr) int { return a.BitLen() - b.BitLen() })
	nearNodes := show.Only(own, func(a netip.Addr) bool {
		return slices.ContainsFunc(networks, func(n netip.Prefix) bool { return n.Contains(a) })
	})
	return cmp.Or(append(show.Texts(slices.Concat(nearNodes, show.Only(own, netip.Addr.IsPrivate), own)), "localhost")...)
}

func (m *monitorSetup) describePage(s *page) {
	access := m.outcome.access
	servesAt := func(address string) string {
		return m.again(show.If(pathExists(systemdRuntime), "--service ") + "--http " + shellWord(address))
	}
	opensPage := servesAt(":" + pagePort)
	if access == nil {
		if address := m.outcome.pageAddress; address != "" {
			s.lines("Page:", show.Bold, []string{"Unchanged. To see its link and token, run:", servesAt(address)})
		} else {
			s.line("Page:", show.Bold, "None. To add it, run: "+opensPage)
		}
		return
	}
	s.line("Page:", show.Bold, s.Paint(show.Cyan, access.url))
	const signIn = "Enter it as the password, with any user name."
	advice := []string{signIn}
	switch {
	case access.fingerprint != "":
		advice = strings.Split(signIn+" Your browser warns of the self-signed certificate. Go on if its SHA-256 fingerprint is:\n"+access.fingerprint, "\n")
	case access.isLocal:
		advice = []string{signIn + " To open the page to your network, which switches all its clients to HTTPS, run:", opensPage}
	}
	s.lines("Token:", show.Bold, append([]string{access.token}, advice...))
}

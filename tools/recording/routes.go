package recording

import (
	"regexp"
	"strings"
)

var (
	// The output of these commands is a sequence of tokens that NUL ends. Masking would take the token
	// after a word such as "password" for its value.
	routeCommand = regexp.MustCompile(`^(?:lxc|qemu|qemu-busybox|host)-(?:proxy|nginx|caddy|traefik|container|cloudflared)-(?:routes|sites|files|config|state)$`)

	dottedName = regexp.MustCompile(`[\w-]+(?:\.[\w-]+)+`)
	fileSuffix = regexp.MustCompile(`(?:\.subdomain|\.subfolder|\.v2)?\.(?:conf|d|json|toml|types|ya?ml)$`)
	notASite   = regexp.MustCompile(`(?i)^(?:[\d.]+$|--|traefik\.(?:(?:enable|tcp|udp)$|http\.)|http\.(?:routers|services|middlewares)\b|` +
		`(?-i:env\.[A-Z0-9_]+$)|` +
		`com\.docker\.compose\.service$|org\.opencontainers\.image\.version$|entrypoints\.|providers\.(?:docker|file)\b|loadbalancer\.servers$|host\.(?:docker|containers)\.internal$)`)
)

func (a *anonymiser) routes(stdout string) string {
	records := strings.Split(stdout, "\x00")
	for i, record := range records {
		records[i] = claim(record, dottedName, a.siteName, a.text)
	}
	return strings.Join(records, "\x00")
}

var tunnelRecord = regexp.MustCompile("[^\x00\n]*[\x00\n]")

// tunnels tells tokens from the lines about processes, which must stay like those of the survey.
func (a *anonymiser) tunnels(stdout string) string {
	return tunnelRecord.ReplaceAllStringFunc(stdout, func(record string) string {
		if strings.HasSuffix(record, "\x00") {
			return a.routes(record)
		}
		return a.Output("host-processes", record)
	})
}

// siteName replaces every label, because a domain can consist of common words. Files are often named
// after their site.
func (a *anonymiser) siteName(text string) string {
	suffix := fileSuffix.FindString(text)
	name := strings.TrimSuffix(text, suffix)
	if !strings.Contains(name, ".") || notASite.MatchString(name) {
		return ""
	}
	return alphanumerics.ReplaceAllStringFunc(name, a.pseudonym) + a.text(suffix)
}

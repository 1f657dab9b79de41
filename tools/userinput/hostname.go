package userinput

import (
	"path"
	"slices"
	"strings"
)

// fileEndings are those of files and units. None is a top-level domain.
var fileEndings = strings.Fields(`sock socket service timer mount pid lock log conf cfg cnf ini env yml yaml json toml xml txt
	db sqlite sqlite3 sql key pem crt bak old tar gz tgz zst iso img qcow2 raw deb html php js d`)

// localDomains are the endings that homelabs usually give their hosts.
var localDomains = strings.Fields("lan local localdomain home internal intranet lab homelab private corp box test")

// FirstLabel returns the wiki of wiki.example.com. It returns the whole text if that is a path, or ends as the name
// of a file does, because docker.sock is not the host docker.
func FirstLabel(name string) string {
	if strings.Contains(name, "/") || slices.Contains(fileEndings, endingOf(name)) {
		return name
	}
	label, _, _ := strings.Cut(name, ".")
	return label
}

// HasUsualDomain reports whether a name has a domain of several labels, or a local one such as lan.
func HasUsualDomain(name string) bool {
	return strings.Count(name, ".") > 1 || slices.Contains(localDomains, endingOf(name))
}

func endingOf(name string) string { return strings.ToLower(strings.TrimPrefix(path.Ext(name), ".")) }

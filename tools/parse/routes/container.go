package routes

import (
	"cmp"
	"path"
	"strings"
)

const containerRecord = "config.v2.json"

// A Container is what Docker has recorded about one. The caller supplies its names and its port.
type Container struct {
	Name string
	// Service and Project are Compose's.
	Service, Project string
	// Port is the lowest TCP port that it exposes, or 0.
	Port uint16
	// Aliases are other names that lead to it on its networks.
	Aliases []string
	// Version is the label of its image, which may be inherited, or "".
	Version string
	// Ready is set if it runs, and has passed its health check if it has one. Traefik ignores the others.
	Ready bool

	recorded                       bool
	domain                         string            // of SWAG
	variables                      map[string]string // domains and addresses in the environment
	labels, arguments, environment settings
}

var jsonEscapes = strings.NewReplacer(`\u0026`, "&", `\n`, " ", `\"`, "`")

// dataRoots are where Docker keeps its data by default, on TrueNAS and as a snap.
var dataRoots = []string{"/var/lib/docker", "/mnt/.ix-apps/docker", "/var/snap/docker/common/var-lib-docker"}

func (r Root) recordOf(id string) (e *entry) {
	for _, dir := range dataRoots {
		name := path.Join(dir, "containers", id, containerRecord)
		e = cmp.Or(e, r.file(name), r.entries[name]) // the listing can lack the directories above it
	}
	return e
}

// Container reads the record of a container from the root of its Docker daemon.
func (r Root) Container(id string) (c Container) {
	e := r.recordOf(id)
	if e == nil {
		return c
	}
	c.recorded = len(e.tokens) > 0
	c.variables = map[string]string{}
	for _, token := range e.tokens {
		token = strings.TrimPrefix(token, `"`)
		key, value, isMember := strings.Cut(token, `":`)
		if !isMember {
			key, value, _ = strings.Cut(token, "=")
			c.variables[key] = value
		}
		switch key = strings.ToLower(key); {
		case key == "hostname", key == "aliases":
			c.Aliases = append(c.Aliases, splitList(strings.ToLower(value))...)
		case key == "org.opencontainers.image.version":
			c.Version = strings.TrimPrefix(value, `"`)
		case key == "url":
			c.domain = strings.ToLower(value)
		case strings.HasPrefix(key, "--"):
			c.arguments.at(strings.Split(key[2:], ".")...).add(value)
		case strings.HasPrefix(key, "traefik_"):
			c.environment.at(strings.Split(key, "_")[1:]...).add(value)
		case strings.HasPrefix(key, "traefik."):
			c.labels.at(strings.Split(key, ".")[1:]...).add(jsonEscapes.Replace(value))
		}
	}
	return c
}

package allowlist

// A Registry is a public image registry that the client may ask, if the owner allows it. Only three
// requests are sent, over HTTPS and without credentials (transport/registry.go):
//
//	GET  TokenURL?service=Service&scope=repository:NAME:pull
//	HEAD https://Host/v2/NAME/manifests/TAG-OR-DIGEST
//	GET  https://Host/v2/NAME/tags/list
type Registry struct {
	Names    string // with which its images' names begin, separated by spaces; never contacted
	Host     string
	TokenURL string // "" if it needs no token
	Service  string
}

var registries = []Registry{
	{
		Names: "docker.io registry-1.docker.io registry.hub.docker.com docker.n8n.io docker.getoutline.com",
		Host:  "registry-1.docker.io", TokenURL: "https://auth.docker.io/token", Service: "registry.docker.io",
	},
	{
		Names: "ghcr.io lscr.io",
		Host:  "ghcr.io", TokenURL: "https://ghcr.io/token", Service: "ghcr.io",
	},
	{
		Names: "quay.io",
		Host:  "quay.io", TokenURL: "https://quay.io/v2/auth", Service: "quay.io",
	},
	{
		Names: "codeberg.org",
		Host:  "codeberg.org", TokenURL: "https://codeberg.org/v2/token", Service: "container_registry",
	},
	{
		Names: "registry.gitlab.com",
		Host:  "registry.gitlab.com", TokenURL: "https://gitlab.com/jwt/auth", Service: "container_registry",
	},
	{
		Names: "gcr.io",
		Host:  "gcr.io", TokenURL: "https://gcr.io/v2/token", Service: "gcr.io",
	},
	{
		Names: "mcr.microsoft.com",
		Host:  "mcr.microsoft.com",
	},
}

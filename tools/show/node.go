package show

import "strings"

// Node qualifies a node with its cluster, unless that only repeats its name. The cluster of a standalone
// node is named after its SSH destination.
func Node(cluster, node string) string {
	if cluster == node || strings.HasSuffix(cluster, "@"+node) {
		return node
	}
	return Join("/", cluster, node)
}

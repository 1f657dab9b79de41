package machine

import (
	"maps"
	"path"
	"regexp"
	"slices"

	"pvelens/tools/parse"
)

var gpuLink = regexp.MustCompile(`^/dev/dri/by-path/pci-([0-9a-f:.]+)-(?:card|render)$`)

// GPUFiles returns the files in /dev/dri of each PCI address, from udev's links such as
// pci-0000:00:02.0-render -> ../renderD128.
func GPUFiles(devices parse.FileListing) map[string][]string {
	files := map[string][]string{}
	for _, link := range slices.Sorted(maps.Keys(devices)) {
		if m := gpuLink.FindStringSubmatch(link); m != nil && devices[link].Target != "" {
			files[m[1]] = append(files[m[1]], "/dev/dri/"+path.Base(devices[link].Target), link)
		}
	}
	return files
}

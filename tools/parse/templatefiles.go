package parse

import (
	"errors"
	"regexp"
	"strings"
)

// A TemplateFile is an ISO image or a container template.
type TemplateFile struct {
	Content string // iso or vztmpl
	Name    string
	Size    *int64 // bytes; nil for a symbolic link
}

// TemplateFiles is the listing of a directory storage's template directory.
type TemplateFiles struct {
	Files []TemplateFile
	// Linked is set if a directory is a symbolic link, whose files are not in the listing.
	Linked bool
}

var (
	templateFileLine = regexp.MustCompile(
		`^([a-zA-Z]) (\d{1,18}) \d{1,11} [+-]\d{4} (?:/var/lib/vz|/mnt/pve/[^/]+)/template(?:/(iso|cache)(?:/(.+))?)?$`)
	contentOfDirectory = map[string]string{"iso": "iso", "cache": "vztmpl"}
)

// ParseTemplateFiles parses local-templates and storage-templates.
//
//	f 822083584 1795746660 +0100 /var/lib/vz/template/iso/debian-13.2.0-amd64-netinst.iso
func ParseTemplateFiles(out []byte) (TemplateFiles, []Note, error) {
	var listing TemplateFiles
	if len(out) > 0 && out[len(out)-1] != '\n' {
		return listing, nil, errors.New("template files: the last line is truncated")
	}
	notes, err := checkLines("template files", "TYPE SIZE TIME OFFSET PATH", out, func(line string) bool {
		m := templateFileLine.FindStringSubmatch(line)
		if m == nil {
			return false
		}
		file := TemplateFile{Content: contentOfDirectory[m[3]], Name: m[4]}
		switch fileType := m[1]; {
		case file.Name == "":
			listing.Linked = listing.Linked || fileType == "l"
		case strings.HasPrefix(file.Name, "."): // Proxmox does not list it
		case fileType == "f":
			file.Size = parseInt(m[2])
			listing.Files = append(listing.Files, file)
		case fileType == "l":
			listing.Files = append(listing.Files, file)
		}
		return true
	})
	return listing, notes, err
}

// TemplatesOfContent parses content for the entries that [Content] leaves out.
//
//	[{"content":"iso","format":"iso","size":822083584,"volid":"local:iso/debian-13.2.0-amd64-netinst.iso"}]
func TemplatesOfContent(out []byte) ([]TemplateFile, []Note, error) {
	list, notes, err := jsonList("storage content", out)
	if err != nil {
		return nil, nil, err
	}
	var files []TemplateFile
	for _, o := range list {
		_, name, named := strings.Cut(o.text("volid"), "/")
		if content := o.text("content"); named && (content == "iso" || content == "vztmpl") {
			files = append(files, TemplateFile{Content: content, Name: name, Size: o.integer("size")})
		}
	}
	return files, *notes, nil
}

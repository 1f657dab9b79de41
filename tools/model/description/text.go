package description

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/topology"
	"pvelens/tools/show"
)

// A Field is a label with its lines of text.
type Field struct {
	Label string
	Lines []string
}

// ContainersLabel is that of the field which lists containers.
const ContainersLabel = "Containers"

// Headline names the item with its state. It counts problems, but does not say that there are none.
func (d Description) Headline() string {
	label := d.Label
	switch {
	case d.Kind.IsGuest():
		label = show.Join(" on ", label, d.Parent)
	case d.Kind == topology.Stack, d.Kind == topology.Storage: // whose labels begin with their kind
		label = capitalised(label)
	case d.Kind != topology.Site:
		label = capitalised(string(d.Kind)) + " " + label
	}
	state := d.stateText()
	if uptime := show.Elapsed(d.UptimeS); uptime != "" {
		state += show.If(d.Condition.IsHealth(), ", running") + " for " + uptime
	}
	return label + ": " + show.Join(", ", state, prefixed("locked for ", d.Lock), counted(len(d.Needs), "problem")) + "."
}

// Fields returns the facts below the headline, problems first.
func (d Description) Fields() (fields []Field) {
	add := func(label string, lines ...string) {
		if lines = show.Only(lines, func(line string) bool { return line != "" }); lines != nil {
			fields = append(fields, Field{label, lines})
		}
	}
	for _, p := range d.Needs {
		add("Problem", show.Join("; ", p.Summary, show.Few(p.Effects)))
	}
	add("Related", d.Related...)
	if d.Kind == topology.Stack {
		add(ContainersLabel, d.linesOf(Container)...)
	}
	if p := d.Probe; p != nil {
		add("Response", cmp.Or(p.Note, show.If(p.Status != 0, fmt.Sprint("returns ", p.Status))))
		add("Certificate", p.CertificateNote)
	}
	add("Proxy", d.Needed[topology.Proxy]...)
	add("Login", d.Needed[topology.Login]...)
	if upstreams := d.Needed[topology.Upstream]; upstreams != nil {
		add("Served by", upstreams...)
	} else if d.Kind == topology.Site {
		add("Served by", d.Parent)
	}
	add("Image", d.Image)
	add("Version", d.VersionOfImage.BesideImage())
	add("Version", strings.Join(d.Applications, ", "))
	add("Version", prefixed("Proxmox VE ", d.Version))
	if d.Kind.IsGuest() {
		add("Address", show.Join(" on ", cmp.Or(AddressText(d.Addresses, d.AddressAgeS), "none known"), strings.Join(d.Networks, ", ")), d.AddressNote)
	} else {
		add("Address", AddressText(d.Addresses, d.AddressAgeS), d.AddressNote)
		add("Networks", d.Networks...)
	}
	add("URL", show.If(!slices.Contains(d.Sites, d.URL), d.URL))
	add("Network", show.Each(d.NICs, NIC.Text)...)
	add("Ports", show.Few(d.Ports))
	add(show.Either(d.MemoryUsedBytes == nil, "Size", "Usage"), d.usageText())
	if d.Kind == Container {
		add("Mounts", d.Volumes...)
	} else {
		add("Disks", strings.Join(d.Volumes, ", "))
	}
	add("Setup", d.setupText())
	add("Devices", show.Few(d.Devices))
	if d.Stack != nil {
		add("Directory", d.Stack.Directory)
	} else {
		add("Stacks", d.linesOf(topology.Stack)...)
		add(ContainersLabel, d.linesOf(Container)...)
	}
	add("Services", d.linesOf(topology.Service)...)
	add("Guests", d.guestLines()...)
	add("Storages", d.linesOf(topology.Storage)...)
	add("Sites", show.Few(show.Only(d.Sites, func(site string) bool {
		return !slices.ContainsFunc(d.Contents, func(p Part) bool { return slices.Contains(p.Sites, site) })
	})))
	add("Proxy for", first(6, d.NeededBy[topology.Proxy]))
	if s := d.Storage; s != nil {
		add("Usage", spaceText(s))
		add("Type", show.Join(", ", s.Type, show.If(s.Shared, "shared"), cmp.Or(show.Join(":", s.Server, s.Export), s.Path), prefixed("for ", strings.Join(s.Content, ", "))))
		add("Disks of", show.Few(d.NeededBy[topology.Disks]))
		add("Target for", show.Few(d.NeededBy[topology.Backups]))
	}
	if d.Kind.IsGuest() {
		add("Backup", show.Join("; ", d.Backup, counted(d.Snapshots, "snapshot")))
	} else if d.Kind != topology.Site {
		add("Backup", prefixed("of its guest: ", d.Backup))
	}
	add("Not read", d.NotInspected)
	return fields
}

// AddressText lists addresses, with their age if they are remembered.
func AddressText(addresses []string, ageS *int64) string {
	if ageS != nil {
		return show.Few(addresses) + " (seen " + show.Ago(*ageS) + ")"
	}
	return show.Few(addresses)
}

func (d Details) stateText() string {
	switch {
	case d.Stack != nil && d.Stack.Containers > 0:
		return d.Stack.StateText()
	case d.Kind == topology.Site && d.Probe == nil:
		return "not probed"
	}
	return d.Condition.Phrase()
}

func (d Details) usageText() string {
	var parts []string
	if d.CPUCount != nil {
		parts = append(parts, show.Join(" of ", show.Share(d.CPURatio), show.Number(*d.CPUCount)+" CPU"+show.If(*d.CPUCount != 1, "s")))
	}
	if d.MemoryTotalBytes != nil {
		parts = append(parts, show.Memory(d.MemoryUsedBytes, d.MemoryTotalBytes)+" memory")
	}
	if d.DiskUsedBytes != nil && d.DiskTotalBytes != nil {
		parts = append(parts, show.Memory(d.DiskUsedBytes, d.DiskTotalBytes)+show.Either(d.Kind == topology.VM, " disk", " root disk"))
	}
	return strings.Join(parts, ", ")
}

func (d Details) setupText() string {
	var start string
	switch {
	case d.HAState != "" && d.HAState != "ignored":
		start = "managed by HA (" + d.HAState + ")"
	case d.OnBoot != nil:
		start = show.Either(*d.OnBoot, "starts at boot", "does not start at boot")
	}
	return show.Join(", ", start, prefixed("restart policy ", d.RestartPolicy), show.Count(d.Restarts, "restarts"),
		show.If(model.ValueOr(d.Privileged, false), "privileged"), prefixed("set up for ", systemOf(d.OSType)), prefixed("tagged ", strings.Join(d.Tags, ", ")))
}

// systemOf translates a guest's ostype, which for a container is already the name of a distribution.
func systemOf(osType string) string {
	switch {
	case osType == "", osType == "other", osType == "unmanaged":
		return ""
	case osType == "l24", osType == "l26":
		return "Linux"
	case strings.HasPrefix(osType, "w"): // wxp, w2k8, win11
		return "Windows"
	}
	return capitalised(show.ID(osType))
}

func spaceText(s *model.Storage) string {
	text := show.Memory(s.UsedBytes, s.TotalBytes)
	if free := cmp.Or(s.AvailableBytes, s.AvailableAtMostBytes); free != nil {
		text += ", " + show.If(s.AvailableBytes == nil, "at most ") + show.Size(free) + " free"
	}
	return show.Join("; ", text, s.Reason)
}

// Summary is what a list says of the part after its name.
func (p Part) Summary() string {
	if p.Storage != nil {
		return show.Join(", ", p.stateText(), spaceText(p.Storage))
	}
	ports := p.Ports
	if p.Stack != nil {
		ports = p.Stack.Ports
	}
	image, digest, isPinned := strings.Cut(p.Image[strings.LastIndexByte(p.Image, '/')+1:], "@sha256:")
	if isPinned && !strings.Contains(image, ":") {
		image = fmt.Sprintf("%s@%.12s", image, digest)
	}
	return show.Join(", ", p.stateText(), image, prefixed("version ", p.VersionOfImage.BesideImage()),
		prefixed(show.Either(len(ports) == 1, "port ", "ports "), first(3, ports)), cmp.Or(first(1, p.Sites), p.URL))
}

// linesOf lists the contents of one kind, those that do not run first.
func (d Description) linesOf(kind topology.Kind) []string {
	const most = 12
	parts := show.Only(d.Contents, func(p Part) bool { return p.Kind == kind })
	parts = show.ProblemsFirst(parts, func(p Part) bool {
		return len(p.Needs) > 0 || p.State != model.Running && p.State != model.StorageActive && !p.Finished
	})
	lines := show.Each(parts, func(p Part) string { return show.ID(p.Name) + ": " + p.Summary() })
	if len(lines) > most {
		return append(lines[:most-1], fmt.Sprintf("and %d more", len(lines)-most+1))
	}
	return lines
}

func (d Description) guestLines() (lines []string) {
	for state, guests := range show.Groups(show.Only(d.Contents, func(p Part) bool { return p.Kind.IsGuest() }), func(p Part) string { return p.Condition.Text() }) {
		lines = append(lines, fmt.Sprintf("%d %s: %s", len(guests), state, show.Few(show.Each(guests, func(p Part) string { return show.ID(p.Name) }))))
	}
	return lines
}

// first lists the first n texts, and counts the others.
func first(n int, texts []string) string {
	if len(texts) > n {
		return fmt.Sprintf("%s +%d", strings.Join(texts[:n], ", "), len(texts)-n)
	}
	return strings.Join(texts, ", ")
}

func prefixed(prefix, text string) string { return show.If(text != "", prefix+text) }

func counted(n int, what string) string { return show.If(n > 0, show.Many(n, what)) }

func capitalised(word string) string { return strings.ToUpper(word[:1]) + word[1:] }

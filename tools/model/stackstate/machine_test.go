package stackstate

import (
	"fmt"
	"path"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

var (
	now     = time.Date(2026, 11, 29, 16, 0, 0, 0, time.UTC)
	written = now.Add(-48 * time.Hour)
	created = now.Add(-24 * time.Hour)
	edited  = now.Add(-time.Hour)
)

const shopFile = "/opt/stacks/shop/compose.yaml"

// A machine is one with Docker, whose parts a test changes.
type machine struct {
	containers []*parse.ContainerDetail
	files      stackfiles.Machine
	seen       []Seen
	isPartial  bool
}

// newShop has a stack that agrees with its file. Its services are web and db.
func newShop() *machine {
	m := &machine{}
	m.files.IsComplete, m.files.Volumes.IsKnown, m.files.Images.IsKnown = true, true, true
	m.write(shopFile, service("web", "nginx:1.27", tcp(8080, 80)), service("db", "postgres:17"))
	m.run("shop", "web", "nginx:1.27", shopFile).Bindings = []parse.Port{binding("", 8080, 80)}
	m.run("shop", "db", "postgres:17", shopFile)
	return m
}

func tcp(published, target int) stackfiles.Port {
	return stackfiles.Port{Published: published, Target: target, Protocol: stackfiles.TCP}
}

func binding(address string, published, target int) parse.Port {
	return parse.Port{Protocol: "tcp", Container: target, ContainerEnd: target, Published: true, HostIP: address, Host: published, HostEnd: published}
}

func service(name, image string, ports ...stackfiles.Port) stackfiles.Service {
	s := stackfiles.Service{Name: name, Image: stackfiles.Known(image), Ports: stackfiles.Known(ports)}
	s.Addresses.IsKnown, s.HasProfiles.IsKnown, s.UsesHostNetwork.IsKnown = true, true, true
	return s
}

func (m *machine) write(name string, services ...stackfiles.Service) *stackfiles.File {
	m.delete(name)
	project := stackfiles.Project{Name: stackfiles.Known(""), Services: stackfiles.Known(services)}
	file := m.put(name)
	file.IsCompose, file.HasServices, file.Project = stackfiles.Known(true), true, project
	return file
}

// put adds a file that names nothing.
func (m *machine) put(name string) *stackfiles.File {
	file := stackfiles.File{Path: name, ModifiedAt: written, IsScanned: true, IsEnv: strings.Contains(name, "env")}
	file.Ports.Coverage, file.Addresses.Coverage = stackfiles.Literal, stackfiles.Literal
	m.files.Files = append(m.files.Files, file)
	show.Sort(m.files.Files, func(a, b stackfiles.File) int { return strings.Compare(a.Path, b.Path) })
	return m.file(name)
}

// refer makes the shop's file name another.
func (m *machine) refer(kind stackfiles.ReferenceKind, path string) *stackfiles.Reference {
	references := &m.file(shopFile).References
	*references = append(*references, stackfiles.Reference{Kind: kind, Path: path})
	return &(*references)[len(*references)-1]
}

func (m *machine) delete(name string) {
	m.files.Files = show.Only(m.files.Files, func(f stackfiles.File) bool { return f.Path != name })
}

func (m *machine) file(name string) *stackfiles.File {
	for i := range m.files.Files {
		if m.files.Files[i].Path == name {
			return &m.files.Files[i]
		}
	}
	return nil
}

// web is that service in the shop's file.
func (m *machine) web() *stackfiles.Service { return &m.file(shopFile).Services.Value[0] }

func (m *machine) declare(s stackfiles.Service) *stackfiles.Service {
	services := &m.file(shopFile).Services.Value
	*services = append(*services, s)
	return &(*services)[len(*services)-1]
}

func (m *machine) run(project, service, image string, files ...string) *parse.ContainerDetail {
	d := &parse.ContainerDetail{Created: new(created), Bindings: []parse.Port{}}
	d.ID, d.Name, d.Image, d.State = fmt.Sprintf("%064d", len(m.containers)), project+"-"+service+"-1", image, parse.StateRunning
	d.Compose = &parse.Compose{Project: project, Service: service, ConfigFiles: files}
	if len(files) > 0 {
		d.Compose.WorkingDir = path.Dir(files[0])
	}
	m.containers = append(m.containers, d)
	return d
}

func (m *machine) pull(tags ...string) {
	m.files.Images.Value = append(m.files.Images.Value, stackfiles.Image{Tags: tags})
}

func (m *machine) leave(project, volume string) {
	m.files.Volumes.Value = append(m.files.Volumes.Value, stackfiles.Volume{Name: project + "_" + volume, Project: project, Key: volume})
}

// down removes a stack's containers, after a call has seen them.
func (m *machine) down(project string) {
	m.seen = Learn(m.seen, m.facts().Containers, now.Add(-2*time.Hour))
	m.downUnseen(project)
	m.seen = Learn(m.seen, m.facts().Containers, now)
}

func (m *machine) downUnseen(project string) {
	m.containers = show.Only(m.containers, func(d *parse.ContainerDetail) bool { return d.Compose.Project != project })
}

func (m *machine) facts() Facts {
	told := map[string]*parse.ContainerDetail{}
	listed := show.Each(m.containers, func(d *parse.ContainerDetail) parse.Container {
		if told[d.ID] = d; d.Ports == nil {
			d.Ports = d.Bindings
		}
		return d.Container
	})
	containers := model.ContainersOf(model.ContainerPlace{Runtime: "docker"}, listed, told)
	return Facts{Containers: containers, IsWhole: !m.isPartial, Files: m.files, Seen: m.seen, Now: now}
}

// shop is nil if that stack is not listed.
func (m *machine) shop() *Stack {
	return model.Find(m.facts().Stacks(), func(s Stack) bool { return s.Name == "shop" })
}

func claimsOf(s *Stack) string {
	return strings.Join(show.Each(s.Claims, func(c Claim) string {
		return c.Port.OnHost() + " " + string(c.Reason)
	}), ", ")
}

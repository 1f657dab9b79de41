//go:build ignore

// Release makes everything that a release consists of, in dist/: the programs for each
// system, packages, a container image, a bundle for MCP clients, the entry for the MCP
// registry, an SBOM and checksums. The same commit gives the same bytes, wherever and
// whenever it is built. It needs Go and git alone.
//
//	go run .ci/release.go          what is checked out, for a look
//	go run .ci/release.go v1.2.3   a release: refuses another commit than that tag's
//	go run .ci/release.go try      every step, but other systems get this machine's program
package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"crypto/x509"
	"debug/buildinfo"
	"encoding/binary"
	"encoding/json"
	"encoding/pem"
	"flag"
	"fmt"
	"io/fs"
	"log"
	"maps"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"
)

const (
	dist  = "dist"
	nfpm  = "github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.48.0"
	sbom  = "github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod@v1.10.0"
	roots = "golang.org/x/crypto/x509roots/fallback@v0.0.0-20261202032733-168022f7de66"
	about = "Read-only health checks for Proxmox VE and the Docker containers in its guests, over SSH."
)

var (
	version string    // the release's number, without a v
	made    time.Time // of the commit: the time of every file
)

// Set from the command line.
var (
	repository    string // where the project is published; empty if that is unknown
	tag           string
	trying        bool // copy this machine's binary instead of cross-compiling
	architectures = []string{"amd64", "arm64"}
)

func main() {
	log.SetFlags(0)
	address := flag.String("repository", "", "the repository's `URL` (default: the origin remote)")
	native := flag.Bool("native", false, "build only the Linux binaries, packages and image for this machine")
	flag.Parse()
	if flag.NArg() > 1 {
		log.Fatal("usage: release [-repository URL] [-native] [TAG | try]")
	}
	trying = flag.Arg(0) == "try"
	if !trying {
		tag = flag.Arg(0)
	}
	origin, _ := exec.Command("git", "remote", "get-url", "origin").Output() // there may be none
	repository = webAddress(cmp.Or(*address, strings.TrimSpace(string(origin))))
	if repository == "" && (tag != "" || *address != "") {
		log.Fatal("cannot determine the repository's address; use -repository https://HOST/OWNER/NAME")
	}
	systems := []string{"linux", "darwin", "windows"}
	if *native {
		systems = []string{"linux"}
		architectures = []string{runtime.GOARCH}
	}

	check(os.RemoveAll(dist))
	build("pvelens", runtime.GOOS, runtime.GOARCH) // later steps run it
	for _, arch := range architectures {
		for _, system := range systems {
			build("pvelens", system, arch)
		}
		build("pvelens-gate", "linux", arch)
	}
	stamp()
	pack()
	image()
	check(os.WriteFile(filepath.Join(dist, "compose.yaml"), must(os.ReadFile("docs/deploy/compose.yaml")), 0o644))
	if !*native {
		run("go", "run", sbom, "bin", "-json", "-std", "-noserial", "-notimestamp", "-version", "v"+version,
			"-output", filepath.Join(dist, "pvelens.cdx.json"), program("pvelens", "linux", "amd64"))
		bundle()
		registry()
	}
	checksums()
}

// webAddress converts a git remote to the repository's web address, without credentials.
// It is empty for a local path.
func webAddress(remote string) string {
	if host, path, ok := strings.Cut(remote, ":"); ok && !strings.HasPrefix(path, "//") {
		remote = "ssh://" + host + "/" + path // git@host:owner/name
	}
	parsed, err := url.Parse(remote)
	if err != nil || parsed.Host == "" || parsed.Scheme == "file" {
		return ""
	}
	path := "/" + strings.TrimSuffix(strings.Trim(parsed.EscapedPath(), "/"), ".git")
	if parsed.Scheme == "http" || parsed.Scheme == "https" {
		return parsed.Scheme + "://" + parsed.Host + path
	}
	return "https://" + parsed.Hostname() + path
}

// program is where a program lies.
func program(name, system, arch string) string {
	if system == "windows" {
		arch += ".exe"
	}
	return filepath.Join(dist, name+"_"+system+"_"+arch)
}

func build(name, system, arch string) {
	here := program(name, runtime.GOOS, runtime.GOARCH)
	if there := program(name, system, arch); trying && there != here && name == "pvelens" {
		check(os.WriteFile(there, must(os.ReadFile(here)), 0o755))
		return
	}
	run("env", "GOFLAGS=", "CGO_ENABLED=0", "GOOS="+system, "GOARCH="+arch, "GOAMD64=v1", "GOARM64=v8.0",
		"go", "build", "-trimpath", "-buildvcs=true", "-ldflags=-s -w -funcalign=16", "-o", program(name, system, arch), "./cmd/"+name)
}

// stamp reads from a program which commit it was made of.
func stamp() {
	info := must(buildinfo.ReadFile(program("pvelens", "linux", architectures[0])))
	version = strings.TrimSpace(string(must(os.ReadFile("cmd/pvelens/version.txt"))))
	for _, s := range info.Settings {
		if s.Key == "vcs.time" {
			made = must(time.Parse(time.RFC3339, s.Value))
		}
	}
	if tag != "" && (tag != "v"+version || tag != info.Main.Version) {
		log.Fatalf("this is %s, built from %s, and not %s", version, info.Main.Version, tag)
	}
	log.Printf("pvelens %s of %s", version, made.Format(time.DateTime))
	setenv("VERSION", version)
	setenv("REPOSITORY", repository)
	maintainer := "pvelens"
	if repository != "" {
		maintainer += " <" + repository + ">"
	}
	setenv("MAINTAINER", maintainer)
	setenv("ABOUT", about)
	setenv("SOURCE_DATE_EPOCH", fmt.Sprint(made.Unix())) // the time of the packages' files
}

// ask runs the program that was built for this machine.
func ask(args ...string) []byte {
	return output(append([]string{program("pvelens", runtime.GOOS, runtime.GOARCH)}, args...)...)
}

// pack makes the .deb and the .rpm of each program, as .ci/PROGRAM.yaml says.
func pack() {
	dir := must(os.MkdirTemp("", "release"))
	defer os.RemoveAll(dir)
	setenv("MADE", dir)
	for name, words := range map[string]string{"bash": "completion bash", "zsh": "completion zsh", "fish": "completion fish", "setup": "gate install-script"} {
		check(os.WriteFile(filepath.Join(dir, name), ask(strings.Fields(words)...), 0o600))
	}
	for _, name := range []string{"pvelens", "pvelens-gate"} {
		for _, arch := range architectures {
			setenv("ARCH", arch)
			for _, format := range []string{"deb", "rpm"} {
				run("go", "run", nfpm, "package", "--config", ".ci/"+name+".yaml", "--packager", format, "--target", program(name, "linux", arch)+"."+format)
			}
		}
	}
}

func setenv(name, value string) { check(os.Setenv(name, value)) }

// image writes one OCI archive for all architectures, and an archive for each in the format
// that every version of docker load reads. They hold the program, CA certificates and /home.
func image() {
	var module struct{ Dir string }
	check(json.Unmarshal(output("go", "mod", "download", "-json", roots), &module))
	var authorities bytes.Buffer
	for _, c := range must(x509.ParseCertificates(must(os.ReadFile(filepath.Join(module.Dir, "bundle", "bundle.der"))))) {
		check(pem.Encode(&authorities, &pem.Block{Type: "CERTIFICATE", Bytes: c.Raw}))
	}
	blobs := map[string][]byte{}
	type object = map[string]any
	add := func(kind string, b []byte) object {
		sum := fmt.Sprintf("%x", sha256.Sum256(b))
		blobs["blobs/sha256/"+sum] = b
		return object{"mediaType": "application/vnd.oci.image." + kind, "digest": "sha256:" + sum, "size": len(b)}
	}
	labels := map[string]string{
		"org.opencontainers.image.source": repository, "org.opencontainers.image.version": version, "org.opencontainers.image.licenses": "MIT",
		"io.modelcontextprotocol.server.name": serverName(),
	}
	maps.DeleteFunc(labels, func(_, value string) bool { return value == "" })
	var manifests []object
	for _, arch := range architectures {
		files := timeZones()
		files["pvelens"] = must(os.ReadFile(program("pvelens", "linux", arch)))
		files["etc/ssl/certs/ca-certificates.crt"] = authorities.Bytes()
		files[imageHome] = nil
		layer := tarball(files)
		var packed bytes.Buffer
		z := must(gzip.NewWriterLevel(&packed, gzip.BestCompression))
		must(z.Write(layer))
		check(z.Close())
		settings := must(json.Marshal(object{
			"os": "linux", "architecture": arch, "created": made,
			"rootfs": object{"type": "layers", "diff_ids": []string{fmt.Sprintf("sha256:%x", sha256.Sum256(layer))}},
			// A user as whom nobody logs in; SSH goes to root, as on every Proxmox.
			"config": object{"Entrypoint": []string{"/pvelens"}, "Cmd": []string{"serve"}, "User": "65532:65532", "Env": []string{"HOME=/home", "USER=root"}, "Labels": labels},
		}))
		write("pvelens_docker_"+arch+".tar", tarball(map[string][]byte{
			"manifest.json": []byte(`[{"Config":"config.json","RepoTags":["pvelens:latest"],"Layers":["layer.tar.gz"]}]`),
			"config.json":   settings,
			"layer.tar.gz":  packed.Bytes(),
		}))
		config := add("config.v1+json", settings)
		m := add("manifest.v1+json", must(json.Marshal(object{"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json", "config": config,
			"layers": []object{add("layer.v1.tar+gzip", packed.Bytes())}, "annotations": labels})))
		m["platform"] = object{"os": "linux", "architecture": arch}
		manifests = append(manifests, m)
	}
	index := add("index.v1+json", must(json.Marshal(object{"schemaVersion": 2, "mediaType": "application/vnd.oci.image.index.v1+json",
		"manifests": manifests, "annotations": labels})))
	index["annotations"] = object{"org.opencontainers.image.ref.name": "pvelens:" + version}
	blobs["index.json"] = must(json.Marshal(object{"schemaVersion": 2, "manifests": []object{index}}))
	blobs["oci-layout"] = []byte(`{"imageLayoutVersion":"1.0.0"}`)
	write("pvelens_image.tar", tarball(blobs))
}

// timeZones returns Go's copy of the time zone database, by the paths at which Linux has it.
// pvelens needs it for the local times in a node's logs.
func timeZones() map[string][]byte {
	root := strings.TrimSpace(string(output("go", "env", "GOROOT")))
	archive := must(zip.OpenReader(filepath.Join(root, "lib", "time", "zoneinfo.zip")))
	defer archive.Close()
	files := map[string][]byte{}
	for _, zone := range archive.File {
		files["usr/share/zoneinfo/"+zone.Name] = must(fs.ReadFile(archive, zone.Name))
	}
	return files
}

// imageHome is writable by everyone, so that the container can run as the owner of an SSH key.
const imageHome = "home/"

// tarball packs files, with the folders above them, in the order of their names.
func tarball(files map[string][]byte) []byte {
	var b bytes.Buffer
	t := tar.NewWriter(&b)
	folders := map[string]bool{".": true}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if name == imageHome {
			check(t.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: name, Mode: 0o1777, ModTime: made}))
			continue
		}
		var above []string
		for dir := filepath.Dir(name); !folders[dir]; dir = filepath.Dir(dir) {
			folders[dir] = true
			above = append(above, dir)
		}
		for _, dir := range slices.Backward(above) {
			check(t.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: dir + "/", Mode: 0o755, ModTime: made}))
		}
		mode := int64(0o644)
		if name == "pvelens" {
			mode = 0o755
		}
		check(t.WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: name, Mode: mode, Size: int64(len(files[name])), ModTime: made}))
		must(t.Write(files[name]))
	}
	check(t.Close())
	return b.Bytes()
}

// bundle writes what an MCP client installs with a click: one file for all systems.
func bundle() {
	manifest := os.Expand(string(must(os.ReadFile(".ci/manifest.json"))), func(name string) string {
		if name == "TOOLS" {
			return string(must(json.Marshal(offered())))
		}
		return cmp.Or(os.Getenv(name), "${"+name+"}") // which the client knows
	})
	var fields map[string]json.RawMessage
	check(json.Unmarshal([]byte(manifest), &fields))
	if repository != "" {
		fields["homepage"] = must(json.Marshal(repository))
		fields["repository"] = must(json.Marshal(map[string]string{"type": "git", "url": repository}))
	}
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, f := range []struct {
		name string
		data []byte
	}{
		{"manifest.json", must(json.MarshalIndent(fields, "", "  "))},
		{"server/pvelens", universal(program("pvelens", "darwin", "amd64"), program("pvelens", "darwin", "arm64"))},
		{"server/pvelens.exe", must(os.ReadFile(program("pvelens", "windows", "amd64")))},
		{"server/pvelens-linux", must(os.ReadFile(program("pvelens", "linux", "amd64")))},
	} {
		h := &zip.FileHeader{Name: f.name, Method: zip.Deflate, Modified: made}
		h.SetMode(0o755)
		must(must(z.CreateHeader(h)).Write(f.data))
	}
	check(z.Close())
	write("pvelens.mcpb", b.Bytes())
}

// universal joins programs for a Mac's two processors into one file.
func universal(amd64, arm64 string) []byte {
	const page = 1 << 14
	out := make([]byte, page)
	head := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, 0xcafebabe), 2)
	for _, path := range []string{amd64, arm64} {
		b := must(os.ReadFile(path))
		kind, model := binary.LittleEndian.Uint32(b[4:]), binary.LittleEndian.Uint32(b[8:])
		for _, n := range []uint32{kind, model, uint32(len(out)), uint32(len(b)), 14} {
			head = binary.BigEndian.AppendUint32(head, n)
		}
		out = append(out, b...)
		out = append(out, make([]byte, (page-len(out)%page)%page)...)
	}
	copy(out, head)
	return out
}

type tool struct {
	Name        string `json:"name"`
	Description string `json:"description"`
}

// offered asks the program for its tools, as a client does.
func offered() []tool {
	c := exec.Command(program("pvelens", runtime.GOOS, runtime.GOARCH), "serve", "--profile", "demo")
	c.Stdin = strings.NewReader(`{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-11-25","capabilities":{},"clientInfo":{"name":"release","version":"1"}}}
{"jsonrpc":"2.0","method":"notifications/initialized"}
{"jsonrpc":"2.0","id":2,"method":"tools/list"}
`)
	for d := json.NewDecoder(bytes.NewReader(must(c.Output()))); ; {
		var reply struct{ Result struct{ Tools []tool } }
		check(d.Decode(&reply))
		if reply.Result.Tools != nil {
			return reply.Result.Tools
		}
	}
}

// serverName is the project in the MCP registry. It is empty outside GitHub.
func serverName() string {
	path, onGitHub := strings.CutPrefix(repository, "https://github.com/")
	if !onGitHub {
		return ""
	}
	return "io.github." + path
}

// registry writes server.json, which mcp-publisher sends to the MCP registry.
func registry() {
	if serverName() == "" {
		log.Print("skipping server.json: it needs a GitHub repository")
		return
	}
	write("server.json", append(must(json.MarshalIndent(map[string]any{
		"$schema": "https://static.modelcontextprotocol.io/schemas/2025-12-11/server.schema.json",
		"name":    serverName(), "title": "pvelens", "description": about, "version": version,
		"repository": map[string]string{"url": repository, "source": "github"},
		"packages": []map[string]any{{
			"registryType": "mcpb", "identifier": repository + "/releases/download/v" + version + "/pvelens.mcpb",
			"fileSha256": sum("pvelens.mcpb"), "transport": map[string]string{"type": "stdio"},
		}},
	}, "", "  ")), '\n'))
}

func checksums() {
	var all strings.Builder
	for _, e := range must(os.ReadDir(dist)) {
		fmt.Fprintf(&all, "%s  %s\n", sum(e.Name()), e.Name())
	}
	write("SHA256SUMS", []byte(all.String()))
	fmt.Print(all.String())
}

func sum(name string) string {
	return fmt.Sprintf("%x", sha256.Sum256(must(os.ReadFile(filepath.Join(dist, name)))))
}

func write(name string, b []byte) { check(os.WriteFile(filepath.Join(dist, name), b, 0o644)) }

func run(words ...string) { output(words...) }

func output(words ...string) []byte {
	c := exec.Command(words[0], words[1:]...)
	c.Stderr = os.Stderr
	out, err := c.Output()
	if err != nil {
		log.Fatalf("%s: %v\n%s", strings.Join(words, " "), err, out)
	}
	return out
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

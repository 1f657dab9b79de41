package services

import (
	"bytes"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/parse/procfs"
)

// The real grep reads a real /proc, in which the test itself is a server and its client.
func TestRealProcShowsWhoListens(t *testing.T) {
	if !testbed.Isolated(t) {
		return
	}
	words := allowlist.ByID("host-processes").Words()
	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	client, err := net.Dial("tcp4", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	port := netip.MustParseAddrPort(listener.Addr().String()).Port()

	out, _ := testbed.Command(t, "host-processes", words).Output() // processes that end give exit status 2
	snapshot, _, err := procfs.Parse(out)
	network := snapshot.Networks[procfs.OwnNamespace]
	if err != nil || !network.HasTables() {
		t.Fatalf("no socket tables: %v", err)
	}
	own := snapshot.Processes[procfs.PID(os.Getpid())]
	if own == nil || own.StartedAt.Before(snapshot.BootedAt) {
		t.Fatalf("own process: %+v", own)
	}
	if snapshot.ReadAt.Before(own.StartedAt) {
		t.Errorf("read at %s, before the test started at %s", snapshot.ReadAt, own.StartedAt)
	}
	var host Host
	host.Fill(Facts{Processes: ByContainer(snapshot.Processes)[0], Network: *network, Holders: snapshot.Holders(network.Sockets)})
	i := slices.IndexFunc(host.Services, func(s Service) bool {
		return slices.ContainsFunc(s.Ports, func(p Port) bool { return p.Number == port && p.OnlyLoopback() })
	})
	if i < 0 || !slices.Contains(host.Services[i].Programs, own.Name) {
		t.Fatalf("%s does not listen on port %d: %+v", own.Name, port, host.Services)
	}
	for _, inbound := range []bool{true, false} {
		want := Connection{Inbound: inbound, Peer: netip.MustParseAddr("127.0.0.1"), Port: port, Unit: host.Services[i].Unit}
		if !slices.Contains(host.Connections, want) {
			t.Errorf("%+v is missing from %+v", want, host.Connections)
		}
	}
}

func TestRealProcKeepsItsSecrets(t *testing.T) {
	if !testbed.Isolated(t) {
		return
	}
	log, err := os.Create(filepath.Join(t.TempDir(), "PLANTED-file"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	// Each secret is a line that the patterns would match, had they been given its file.
	const line = "\n0::/PLANTED\n"
	child := exec.Command("/bin/sh", "-c", "read line", line)
	child.Env, child.Stdout = []string{"TOKEN=" + line}, log
	input, err := child.StdinPipe()
	if err != nil || child.Start() != nil {
		t.Fatal("cannot start a shell: ", err)
	}
	defer child.Wait()
	defer input.Close()

	for id, words := range map[string][]string{
		"processes":        allowlist.ByID("processes").Words(),
		"processes-by-pid": allowlist.ByID("processes-by-pid").Words(strconv.Itoa(child.Process.Pid)),
		"host-processes":   allowlist.ByID("host-processes").Words(),
		"qemu-processes":   allowlist.ByID("qemu-processes").Words("100"),
		"qemu-survey":      allowlist.ByID("qemu-survey").Words("100"),
	} {
		words = words[slices.Index(words, "--")+1:]
		out, _ := testbed.Command(t, id, words).Output()
		if !bytes.Contains(out, []byte("/proc/"+strconv.Itoa(child.Process.Pid)+"/stat:")) || bytes.Contains(out, []byte("PLANTED")) {
			t.Errorf("%s misses the process or sends its secret:\n%s", id, out)
		}
	}
}

// The kernel keeps 15 bytes of a name, which here ends within a letter.
func TestRealProcShowsAProcessWhoseNameIsCutInALetter(t *testing.T) {
	if !testbed.Isolated(t) {
		return
	}
	program := filepath.Join(t.TempDir(), "медиасервер")
	if err := os.Symlink("/bin/sh", program); err != nil {
		t.Fatal(err)
	}
	child := exec.Command(program, "-c", "read line")
	input, err := child.StdinPipe()
	if err != nil || child.Start() != nil {
		t.Fatal("cannot start a shell: ", err)
	}
	defer child.Wait()
	defer input.Close()

	for id, values := range map[string][]string{"processes": nil, "host-processes": nil, "qemu-processes": {"100"}} {
		words := allowlist.ByID(id).Words(values...)
		search := testbed.Command(t, id, words[slices.Index(words, "--")+1:])
		search.Env = append(search.Environ(), allowlist.ByID(id).Locale())
		out, _ := search.Output() // processes that end give exit status 2
		snapshot, _, err := procfs.Parse(out)
		if p := snapshot.Processes[procfs.PID(child.Process.Pid)]; err != nil || p == nil || !strings.HasPrefix(p.Name, "медиасе") {
			t.Errorf("%s shows it as %+v: %v", id, p, err)
		}
	}
}

package main

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
)

const costNginx = `daemon off; master_process off; pid /run/nginx.pid; error_log /run/error.log info;
events { worker_connections 4096; }
http {
	access_log /run/access.log;
	client_body_temp_path /run; proxy_temp_path /run; fastcgi_temp_path /run; uwsgi_temp_path /run; scgi_temp_path /run;
	server { listen 443 ssl; listen 80; ssl_certificate /run/site.pem; ssl_certificate_key /run/site.pem; return 200 "%s"; }
}`

// TestMonitorBesideGatus is a benchmark that needs namespaces. pvelens and Gatus ask the same HTTPS sites
// of a real nginx every 30 seconds, and pvelens reads a simulated node through a real sshd.
func TestMonitorBesideGatus(t *testing.T) {
	program, gatus := monitorsToCompare(t)
	for _, sites := range []int{50, 500} {
		t.Run(strconv.Itoa(sites), func(t *testing.T) {
			t.Parallel()
			libraries, _ := filepath.Glob(os.Getenv("PVELENS_TEST_DAEMONS") + "/usr/lib/*-linux-gnu")
			if testbed.Isolated(t, "PVELENS_TEST_MONITOR="+program, "SSL_CERT_FILE=/run/site.pem", "LD_LIBRARY_PATH="+strings.Join(libraries, ":")) {
				measureMonitors(t, sites, program, gatus)
			}
		})
	}
}

// monitorsToCompare returns the paths of both programs, or skips the test.
func monitorsToCompare(t *testing.T) (program, gatus string) {
	gatus = os.Getenv("PVELENS_TEST_GATUS")
	if gatus == "" {
		t.Skip("set PVELENS_TEST_GATUS to the path of its program")
	}
	program = os.Getenv("PVELENS_TEST_MONITOR")
	if program == "" {
		program = filepath.Join(t.TempDir(), "pvelens")
		shell(t, `go build -ldflags "-s -w" -o "$1" .`, program)
	}
	return program, gatus
}

func measureMonitors(t *testing.T, sites int, program, gatus string) {
	const warmUp, measured = 3 * time.Minute, 10 * time.Minute
	routes, endpoints := "", "endpoints:\n"
	for i := range sites {
		routes += fmt.Sprintf("server { listen 443 ssl; server_name site%d.example.org; location / { proxy_pass http://10.20.0.104; } }\n", i)
		endpoints += fmt.Sprintf("- {name: site%d, url: 'https://site%[1]d.example.org', interval: 30s, conditions: ['[STATUS] == 200']}\n", i)
	}
	serveCostSites(t)
	l := newLab(t)
	node := scenarios.Variant(t, healthySites, map[string]string{"birch/root/evidence/guest-101-files/etc/nginx/sites-enabled/all": routes}).Machines[0]
	l.relay(node, func(_ string, stdout []byte) []byte { return stdout })
	l.put("known", l.known(node.Name, "host"))
	l.put("ssh_config", fmt.Sprintf("Host *\n HostName 127.0.0.1\n Port %d\n IdentityFile %s\n UserKnownHostsFile %s\n", l.ports[node.Name], l.path("id"), l.path("known")))
	l.put("gatus.yaml", endpoints)
	l.put("profiles.toml", fmt.Sprintf("[profiles.lab]\nnodes = [%q]\nssh_config = %q\npermitted_networks = [\"10.20.0.0/24\"]\n"+
		"probe = true\nprobe_domains = [\"example.org\"]\nprobe_exclude = [\"102\", \"103\", \"birch\"]\n", node.Name, l.path("ssh_config")))
	monitors := map[string]int{
		"pvelens": startProgram(t, "env", "PVELENS_HOME="+l.dir, "XDG_STATE_HOME="+l.dir, program, "watch", "--follow"),
		"Gatus":   startProgram(t, "env", "GATUS_CONFIG_PATH="+l.path("gatus.yaml"), gatus),
	}
	time.Sleep(warmUp)
	before, requestsBefore := map[string]processCost{}, fileText(t, "/run/access.log")
	for name, pid := range monitors {
		before[name] = costOf(t, pid)
	}
	time.Sleep(measured)
	requests := strings.TrimPrefix(fileText(t, "/run/access.log"), requestsBefore)
	for name, pid := range monitors {
		now, asked := costOf(t, pid), strings.Count(requests, `"`+name)
		t.Logf("%s: %d requests, %.2f%% of a core, %d MiB resident (%d its own), %d MB written a day", name, asked,
			100*(now.cpu-before[name].cpu).Seconds()/measured.Seconds(),
			max(now.residentKiB, before[name].residentKiB)>>10, max(now.ownKiB, before[name].ownKiB)>>10, (now.written-before[name].written)*int64(24*time.Hour/measured)/1e6)
		if rounds := int(measured / defaultProbeInterval); asked < sites*(rounds-1) {
			t.Errorf("%s has not asked every site in every round", name)
		}
	}
}

func serveCostSites(t *testing.T) {
	const pageBytes = 2000
	shell(t, `ip address add 10.20.0.2/32 dev lo; ip route add local 10.20.0.0/24 dev lo src 10.20.0.2
		rm -f /etc/resolv.conf; echo nameserver 127.0.0.1 >/etc/resolv.conf; echo 'hosts: dns' >/etc/nsswitch.conf`)
	certificate := siteCertificate(t, "*.example.org")
	key, err := x509.MarshalPKCS8PrivateKey(certificate.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	putFile(t, "/run/site.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Certificate[0]}))+
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	putFile(t, "/run/nginx.conf", fmt.Sprintf(costNginx, strings.Repeat("x", pageBytes)))
	daemons := os.Getenv("PVELENS_TEST_DAEMONS") + "/usr/sbin/"
	startProgram(t, daemons+"nginx", "-e", "stderr", "-c", "/run/nginx.conf")
	startProgram(t, daemons+"dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local=/example.org/", "--address=/example.org/10.20.0.101")
	testbed.Await(t, "the sites", func() bool { return testbed.Accepts("tcp", "127.0.0.1:443") && testbed.Accepts("tcp", "127.0.0.1:53") })
}

func startProgram(t *testing.T, argv ...string) (pid int) {
	process := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
	process.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := process.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = process.Wait() }) // it has been killed
	return process.Process.Pid
}

type processCost struct {
	cpu                          time.Duration
	residentKiB, ownKiB, written int64
}

func costOf(t *testing.T, pid int) (cost processCost) {
	number := func(path, pattern string) int64 {
		n, err := strconv.ParseInt(regexp.MustCompile(pattern).FindStringSubmatch(fileText(t, path))[1], 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	dir := fmt.Sprint("/proc/", pid)
	threads, _ := filepath.Glob(dir + "/task/*/schedstat")
	for _, path := range threads {
		cost.cpu += time.Duration(number(path, `^(\d+)`))
	}
	cost.residentKiB, cost.ownKiB = number(dir+"/status", `VmRSS:\s*(\d+)`), number(dir+"/status", `RssAnon:\s*(\d+)`)
	cost.written = number(dir+"/io", `\nwrite_bytes: (\d+)`)
	return cost
}

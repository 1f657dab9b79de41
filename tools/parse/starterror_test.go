package parse

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"text/template"

	"pvelens/allowlist"
)

// sentOfStartError applies the command's template for the error, with the functions of Docker's client.
func sentOfStartError(t *testing.T, failure string) string {
	_, source, _ := strings.Cut(strings.Join(allowlist.ByID("lxc-docker-inspect").Argv, " "), `"error":`)
	source, _, _ = strings.Cut(source, `,"started":`)
	functions := template.FuncMap{"split": strings.Split, "lower": strings.ToLower, "json": func(text string) (string, error) {
		quoted, err := json.Marshal(text)
		return string(quoted), err
	}}
	var out strings.Builder
	container := map[string]map[string]string{"State": {"Error": failure}}
	if err := template.Must(template.New("").Funcs(functions).Parse(source)).Execute(&out, container); err != nil {
		t.Fatal(err)
	}
	var phrases []string
	if err := json.Unmarshal([]byte(out.String()), &phrases); err != nil {
		t.Fatal(err)
	}
	return strings.Join(phrases, " ")
}

func TestAStartErrorKeepsItsMeaningWithoutItsText(t *testing.T) {
	failures := []string{
		"", "SECRET",
		`exec: "/app/run --password SECRET": stat /app/run --password SECRET: no such file or directory: unknown`,
		`exec: "sh -c \"login SECRET\"": executable file not found in $PATH: unknown`,
		`error gathering device information while adding custom device "/dev/SECRET": no such file or directory`,
		"error while mounting volume '/v': failed to mount local volume: mount //nas/a:/v, data: pass=SECRET: permission denied",
		"error while creating mount source path '/SECRET': mkdir /SECRET: read-only file system",
		"bind source path does not exist: /SECRET",
		`error mounting "/SECRET" to rootfs at "/a": mount /SECRET:/a, flags: 0x5000: not a directory: unknown`,
		"path /SECRET is mounted on / but it is not a shared mount",
		"path /SECRET is mounted on / but it is not a shared or slave mount",
		"unknown or invalid runtime name: SECRET",
		"failed to initialize logging driver: https://a:SECRET@logs/",
		"RWLayer of container SECRET is unexpectedly nil",
		"AppArmor enabled on system but the docker-default profile could not be loaded: Permission denied",
		"Bind for 0.0.0.0:80 failed: port is already allocated",
		"listen tcp4 0.0.0.0:53: bind: address already in use",
		"listen tcp4 10.0.0.5:53: bind: cannot assign requested address",
		"iptables failed: iptables --wait -t nat -A SECRET",
		"failed to set up container networking: network SECRET not found",
		"failed to create endpoint SECRET on network lan: Link not found",
		"unable to join session keyring: disk quota exceeded", "unable to create session key: disk quota exceeded",
		"invalid CapAdd: SECRET", "invalid CapDrop: SECRET", "unknown capability SECRET",
		"unable to find user SECRET: no matching entries in passwd file",
		"unable to find group SECRET: no matching entries in group file",
		"parent interface SECRET was not found on the host",
		"failed to set up container networking: Address already in use",
		"endpoint with name SECRET already exists in network lan",
		"Range of CPUs is from 0.01 to 2.00", "range of CPUs is from 0.01 to 2.00",
		"open sysctl net.ipv4.ip_unprivileged_port_start file: reopen fd 8: permission denied",
		`could not select device driver "SECRET" with capabilities: [[gpu]]`,
		"Auto-detected mode as 'legacy'", "nvidia-container-cli: SECRET", "NVML error: SECRET",
	}
	met := map[StartObstacle]bool{}
	for _, failure := range slices.Concat(failures, strings.Split(startErrors.String(), "|")) {
		sent := sentOfStartError(t, failure)
		met[startObstacle(sent)] = true
		if strings.Contains(sent, "SECRET") || (sent == "") != (failure == "") ||
			startError(sent) != startError(failure) || startObstacle(sent) != startObstacle(failure) {
			t.Errorf("%q is sent as %q", failure, sent)
		}
	}
	for _, known := range startObstacles {
		if !met[known.obstacle] {
			t.Errorf("no error that is sent matches %s", known.pattern)
		}
	}
}

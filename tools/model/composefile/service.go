package composefile

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/show"
)

// A service converts the settings of one container.
type service struct {
	*converter
	*file
	container model.Container
	name      string // of the container
}

// service describes the newest of a service's containers.
func (f *file) service(replicas []model.Container) *yaml.Node {
	c := slices.MaxFunc(replicas, func(a, b model.Container) int { return strings.Compare(a.CreatedAt, b.CreatedAt) })
	s := service{new(omissions).convert("", f.Settings[c.ID].Value()), f, c, runtimes.Unqualify(c.Name, c.User)}
	s.skip("ArgsEscaped AttachStdin AttachStdout AttachStderr StdinOnce ConsoleSize ReadonlyPaths")
	s.set("image", joined(strings.Split(s.take("Image").Text(), ":")...))
	s.addNames(replicas)
	s.copy(asRestartPolicy, "RestartPolicy=restart")
	s.copy(asText, "Env=environment Cmd=command Entrypoint User")
	s.copy(unless("/", asText), "WorkingDir")
	s.addDependencies()
	s.addPorts()
	s.addMounts()
	s.addNetworks()
	s.copy(asTexts, "Dns DnsSearch DnsOptions=dns_opt ExtraHosts")
	s.addPrivileges()
	s.addDevices()
	s.addLimits()
	s.addLifecycle()
	s.addLabels()
	if c.State != parse.StateRunning {
		s.remarks = append(s.remarks, "state: "+c.Condition().Text())
	}
	if s.finish() == nil {
		return s.nodeOrEmpty()
	}
	s.mapping[0].HeadComment = s.comment()
	return s.node()
}

func (s service) addNames(replicas []model.Container) {
	c := s.container
	switch {
	case c.Swarm: // which names its tasks, and may have more of them elsewhere
	case len(replicas) > 1:
		s.set("scale", integer(int64(len(replicas))))
	case !s.isGenerated(s.name, c):
		s.set("container_name", text(s.name))
	}
	if slices.ContainsFunc(replicas, func(other model.Container) bool { return other.ImageID != c.ImageID }) {
		s.remarks = append(s.remarks, "its containers have different images; this is the newest")
	}
	hostname, mode := s.take("Hostname").Text(), s.from.Get("NetworkMode").Text()
	if strings.HasPrefix(mode, "container:") { // it has the names of that container
		s.skip("Domainname")
		return
	}
	if hostname != s.shortID() && (mode != "host" || hostname != s.Info.Name) {
		s.set("hostname", text(hostname))
	}
	s.copy(asText, "Domainname")
}

func (s service) shortID() string { return s.container.ID[:min(len(s.container.ID), 12)] }

// isGenerated reports whether a name is the one that Compose gives to a container.
func (s service) isGenerated(name string, c model.Container) bool {
	parts := []string{s.project, c.Service, strconv.Itoa(model.ValueOr(c.Number, 1))}
	return name == strings.Join(parts, "-") || name == strings.Join(parts, "_")
}

func asRestartPolicy(v value) *yaml.Node {
	if retries := v.Get("MaximumRetryCount"); retries.IsSet() {
		return joined(v.Get("Name").Text(), retries.Text())
	}
	return unless("no", asText)(v.Get("Name"))
}

func (s service) addDependencies() {
	const started = "service_started"
	var names []string
	var conditions mapping
	hasConditions := false
	for _, d := range s.container.DependsOn {
		if !slices.ContainsFunc(s.members, func(c model.Container) bool { return c.Service == d.Service }) {
			s.remarks = append(s.remarks, "depends on "+show.ID(d.Service)+", which has no container here")
			continue
		}
		condition := cmp.Or(d.Condition, started)
		names, hasConditions = append(names, d.Service), hasConditions || condition != started
		conditions.set(d.Service, single("condition", text(condition)))
	}
	if hasConditions {
		s.set("depends_on", conditions.node())
	} else {
		s.set("depends_on", texts(names))
	}
}

// asNamespace names the service or container whose namespace is shared.
func (s service) asNamespace(v value) *yaml.Node {
	reference, isShared := strings.CutPrefix(v.Text(), "container:")
	switch owner := s.find(reference); {
	case !isShared:
	case owner == nil:
		s.remarks = show.AppendOnce(s.remarks, "the container whose namespace it shares was not found")
	case s.has(*owner):
		return joined("service", serviceName(*owner))
	default:
		return joined("container", runtimes.Unqualify(owner.Name, owner.User))
	}
	return asText(v)
}

func (s service) addPrivileges() {
	s.copy(asTrue, "Privileged ReadonlyRootfs=read_only")
	s.copy(each(func(v value) *yaml.Node { return text(strings.TrimPrefix(v.Text(), "CAP_")) }), "CapAdd CapDrop")
	s.copy(asTexts, "GroupAdd")
	s.addSecurityOptions()
	s.set("sysctls", s.options("sysctls", s.take("Sysctls")))
	s.copy(unless("private", s.asNamespace), "PidMode=pid IpcMode=ipc")
	s.copy(asText, "UTSMode=uts UsernsMode CgroupParent")
	s.copy(unless("runc", asText), "Runtime")
	isV1 := s.Info.Value().Get("CgroupVersion").Text() == "1"
	s.copy(unless(show.Either(isV1, "host", "private"), asText), "CgroupnsMode=cgroup")
}

func (s service) addSecurityOptions() {
	all, isPrivileged := s.take("SecurityOpt"), s.from.Get("Privileged").IsSet()
	for _, option := range all.List() {
		s.convert("security_opt", option).finish()
	}
	options := all.Texts()
	if isPrivileged || s.from.Get("PidMode").Text() == "host" || s.from.Get("IpcMode").Text() == "host" {
		options = slices.DeleteFunc(options, func(o string) bool { return o == "label=disable" }) // Docker adds it
	}
	if !s.take("MaskedPaths").IsSet() && !isPrivileged {
		options = append(options, "systempaths=unconfined")
	}
	s.set("security_opt", texts(options))
}

func (s service) addLifecycle() {
	s.copy(asTrue, "Init Tty OpenStdin=stdin_open")
	s.copy(unless("SIGTERM", asText), "StopSignal")
	if timeout := s.take("StopTimeout"); timeout.Text() != "" {
		s.set("stop_grace_period", literal(fmt.Sprintf("%ds", timeout.Int())))
	}
	s.copy(s.asHealthCheck, "Healthcheck")
	s.copy(s.asLogging, "LogConfig=logging")
}

func (s service) asHealthCheck(v value) *yaml.Node {
	if v.Get("Test").IsSet() && s.container.State == parse.StateRunning && s.container.Health == parse.HealthNone {
		return single("disable", literal("true"))
	}
	check := s.convert("healthcheck", v)
	check.copy(asDuration, "Interval Timeout StartPeriod StartInterval")
	check.copy(asInteger, "Retries")
	return check.finish()
}

func (s service) asLogging(v value) *yaml.Node {
	var logging mapping
	options := s.options("logging.options", v.Get("Options"))
	if driver := v.Get("Type").Text(); driver != "json-file" || options != nil {
		logging.set("driver", text(driver))
	}
	logging.set("options", options)
	return logging.node()
}

func (s service) addLabels() {
	if !s.take("Labels").IsSet() {
		return
	}
	labels, isRead := s.Records.Labels(s.container.ID)
	var shown mapping
	for _, label := range labels {
		switch {
		case label.IsWhole:
			shown.set(label.Key, text(label.Value))
		case label.Value == "":
			s.withhold(label.Key)
		default:
			s.remarks = append(s.remarks, label.Key+" begins with "+show.Quote(label.Value))
		}
	}
	s.set("labels", shown.node())
	switch {
	case !isRead:
		s.withhold("labels (routes not read)")
	case labels == nil:
		s.withhold("labels")
	default:
		s.withhold("other labels")
	}
}

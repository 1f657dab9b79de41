package apps

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/appfiles"
	"pvelens/tools/show"
)

// A Native is an application outside containers.
type Native struct {
	Name string
	// Services begin with the main one. There may be none, if only its files were found.
	Services []services.Service
	State    services.State
	Version  string
	Source   VersionSource
	// Package is set with a version from a package.
	Package string
	// HasScript is set if a community script has installed it, and so can update it.
	HasScript bool
}

// Natives returns the applications of a guest that are not in containers. It leaves the versions of packages open.
func Natives(h services.Host, installed appfiles.Installation) (found []Native) {
	all := show.Only(h.Services, func(s services.Service) bool { return s.Container == nil && !s.Plumbing && s.Kind != services.BarePort })
	isUsed := func(s services.Service) bool {
		return s.ListensOnNetwork() || len(h.Sites[s.Unit]) > 0 || s.State != services.Running && !s.LastSeen.IsZero()
	}
	if app, ok := scripted(all, isUsed, installed); ok {
		app.State = services.Unknown
		if len(app.Services) > 0 {
			app.State = app.Services[0].State
		} else if h.Has(services.ProcessesPart) && !slices.ContainsFunc(h.Services, mayBeApplication) {
			app.State = services.Stopped
		}
		found = append(found, app)
		all = show.Only(all, func(s services.Service) bool {
			return !slices.ContainsFunc(app.Services, func(own services.Service) bool { return own.Unit == s.Unit })
		})
	}
	for _, s := range show.Only(all, isUsed) {
		app := Native{Name: s.Name, Services: []services.Service{s}, State: s.State}
		for name, version := range installed.Versions {
			if installed.Script != "" && letters(name) == letters(s.Name) {
				app.Version, app.Source = max(app.Version, version), FromScript // one, whatever the map's order
			}
		}
		found = append(found, app)
	}
	return found
}

// scripted returns what a guest's script has installed. A script for a plain system or for Docker installs no application.
func scripted(all []services.Service, isUsed func(services.Service) bool, installed appfiles.Installation) (app Native, ok bool) {
	script := strings.TrimPrefix(installed.Script, "alpine-")
	file := versionFile(script, installed.Versions)
	isOwn := func(s services.Service) bool { return areRelated(s.Name, script) || areRelated(s.Name, file) }
	own := show.Only(all, isOwn)
	if file == "" && own == nil {
		return Native{}, false
	}
	show.Sort(own, func(a, b services.Service) int { return model.BoolInt(isUsed(b)) - model.BoolInt(isUsed(a)) })
	used := show.Only(all, func(s services.Service) bool { return isUsed(s) && !isOwn(s) && mayBeApplication(s) })
	if own != nil { // otherwise the services are the application under other names
		used = show.Only(used, services.Service.IsWebServer)
	}
	used = show.ProblemsFirst(used, services.Service.IsWebServer) // which is the way in
	app = Native{Name: script, Services: append(own, used...), HasScript: true}
	if file != "" {
		app.Version, app.Source = installed.Versions[file], FromScript
	}
	// A file or unit spells the name with its hyphens.
	for _, name := range append([]string{file}, show.Each(own, func(s services.Service) string { return s.Name })...) {
		if letters(name) == letters(script) {
			app.Name = name
		}
	}
	return app, true
}

// mayBeApplication is false for what commonly runs beside the application of a guest.
func mayBeApplication(s services.Service) bool {
	return !s.Plumbing && !isBackend(s) && !s.IsOneOf("*exporter*", "*agent*", "tailscaled")
}

// editions are what the name of a version file may add to that of its script. Anything else, such as ui, is another program.
var editions = []string{"app", "org", "com", "bin", "server", "home", "lite", "panel"}

// versionFile returns the name of the one file that is about a script's application, or "".
func versionFile(script string, versions map[string]string) string {
	const shortest = 3
	script = letters(script)
	for _, fits := range []func(name string) bool{
		func(name string) bool { return name == script },
		func(name string) bool {
			more, hasPrefix := strings.CutPrefix(name, script)
			return hasPrefix && slices.Contains(editions, more)
		},
		func(name string) bool {
			return len(name) >= shortest && (strings.HasPrefix(script, name) || strings.HasSuffix(script, name))
		},
	} {
		fitting := show.Only(slices.Sorted(maps.Keys(versions)), func(name string) bool { return script != "" && fits(letters(name)) })
		if len(fitting) == 1 {
			return fitting[0]
		}
	}
	return ""
}

// interpreter matches the programs whose version says nothing about the application that they run.
var interpreter = regexp.MustCompile(`^(python|pypy|perl|ruby|php|lua|node|npm|java|jsvc|dotnet|mono|beam|erl|uwsgi)[-\d.]*(js|fpm[\d.]*|smp|sgen)?$` +
	`|^(ba|da|z)?sh$|^(bun|deno|busybox)$`)

// Program names the one whose package gives the application's version, or is "".
func (n Native) Program() string {
	if n.Version != "" || len(n.Services) == 0 {
		return ""
	}
	main := n.Services[0]
	programs := show.Only(main.Programs, func(name string) bool { return areRelated(name, main.Name) })
	if programs == nil && len(main.Programs) == 1 {
		programs = main.Programs
	}
	if programs == nil || interpreter.MatchString(programs[0]) {
		return ""
	}
	return programs[0]
}

// SetPackage takes a version as dpkg has it, such as 1:10.11.6+dfsg-2, and keeps the makers' part.
func (n *Native) SetPackage(name, version string) {
	if _, rest, hasEpoch := strings.Cut(version, ":"); hasEpoch {
		version = rest
	}
	if revision := strings.LastIndexByte(version, '-'); revision > 0 {
		version = version[:revision]
	}
	n.Version, _, _ = strings.Cut(version, "+")
	n.Package, n.Source = name, FromPackage
}

// JoinPackages makes one application of the services of one package, such as smbd and nmbd.
func JoinPackages(all []Native) (joined []Native) {
	for _, n := range all {
		i := slices.IndexFunc(joined, func(other Native) bool { return n.Package != "" && other.Package == n.Package })
		if i < 0 {
			joined = append(joined, n)
			continue
		}
		joined[i].Services = slices.Concat(joined[i].Services, n.Services)
		if !joined[i].HasScript {
			joined[i].Name = n.Package
		}
	}
	return joined
}

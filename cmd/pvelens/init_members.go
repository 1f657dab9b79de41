package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/setup"
)

// extendProfile is init with nodes for a profile that exists. It adds the missing members of the profile's
// own clusters. given is the completed form of the hosts in o. monitor may be nil.
func (a *app) extendProfile(ctx context.Context, o initOptions, given *profiles.Setup, monitor *monitorSetup, path string) error {
	typed := o.first
	refusal := usage("%s already exists; nothing was changed", path).
		WithHint("init adds only members of the profile's cluster; for other hosts or SSH settings, edit the file and run pvelens doctor")
	p := a.selectedProfile()
	if p == nil || len(p.Nodes) == 0 || !hasSettings(p, typed) {
		return refusal
	}
	wasAllowed := p.AllowLocalCommands
	p.AllowLocalCommands = wasAllowed || typed.AllowLocalCommands
	missing, strangers, err := a.findMembers(ctx, p, given.First.Nodes, path, keyConsentOf(o.trustCluster))
	refused := ""
	if unreached := show.Only(missing, func(n setup.FoundNode) bool { return n.Trouble != "" }); err != nil || len(unreached) > 0 {
		refused = refusedProgram(ctx, p, show.Each(unreached, func(n setup.FoundNode) string { return n.Destination })...)
	}
	if a.agreesToPrograms(ctx, refused) {
		p.AllowLocalCommands, refused = true, ""
		missing, strangers, err = a.findMembers(ctx, p, given.First.Nodes, path, keyConsentOf(o.trustCluster))
	}
	switch {
	case err != nil:
		return adviseOnPrograms(err, refused)
	case len(strangers) > 0:
		return refusal
	case p.AllowLocalCommands && !wasAllowed:
		if err := a.allowPrograms(path, p); err != nil {
			return err
		}
	}
	if err := a.addDHCPRanges(path, p, o.dhcpRanges); err != nil {
		return err
	}
	if len(missing) == 0 {
		_, err = fmt.Fprintf(a.out, "Profile %s already has every node of its cluster.\n", p.Name)
	} else {
		err = a.offerMembers(ctx, p, missing, path)
		a.mentionPrograms(refused)
	}
	if err != nil || monitor == nil || monitor.asks && len(missing) > 0 {
		return err
	}
	return monitor.run(ctx)
}

// hasSettings reports whether a profile has the typed SSH settings, and the typed hosts other than nodes.
func hasSettings(p *profiles.Profile, typed profiles.First) bool {
	has := func(saved, given string) bool { return given == "" || given == saved }
	hasAll := func(saved, given []string) bool {
		return extended(show.Each(saved, lowerHost), show.Each(given, lowerHost)) == nil
	}
	return has(p.SSHUser, typed.User) && has(p.SSHConfig, typed.SSHConfig) && has(p.IdentityFile, typed.IdentityFile) && has(p.Become, typed.Become) &&
		hasAll(p.DockerHosts, typed.DockerHosts) && hasAll(p.BackupServers, typed.BackupServers)
}

// lowerHost is what two spellings of a destination have in common.
func lowerHost(destination string) string { return strings.ToLower(profiles.HostPart(destination)) }

// findMembers connects with the profile's own settings. It returns the members that the profile lacks,
// and the given destinations that name no member, which it does not contact.
func (a *app) findMembers(ctx context.Context, p *profiles.Profile, given []string, path string, consent keyConsent) (missing []setup.FoundNode, strangers []string, err error) {
	search, err := a.searchAmong(ctx, p, path, consent)
	if err != nil {
		return nil, nil, err
	}
	hosts, guess := show.Each(p.Nodes, lowerHost), search.peers
	search.peers = func(seed, host string) []string {
		hosts = append(hosts, strings.ToLower(host))
		typed := show.Only(given, func(d string) bool { return strings.EqualFold(profiles.HostPart(d), host) })
		return show.Each(append(guess(seed, host), typed...), func(d string) string { return strings.TrimPrefix(d, p.SSHUser+"@") })
	}
	found, err := search.discover(ctx)
	if err != nil {
		return nil, nil, err
	}
	for _, node := range found.Nodes {
		hosts = append(hosts, strings.ToLower(node.Name))
	}
	if strangers = show.Only(given, func(d string) bool { return !slices.Contains(hosts, lowerHost(d)) }); len(strangers) > 0 {
		return nil, strangers, nil
	}
	if err := search.offerKeysToSavedProfile(ctx, found); err != nil {
		return nil, nil, err
	}
	missing = show.Only(found.Nodes, func(n setup.FoundNode) bool { return !slices.Contains(p.Nodes, cmp.Or(n.Destination, n.Name)) })
	return missing, nil, a.showUnreached(p, found.Nodes)
}

// searchAmong returns a search with the SSH settings of a saved profile.
func (a *app) searchAmong(ctx context.Context, p *profiles.Profile, path string, consent keyConsent) (*memberSearch, error) {
	draft, err := newSetup(ctx, profiles.First{Nodes: p.Nodes, User: p.SSHUser, SSHConfig: p.SSHConfig, Become: p.Become, AllowLocalCommands: p.AllowLocalCommands}, 0)
	if err != nil {
		return nil, err
	}
	return a.newMemberSearch(ctx, p, draft, path, consent), nil
}

// verifyNodes is init without nodes for a profile that exists. It offers the host keys that its nodes
// lack, and tries no other members. Without the flag, the later steps report a failure to connect.
func (a *app) verifyNodes(ctx context.Context, hasFlag bool) error {
	cfg, err := profiles.Load(profiles.Path(a.getenv, home(a.getenv))) // reload, because init may have changed the login
	if err != nil {
		return err
	}
	p, err := cfg.Select(a.profile)
	if err != nil || !hasFlag && len(p.Nodes) < 2 {
		return err
	}
	search, err := a.searchAmong(ctx, p, cfg.Path, keyConsentOf(hasFlag))
	var found *setup.Discovery
	if err == nil {
		search.peers = func(_, _ string) []string { return nil }
		found, err = search.discover(ctx)
	}
	if err != nil {
		return show.Either(hasFlag, err, nil)
	}
	if err := search.offerKeysToSavedProfile(ctx, found); err != nil {
		return err
	}
	if !hasFlag {
		return a.showUnreached(p, found.Nodes)
	}
	return a.screen().Print(a.out, foundNodes("The nodes of profile "+p.Name+":", found.Nodes))
}

// showUnreached lists those of the profile's own nodes that do not answer.
func (a *app) showUnreached(p *profiles.Profile, nodes []setup.FoundNode) error {
	unreached := show.Only(nodes, func(n setup.FoundNode) bool { return n.Trouble != "" && slices.Contains(p.Nodes, n.Destination) })
	if len(unreached) == 0 {
		return nil
	}
	return a.screen().Print(a.out, foundNodes("Profile "+p.Name+" cannot reach "+show.Many(len(unreached), "node")+".", unreached))
}

// offerMembers adds only those that have answered, because a monitor would raise an alert for any other.
func (a *app) offerMembers(ctx context.Context, p *profiles.Profile, missing []setup.FoundNode, path string) error {
	title := "Profile " + p.Name + " lacks " + show.Many(len(missing), "node") + " of its cluster."
	if err := a.screen().Print(a.out, foundNodes(title, missing)); err != nil {
		return err
	}
	var names, destinations []string
	for _, node := range show.Only(missing, func(n setup.FoundNode) bool { return n.Trouble == "" }) {
		names, destinations = append(names, node.Name), append(destinations, node.Destination)
	}
	if len(names) > 0 {
		if a.canAsk() {
			if answer, err := a.choose(ctx, "Add "+show.Few(names)+"?", replyYes); answer != replyYes {
				return err
			}
		}
		if err := (profiles.Update{Nodes: slices.Concat(p.Nodes, destinations)}).Apply(path, p.Name); err != nil {
			return err
		}
		fmt.Fprintf(a.out, "Added %s to %s\n", show.Few(names), path)
	}
	if left := len(missing) - len(names); left > 0 {
		return session.Errorf(show.HostUnreachable, "%s could not be added", show.Many(left, "node")).
			WithHint("take the step above and run init again, or edit `nodes` in %s", path)
	}
	return nil
}

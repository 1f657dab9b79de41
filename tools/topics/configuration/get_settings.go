package configuration

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/pvesettings"
	"pvelens/tools/model/column"
	"pvelens/tools/model/settings"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

type getSettingsIn struct {
	toolkit.Common
	toolkit.Paged
	Topic   settings.Topic `json:"topic" help:"what to show" required:"true" pos:"true"`
	Subject inventory.Text `json:"subject,omitempty" help:"one ID, name or node; default: all" pos:"true"`
	Also    string         `json:"also,omitempty" help:"more topics, such as ha,sdn" max:"300"`
	Keys    string         `json:"keys,omitempty" help:"only these keys or sub-options, such as mac,nameserver"`
}

// GetSettingsTool is the tool get_settings.
var GetSettingsTool = withSettingsTopics(toolkit.Define("get_settings", "Show settings",
	"Shows settings; secrets and notes are only named. proxmox: all of its topics. "+settingsHints(),
	toolkit.Policy[getSettingsIn, *settings.Result]{MaxBytes: toolkit.MaxList},
	func(s *session.Session, in getSettingsIn) (*settings.Result, error) {
		names := append([]string{string(in.Topic)}, commaSeparated(strings.ToLower(in.Also))...)
		topics, err := topicsNamed(names)
		if err != nil {
			return nil, err
		}
		if in.Keys != "" && slices.Contains(names, string(composeTopic)) {
			return nil, session.Errorf(show.InvalidArgument, "keys cannot select from YAML").WithHint("use the topic docker_containers")
		}
		in.Topic = settings.Topic(strings.Join(names, ","))
		listing, err := readTopics(s, topics, in.Subject)
		if err != nil {
			return nil, err
		}
		if slices.Contains(names, string(allOfProxmox)) {
			listing.Notes = append(listing.Notes, "For interfaces and firewall rules, see "+toolkit.Suggestion(s, "network")+" and "+toolkit.Suggestion(s, "firewall")+".")
		}
		var keys []string
		for _, key := range commaSeparated(in.Keys) {
			if len(listing.Sections) > 0 && !listing.Knows(key) {
				return nil, locate.UnknownName("key of "+string(in.Topic), key, show.Each(listing.Keys(), show.Clean))
			}
			keys = show.AppendOnce(keys, key)
		}
		return listing.Result(in.Topic, keys, in.Offset, in.Limit), nil
	}))

// withSettingsTopics restricts the tool's topic to the known names, or a list of them.
func withSettingsTopics(tool toolkit.Tool) toolkit.Tool {
	topic := &tool.Params[slices.IndexFunc(tool.Params, func(p toolkit.Param) bool { return p.Name == "topic" })]
	topic.Enum = settingsTopicNames()
	topic.Max = nil
	return toolkit.Wrap(tool, func(run toolkit.Runner) toolkit.Runner {
		return func(ctx context.Context, env *session.Env, raw json.RawMessage, view *column.View) (show.Tabler, error) {
			return run(ctx, env, splitTopicList(raw), view)
		}
	})
}

func settingsHints() string {
	var hints []string
	for _, t := range settingsTopics {
		if t.hint != "" {
			hints = append(hints, string(t.name)+": "+t.hint+".")
		}
	}
	return strings.Join(hints, " ")
}

// bySubject makes a reader of a function that reads a whole topic, from which the subject selects.
func bySubject(need inventory.Need, read func(*session.Session, *inventory.Inventory) settings.Listing) settingsReader {
	return func(s *session.Session, subject inventory.Text) (settings.Listing, error) {
		inv, err := pvesettings.Inventory(s, need)
		if err != nil {
			return settings.Listing{}, err
		}
		listing := read(s, inv)
		if subject == "" {
			return listing, nil
		}
		return pvesettings.Select(s, inv, listing, subject)
	}
}

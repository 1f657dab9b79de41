package tools

import (
	"slices"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/collect/pvesettings"
	"pvelens/tools/internal/model/settings"
	"pvelens/tools/show"
)

type getSettingsIn struct {
	Common
	Paged
	Topic   settings.Topic `json:"topic" help:"what to show" required:"true" pos:"true"`
	Subject ask.Text       `json:"subject,omitempty" help:"one ID, name or node; default: all" pos:"true"`
	Keys    string         `json:"keys,omitempty" help:"only these keys or sub-options, such as mac,nameserver"`
}

var getSettings = withSettingsTopics(Define("get_settings", "Show settings",
	"Shows one topic's settings; secrets and notes are only named. "+settingsHints(),
	func(s *ask.Session, in getSettingsIn) (*settings.Result, error) {
		topic := settingsTopics[slices.IndexFunc(settingsTopics, func(t settingsTopic) bool { return t.name == in.Topic })]
		listing, err := topic.read(s, in.Subject)
		if err != nil {
			return nil, err
		}
		var keys []string
		for _, key := range strings.Fields(strings.ReplaceAll(in.Keys, ",", " ")) {
			if len(listing.Sections) > 0 && !listing.Knows(key) {
				return nil, locate.UnknownName("key of "+string(in.Topic), key, show.Each(listing.Keys(), show.Clean))
			}
			keys = show.AppendOnce(keys, key)
		}
		return listing.Result(in.Topic, keys, in.Offset, in.Limit), nil
	}))

// withSettingsTopics restricts the tool's topic to the names in settingsTopics.
func withSettingsTopics(tool Tool) Tool {
	topic := &tool.Params[slices.IndexFunc(tool.Params, func(p Param) bool { return p.Name == "topic" })]
	topic.Enum = show.Each(settingsTopics, func(t settingsTopic) string { return string(t.name) })
	topic.Max = nil
	return tool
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
func bySubject(need ask.Need, read func(*ask.Session, *ask.Inventory) settings.Listing) settingsReader {
	return func(s *ask.Session, subject ask.Text) (settings.Listing, error) {
		inv, err := s.Inventory(need)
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

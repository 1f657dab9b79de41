package configuration

import (
	"encoding/json"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/model/settings"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// allOfProxmox stands for each of proxmoxTopics.
const allOfProxmox settings.Topic = "proxmox"

func settingsTopicNames() []string {
	return append(show.Each(settingsTopics, func(t settingsTopic) string { return string(t.name) }), string(allOfProxmox))
}

func commaSeparated(list string) []string { return strings.Fields(strings.ReplaceAll(list, ",", " ")) }

// splitTopicList accepts a list in topic, whose schema allows only one, by moving the others to also.
func splitTopicList(raw json.RawMessage) json.RawMessage {
	var args toolkit.Arguments
	_ = json.Unmarshal(raw, &args) // decode reports what is no object
	topic, _ := args.Text("topic")
	first, rest, isList := strings.Cut(topic, ",")
	if !isList {
		return raw
	}
	also, _ := args.Text("also")
	args.SetText("topic", first)
	args.SetText("also", show.Join(",", rest, also))
	raw, _ = json.Marshal(args) // it was decoded from JSON
	return raw
}

// topicsNamed returns each topic once, in the order of settingsTopics.
func topicsNamed(names []string) ([]settingsTopic, error) {
	for _, name := range names {
		if !slices.Contains(settingsTopicNames(), name) {
			e := session.AsError(locate.UnknownName("topic", name, settingsTopicNames()))
			e.Code = show.InvalidArgument
			return nil, e
		}
	}
	var topics []settingsTopic
	for i, topic := range settingsTopics {
		if slices.Contains(names, string(topic.name)) || i < len(proxmoxTopics) && slices.Contains(names, string(allOfProxmox)) {
			topics = append(topics, topic)
		}
	}
	return topics, nil
}

// readTopics joins the listings of topics. The subject needs to be known in only one of them.
func readTopics(s *session.Session, topics []settingsTopic, subject inventory.Text) (all settings.Listing, err error) {
	if len(topics) == 1 {
		return topics[0].read(s, subject)
	}
	var empty []string
	var notes topicNotes
	unknownIn := 0
	for _, topic := range topics {
		listing, err := topic.read(s, subject)
		if err != nil {
			if unknownIn++; session.AsError(err).Code != show.NotFound || unknownIn == len(topics) {
				return all, err
			}
		}
		if len(listing.Sections) == 0 {
			empty = append(empty, string(topic.name))
		}
		if len(listing.Sections) > 0 || subject == "" {
			all.Append(listing)
			notes.add(topic.name, listing)
		}
	}
	all.Notes = notes.lines()
	if empty != nil {
		verdict := show.Either(s.IsComplete(), "No entries", "No entries, or not read")
		all.Notes = append(all.Notes, verdict+": "+strings.Join(empty, ", ")+".")
	}
	return all, nil
}

// topicNotes holds each sentence of several topics' notes once, with the topics that have it.
type topicNotes struct {
	sentences []string
	topics    map[string]string
}

func (n *topicNotes) add(topic settings.Topic, listing settings.Listing) {
	if n.topics == nil {
		n.topics = map[string]string{}
	}
	for _, note := range append([]string{listing.Summary}, listing.Notes...) {
		for sentence := range strings.SplitAfterSeq(note, ". ") {
			if sentence = strings.TrimSpace(sentence); sentence != "" {
				n.sentences = show.AppendOnce(n.sentences, sentence)
				n.topics[sentence] = show.Join(", ", n.topics[sentence], string(topic))
			}
		}
	}
}

func (n *topicNotes) lines() (lines []string) {
	for topics, sentences := range show.Groups(n.sentences, func(sentence string) string { return n.topics[sentence] }) {
		lines = append(lines, topics+": "+strings.Join(sentences, " "))
	}
	return lines
}

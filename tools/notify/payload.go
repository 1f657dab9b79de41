package notify

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/url"
	"path"
	"strings"
	"unicode/utf16"
)

// Message length limits. They are applied in bytes, which also satisfies the services
// that count characters.
const (
	ntfyLimit     = 4000 // ntfy turns 4096 bytes or more into an attachment
	telegramLimit = 4096
	discordLimit  = 2000
	slackLimit    = 4000
)

// request builds the HTTP request of a service. Text from nodes goes only into the body.
func (t Target) request(m Message) (*http.Request, error) {
	to := t.address.URL
	switch t.Kind {
	case Switch:
		return http.NewRequest(http.MethodGet, to.String(), nil)
	case Ntfy:
		return ntfyRequest(to, m)
	case Telegram:
		return telegramRequest(to, m)
	case Discord:
		query := to.Query()
		query.Set("wait", "true") // otherwise Discord reports success before it has saved the message
		to.RawQuery = query.Encode()
		return jsonRequest(to, discordPayload(m))
	case Slack:
		return jsonRequest(to, slackPayload(m))
	case Gotify:
		return gotifyRequest(to, m)
	}
	return jsonRequest(to, webhookMessage{m, m.Body, discordPayload(m), slackPayload(m)})
}

// A webhookMessage also has the fields that Gotify, Discord and Slack-compatible
// receivers require.
type webhookMessage struct {
	Message
	Gotify string `json:"message"`
	discordMessage
	slackMessage
}

func jsonRequest[Payload any](to url.URL, payload Payload) (*http.Request, error) {
	var body bytes.Buffer
	e := json.NewEncoder(&body)
	e.SetEscapeHTML(false)
	if err := e.Encode(payload); err != nil {
		return nil, err
	}
	r, err := http.NewRequest(http.MethodPost, to.String(), &body)
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	return r, nil
}

// ntfyRequest posts to the server's root, where ntfy takes JSON that names the topic.
func ntfyRequest(to url.URL, m Message) (*http.Request, error) {
	root, topic := path.Split(strings.TrimRight(to.Path, "/"))
	to.Path = root
	if _, hasPassword := to.User.Password(); to.User != nil && !hasPassword {
		to.User = url.UserPassword("", to.User.Username()) // ntfy takes an access token as a password without a user
	}
	return jsonRequest(to, struct {
		Message  string   `json:"message"`
		Priority int      `json:"priority"`
		Tags     []string `json:"tags"`
		Title    string   `json:"title"`
		Topic    string   `json:"topic"`
	}{truncate(m.Body, ntfyLimit), m.priority(), []string{m.tag()}, m.Title, topic})
}

// telegramRequest marks the text as preformatted, because Telegram turns @names, /commands
// and URLs into links even in plain text.
func telegramRequest(to url.URL, m Message) (*http.Request, error) {
	type entity struct {
		Type   string `json:"type"`
		Offset int    `json:"offset"`
		Length int    `json:"length"` // in UTF-16 code units
	}
	type linkPreview struct {
		Disabled bool `json:"is_disabled"`
	}
	query := to.Query()
	chat := query.Get("chat_id")
	query.Del("chat_id")
	query.Del("parse_mode")
	to.RawQuery = query.Encode()
	text := truncate(chatText(m), telegramLimit)
	return jsonRequest(withEndpoint(to, "sendMessage"), struct {
		Chat     string      `json:"chat_id"`
		Text     string      `json:"text"`
		Entities []entity    `json:"entities"`
		Preview  linkPreview `json:"link_preview_options"`
	}{chat, text, []entity{{Type: "pre", Length: len(utf16.Encode([]rune(text)))}}, linkPreview{true}})
}

type discordMessage struct {
	Content         string `json:"content"`
	AllowedMentions struct {
		Parse [0]string `json:"parse"` // an empty list disables all mentions
	} `json:"allowed_mentions"`
}

var discordEscaper = strings.NewReplacer(
	`\`, `\\`, "*", `\*`, "_", `\_`, "~", `\~`, "`", "\\`", "|", `\|`, "#", `\#`,
	"[", `\[`, "]", `\]`, "<", `\<`, ">", `\>`, "://", `\://`,
)

func discordPayload(m Message) discordMessage {
	return discordMessage{Content: truncate(discordEscaper.Replace(chatText(m)), discordLimit)}
}

type slackMessage struct {
	Text        string `json:"text"`
	Markdown    bool   `json:"mrkdwn"`
	UnfurlLinks bool   `json:"unfurl_links"`
	UnfurlMedia bool   `json:"unfurl_media"`
}

var slackEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

func slackPayload(m Message) slackMessage {
	return slackMessage{Text: truncate(slackEscaper.Replace(chatText(m)), slackLimit)}
}

// gotifyRequest sends plain text, which is how Gotify's clients display it by default.
func gotifyRequest(to url.URL, m Message) (*http.Request, error) {
	priorities := map[string]int{"failure": 8, "warning": 5, "success": 2}
	return jsonRequest(withEndpoint(to, "message"), struct {
		Title    string `json:"title"`
		Message  string `json:"message"`
		Priority int    `json:"priority"`
	}{m.Title, m.Body, priorities[m.Type]})
}

// withEndpoint appends the last path element of an API's URL if the user left it out.
func withEndpoint(to url.URL, endpoint string) url.URL {
	to.Path = strings.TrimSuffix(strings.TrimRight(to.Path, "/"), "/"+endpoint) + "/" + endpoint
	return to
}

// chatText joins title and body. A zero-width space after each @ prevents mentions in
// services that have no option to disable them. A title is left out if the body starts with it or its site.
func chatText(m Message) string {
	text := m.Title + "\n" + m.Body
	host, _, _ := strings.Cut(m.Title, " ")
	name, _, hasAddress := strings.Cut(m.Body, " (")
	if strings.HasPrefix(m.Body, m.Title+".") || strings.Contains(host, ".") && strings.HasPrefix(m.Body, host) || hasAddress && strings.HasPrefix(m.Title, name+" ") {
		text = m.Body
	}
	return strings.ReplaceAll(text, "@", "@\u200b")
}

// truncate shortens text to at most limit bytes of valid UTF-8.
func truncate(text string, limit int) string {
	const ellipsis = "…"
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit-len(ellipsis)], "") + ellipsis
}

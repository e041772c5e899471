package notify

import (
	"cmp"
	"encoding/json"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// This file makes the bodies of webhooks.

// The most bytes of each part of a line in a chat. Together they stay below the 2,000 characters of Discord.
const (
	maxChatAuthor = 100
	maxChatPage   = 300
	maxChatText   = 600
	maxChatLink   = 900
)

type slackMessage struct {
	Text        string `json:"text"`
	Parse       string `json:"parse"`
	UnfurlLinks bool   `json:"unfurl_links"`
}

type discordMessage struct {
	Content  string `json:"content"`
	Mentions struct {
		Parse [0]string `json:"parse"` // the kinds of mentions that notify
	} `json:"allowed_mentions"`
	Flags int `json:"flags"`
}

const discordNoPreviews = 1 << 2

// payload returns the body that tells of an activity. Without the wiki's address, it has no links.
func payload(format, wiki string, a api.Activity) ([]byte, error) {
	event := api.WebhookEvent{Activity: a}
	if wiki != "" {
		event.URL = wiki + (&url.URL{Path: "/" + a.Page}).EscapedPath()
		event.EventURL = wiki + a.Path()
	}
	if a.Kind == api.WebhookTest {
		event.EventURL = event.URL
	}
	// Mattermost finds mentions, and Slack entities, even in an address.
	link := strings.NewReplacer("@", "%40", "&", "%26").Replace(event.EventURL)
	if len(link) > maxChatLink {
		link = wiki
	}
	text := chatLine(a)
	switch format {
	case api.FormatSlack:
		if link != "" {
			text += " <" + link + "|Open>"
		}
		return json.Marshal(slackMessage{Text: text, Parse: "none"})
	case api.FormatDiscord:
		if link != "" {
			text += " [Open](<" + link + ">)"
		}
		return json.Marshal(discordMessage{Content: text, Flags: discordNoPreviews})
	default:
		return json.Marshal(event)
	}
}

func chatLine(a api.Activity) string {
	if a.Kind == api.WebhookTest {
		return a.Text
	}
	headline := api.Activity{
		Kind:   a.Kind,
		Author: cmp.Or(inert(a.Author, maxChatAuthor), "Somebody"),
		Page:   inert(strings.TrimPrefix(a.Page, "-/files/"), maxChatPage),
	}.Headline("")
	text := inert(a.Text, maxChatText)
	if text == "" {
		return headline
	}
	return headline + ": " + text
}

// trigger matches what begins a mention, an entity or an address, with the character after it.
var trigger = lazyregexp.New(`([@&#.:])([\pL\pN/_])`)

// inert returns users' text as a code span, in which Slack, Mattermost and Discord show markup as it is. They
// share no way to escape, so the characters that could end the span or begin a tag give way to similar ones.
// Slack links addresses even in code; a space without width breaks those, and mentions.
func inert(text string, limit int) string {
	text = strings.NewReplacer("`", "'", "<", "‹", ">", "›").Replace(text)
	text = trigger.ReplaceAllString(text, "$1\u200b$2")
	text = line(text, limit)
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}

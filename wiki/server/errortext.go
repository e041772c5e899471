package server

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/i18n"
)

// This file makes the detail of a response from an error that has only a text. Errors of the layers below the wiki
// begin with the name of their package, which helps in a log and means nothing to a reader.

// keyOf returns the message of a sentinel, whose text is its key.
func keyOf(sentinel error) i18n.Message { return i18n.Phrase(PlainText(sentinel)) }

// inContext returns the detail for an error that wraps a known cause. What it adds to the cause stays in English.
func inContext(err error, cause i18n.Message) i18n.Message {
	text := PlainText(err)
	at := strings.LastIndex(text, cause.String())
	if at < 0 {
		return i18n.Text(text)
	}
	return i18n.Format("%s%s%s", text[:at], cause, text[at+len(cause.String()):])
}

// PlainText returns the text of an error without those names. What stands within quotes stays.
func PlainText(err error) string {
	parts := strings.Split(strings.ReplaceAll(err.Error(), `\"`, "\x00"), `"`)
	for i := 0; i < len(parts); i += 2 {
		for _, name := range []string{"cluster: ", "events: ", "storage: "} {
			parts[i] = strings.ReplaceAll(parts[i], ": "+name, ": ")
			if i == 0 {
				parts[i] = strings.TrimPrefix(parts[i], name)
			}
		}
	}
	return strings.ReplaceAll(strings.Join(parts, `"`), "\x00", `\"`)
}

package server

import (
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// The released errors have no keys, and their texts are promised with the names of their packages. This file makes the
// detail of a response from such a text.

// BadRequest is [api.BadRequest] for arguments that may be released errors.
func BadRequest(part, format string, args ...any) error {
	e := api.InvalidPart(part, format, args...)
	full := e.Error()
	if plain := withoutPackages(full); plain != full {
		e.Detail, e.Logged = i18n.Text(plain), full
	}
	return e
}

// textOf returns the detail for an error that has only a text.
func textOf(err error) i18n.Message { return i18n.Text(withoutPackages(err.Error())) }

// keyOf returns the message of a sentinel, whose text is its key.
func keyOf(sentinel error) i18n.Message { return i18n.Phrase(withoutPackages(sentinel.Error())) }

// inContext returns the detail for an error that wraps a known cause. What it adds to the cause stays in English.
func inContext(err error, cause i18n.Message) i18n.Message {
	text := withoutPackages(err.Error())
	at := strings.LastIndex(text, cause.String())
	if at < 0 {
		return i18n.Text(text)
	}
	return i18n.Format("%s%s%s", text[:at], cause, text[at+len(cause.String()):])
}

// withoutPackages removes names of packages from an error's text, but not within
// quotes.
func withoutPackages(text string) string {
	parts := strings.Split(strings.ReplaceAll(text, `\"`, "\x00"), `"`)
	for i := 0; i < len(parts); i += 2 {
		for _, name := range []string{"request: ", "wiki: ", "cluster: ", "events: ", "storage: "} {
			parts[i] = strings.ReplaceAll(parts[i], ": "+name, ": ")
			if i == 0 {
				parts[i] = strings.TrimPrefix(parts[i], name)
			}
		}
	}
	return strings.ReplaceAll(strings.Join(parts, `"`), "\x00", `\"`)
}

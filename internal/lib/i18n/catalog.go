package i18n

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"sync"

	"golang.org/x/text/feature/plural"
	"golang.org/x/text/language"
	"golang.org/x/text/message"

	files "github.com/erwik/erwik/internal/lib/i18n/catalog"
)

// Domain is a group of messages, with a file for each language.
type Domain string

// The domains.
const (
	Pages   Domain = "pages"   // templates, mail, and the Go code behind them
	Scripts Domain = "scripts" // the browser gets these; see [Language.ScriptMessages]
	Errors  Domain = "errors"  // see [Message]
)

// Translation is the text of a message by plural form, as CLDR names them. Each has the form "other".
type Translation map[string]string

// UnmarshalJSON also takes a string, for a message with one form.
func (t *Translation) UnmarshalJSON(data []byte) error {
	var only string
	if json.Unmarshal(data, &only) == nil {
		*t = Translation{"other": only}
		return nil
	}
	return json.Unmarshal(data, (*map[string]string)(t))
}

// MarshalJSON is the reverse of UnmarshalJSON.
func (t Translation) MarshalJSON() ([]byte, error) {
	if len(t) == 1 {
		return json.Marshal(t["other"])
	}
	return json.Marshal(map[string]string(t))
}

// Messages reads a catalogue anew.
func (l Language) Messages(domain Domain) (map[string]Translation, error) {
	if l == Pseudo {
		return pseudoMessages(domain)
	}
	name := l.catalogueName(domain)
	data, err := files.Read(name)
	if err != nil {
		return nil, err
	}
	var messages map[string]Translation
	if err := json.Unmarshal(data, &messages); err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	return messages, nil
}

// ScriptsVersion returns a text that changes with any catalogue of the domain [Scripts]. It parses none of them.
func ScriptsVersion() (string, error) {
	sum := sha256.New()
	for _, l := range Languages() {
		data, err := files.Read(l.catalogueName(Scripts))
		if err != nil {
			return "", err
		}
		sum.Write(data)
	}
	return fmt.Sprintf("%x", sum.Sum(nil)), nil
}

func (l Language) catalogueName(domain Domain) string {
	return fmt.Sprintf("%s/%s.json", l.Tag(), domain)
}

// ScriptMessages returns the catalogue of the domain [Scripts] as JSON.
func (l Language) ScriptMessages() ([]byte, error) {
	messages, err := l.Messages(Scripts)
	if err != nil {
		return nil, err
	}
	return json.Marshal(messages)
}

// catalog is what the server needs of a language. It is never changed.
type catalog struct {
	tag      language.Tag
	numbers  *message.Printer
	pages    map[string]Translation
	errors   map[string]Translation
	patterns []errorPattern // of errors, for [Language.Explain]
}

// catalogs holds the parsed form of the files.
var catalogs = Each(func(l Language) *catalog {
	tag := language.Make(l.Tag())
	pages, _ := l.Messages(Pages) // a test reads all files; without one, the text is English
	errors, _ := l.Messages(Errors)
	return &catalog{tag: tag, numbers: message.NewPrinter(tag), pages: pages, errors: errors, patterns: patternsOf(errors)}
})

// Each returns a function that calls build once for each language, when that is first asked for.
// Unknown languages get the result for English.
func Each[T any](build func(Language) T) func(Language) T {
	results := map[Language]func() T{}
	for _, l := range append(Languages(), Pseudo) {
		results[l] = sync.OnceValue(func() T { return build(l) })
	}
	return func(l Language) T {
		if result, known := results[l]; known {
			return result()
		}
		return results[English]()
	}
}

// form returns the text of a translation for a number.
func (c *catalog) form(t Translation, count int) string {
	if len(t) > 1 {
		names := [...]string{plural.Other: "other", plural.Zero: "zero", plural.One: "one", plural.Two: "two", plural.Few: "few", plural.Many: "many"}
		if text, found := t[names[plural.Cardinal.MatchPlural(c.tag, max(count, -count), 0, 0, 0, 0)]]; found {
			return text
		}
	}
	return t["other"]
}

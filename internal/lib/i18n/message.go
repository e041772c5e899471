package i18n

import (
	"fmt"
	"io"
	"strings"
)

// Message is the text of an error, of its advice, or of an audit entry. Its key is its English format, which names it in
// the catalogue of [Errors], or else in that of [Pages]. The API, the command line and the logs get it in English, and
// a page calls [Language.Translate]:
//
//	m := Format("the user %s may not %s", name, Phrase("edit pages"))
//	m.String()          // the user ann may not edit pages
//	German.Translate(m) // both keys are translated, and the name is not
type Message struct {
	english string
	key     string // empty if only the text is known; see [Text]
	args    []any
}

// Format returns the message for a format of package fmt. An argument that is a Message, a List or an error is
// translated with it. The message keeps the arguments, so do not change them later.
func Format(format string, args ...any) Message {
	return Message{english: fmt.Sprintf(format, args...), key: format, args: args}
}

// Phrase returns a message without arguments, in which % has no special meaning.
func Phrase(key string) Message { return Message{english: key, key: key} }

// String returns the message in English.
func (m Message) String() string { return m.english }

// List is an argument whose items are joined by commas.
type List []Message

// String returns the list in English.
func (l List) String() string { return l.join(", ", Message.String) }

func (l List) join(comma string, text func(Message) string) string {
	texts := make([]string, len(l))
	for i, item := range l {
		texts[i] = text(item)
	}
	return strings.Join(texts, comma)
}

// Verbatim is an argument that is already formatted, so no verb quotes or cuts it again.
type Verbatim string

// Format implements [fmt.Formatter].
func (v Verbatim) Format(f fmt.State, _ rune) { io.WriteString(f, string(v)) }

// keyedError is an error that knows its message.
type keyedError interface {
	error
	Message() Message
}

// Translate returns a message in the language. If its key is in no catalogue, only its arguments are translated.
func (l Language) Translate(m Message) string {
	if l == English {
		return m.english
	}
	return catalogs(l).translate(m)
}

func (c *catalog) translate(m Message) string {
	if m.key == "" {
		return c.explainText(m.english)
	}
	args := make([]any, len(m.args))
	for i, arg := range m.args {
		args[i] = c.translateArgument(arg)
	}
	translation, found := c.errors[m.key]
	if !found {
		translation, found = c.pages[m.key]
	}
	switch {
	case !found && len(args) == 0:
		return m.english
	case !found:
		return fmt.Sprintf(m.key, args...)
	}
	return expand(translation["other"], func(i int, verb string) string {
		if i >= len(args) {
			return verb
		}
		return fmt.Sprintf(verb, args[i])
	})
}

func (c *catalog) translateArgument(arg any) any {
	switch arg := arg.(type) {
	case Message:
		return c.translate(arg)
	case List:
		return arg.join(c.text(", ", nil), c.translate)
	case keyedError:
		return c.translate(arg.Message())
	case error:
		return c.explainText(arg.Error())
	}
	return arg
}

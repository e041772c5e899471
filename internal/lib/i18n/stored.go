package i18n

import (
	"fmt"
	"strings"
)

// Stored is a [Message] as JSON, for a reader whose language is not known yet:
//
//	{"key": "added the %s %s", "args": [{"key": "editor"}, {"text": "ann"}]}
//
// An argument has a key of its own, or a list, or a text. That is already formatted, so its type does not matter later.
type Stored struct {
	Key  string   `json:"key,omitempty"`
	Args []Stored `json:"args,omitempty"`
	List []Stored `json:"list,omitempty"`
	Text string   `json:"text,omitempty"`
}

// Stored returns the key and the arguments of the message.
func (m Message) Stored() Stored {
	if m.key == "" {
		return Stored{Text: m.english}
	}
	s := Stored{Key: m.key}
	if len(m.args) == 0 {
		return s
	}
	s.Args = make([]Stored, len(m.args))
	expand(m.key, func(i int, verb string) string {
		if i < len(m.args) {
			s.Args[i] = storeArgument(verb, m.args[i])
		}
		return ""
	})
	return s
}

func storeArgument(verb string, arg any) Stored {
	if verb != "%s" && verb != "%v" { // it cuts or quotes
		return Stored{Text: fmt.Sprintf(verb, arg)}
	}
	switch arg := arg.(type) {
	case Message:
		return arg.Stored()
	case keyedError:
		return arg.Message().Stored()
	case List:
		var s Stored
		for _, item := range arg {
			s.List = append(s.List, item.Stored())
		}
		return s
	}
	return Stored{Text: fmt.Sprintf(verb, arg)}
}

// Message reverses [Message.Stored]. english is the text that was stored beside it.
func (s Stored) Message(english string) Message {
	m := s.message(maxNesting)
	m.english = english
	return m
}

func (s Stored) message(depth int) Message {
	switch {
	case depth == 0, !isPlainFormat(s.Key):
		return Phrase("…")
	case s.Key == "":
		return Format("%s", s.argument(depth))
	case len(s.Args) == 0:
		return Phrase(s.Key)
	}
	args := make([]any, len(s.Args))
	for i, arg := range s.Args {
		args[i] = arg.argument(depth)
	}
	return Format(s.Key, args...)
}

// isPlainFormat reports whether a key has no width and no index, with which a few bytes could fill the memory.
func isPlainFormat(key string) bool {
	return !strings.Contains(key, "%[") && !strings.Contains(verb.ReplaceAllString(key, ""), "%")
}

func (s Stored) argument(depth int) any {
	if s.Key != "" {
		return s.message(depth - 1)
	}
	if s.List == nil {
		return Verbatim(s.Text)
	}
	list := make(List, len(s.List))
	for i, item := range s.List {
		list[i] = item.message(depth - 1)
	}
	return list
}

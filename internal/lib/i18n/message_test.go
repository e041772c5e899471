package i18n

import (
	"errors"
	"testing"
)

type refusal struct{ message Message }

func (r refusal) Error() string    { return r.message.String() }
func (r refusal) Message() Message { return r.message }

func TestTranslate(t *testing.T) {
	messages := map[string]Translation{
		"the user %s may not %s": {"other": "%[2]s darf %[1]s nicht"},
		"write %.4q":             {"other": "%.4q schreiben"},
		"no such page":           {"other": "keine solche Seite"},
	}
	c := &catalog{errors: messages, patterns: patternsOf(messages)}
	write := Format("write %.4q", "Homepage")
	for _, row := range []struct {
		name            string
		message         Message
		english, german string
	}{
		{"nested", Format("the user %s may not %s", "ann", write), `the user ann may not write "Home"`, `"Home" schreiben darf ann nicht`},
		{"a name like a key", Format("the user %s may not %s", "no such page", write), `the user no such page may not write "Home"`, `"Home" schreiben darf no such page nicht`},
		{"a name like the format", Format("the user %s may not %s", "a may not b", "c"), "the user a may not b may not c", "c darf a may not b nicht"},
		{"unknown key", Format("%x: %v", 255, Phrase("no such page")), "ff: no such page", "ff: keine solche Seite"},
		{"error with a key", Format("%v", refusal{write}), `write "Home"`, `"Home" schreiben`},
		{"error without a key", Format("%v", errors.New("move: no such page")), "move: no such page", "move: keine solche Seite"},
		{"percent in a phrase", Phrase("100%d"), "100%d", "100%d"},
		{"percent in a format", Format("100%%"), "100%", "100%"},
		{"a phrase is not matched", Phrase(`write "A"`), `write "A"`, `write "A"`},
		{"a text is matched", Text(`write "A"`), `write "A"`, `"A" schreiben`},
		{"zero", Message{}, "", ""},
	} {
		english, german := English.Translate(row.message), c.translate(row.message)
		if english != row.english || german != row.german {
			t.Errorf("%s: got %s and %s, want %s and %s", row.name, english, german, row.english, row.german)
		}
	}
}

package i18n

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
)

func TestStoredMessagesKeepTheirMeaning(t *testing.T) {
	c := &catalog{
		errors: map[string]Translation{
			"changed %s: %s": {"other": "hat %s geändert: %s"},
			"write %.4q":     {"other": "%.4q schreiben"},
			"%d of %s":       {"other": "von %[2]s %[1]d"},
			"editor":         {"other": "Bearbeiter"},
		},
		pages: map[string]Translation{"role %s": {"other": "Rolle %s"}, "name %s": {"other": "Name %s"}, ", ": {"other": "; "}},
	}
	changes := List{Format("name %s", "x, role editor"), Format("role %s", Phrase("editor"))}
	for want, m := range map[string]Message{
		"hat editor geändert: Name x, role editor; Rolle Bearbeiter": Format("changed %s: %s", "editor", changes),
		`"Home" schreiben`:           Format("write %.4q", "Homepage"),
		"von 100%s 7":                Format("%d of %s", 7, "100%s"),
		"new key: Bearbeiter":        Format("new key: %v", refusal{Phrase("editor")}),
		"cut: edi":                   Format("cut: %.3s", errors.New("editor")),
		"Bearbeiter":                 Phrase("editor"),
		"hat  geändert: only a text": Format("changed %s: %s", "", Text("only a text")),
	} {
		data, err := json.Marshal(m.Stored())
		if err != nil {
			t.Fatal(err)
		}
		var stored Stored
		if err := json.Unmarshal(data, &stored); err != nil {
			t.Fatal(err)
		}
		read := stored.Message(m.String())
		if got := c.translate(read); got != want || read.String() != m.String() {
			t.Errorf("%s: got %q and %q, want %q and %q", data, got, read, want, m)
		}
	}
}

// FuzzStored: what another node has stored does not grow much when it is shown.
func FuzzStored(f *testing.F) {
	f.Add(`{"key":"added the %s %s","args":[{"key":"editor"},{"text":"ann"}]}`)
	f.Add(`{"key":"%999999s %999999d","args":[{"key":"a"},{"list":[{"text":"b"}]}]}`)
	f.Add(strings.Repeat(`{"key":"%[1]s%[1]s%[1]s%[1]s%[1]s%[1]s","args":[`, 5) + `{"text":"long enough"}` + strings.Repeat("]}", 5))
	f.Add(strings.Repeat(`{"list":[`, 1000) + strings.Repeat("]}", 1000))
	f.Fuzz(func(t *testing.T, data string) {
		var stored Stored
		if json.Unmarshal([]byte(data), &stored) != nil {
			return
		}
		if text := German.Translate(stored.Message("")); len(text) > 20*len(data) {
			t.Errorf("%d bytes became %d", len(data), len(text))
		}
	})
}

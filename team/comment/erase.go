package comment

import (
	"encoding/json"
	"maps"
	"strings"

	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/team/comment/mention"
)

// Stored lets an erasure read and change the stored values of comments, and of mentions in pages.
type Stored struct{}

// Anchor returns the revision that a value belongs to, and the names under which it was written.
func (Stored) Anchor(value []byte) (ref pageref.Ref, names []string) {
	var c comment
	if json.Unmarshal(value, &c) != nil {
		return ref, nil
	}
	return c.Ref, c.names()
}

// Rewrite passes each text of a value to change, and says whether it is an excerpt of the page. The order is part of
// the format of erasures. It keeps fields that it does not know, and returns the same bytes if nothing changes.
func (Stored) Rewrite(path string, value []byte, change func(text string, excerpt bool) string) []byte {
	var fields map[string]json.RawMessage
	if json.Unmarshal(value, &fields) != nil {
		return value
	}
	isMention := strings.HasPrefix(path, format.RecordFolder("mention"))
	changed := false
	for _, field := range []struct {
		name    string
		excerpt bool
	}{{"author", false}, {"text", isMention}, {"before", true}, {"quote", true}, {"after", true}} {
		var text string
		if json.Unmarshal(fields[field.name], &text) != nil {
			continue
		}
		if now := change(text, field.excerpt); now != text {
			fields[field.name], _ = json.Marshal(now) // a string cannot fail
			changed = true
		}
	}
	if !changed {
		return value
	}
	dropWorked(fields)
	value, _ = json.Marshal(fields) // nor can what was just parsed
	return value
}

// dropWorked removes the names, as they were typed, that the text no longer mentions.
func dropWorked(fields map[string]json.RawMessage) {
	var text string
	var worked map[string]string
	if json.Unmarshal(fields["text"], &text) != nil || json.Unmarshal(fields["worked"], &worked) != nil {
		return
	}
	maps.DeleteFunc(worked, func(name, _ string) bool { return !strings.Contains(mention.Fold(text), mention.Fold(name)) })
	fields["worked"], _ = json.Marshal(worked)
}

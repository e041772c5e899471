package page

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// The limits of an edit, in bytes.
const (
	MaxText    = storage.MaxContent
	MaxAuthor  = 200
	MaxSummary = 1000
)

// Mode says what a save does about the edits that are newer than its base.
type Mode int

const (
	// Merge joins them with the edit. If that fails, nothing is saved.
	Merge Mode = iota
	// OnTop replaces the current text without a merge; the base is ignored.
	OnTop
	// Beside saves the text as it is, on its base alone, as a node does that is cut off. So the edit cannot fail:
	// readers see its merge with newer edits, or a conflict. Only an erased base refuses it, because readers would see
	// the erased text again.
	Beside
)

// Edit is a request to save a page.
type Edit struct {
	Name Name
	Text []byte // saved as [PlainText]; must not be modified afterwards
	// Delete asks for the page to be deleted; Text is ignored.
	Delete bool
	// Base holds the heads that the editor saw. Empty for a new page.
	Base []storage.Hash
	Mode Mode
	// Apart, with the mode [Beside], makes the text a second version that conflicts with the current one. Base then only
	// tells which page is meant.
	Apart bool
	// Kind says why the edit is made. Empty: [editkind.Edit].
	Kind editkind.Kind
	// Ask refuses a merge that has warnings, with a *[ConflictError].
	Ask bool
	// EndsConflict says that the author has seen all versions of a conflict, and means to drop what the text lacks.
	EndsConflict bool
	// Allow, if not nil, gets the heads on which the edit is saved, and whether readers see a
	// page. Its error refuses the edit.
	Allow func(heads []storage.Hash, exists bool) error
	// Along is [Creation.Along], if the page is new.
	Along   func(storage.Revision) bool
	Author  string // a claim
	Summary string
	// Confirm accepts that the text comes from a name with narrower readers than the one that it is saved under.
	Confirm    bool
	oldPath    string // former path of the page, if the editor opened it before a move
	lost       bool   // the page of Base is not the one at Name, so the two must not be merged
	onErased   bool   // a text of Base is erased
	outOfSight bool   // it is lost, because its page has moved to where the caller may not read
}

// Saved is the result of an edit.
type Saved struct {
	// Name differs from that of the edit if the page was moved.
	Name Name
	// Commit is the new commit, or the current one if the edit changed
	// nothing. It is nil only if the page has none.
	Commit    *storage.Commit
	Heads     []storage.Hash
	Created   bool // the page did not exist or was deleted
	Merged    bool // the text saved is a merge of the edit and newer ones
	Unchanged bool // no commit was made
	WasErased bool // exactly this content had been erased here
	SameLine  bool // the edit and newer ones changed the same line, and it merged
	// Warnings say why the merge with newer edits may have changed the meaning. If the edit has ended a conflict, they
	// name the versions whose changes it lacks. They also say if an edit with [OnTop] has followed a rename.
	Warnings []string
}

// EditError is an invalid field of an edit.
type EditError struct {
	Field string // name of the field in JSON and in the form
	Why   string
	// TooLarge: the field is over its limit.
	TooLarge bool
}

// Error names the field and the reason.
func (e *EditError) Error() string { return fmt.Sprintf("%q is refused: %s", e.Field, e.Why) }

// ConflictError is an edit that conflicts with newer ones. It holds all texts, so that
// the editor can merge them.
type ConflictError struct {
	Name    Name
	Base    []byte    // nil: the editor saw no page
	Current *View     // what readers see now
	Unseen  []Version // if that is a conflict: its versions that the editor had not seen
	Yours   []byte    // nil: you asked to delete the page
	Deletes bool
	Marked  Marked // yours and theirs in one text
	// OutOfSight says that the edited page was moved to where the caller may not read it. Current is then its
	// deletion or another page, and saving on top of that would publish the text again.
	OutOfSight bool
	// Erased says that the edit was begun on a revision that is erased by now, so Yours may hold what was erased.
	Erased bool
	// Warnings are set if the edit merges, but [Edit.Ask] has refused that.
	Warnings []string
	// Clashes say what conflicts, if the edits have changed different lines.
	Clashes []string
	// Drops names the changes that the edit would drop by ending a conflict; see [Edit.EndsConflict].
	Drops []string
}

// Error names the page and the reason.
func (e *ConflictError) Error() string {
	switch {
	case e.OutOfSight:
		return fmt.Sprintf("save %q: %s", e.Name, movedOutOfSight)
	case e.Erased:
		return fmt.Sprintf("save %q: the version that you edited was erased, and your text may hold what was erased", e.Name)
	case len(e.Drops) > 0:
		return fmt.Sprintf("save %q: the page is in conflict, and your text lacks %s", e.Name, strings.Join(e.Drops, ", and "))
	case len(e.Warnings) > 0:
		return fmt.Sprintf("save %q: a merge with a newer edit could change the meaning: %s", e.Name, strings.Join(e.Warnings, "; "))
	case len(e.Clashes) > 0:
		return fmt.Sprintf("save %q: your edit conflicts with a newer one: %s", e.Name, strings.Join(e.Clashes, "; "))
	case e.Current.Conflict:
		return fmt.Sprintf("save %q: your edit conflicts with the %d current versions of the page", e.Name, e.Current.Distinct)
	case !e.Current.Live:
		return fmt.Sprintf("save %q: the page was deleted or renamed while you wrote", e.Name)
	}
	return fmt.Sprintf("save %q: your edit and a newer one changed the same lines", e.Name)
}

// Size is the length in bytes of all its texts.
func (e *ConflictError) Size() int {
	size := 0
	for _, v := range e.Current.Versions {
		size += len(v.Text)
	}
	return len(e.Base) + len(e.Current.Text) + len(e.Yours) + len(e.Marked.Text) + size
}

// newConflict returns a *[ConflictError] for an edit and the current view, or ctx's
// error. The editor has not seen the heads in newer.
func (s *Service) newConflict(ctx context.Context, e *Edit, base, cur *View, newer []storage.Hash) error {
	c := &ConflictError{Name: e.Name, Current: cur, Yours: e.Text, Deletes: e.Delete, OutOfSight: e.outOfSight, Erased: e.onErased}
	if base.Live {
		c.Base = base.Text
	}
	if e.Delete {
		c.Yours = nil
	}
	sources := []source{{"yours", c.Yours, e.Base}}
	switch {
	case cur.Conflict:
		c.Unseen = slices.DeleteFunc(slices.Clone(cur.Versions), func(v Version) bool {
			return !slices.ContainsFunc(v.Heads, func(h storage.Hash) bool { return slices.Contains(newer, h) })
		})
		sources = append(sources, versionSources(c.Unseen)...)
	case cur.Live && !e.Delete:
		sources = append(sources, source{"current", cur.Text, cur.Heads})
	}
	over := base
	if !base.Live || base.Conflict {
		over = nil
	}
	var err error
	if c.Marked, err = mark(ctx, s.byName.store, over, sources); err != nil {
		return err
	}
	c.Marked.Left += cur.Omitted()
	return c
}

// check converts an edit to the form in which it is saved, or refuses it.
func (e *Edit) check() error {
	author, err := ParseAuthor(e.Author)
	if err != nil {
		return err
	}
	e.Author = author
	if e.Summary, err = parseSummary(e.Summary, MaxSummary); err != nil {
		return err
	}
	if e.Delete {
		return nil
	}
	e.Text = PlainText(e.Text)
	return CheckText(e.Text)
}

// DecodeText returns the text of a file as it is saved. The error is that of [textfile.Decode].
func DecodeText(raw []byte) ([]byte, error) {
	text, err := textfile.Decode(raw)
	if err != nil {
		return nil, err
	}
	return normalize(text), nil
}

// PlainText is [DecodeText] for a text that [CheckText] will see: it refuses nothing.
func PlainText(text []byte) []byte { return normalize(textfile.Unchecked(text)) }

// normalize makes the lines of a decoded text end in LF. It also drops U+FEFF from the beginning, since the next
// reader would take that for a byte order mark, and so see another text.
func normalize(text []byte) []byte {
	text = bytes.TrimLeft(text, "\ufeff")
	if bytes.IndexByte(text, '\r') < 0 {
		return text
	}
	text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
	return bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
}

// CheckText returns why a text can't be that of a page, or nil.
func CheckText(text []byte) error {
	switch {
	case len(text) > MaxText:
		return &EditError{Field: "text", Why: fmt.Sprintf("it has %d bytes; a page may have %d", len(text), MaxText), TooLarge: true}
	case !utf8.Valid(text):
		return &EditError{Field: "text", Why: "it is not UTF-8; save it as UTF-8"}
	case bytes.IndexByte(text, 0) >= 0:
		return &EditError{Field: "text", Why: "it holds a NUL byte"}
	}
	return nil
}

// ParseAuthor checks an author's name. An empty name becomes "anonymous".
func ParseAuthor(raw string) (string, error) {
	refuse := func(why string) (string, error) { return "", &EditError{Field: "author", Why: why} }
	switch {
	case len(raw) > MaxAuthor:
		return refuse(fmt.Sprintf("it has %d bytes; at most %d are allowed", len(raw), MaxAuthor))
	case !utf8.ValidString(raw):
		return refuse("it is not valid UTF-8")
	case strings.ContainsAny(raw, "<>"):
		return refuse("it holds < or >")
	case strings.ContainsFunc(raw, isControl):
		return refuse("it holds a control character")
	}
	author := strings.TrimSpace(raw)
	// Git takes these from the ends of a name, and a name of nothing else
	// would be none.
	if strings.Trim(author, " .,:;\"'\\") == "" {
		if author != "" {
			return refuse("it has no letter, digit or other sign that git keeps")
		}
		return "anonymous", nil
	}
	return author, nil
}

// parseSummary checks the summary of an edit.
func parseSummary(raw string, limit int) (string, error) {
	switch {
	case len(raw) > limit:
		return "", &EditError{Field: "summary", Why: fmt.Sprintf("it has %d bytes; at most %d are allowed", len(raw), limit), TooLarge: false}
	case !utf8.ValidString(raw):
		return "", &EditError{Field: "summary", Why: "it is not valid UTF-8"}
	}
	clean := strings.ReplaceAll(raw, "\r\n", "\n")
	if strings.ContainsFunc(clean, func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }) {
		return "", &EditError{Field: "summary", Why: "it holds a control character"}
	}
	return strings.TrimSpace(clean), nil
}

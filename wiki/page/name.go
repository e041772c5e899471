package page

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/unicode15"
)

// The limits of a name, in bytes.
const (
	MaxSegment = 200
	MaxName    = 1000
)

// Name is the name of a page in its canonical form, NFC. Only [ParseName] and
// [NameOfPath] create one, so a Name is always valid. Names with different bytes are
// different pages.
type Name string

// NameError is an invalid name: the rule that it breaks, and a way to fix it.
type NameError struct {
	Name string // the refused name; a very long one is cut
	Why  string
	Do   string
	File bool // it is the name of a file
}

// What returns the kind of the name, for messages.
func (e *NameError) What() string {
	if e.File {
		return "file name"
	}
	return "page name"
}

// Error names the kind, the name, the rule and the fix.
func (e *NameError) Error() string {
	return fmt.Sprintf("%s %q is refused: %s; %s", e.What(), e.Name, e.Why, e.Do)
}

// ParseName checks a name whose percent-encoding has been decoded once
// already, and brings it to NFC. Every refusal is a *[NameError].
func ParseName(raw string) (Name, error) {
	refuse := func(why, do string) (Name, error) {
		return "", &NameError{Name: cut(raw, 80), Why: why, Do: do}
	}
	switch {
	case raw == "":
		return refuse("it is empty", "give the page a name")
	case len(raw) > 4*MaxName:
		return refuse("it is too long", fmt.Sprintf("use at most %d bytes", MaxName))
	case !utf8.ValidString(raw):
		return refuse("it is not valid UTF-8", "send it as UTF-8")
	}
	name := unicode15.NFC(raw)
	if len(name) > MaxName {
		return refuse(fmt.Sprintf("it has %d bytes", len(name)), fmt.Sprintf("use at most %d bytes", MaxName))
	}
	for _, r := range name {
		if isControl(r) {
			return refuse(fmt.Sprintf("it holds the control character %U", r), "leave that character out")
		}
	}
	first, _, _ := strings.Cut(name, "/")
	if reserved(first) {
		return refuse(fmt.Sprintf("%q at its front is reserved", first), "choose another first word")
	}
	for segment := range strings.SplitSeq(name, "/") {
		if why, do := refuseSegment(segment); why != "" {
			return refuse(why, do)
		}
	}
	return Name(name), nil
}

// refuseSegment returns the rule that one part of a name breaks, and a way to fix it.
func refuseSegment(s string) (why, do string) {
	if s == "" {
		return "it has an empty part", "write no slash at either end and no two in a row"
	}
	if len(s) > MaxSegment {
		return fmt.Sprintf("its part %q has %d bytes", cut(s, 40), len(s)), fmt.Sprintf("use at most %d bytes between slashes", MaxSegment)
	}
	if s[0] == '.' {
		return fmt.Sprintf("its part %q begins with a dot", cut(s, 40)), "begin it with another character"
	}
	head, _ := utf8.DecodeRuneInString(s)
	tail, _ := utf8.DecodeLastRuneInString(s)
	if unicode15.IsSpace(head) || unicode15.IsSpace(tail) {
		return fmt.Sprintf("its part %q has a space at an end", cut(s, 40)), "take the space away"
	}
	if len(s) >= 4 && strings.EqualFold(s[len(s)-4:], ".git") {
		return fmt.Sprintf("its part %q ends in .git, which git keeps for itself", cut(s, 40)), "choose another ending"
	}
	return "", ""
}

// reserved reports whether no name may begin with this segment. The list must never grow: that
// would hide stored pages. New routes go below /-/.
func reserved(first string) bool {
	switch first {
	case "-", "system", "robots.txt", "sitemap.xml", "wiki.git":
		return true
	}
	return strings.HasPrefix(first, "favicon.")
}

// isControl reports whether r steers the display instead of being shown:
// Unicode's control characters, its line and paragraph separators, and the
// characters that turn the direction of what follows, by which one name can
// be made to look like another.
func isControl(r rune) bool {
	return unicode.IsControl(r) || r == '\u2028' || r == '\u2029' ||
		'\u202a' <= r && r <= '\u202e' || '\u2066' <= r && r <= '\u2069'
}

func cut(s string, n int) string {
	if len(s) <= n {
		return s
	}
	return clip.To(s, n) + "…"
}

// Path returns the git path of the page.
func (n Name) Path() string { return string(n) + storage.PageSuffix }

// NameOfPath returns the name of the page at a git path. It reports false for files and
// for paths that this node would not create.
func NameOfPath(path string) (name Name, ok bool) {
	raw, ok := strings.CutSuffix(path, storage.PageSuffix)
	if !ok {
		return "", false
	}
	name, err := ParseName(raw)
	return name, err == nil && string(name) == raw
}

func isPagePath(path string) bool {
	_, isPage := NameOfPath(path)
	return isPage
}

// Title is the last part of the name.
func (n Name) Title() string { return string(n[strings.LastIndexByte(string(n), '/')+1:]) }

// Folder is the name without its last part, or empty.
func (n Name) Folder() string {
	if i := strings.LastIndexByte(string(n), '/'); i >= 0 {
		return string(n[:i])
	}
	return ""
}

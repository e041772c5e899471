package gitsource

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"

	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

var errObject = errors.New("malformed git object")

// maxSeconds is the last second of the year 9998, so that every time zone has a valid
// year.
const maxSeconds = 253370764799

// clamp returns a time that a commit may have.
func clamp(t time.Time) time.Time {
	if _, offset := t.Zone(); offset <= -24*3600 || offset >= 24*3600 {
		t = t.UTC()
	}
	return time.Unix(min(max(t.Unix(), 1), maxSeconds), 0).In(t.Location())
}

// decode converts the author or message of a commit to UTF-8. It refuses nothing, because nobody can save an old
// commit again. Bytes that are neither UTF-8 nor declared count as Latin-1, as they do when git makes a commit.
func decode(text string, encoding object.MessageEncoding) string {
	if utf8.ValidString(text) {
		return text
	}
	if encoding == "UTF-8" { // also if the commit names none
		encoding = "windows-1252" // a superset of Latin-1
	}
	if e, err := textfile.Encoding(string(encoding)); err == nil {
		if out, err := e.NewDecoder().String(text); err == nil {
			text = out
		}
	}
	return strings.ToValidUTF8(text, "\ufffd")
}

// cleanAuthor converts a name and an address to a valid author.
func cleanAuthor(name, email string) string {
	strip := func(s string, most int) string {
		s = strings.Map(func(r rune) rune {
			if r == '<' || r == '>' || !unicode.IsPrint(r) && r != ' ' {
				return -1
			}
			return r
		}, s)
		return strings.TrimSpace(clip.To(s, most))
	}
	name, email = strip(name, page.MaxAuthor), strip(email, page.MaxAuthor)
	author := "unknown"
	for _, s := range []string{email, name} {
		if clean, err := page.ParseAuthor(s); err == nil && s != "" {
			author = clean
		}
	}
	return author + " <" + email + ">"
}

// cleanMessage converts a commit message to a valid summary.
func cleanMessage(s string) string {
	s = strings.ReplaceAll(s, "\r\n", "\n")
	s = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' && r != '\t' {
			return -1
		}
		return r
	}, s)
	s = clip.To(s, storage.MaxMessage)
	return strings.TrimSpace(s)
}

// treeEntry is an entry of a git tree.
type treeEntry struct {
	mode string
	name []byte
	hash plumbing.Hash
	size int // of the entry in bytes
}

func (e *treeEntry) isTree() bool { return e.mode == "40000" || e.mode == "040000" }

// parseEntry parses the first entry of a tree.
func parseEntry(b []byte) (e treeEntry, err error) {
	space := bytes.IndexByte(b[:min(len(b), 8)], ' ')
	zero := bytes.IndexByte(b, 0)
	if space <= 0 || zero <= space+1 || len(b) < zero+21 {
		return e, fmt.Errorf("%w: tree entry %.40q", errObject, b[:min(len(b), 40)])
	}
	switch string(b[:space]) { // avoids an allocation
	case "100644":
		e.mode = "100644"
	case "40000":
		e.mode = "40000"
	default:
		e.mode = string(b[:space])
	}
	e.name = b[space+1 : zero]
	copy(e.hash[:], b[zero+1:])
	e.size = zero + 21
	return e, nil
}

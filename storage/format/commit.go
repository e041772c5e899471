package format

import (
	"crypto/ed25519"
	"encoding/hex"
	"fmt"
	"strconv"
	"time"
	"unicode/utf8"
)

// formatVersion is the version in the erwik header of every commit.
const formatVersion = 1

// Ident is the name of a person or node, and a time.
type Ident struct {
	Name, Email string
	Time        int64 // seconds since 1970, UTC
	Zone        int   // minutes east of UTC, for display only
}

// maxShownTime is the end of the year 9999, the last one in RFC 3339.
const maxShownTime = 253402300799

// When returns the time in UTC, moved into the years 1970 to 9999.
func (id Ident) When() time.Time {
	return time.Unix(min(max(id.Time, 0), maxShownTime), 0).UTC()
}

// Source names the commit that a renamed page continues.
type Source struct {
	Path   string
	Commit Hash
}

// Commit is one revision of a page or file, or an entry about members.
type Commit struct {
	Hash       Hash   // hash of the commit in git's form
	Tree       Hash   // zero if only the log entry was read
	Parents    []Hash // strictly ascending; all belong to the same path
	Author     Ident  // the person, as claimed
	Committer  Ident  // the node
	Kind       Kind
	Generation uint64 // 1 + the highest parent's
	Log        LogID
	Sequence   uint64 // from 1
	Previous   Hash   // the previous commit of the log; zero for the first
	Path       string // git path
	SHA256     [32]byte
	From       *Source
	Import     string // hex hash of the imported revision, or ""
	Signature  [ed25519.SignatureSize]byte
	Message    string
	// Erased marks a stub, whose log entry has Tree and SHA256, or the result of [Commit.Masked].
	Erased bool
}

// Encode returns the git form of c. Parse accepts only this form.
func (c *Commit) Encode() []byte {
	b, at := c.appendPayload(make([]byte, 0, 1024+len(c.Message)))
	tail := append([]byte(nil), b[at:]...)
	b = appendSignature(b[:at], c.Log.Node, &c.Signature)
	return append(b, tail...)
}

// appendPayload appends the signed part of the commit: all but the gpgsig header. It
// returns the place of that header.
func (c *Commit) appendPayload(b []byte) (payload []byte, signatureAt int) {
	b = appendHashLine(b, "tree ", c.Tree)
	for _, p := range c.Parents {
		b = appendHashLine(b, "parent ", p)
	}
	b = c.Author.append(append(b, "author "...))
	b = c.Committer.append(append(b, "committer "...))
	b = append(b, "erwik "...)
	b = strconv.AppendInt(b, formatVersion, 10)
	b = append(b, ' ')
	b = append(b, c.Kind...)
	b = append(b, ' ')
	b = strconv.AppendUint(b, c.Generation, 10)
	b = append(b, "\nerwik-log "...)
	b = c.Log.appendTo(b)
	b = append(b, ' ')
	b = strconv.AppendUint(b, c.Sequence, 10)
	b = appendHashLine(b, " ", c.Previous)
	b = appendEscaped(append(b, "erwik-page "...), c.Path)
	b = append(b, "\nerwik-sha256 "...)
	b = hex.AppendEncode(b, c.SHA256[:])
	b = append(b, '\n')
	if c.From != nil {
		b = appendEscaped(append(b, "erwik-from "...), c.From.Path)
		b = appendHashLine(b, " ", c.From.Commit)
	}
	if c.Import != "" {
		b = append(append(append(b, "erwik-source "...), c.Import...), '\n')
	}
	at := len(b)
	b = append(b, '\n')
	return append(b, c.Message...), at
}

func appendHashLine(b []byte, name string, h Hash) []byte {
	b = append(b, name...)
	b = hex.AppendEncode(b, h[:])
	return append(b, '\n')
}

// append appends git's form of an author, and a line feed.
func (id Ident) append(b []byte) []byte {
	b = append(append(append(b, id.Name...), " <"...), id.Email...)
	b = append(b, "> "...)
	b = strconv.AppendInt(b, id.Time, 10)
	zone, sign := id.Zone, byte('+')
	if zone < 0 {
		zone, sign = -zone, '-'
	}
	return append(b, ' ', sign, byte('0'+zone/600), byte('0'+zone/60%10), byte('0'+zone%60/10), byte('0'+zone%10), '\n')
}

// CheckIdentText returns an error if s can't be the name or address of a person.
func CheckIdentText(s string) error {
	if len(s) > MaxIdent {
		return fmt.Errorf("%w: %d bytes, at most %d", ErrTooLarge, len(s), MaxIdent)
	}
	if !utf8.ValidString(s) {
		return fmt.Errorf("%w: %.40q is not UTF-8", ErrInvalid, s)
	}
	for _, r := range s {
		if r < 0x20 || r == '<' || r == '>' || (r >= 0x7f && r < 0xa0) {
			return fmt.Errorf("%w: %.40q holds a control character or one of < >", ErrInvalid, s)
		}
	}
	if s != "" && (s[0] == ' ' || s[len(s)-1] == ' ') {
		return fmt.Errorf("%w: %.40q begins or ends with a space", ErrInvalid, s)
	}
	return nil
}

func (id Ident) Check() error {
	if id.Name == "" {
		return fmt.Errorf("%w: empty name", ErrInvalid)
	}
	if err := CheckIdentText(id.Name); err != nil {
		return fmt.Errorf("name: %w", err)
	}
	if err := CheckIdentText(id.Email); err != nil {
		return fmt.Errorf("address: %w", err)
	}
	if id.Time < 0 || id.Time > maxTime || id.Zone <= -24*60 || id.Zone >= 24*60 {
		return fmt.Errorf("%w: time %d, zone %d minutes", ErrInvalid, id.Time, id.Zone)
	}
	return nil
}

// CheckFields returns the first error in the fields of c. It does not check the
// content or other commits.
func (c *Commit) CheckFields() error {
	if err := checkKind(c.Kind); err != nil {
		return err
	}
	if err := CheckPath(c.Path); err != nil {
		return err
	}
	if err := c.Author.Check(); err != nil {
		return fmt.Errorf("author: %w", err)
	}
	if err := c.Committer.Check(); err != nil {
		return fmt.Errorf("committer: %w", err)
	}
	switch {
	case len(c.Parents) > MaxParents:
		return fmt.Errorf("%w: %d parents, at most %d", ErrTooLarge, len(c.Parents), MaxParents)
	case len(c.Message) > MaxMessage:
		return fmt.Errorf("%w: message of %d bytes, at most %d", ErrTooLarge, len(c.Message), MaxMessage)
	case c.Sequence == 0 || c.Generation == 0:
		return fmt.Errorf("%w: sequence %d, generation %d", ErrInvalid, c.Sequence, c.Generation)
	case (c.Sequence == 1) != c.Previous.IsZero():
		return fmt.Errorf("%w: sequence %d with previous %s", ErrInvalid, c.Sequence, c.Previous)
	case !utf8.ValidString(c.Message):
		return fmt.Errorf("%w: message is not UTF-8", ErrInvalid)
	case !validImport(c.Import):
		return fmt.Errorf("%w: import source %.40q", ErrInvalid, c.Import)
	}
	for i, p := range c.Parents {
		if p.IsZero() || i > 0 && c.Parents[i-1].Compare(p) >= 0 {
			return fmt.Errorf("%w: parents are not strictly ascending", ErrInvalid)
		}
	}
	for i := 0; i < len(c.Message); i++ {
		if c.Message[i] == 0 {
			return fmt.Errorf("%w: NUL in message", ErrInvalid)
		}
	}
	if c.From != nil {
		if err := CheckPath(c.From.Path); err != nil {
			return fmt.Errorf("renamed from: %w", err)
		}
	}
	return nil
}

func checkKind(k Kind) error {
	if k == "" || len(k) > MaxKind {
		return fmt.Errorf("%w: kind %.20q", ErrInvalid, string(k))
	}
	for i := 0; i < len(k); i++ {
		if k[i] < 'a' || k[i] > 'z' {
			return fmt.Errorf("%w: kind %.20q", ErrInvalid, string(k))
		}
	}
	return nil
}

// validImport reports whether s is empty, or a SHA-1 or SHA-256 in lower-case hex.
func validImport(s string) bool {
	if s != "" && len(s) != 40 && len(s) != 64 {
		return false
	}
	for i := 0; i < len(s); i++ {
		if !('0' <= s[i] && s[i] <= '9' || 'a' <= s[i] && s[i] <= 'f') {
			return false
		}
	}
	return true
}

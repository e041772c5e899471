package oldwiki

import (
	"crypto/sha256"
	"fmt"
	"slices"
)

// The ID of a revision is 64 hex digits: 16 for the lineage, 12 for the time, and 36 for the text. Commits store it,
// so its form must never change.
const lineageDigits, timeDigits = 16, 12

// IDPrefix begins the IDs of all revisions of a page, also of those in other exports.
func (p *Page) IDPrefix() string {
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(p.Lineage)))
}

// ID returns the source of a revision, for its commit.
func (p *Page) ID(r Revision) string {
	return fmt.Sprintf("%s%012x%s", p.IDPrefix(), r.Time.Unix(), r.Sum)
}

// After returns the revisions that follow the one with an ID of this lineage. An export need not have that one.
func (p *Page) After(id string, revisions []Revision) []Revision {
	at := slices.IndexFunc(revisions, func(r Revision) bool { return p.ID(r) == id })
	if at >= 0 {
		return revisions[at+1:]
	}
	then := id[:min(len(id), lineageDigits+timeDigits)]
	at = slices.IndexFunc(revisions, func(r Revision) bool { return p.ID(r) >= then })
	if at < 0 {
		return nil
	}
	return revisions[at:]
}

// Package coedit is what the wiki and the sessions of people who write together agree on: the mark of a session's
// commit, and the calls by which a session reads and saves its page.
//
// A session numbers the changes of each tab. Its commit holds exactly its parents' text with some of those changes,
// and the mark names them. So a merge can tell that two commits hold the same typed text, which it would double.
package coedit

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/storage"
)

// CommitterAddress is that of a commit with a mark. No request or push can set a committer's address, so the same
// lines in any other commit's message are only text.
const CommitterAddress = "together@erwik.invalid"

// The limits of a mark, which let it fit into a commit's message.
const (
	MaxTabs      = 100
	MaxCoAuthors = 30
)

// The trailers of the message. They are a stored format.
const (
	coAuthorTrailer = "Co-authored-by: "
	changesTrailer  = "Erwik-Changes:"
	quietTrailer    = "Erwik-Quiet: yes"
	copyTrailer     = "Erwik-Copy: yes"
)

// UserDomain ends the address of a logged-in user, which begins with the user's ID.
const UserDomain = "@users.erwik.invalid"

// Writer is a person in a session.
type Writer struct {
	Name string `json:"name"`
	User string `json:"user,omitempty"` // the ID of a logged-in user; without it, the name is a claim
	// VouchedFor is a page that the writer may change by a right which only their own node sees, such as a group that a
	// proxy names in each request. No commit has it.
	VouchedFor string `json:"vouched_for,omitempty"`
}

// Address returns that of the writer in a commit. It is empty without a login.
func (w Writer) Address() string {
	if w.User == "" {
		return ""
	}
	return w.User + UserDomain
}

// Range is the changes of one tab with the sequence numbers After+1 to Last.
type Range struct {
	After uint64 `json:"after"`
	Last  uint64 `json:"last"`
}

// Changes names changes by the IDs of their tabs.
type Changes map[string]Range

// Add widens c to include other.
func (c Changes) Add(other Changes) {
	for tab, r := range other {
		if known, found := c[tab]; found {
			r = Range{After: min(r.After, known.After), Last: max(r.Last, known.Last)}
		}
		c[tab] = r
	}
}

// Overlaps reports whether some change is in both.
func (c Changes) Overlaps(other Changes) bool {
	for tab, a := range c {
		b := other[tab]
		if max(a.After, b.After) < min(a.Last, b.Last) {
			return true
		}
	}
	return false
}

// Covers reports whether a text that holds c holds all of other. A text with a change has all earlier ones of its tab.
func (c Changes) Covers(other Changes) bool {
	for tab, r := range other {
		if c[tab].Last < r.Last {
			return false
		}
	}
	return true
}

// Mark is what a commit says about the session that has made it.
type Mark struct {
	// Changes are those that the commit adds to its parents.
	Changes   Changes
	CoAuthors []Writer
	// Quiet is set for a commit of which watchers are not told, because they hear of the session's first and last.
	Quiet bool
	// Copy is set if the commit repeats others under a page's new name, so that it may hold more than Changes.
	Copy bool
}

// Write puts a summary and the mark into a draft.
func (m Mark) Write(d *storage.Draft, summary string) {
	var b strings.Builder
	b.WriteString(summary + "\n\n")
	for _, w := range m.CoAuthors {
		fmt.Fprintf(&b, "%s%s <%s>\n", coAuthorTrailer, w.Name, w.Address())
	}
	if m.Quiet {
		b.WriteString(quietTrailer + "\n")
	}
	if m.Copy {
		b.WriteString(copyTrailer + "\n")
	}
	b.WriteString(changesTrailer)
	for _, tab := range slices.Sorted(maps.Keys(m.Changes)) {
		fmt.Fprintf(&b, " %s:%d-%d", tab, m.Changes[tab].After, m.Changes[tab].Last)
	}
	d.Message = b.String()
	d.CommitterEmail = CommitterAddress
}

// IsMarked reports whether a commit has a mark. An erased one has none.
func IsMarked(c *storage.Commit) bool {
	return c.Committer.Email == CommitterAddress && c.Import == ""
}

// Summary returns the message of a commit without its mark.
func Summary(c *storage.Commit) string {
	summary, _ := splitMessage(c)
	return summary
}

// splitMessage cuts at the last empty line, since the trailers have none.
func splitMessage(c *storage.Commit) (summary, trailers string) {
	if !IsMarked(c) {
		return c.Message, ""
	}
	at := strings.LastIndex(c.Message, "\n\n")
	if at < 0 {
		return c.Message, ""
	}
	return c.Message[:at], c.Message[at+2:]
}

// MarkOf returns the mark of a commit, which is empty if it has none. It skips what it cannot read.
func MarkOf(c *storage.Commit) Mark {
	var m Mark
	_, trailers := splitMessage(c)
	for line := range strings.SplitSeq(trailers, "\n") {
		switch {
		case line == quietTrailer:
			m.Quiet = true
		case line == copyTrailer:
			m.Copy = true
		case strings.HasPrefix(line, changesTrailer):
			m.Changes = parseChanges(line[len(changesTrailer):])
		case strings.HasPrefix(line, coAuthorTrailer) && len(m.CoAuthors) < MaxCoAuthors:
			name, address, _ := strings.Cut(line[len(coAuthorTrailer):], " <")
			user, isUser := strings.CutSuffix(address, UserDomain+">")
			if !isUser {
				user = ""
			}
			m.CoAuthors = append(m.CoAuthors, Writer{Name: name, User: user})
		}
	}
	return m
}

func parseChanges(list string) Changes {
	changes := Changes{}
	for field := range strings.FieldsSeq(list) {
		tab, numbers, _ := strings.Cut(field, ":")
		first, second, _ := strings.Cut(numbers, "-")
		after, afterErr := strconv.ParseUint(first, 10, 64)
		last, lastErr := strconv.ParseUint(second, 10, 64)
		if afterErr == nil && lastErr == nil && after < last {
			changes[tab] = Range{After: after, Last: last}
		}
	}
	return changes
}

// ChangesOf returns all changes that the marks of some commits name.
func ChangesOf(commits []*storage.Commit) Changes {
	all := Changes{}
	for _, c := range commits {
		if IsMarked(c) {
			all.Add(MarkOf(c).Changes)
		}
	}
	return all
}

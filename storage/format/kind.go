package format

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"
)

// Kind is the effect of a commit on its path. Commits of unknown kinds are stored and
// forwarded, never shown.
type Kind string

// The kinds of format version 1.
const (
	KindPage   Kind = "page"
	KindFile   Kind = "file"
	KindDelete Kind = "delete"
	KindAdmit  Kind = "admit"
	KindBan    Kind = "ban"
	KindUnban  Kind = "unban"
	// KindDecision adds to the git branch main, and KindPush holds the objects of a git push.
	KindDecision Kind = "decision"
	KindPush     Kind = "push"
	// KindRecord holds an [Envelope].
	KindRecord Kind = "record"
)

// kindRules is a row of the table of kinds.
type kindRules struct {
	heads   bool // its commits are heads of their path until others follow them
	listed  bool // it counts as a change of a page or file, and is in the digest
	members bool // it may change the members
	chunks  bool // its content names chunks of a file
	// check returns an error if the path or the content breaks a rule of the kind.
	check func(c *Commit, content []byte) error
}

// kinds is the table of kinds. Older binaries store a new kind as invalid, and an upgrade keeps that
// flag, so features use [KindRecord] instead of adding a row.
var kinds = map[Kind]kindRules{
	KindPage:   {heads: true, listed: true, check: checkPage},
	KindFile:   {heads: true, listed: true, chunks: true, check: checkFile},
	KindDelete: {heads: true, listed: true, check: checkDelete},
	KindAdmit:  {members: true, check: checkAdmission},
	KindBan:    {members: true, check: checkBan},
	KindUnban:  {members: true, check: checkUnban},

	KindDecision: {check: checkDecision},
	KindPush:     {chunks: true, check: checkPush},
	KindRecord:   {check: checkRecord},
}

// Listed reports whether commits of this kind change a page or a file.
func (k Kind) Listed() bool { return kinds[k].listed }

// HasHeads reports whether commits of this kind are heads of their path until
// others follow them.
func (k Kind) HasHeads() bool { return kinds[k].heads }

// ChangesMembers reports whether commits of this kind may change the members.
func (k Kind) ChangesMembers() bool { return kinds[k].members }

// HasChunks reports whether the content of such commits names chunks of a file.
func (k Kind) HasChunks() bool { return kinds[k].chunks }

// ListedPath reports whether a path can belong to a page or a file.
func ListedPath(path string) bool { return !strings.HasPrefix(path, systemFolder) }

// MayHaveChunks reports whether a path can belong to a file or a push.
func MayHaveChunks(path string) bool {
	return ListedPath(path) && !strings.HasSuffix(path, PageSuffix) || strings.HasPrefix(path, pushFolder)
}

// IsRecordPath reports whether a path can belong to a record.
func IsRecordPath(path string) bool { return strings.HasPrefix(path, recordFolder) }

// CheckContent returns the first rule of its kind that c breaks.
func (c *Commit) CheckContent(content []byte) error {
	rules, known := kinds[c.Kind]
	if !known {
		return fmt.Errorf("%w: unknown kind %q", ErrInvalid, string(c.Kind))
	}
	return rules.check(c, content)
}

func checkPage(c *Commit, content []byte) error {
	if !strings.HasSuffix(c.Path, PageSuffix) || !ListedPath(c.Path) {
		return fmt.Errorf("%w: path is not a page's", ErrInvalid)
	}
	if !utf8.Valid(content) || bytes.IndexByte(content, 0) >= 0 {
		return fmt.Errorf("%w: text of a page is not UTF-8", ErrInvalid)
	}
	return nil
}

func checkFile(c *Commit, content []byte) error {
	if strings.HasSuffix(c.Path, PageSuffix) || !ListedPath(c.Path) {
		return fmt.Errorf("%w: path is not a file's", ErrInvalid)
	}
	return checkManifest(c, content)
}

func checkDelete(c *Commit, content []byte) error {
	if len(content) != 0 || len(c.Parents) == 0 || !ListedPath(c.Path) {
		return fmt.Errorf("%w: a delete has parents and no content", ErrInvalid)
	}
	return nil
}

func checkAdmission(c *Commit, content []byte) error {
	_, err := ParseAdmission(c, content)
	return err
}

func checkBan(c *Commit, content []byte) error {
	_, err := ParseBan(c, content)
	return err
}

func checkUnban(c *Commit, content []byte) error {
	_, err := ParseUnban(c, content)
	return err
}

func checkDecision(c *Commit, content []byte) error {
	_, err := ParseDecision(c, content)
	return err
}

func checkPush(c *Commit, content []byte) error {
	if _, ok := strings.CutPrefix(c.Path, pushFolder); !ok || len(c.Parents) != 0 {
		return fmt.Errorf("%w: not a push", ErrInvalid)
	}
	return checkManifest(c, content)
}

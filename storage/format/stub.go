package format

import (
	"fmt"
	"strings"
)

// A stub is a commit without its content. A signature covers only two hashes of the content, so a log entry that
// carries those verifies under the same commit hash.

// ErasedMark stands where an erasure has taken something away: a text, or the name of an author.
const ErasedMark = "[erased]"

// Erasable reports whether c may become a stub. Members, rules, decisions and erasures never do. A deletion has no
// content to lose, but as a stub it no longer shows its name, summary and author.
func (c *Commit) Erasable() bool {
	switch c.Kind {
	case KindPage, KindFile, KindDelete, KindPush:
		return true
	case KindRecord:
		return strings.HasPrefix(c.Path, RecordFolder("comment")) || strings.HasPrefix(c.Path, RecordFolder("mention"))
	}
	return false
}

// Masked returns what readers get of an erased commit: a copy without author and summary. It does not verify.
func (c *Commit) Masked() *Commit {
	masked := *c
	masked.Erased = true
	masked.Author = Ident{Name: ErasedMark, Time: c.Author.Time}
	masked.Committer.Email = "" // it may name the user who sent an import
	masked.Message = ""
	masked.Tree, masked.SHA256 = Hash{}, [32]byte{}
	return &masked
}

// checkStub refuses a stub that has content, or that stands for a commit which must stay whole.
func (c *Commit) checkStub(content []byte) error {
	if c.Erased && (len(content) > 0 || !c.Erasable()) {
		return fmt.Errorf("%w: a commit of kind %q at %.100q with %d bytes is no stub", ErrInvalid, c.Kind, c.Path, len(content))
	}
	return nil
}

// checkManifest checks the content of a commit that names chunks.
func checkManifest(c *Commit, content []byte) error {
	if c.Erased {
		return nil
	}
	m, err := ParseManifest(content)
	if err == nil && c.Kind == KindPush && m.Size > MaxFile { // every node reads a push into memory
		return fmt.Errorf("%w: a push of %d bytes, at most %d", ErrInvalid, m.Size, MaxFile)
	}
	return err
}

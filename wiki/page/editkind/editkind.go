// Package editkind says what kind of edit a commit is: written text, a rename, an undo, and so on.
//
// The summary cannot say that, because people type it: "moved from Monday to Friday" is no rename. And a log entry
// can gain no field, because its format is fixed. So a node marks each commit that it makes in the
// committer's address, which no request or git push can set:
//
//	committer elm <revert@erwik.invalid> 1767225600 +0000
//
// The oldest stored commits have no mark, so their kind is guessed from its summary; see summary.go.
package editkind

import (
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
)

// Kind is why a commit of a page or file was made. Its value is the mark, and so a stored format.
type Kind string

const (
	// Edit is what somebody has written, uploaded or deleted.
	Edit Kind = "edit@erwik.invalid"
	// Move is a part of a rename: the new name, the deletion of the old one, or the change of links to it.
	Move Kind = "move@erwik.invalid"
	// Revert repeats earlier text of a page: it restores the page or a revision, or undoes one edit.
	Revert Kind = "revert@erwik.invalid"
	// Takeback is a part of undoing all edits of one author.
	Takeback Kind = "takeback@erwik.invalid"
	// Carry clears away an edit that has missed the rename of its page. The copy under the new name keeps its kind.
	Carry Kind = "carry@erwik.invalid"
	// Import has come with an import or a git push, or merges such a commit with later edits.
	Import Kind = "import@erwik.invalid"
	// Merge is an automatic merge. Nobody has written it; see package automerge.
	Merge Kind = api.MergerAddress
)

// KeptApart marks an [Edit] that is meant to be a second version beside the current one. Its author has asked for that,
// or the node could not merge it.
const KeptApart Kind = "keep-both@erwik.invalid"

// IsKeptApart reports whether a commit has that mark.
func IsKeptApart(c *storage.Commit) bool {
	return c.Import == "" && Kind(c.Committer.Email) == KeptApart
}

// MarkApart makes sure that a draft without parents, which [MarkCopy] has marked, is no [IsBeginning]. Only a plain edit
// needs another mark for that. The others keep theirs, which name a sender or a session, or hide names in the summary.
func MarkApart(d *storage.Draft, original *storage.Commit) {
	kind := Of(original)
	if (kind == Edit || kind == Merge) && !coedit.IsMarked(original) {
		Mark(d, KeptApart)
	}
}

// IsBeginning reports whether a commit that follows no text has begun a page under its name: somebody has written or
// imported it, or renamed a page. Otherwise it was set beside a page on purpose.
func IsBeginning(c *storage.Commit) bool {
	if c.From != nil || c.Import != "" {
		return true
	}
	return Of(c) == Edit && !IsKeptApart(c) && !coedit.MarkOf(c).Copy
}

// FolderDeletion marks an [Edit] that deletes a page or file along with its folder. The node has written its summary.
const FolderDeletion Kind = "folder-deletion@erwik.invalid"

// DeletesFolder reports whether a commit has that mark.
func DeletesFolder(c *storage.Commit) bool {
	return c.Import == "" && Kind(c.Committer.Email) == FolderDeletion
}

// Duplicate marks an [Edit] that begins a page or file as the copy of another.
const Duplicate Kind = "duplicate@erwik.invalid"

// IsDuplicate reports whether a commit has that mark.
func IsDuplicate(c *storage.Commit) bool {
	return c.Import == "" && Kind(c.Committer.Email) == Duplicate
}

// namedMove marks a [Move] whose summary the node has written, with [MoveSummary].
const namedMove = "named-move@erwik.invalid"

// UserDomain ends the address of a logged-in user. As a committer's address, it takes the place of the mark [Import].
const UserDomain = coedit.UserDomain

// Of returns the kind of a commit.
func Of(c *storage.Commit) Kind {
	if api.IsAutomaticMerge(c) {
		return Merge
	}
	if kind, isMarked := markedKind(c.Committer.Email, c.Import != ""); isMarked {
		return kind
	}
	return guess(c)
}

// MayBeTakeback reports whether a commit with some byline can be a [Takeback].
func MayBeTakeback(by storage.Byline) bool {
	kind, isMarked := markedKind(by.CommitterEmail, by.IsImported)
	return !isMarked || kind == Takeback
}

// markedKind returns the kind that a committer's address stands for.
func markedKind(address string, isImported bool) (kind Kind, isMarked bool) {
	if isImported || strings.HasSuffix(address, UserDomain) {
		return Import, true
	}
	switch mark := Kind(address); mark {
	case Edit, Move, Revert, Takeback, Carry, Import:
		return mark, true
	case namedMove, MoveOfDeleted:
		return Move, true
	case Duplicate, FolderDeletion, KeptApart, coedit.CommitterAddress:
		return Edit, true
	}
	return "", false
}

// IsRelink reports whether a commit only rewrites the links of a page, because what they lead to was renamed.
func IsRelink(c *storage.Commit) bool {
	return c.Kind == storage.KindPage && c.From == nil && len(c.Parents) > 0 && Of(c) == Move
}

// Mark gives a draft a kind.
func Mark(d *storage.Draft, kind Kind) { d.CommitterEmail = string(kind) }

// MarkNamedMove gives a draft the kind [Move], and vouches for the names in its summary, which must be
// a [MoveSummary].
func MarkNamedMove(d *storage.Draft) { d.CommitterEmail = namedMove }

// MarkCopy gives a draft the kind of the commit that it repeats under another name, and its sender, if it has one.
func MarkCopy(d *storage.Draft, original *storage.Commit) {
	d.CommitterEmail = original.Committer.Email
	if api.IsAutomaticMerge(original) { // under that name, no other commit has the changes that it has joined
		Mark(d, Edit)
	}
	if original.Import != "" && !strings.HasSuffix(d.CommitterEmail, UserDomain) {
		Mark(d, Import)
	}
}

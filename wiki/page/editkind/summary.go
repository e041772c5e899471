package editkind

import (
	"path"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
)

// This is the only file that reads summaries. It does so for two purposes:
//
//   - to guess the kind of a stored commit that has no mark, and
//   - to get the names or the time out of a summary whose kind is known. A mark has no room for them.
//
// Signed commits keep their summaries for ever, so their wording is a stored format.
const (
	movePrefix     = "moved from "
	moveInfix      = " to "
	carryPrefix    = carryWithoutName + " to "
	takebackPrefix = "undid the edits of "
	takebackInfix  = " since "

	moveWithoutNames = "moved"
	carryWithoutName = "carried an edit"

	// AloneSummary is the summary of the deletion with which a push renames a page, and not its folder. Stored pushes have
	// the [MoveSummary] of a page in both cases.
	AloneSummary = "moved on its own"
	// RestoreSummary is the summary of the restoration of a deleted page.
	RestoreSummary = "restored"
	// MergeSummary is the summary of a [Merge].
	MergeSummary = "merged automatically"
	// ImportMergeSummary is the summary of the merge of an imported version with later edits.
	ImportMergeSummary = "merged an import with later edits"
)

// MoveSummary returns the summary of the rename of a page or folder.
func MoveSummary(from, to string) string { return movePrefix + from + moveInfix + to }

// FolderDeletionSummary returns the summary of each commit that deletes a folder, whose last segment is title.
func FolderDeletionSummary(title string) string { return "deleted the folder “" + title + "”" }

// EndsFolder reports whether a deletion says that it belongs to the rename or deletion of a whole folder. Somebody may have
// typed that, so nothing but an empty directory may depend on it.
func EndsFolder(deletion *storage.Commit, folder string) bool {
	summary := strings.TrimSpace(deletion.Message)
	isRename := strings.HasPrefix(summary, movePrefix+folder+moveInfix)
	return deletion.Kind == storage.KindDelete && (isRename || summary == FolderDeletionSummary(path.Base(folder)))
}

// CarrySummary returns the summary of a [Carry]. to is the page's new name, or empty if readers may not know it.
func CarrySummary(to string) string {
	if to == "" {
		return carryWithoutName
	}
	return carryPrefix + to
}

// RevertSummary returns the summary of a return to the text of a commit.
func RevertSummary(to *storage.Commit) string {
	return "restored " + owner(to) + " version of " + minute(to)
}

// UndoSummary returns the summary of the undoing of one commit.
func UndoSummary(undone *storage.Commit) string {
	return "undid " + owner(undone) + " change of " + minute(undone)
}

// TakebackSummary returns the summary of a [Takeback].
func TakebackSummary(author string, since time.Time) string {
	return takebackPrefix + author + takebackInfix + since.UTC().Format(time.RFC3339)
}

func owner(c *storage.Commit) string {
	if c.Author.Name == "anonymous" {
		return "somebody's"
	}
	return c.Author.Name + "'s"
}

func minute(c *storage.Commit) string {
	return c.Author.When().UTC().Format("2 January 2006, 15:04 UTC")
}

// guess returns the kind of a commit without a mark. It errs where somebody has typed what looks like erwik's words.
func guess(c *storage.Commit) Kind {
	summary := strings.TrimSpace(c.Message)
	has := func(prefix, part string) bool {
		return strings.HasPrefix(summary, prefix) && strings.Contains(summary, part)
	}
	switch {
	case has(takebackPrefix, takebackInfix):
		return Takeback
	case c.From != nil, has(movePrefix, moveInfix):
		return Move
	case summary == RestoreSummary, has("restored ", " version of "), has("undid ", " of "):
		return Revert
	case strings.HasPrefix(summary, carryPrefix):
		return Carry
	case summary == ImportMergeSummary:
		return Import
	}
	return Edit
}

// Redacted returns the summary of a commit for somebody who may read only some names. It lacks the names that a rename
// has put there, unless they may read all of them.
//
// An imported summary may be one that another wiki has written, so it is redacted by its wording alone.
func Redacted(c *storage.Commit, canRead func(name string) bool) string {
	kind := Of(c)
	if kind != Move && kind != Carry && kind != Import {
		return c.Message
	}
	summary := strings.TrimSpace(c.Message)
	to, isCarry := strings.CutPrefix(summary, carryPrefix)
	if isCarry && !canRead(to) {
		return carryWithoutName
	}
	if hasHiddenEnd(summary, canRead) {
		return moveWithoutNames
	}
	return c.Message
}

// WithoutMovedNames returns the summary of a commit for recipients who may not know both names of a rename.
func WithoutMovedNames(c *storage.Commit) string {
	kind := Of(c)
	summary := strings.TrimSpace(coedit.Summary(c))
	if (kind == Move || kind == Import) && strings.HasPrefix(summary, movePrefix) {
		return moveWithoutNames
	}
	return summary
}

// hasHiddenEnd reports whether a summary is that of a rename from or to a hidden name. The infix may be a part of
// either name, so each reading counts.
func hasHiddenEnd(summary string, canRead func(name string) bool) bool {
	names, isMove := strings.CutPrefix(summary, movePrefix)
	if !isMove {
		return false
	}
	for i := range names {
		to, found := strings.CutPrefix(names[i:], moveInfix)
		if found && (!canRead(names[:i]) || !canRead(to)) {
			return true
		}
	}
	return false
}

// MovedTo returns the new name of a page or folder, if a commit says that it belongs to the rename of just that.
// A summary that somebody has typed says nothing, except in an import, where it cannot be told from the node's.
func MovedTo(c *storage.Commit, from string) (to string, known bool) {
	kind := Of(c)
	isTyped := Kind(c.Committer.Email) == Move
	if isTyped || kind != Move && kind != Import {
		return "", false
	}
	to, known = strings.CutPrefix(strings.TrimSpace(c.Message), movePrefix+from+moveInfix)
	if !known {
		return "", false
	}
	return to, true
}

// MovedAlone reports whether the deletion of a pushed rename says that no folder was renamed.
func MovedAlone(deletion *storage.Commit) bool {
	return Of(deletion) == Import && strings.TrimSpace(deletion.Message) == AloneSummary
}

// TakenBackSince returns the time from which on a commit has taken back the edits of an author, whose case is ignored.
func TakenBackSince(c *storage.Commit, author string) (since time.Time, found bool) {
	if Of(c) != Takeback {
		return time.Time{}, false
	}
	last := strings.LastIndexByte(c.Message, ' ') + 1
	if !strings.EqualFold(c.Message[:last], takebackPrefix+author+takebackInfix) {
		return time.Time{}, false
	}
	since, err := time.Parse(time.RFC3339, strings.TrimSpace(c.Message[last:]))
	return since, err == nil
}

package authz

import (
	"context"
	"strings"

	"github.com/erwik/erwik/internal/lib/i18n"
)

// Rules is the side of an [Authority] that moving text needs.
type Rules interface {
	// Rulebook returns the present rules for a caller. It fails while the node cannot know them.
	Rulebook(by Principal) (Rulebook, error)
	// NoteActivity puts an import or a push into the audit log. Repetitions of a topic within a minute are left out.
	NoteActivity(ctx context.Context, by Identity, topic string, action i18n.Message) error
	// Changed is closed when any result of the authority may have changed.
	Changed() <-chan struct{}
}

// Rulebook is the access rules at one moment, and the changes that a move plans. Names are those of pages,
// folders, or files below "-/files/". It is not safe for concurrent use.
type Rulebook interface {
	// HasRules reports whether there is any rule.
	HasRules() bool
	// Compare returns who would gain and lose the right to read a text that moves. Planned copies count.
	Compare(from, to string) ReaderChange
	// CompareWriters is Compare for the right to edit. Those who also lose the right to read are left out. It looks at
	// all users, so ask once for each pair of rules.
	CompareWriters(from, to string) ReaderChange
	// MayCarry reports whether an edit that was saved under one name may be saved under another in its author's
	// stead. user is an ID, or empty for an edit without a login.
	MayCarry(user, from, to string) bool
	// Writers compares who may write, by the rules and the copies that are planned so far.
	Writers() Writers
	// Readers names who may read, besides admins. It is nil if everybody may.
	Readers(name string) []string
	// Folders returns the folders with a rule that the caller may read, in order.
	Folders() []string
	// IsVacated reports whether the rule of a folder is that of a name which a move has left; see Vacate.
	IsVacated(folder string) bool
	// Follow plans a copy of the rule that a name has of its own, unless somebody has chosen one for the new name. With
	// onlyNarrows, the copy admits nobody beyond the new name's folder.
	Follow(from, to string, onlyNarrows bool) (planned bool, err error)
	// NewReaders names who gets the right to read a name by the planned copies.
	NewReaders(name string) []string
	// Narrow plans a rule for a name that has none. It only shuts out those whom the own rule of from does not let read.
	Narrow(from, to string) error
	// Save writes what was planned. Each later save of this node follows it in the log.
	Save(ctx context.Context) error
	// Vacate marks the rules of names that a move has left empty. Their readers keep the old addresses, revisions and
	// comments. What is saved there later has no readers or writers beyond those of the folder around it.
	Vacate(ctx context.Context, folders []string) error
}

// Writers compares the writers of names at one moment. It is safe for concurrent use.
type Writers interface {
	// Widens reports whether somebody may write to who may not write from.
	Widens(from, to string) bool
}

// ReaderChange is the difference between the readers, or the writers, of two names. Its lists must not be changed.
type ReaderChange struct {
	// From and To are the folders whose rules hold; "/" is the whole wiki.
	From, To string
	// Gain and Lose name users, and those who have no name: "visitors", "new users", "new members of @group".
	// For an external caller, [OtherUsers] stands for all but visitors and the caller.
	Gain, Lose []string
}

// OtherUsers stands in a list of people for those whom its reader may not know.
const OtherUsers = "other users"

// UnconfirmedNote warns that a right which was taken away may still work at some nodes.
func UnconfirmedNote(nodes []string) i18n.Message {
	return i18n.Format("these nodes have not confirmed the change, and keep the old rights until they have it: %s", strings.Join(nodes, ", "))
}

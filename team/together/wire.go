package together

import (
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together/session"
)

// The messages of [Stream], as lines of JSON. docs/internals/protocol.md specifies them.

// maxLine fits a snapshot of the longest page, in which each character is escaped, with all recent entries.
const maxLine = 6*storage.MaxContent + 2*session.MaxRecent

// hello is the first message of a follower.
type hello struct {
	Session string `json:"session"`
	// Position is that of its log. Without HasLog, it is that of a tab, which needs the entries since then.
	Position session.Position `json:"position"`
	HasLog   bool             `json:"has_log,omitempty"`
	// Once asks any node that has the log for the entries after Position, before a takeover.
	Once bool `json:"once,omitempty"`
}

// request is what a tab wants of the host. One field is set.
type request struct {
	Change  *session.Change `json:"c,omitempty"`
	Enter   *writer         `json:"enter,omitempty"`
	Cursor  *cursor         `json:"cursor,omitempty"`
	Leave   string          `json:"leave,omitempty"` // a tab whose stream has ended
	Command *command        `json:"command,omitempty"`
}

// writer is a tab that takes part now.
type writer struct {
	Tab  string         `json:"tab"`
	By   coedit.Writer  `json:"by,omitzero"` // left out if only the selection has changed
	Node storage.NodeID `json:"node,omitzero"`
	// Anchor and Head are the ends of its selection in the latest text, or -1.
	Anchor int `json:"anchor"`
	Head   int `json:"head"`

	serial int // of the room, when it has last changed other than by an entry
}

// cursor is the selection of a tab in one version.
type cursor struct {
	Tab     string `json:"t"`
	Version uint64 `json:"v"`
	Anchor  int    `json:"anchor"`
	Head    int    `json:"head"`
}

// The names of commands.
const (
	commandSave  = "save"
	commandUnite = "unite"
	commandDone  = "done"
)

// command is a request that gets a reply.
type command struct {
	ID      int    `json:"id"`
	Tab     string `json:"tab"`
	Name    string `json:"name"`
	Summary string `json:"summary,omitempty"`
}

// problem says why a session does not save, or a command has failed. It is empty if all is well.
type problem string

const (
	problemConflict problem = "conflict" // with a newer edit; saving makes a second head
	problemGone     problem = "gone"     // the page is deleted or out of sight, so only a command saves
	problemMoved    problem = "moved"    // away from some readers, so only a command saves, and only at the new name
	problemRights   problem = "rights"   // no writer may write the page any more
	problemFailed   problem = "failed"   // the host cannot write, and has logged why
	problemByHand   problem = "by_hand"  // a conflict whose versions cannot be united
	problemAway     problem = "away"     // the host does not answer
)

// isAboutPage reports whether the problem lasts until the text has caught up with its page.
func (p problem) isAboutPage() bool {
	return p == problemConflict || p == problemByHand || p.needsCommand()
}

// needsCommand reports whether the host must not save by itself.
func (p problem) needsCommand() bool { return p == problemGone || p == problemMoved }

// end says why a tab cannot go on.
type end string

const (
	endStranded  end = "stranded"
	endForbidden end = "forbidden"
	endErased    end = "erased"
	endFull      end = "full"
)

// update is a message of the host. Its parts count in the order of the fields.
type update struct {
	// Unknown says that this node does not host the session. The stream then ends.
	Unknown bool `json:"unknown,omitempty"`
	// Welcome comes in the first message.
	Welcome  *welcome          `json:"welcome,omitempty"`
	Ends     map[string]end    `json:"ends,omitempty"` // by tab
	Snapshot *session.Snapshot `json:"snapshot,omitempty"`
	Entries  []session.Entry   `json:"e,omitempty"`
	Writers  []writer          `json:"writers,omitempty"` // that have come or moved
	Left     []string          `json:"left,omitempty"`
	Problem  *problem          `json:"problem,omitempty"` // if it has changed
	Replies  map[int]problem   `json:"replies,omitempty"` // by the ID of the command
}

type welcome struct {
	Term   int         `json:"term"`
	Origin pageref.Ref `json:"origin"`
}

func (u *update) isEmpty() bool {
	lists := len(u.Ends) + len(u.Entries) + len(u.Writers) + len(u.Left) + len(u.Replies)
	return lists == 0 && u.Welcome == nil && u.Snapshot == nil && u.Problem == nil
}

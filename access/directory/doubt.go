package directory

import (
	"context"
	"net/http"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
)

// Doubts are the reasons why the records of this node may not be those of its wiki.
type Doubts struct {
	Joining  bool // the node is empty or restored, and still has to join a wiki, whose rules it cannot know
	Restored bool // while Joining, it has the pages of a backup, which those rules may have closed
	Stuck    bool // it cannot store commits that it has learned of, which may take rights away
}

// The refusals of a node in doubt.
var (
	ErrJoining = api.Refuse(http.StatusServiceUnavailable, "joining",
		"try again in a moment, or use another node; if this lasts, erwik doctor tells why",
		"this node takes no edits before it has joined its mesh")
	ErrNotJoined = api.Refuse(http.StatusServiceUnavailable, "joining",
		"try again in a moment, or use another node; if this lasts, erwik doctor tells why",
		"this node admits only its own machine before it has joined its mesh")
	ErrRestored = api.Refuse(http.StatusServiceUnavailable, "joining",
		"try again in a moment, or use another node; if this lasts, erwik doctor tells why",
		"this node was restored, and admits no visitors before it has caught up with its mesh")
	ErrStuck = api.Refuse(http.StatusServiceUnavailable, "behind", "use another node, or free space on the disk of this one",
		"this node cannot write to its disk, and may lack changes of accounts and access rules")
)

// Doubts is cheap enough for each request.
func (d *Directory) Doubts() Doubts {
	holds := func(test func() bool) bool { return test != nil && test() }
	isRestored := holds(d.cfg.Restored)
	return Doubts{Joining: isRestored || holds(d.cfg.Joining), Restored: isRestored, Stuck: holds(d.cfg.Stuck)}
}

// DoubtsEvery is how soon streams and connections learn that a doubt has begun or ended.
const DoubtsEvery = time.Second

// announceDoubts closes [Directory.Changed] when the doubts change or claimed groups expire, until ctx ends.
func (d *Directory) announceDoubts(ctx context.Context) {
	var last Doubts
	for task.Sleep(ctx, DoubtsEvery) {
		d.announceExpiry()
		now := d.Doubts()
		if now != last {
			d.announceChange()
		}
		last = now
	}
}

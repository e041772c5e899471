package access

import (
	"context"
	"net/http"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/route"
)

// doubts are the reasons why the records of this node may not be those of its wiki; see [Config].
type doubts struct{ joining, stuck bool }

var (
	errJoining = refuse(http.StatusServiceUnavailable, "joining", "try again in a moment, or use another node",
		"this node takes no edits before it has joined its mesh")
	errStuck = refuse(http.StatusServiceUnavailable, "behind", "use another node, or free space on the disk of this one",
		"this node cannot write to its disk, and may lack changes of accounts and access rules")
)

func (d *Directory) doubts() doubts {
	return doubts{joining: d.cfg.Joining != nil && d.cfg.Joining(), stuck: d.cfg.Stuck != nil && d.cfg.Stuck()}
}

// doubtsEvery is how soon streams and connections learn that a doubt has begun or ended.
const doubtsEvery = time.Second

// announceDoubts closes [Directory.Changed] when the doubts change or claimed groups expire, until ctx ends.
func (d *Directory) announceDoubts(ctx context.Context) {
	var last doubts
	for task.Sleep(ctx, doubtsEvery) {
		d.announceLapse()
		now := d.doubts()
		if now != last {
			d.announceChange()
		}
		last = now
	}
}

// withoutEdits returns a visitor of a node that has not joined yet.
func withoutEdits(p route.Principal) route.Principal {
	p.Grants = p.Grants.Without(route.EditSome, route.Edit)
	p.Writes, p.Refusal = route.NewScope(map[string]bool{"": false}), errJoining
	return p
}

// asVisitor returns what is left of a principal on a stuck node. It may still monitor the node, so that
// the full disk raises its alert.
func (d *Directory) asVisitor(p route.Principal) route.Principal {
	s, err := d.current()
	if err != nil {
		return refused(err, false)
	}
	visitor := s.principal(caller{monitor: p.Can(route.Monitor)})
	visitor.Refusal, visitor.Language = errStuck, p.Language
	return visitor
}

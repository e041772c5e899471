package access

import (
	"context"
	"net/http"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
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

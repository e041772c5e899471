package doctor

import (
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// This file reports a gap in a log: on the node that has it, and on those that wait for what it has lost.

// How long a commit may wait for its parent. During a copy, the parent may be far back in the queue.
const (
	parentTolerance       = 10 * time.Minute
	parentToleranceInCopy = 24 * time.Hour
)

// gapFindings reports the commits that no other node can get from this one.
func (n *Node) gapFindings() []api.Finding {
	count, err := storage.AwaitingReissue(n.Store)
	if err != nil {
		return []api.Finding{advise(api.LevelAct, "saves", "the commits behind a gap cannot be read: "+err.Error(), "check the disk, then restart the node")}
	}
	if count == 0 {
		return nil
	}
	text := "shown here, but kept from git and other nodes, because earlier commits are lost: " + words.Count(count, "commit")
	if n.Store.Losses().Now().Commits > 0 {
		return []api.Finding{advise(api.LevelNote, "saves", text, "they are passed on once those are back, or the loss is accepted")}
	}
	return []api.Finding{advise(api.LevelAct, "saves", text, "save them again, so that they are passed on:  erwik repair --accept-loss --data DIR")}
}

// pendingFinding reports commits that wait for a parent. copying may be nil.
func pendingFinding(count int, waited time.Duration, copying *api.Copy) api.Finding {
	tolerance := parentTolerance
	if copying != nil && copying.Missing > uint64(count) {
		tolerance = parentToleranceInCopy
	}
	if waited < tolerance {
		return api.Finding{Level: api.LevelNote, About: "saves", Text: "parents are missing, and are being fetched: " + words.Count(count, "commit")}
	}
	return advise(api.LevelAct, "saves",
		"not shown, because no node has sent an earlier revision for "+words.Duration(waited)+": "+words.Count(count, "commit")+". Access rules may be among them",
		"start the other nodes, or take a stick there and back. If one has had a damaged disk, upgrade it, and do what its doctor says; then restart this node")
}

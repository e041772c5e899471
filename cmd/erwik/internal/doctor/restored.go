package doctor

import (
	"fmt"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// RestoredHistory is what a node knows about the history that came from a restore under a new key.
type RestoredHistory struct {
	Unreadable    error    // why nothing else is known
	Unsaved       error    // why this node could not vouch for it
	Stuck         []string // nodes of older releases that lack commits
	BannedSigners []string // banned nodes that alone have vouched for a part of it
}

// Findings reports what keeps that history from other nodes, or from readers.
func (h RestoredHistory) Findings() (all []api.Finding) {
	const about = "restored history"
	if h.Unreadable != nil {
		all = append(all, advise(api.LevelAct, about, h.Unreadable.Error(), "check the disk"))
	}
	if h.Unsaved != nil {
		text := "this node could not vouch for the history in its backup, so other nodes cannot copy it: " + h.Unsaved.Error()
		all = append(all, advise(api.LevelAct, about, text, "free some space, and restart the node"))
	}
	if len(h.Stuck) > 0 {
		text := "these nodes run a release that cannot copy the history from before the restore: " + strings.Join(h.Stuck, ", ")
		all = append(all, advise(api.LevelAct, about, text, "upgrade them; until then, do not count them as copies"))
	}
	for _, name := range h.BannedSigners {
		text := fmt.Sprintf("edits from before a restore are hidden, because only the banned node %s has vouched for them", name)
		do := fmt.Sprintf("if they are wanted:  erwik network unban %s --data DIR", name)
		all = append(all, advise(api.LevelNote, about, text, do))
	}
	return all
}

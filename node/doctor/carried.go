package doctor

import (
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// carryTolerance is for how long no stick may come from a member before doctor mentions it.
const carryTolerance = 30 * 24 * time.Hour

const carryAdvice = "run  erwik carry FOLDER --data DIR  at both sites"

// carriedReport describes a member that only sticks reach. It never needs the operator: nobody knows when the next trip is.
func carriedReport(node api.Node, now time.Time) api.NeighborReport {
	c := node.Carried
	r := api.NeighborReport{ID: node.ID, Name: node.Name, Link: node.State, Addresses: []string{}, Lacks: c.Lacks, Carried: c, FileState: node.FileState}
	r.AsOf = c.Age(now).Seconds()
	r.Finding = api.Finding{Level: api.LevelOK, About: "node " + node.Name, Text: c.Describe(now)}
	if c.Age(now) > carryTolerance {
		r.Level = api.LevelNote
		r.Do = carryAdvice + ". If it will not come back, run  erwik network forget " + words.Quote(node.Name) + " --data DIR"
	}
	return r
}

// lostFiles names the incomplete attachments that this node has had, if only a stick can bring them back.
// The others may just not have fitted on a stick yet.
func (n *Node) lostFiles() []string {
	if !n.Member.HasCarried() || len(n.Member.Reachable()) > 1 {
		return nil
	}
	return incompleteWhere(n.Store, func(a storage.Arrival) bool {
		found, err := n.Store.History(a.Path, a.Number+1, 1)
		return err == nil && len(found) == 1 && (found[0].Log.Node == n.Store.Node() || n.Store.Losses().WasWhole(found[0].Hash))
	})
}

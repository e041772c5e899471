package doctor

import (
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// carryTolerance is for how long no stick may come from a member before doctor mentions it.
const carryTolerance = 30 * 24 * time.Hour

const carryAdvice = "run  erwik carry FOLDER --data DIR  at both sites"

// carriedReport describes a member that only sticks reach. It never needs the operator: nobody knows when the next trip is.
func carriedReport(node api.Node, now time.Time) api.NeighborReport {
	c := node.Carried
	r := api.NeighborReport{ID: node.ID, Name: node.Name, Link: node.State, Addresses: []string{}, Lacks: c.Lacks, Carried: c}
	r.AsOf = c.Age(now).Seconds()
	r.Finding = api.Finding{Level: api.LevelOK, About: "node " + node.Name, Text: c.Describe(now)}
	if c.Age(now) > carryTolerance {
		r.Level = api.LevelNote
		r.Do = carryAdvice + ". If it will not come back, run  erwik network forget " + words.Quote(node.Name) + " --data DIR"
	}
	return r
}

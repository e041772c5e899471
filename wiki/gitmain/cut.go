package gitmain

import (
	"cmp"
	"math"
	"slices"
)

const (
	// maxEdits bounds the edits in one decision, so that a large import becomes several commits.
	maxEdits = 2000
	// maxTurns bounds the changes of author among waiting edits that each end a decision. Beyond it,
	// edits are combined, because main would fall behind.
	maxTurns = 32
)

// cut is where the next decision ends.
type cut struct {
	last    uint64 // arrival of its last edit
	backlog backlog
}

// nextCut ends a decision where the author changes, because a commit has one author. Parents arrive
// before their children, so none is left out.
func nextCut(changed []logChange) cut {
	var edits []placed
	for _, a := range changed {
		edits = append(edits, a.edits...)
	}
	slices.SortFunc(edits, func(a, b placed) int { return cmp.Compare(a.Arrival, b.Arrival) })
	var turns []uint64
	for i := 1; i < min(len(edits), maxEdits); i++ {
		if a, b := edits[i-1].Author, edits[i].Author; a.Name != b.Name || a.Email != b.Email {
			turns = append(turns, edits[i-1].Arrival)
		}
	}
	switch {
	case len(turns) > 0 && len(turns) <= maxTurns:
		return cut{turns[0], otherAuthor}
	case len(edits) > maxEdits:
		return cut{edits[maxEdits-1].Arrival, tooMany}
	}
	return cut{last: math.MaxUint64}
}

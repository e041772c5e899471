package richdiff

import (
	"context"
	"math"
	"strings"

	"github.com/erwik/erwik/wiki/merge"
)

// run is some unchanged nodes, and the change that follows them. The last run of a list has no change.
type run struct{ same, removed, added []*node }

func (r run) changes() bool { return len(r.removed)+len(r.added) > 0 }

// align compares two lists of nodes, as lines of their keys. It returns nothing once ctx has ended.
func align(ctx context.Context, old, now []*node) (runs []run) {
	hunks, _, err := merge.Diff(ctx, keyLines(old), keyLines(now), math.MaxInt)
	if err != nil {
		return nil
	}
	var current run
	var inOld, inNow int
	keep := func(n int) {
		if current.changes() {
			runs, current = append(runs, current), run{}
		}
		current.same = append(current.same, now[inNow:inNow+n]...)
		inOld, inNow = inOld+n, inNow+n
	}
	for _, hunk := range hunks {
		keep(max(0, hunk.NewStart-1-inNow))
		for _, line := range hunk.Lines {
			switch line.Op {
			case merge.Same:
				keep(1)
			case merge.Remove:
				current.removed = append(current.removed, old[inOld])
				inOld++
			case merge.Add:
				current.added = append(current.added, now[inNow])
				inNow++
			}
		}
	}
	keep(len(now) - inNow)
	return append(runs, current)
}

func keyLines(nodes []*node) string {
	var lines strings.Builder
	for _, n := range nodes {
		lines.WriteString(n.key)
		lines.WriteByte('\n')
	}
	return lines.String()
}

package leave

import (
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// Journal describes the kept messages that one node has received for one pattern, or a copy of them. Each copy is a
// prefix of the original.
type Journal struct {
	ID       string
	Dir      string // within the data directory
	Pattern  string
	Own      bool   // this node has received them, and so copies them to a neighbor
	Last     uint64 // the number of the last message
	Messages uint64 // that are intact
	Damaged  bool
}

// judgeMessages lists the journals whose last messages no other node has.
func judgeMessages(journals []Journal, answers []reply) (result api.Reliance) {
	var own, copies api.OnlyHere
	var copyDirs []string
	for _, j := range journals {
		holder := slices.IndexFunc(answers, func(r reply) bool { return r.Journals[j.ID] >= j.Last })
		if holder >= 0 {
			result.On = append(result.On, answers[holder].peer.Node)
			continue
		}
		copied := uint64(0)
		for _, r := range answers {
			copied = max(copied, r.Journals[j.ID])
		}
		line := &own
		if !j.Own {
			line = &copies
			copyDirs = append(copyDirs, j.Dir)
		}
		line.Count += min(j.Messages, j.Last-copied)
		line.Names = append(line.Names, j.Pattern)
	}
	own.Do = "run a broker (--nats or --runtime) here and on a node with a fast link to this one; then, " + WaitOrCheck
	copies.Do = "start the node that has received them. If that is gone, stop another node, and copy these folders to the same place " +
		"in its data directory: " + words.List(copyDirs) // a node sends only the messages that it has received
	for _, line := range []api.OnlyHere{own, copies} {
		if len(line.Names) == 0 {
			continue
		}
		patterns := slices.Compact(slices.Sorted(slices.Values(line.Names)))
		line.Kind, line.Names = api.OnlyHereMessages, api.SomeNames(patterns)
		line.Text = "no other node has confirmed " + words.Count(line.Count, "message") + " of " + words.List(patterns)
		result.OnlyHere = append(result.OnlyHere, line)
	}
	return result
}

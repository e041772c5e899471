package automerge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/blockmerge"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// Heads are the heads of one page, divided into echoes and the others.
//
// An echo is a head that adds only automatic merges to the other heads, as when two nodes have merged the same edits.
// Its text is left out of the next merge. This is what brings merging to rest: releases may merge differently, and would
// otherwise answer each other's merges with further ones for ever. It also lets a deletion win over a merge of the very
// edits that were deleted.
type Heads struct {
	edits, echoes []head // edits are in the order of compareHeads
	followErasure bool   // a commit is erased at which the heads have parted, or since
	areKeptApart  bool   // the author of one has asked for that
}

type head struct {
	*storage.Commit
	text string
}

func (h head) deletes() bool { return h.Kind == storage.KindDelete }

// compareHeads goes by the texts, so that nodes which hold different copies of one merge choose the same text.
func compareHeads(x, y head) int {
	return cmp.Or(strings.Compare(x.text, y.text), x.Hash.Compare(y.Hash))
}

// ReadHeads reads the heads with the given hashes. Of heads that are echoes of one another, the one with the smallest
// text counts as none.
func ReadHeads(g blockmerge.Graph, hashes []storage.Hash) (Heads, error) {
	var all Heads
	for _, hash := range hashes {
		h, err := readHead(g, hash)
		if err != nil {
			return Heads{}, fmt.Errorf("read head %s: %w", hash, err)
		}
		all.edits = append(all.edits, h)
	}
	slices.SortFunc(all.edits, compareHeads)
	for i := len(all.edits) - 1; i >= 0 && len(all.edits) > 1; i-- {
		others := slices.Concat(all.edits[:i], all.edits[i+1:])
		fork, err := ancestry.ForkOf(g, []storage.Hash{all.edits[i].Hash}, hashesOf(others))
		if err != nil {
			return Heads{}, err
		}
		all.followErasure = all.followErasure || slices.ContainsFunc(slices.Concat(fork.Bases, fork.OnlyA, fork.OnlyB), isErased)
		all.areKeptApart = all.areKeptApart || isKeptApart(fork.OnlyA)
		if !slices.ContainsFunc(fork.OnlyA, isWritten) {
			all.echoes = append(all.echoes, all.edits[i])
			all.edits = others
		}
	}
	return all, nil
}

func readHead(g blockmerge.Graph, hash storage.Hash) (head, error) {
	c, err := g.Commit(hash)
	if err != nil || c.Kind != storage.KindPage || c.Erased {
		return head{Commit: c}, err
	}
	text, err := g.Content(hash)
	return head{Commit: c, text: string(text)}, err
}

// WithoutEchoes returns those of some heads that are no echoes.
func (h Heads) WithoutEchoes(hashes []storage.Hash) []storage.Hash {
	echoes := hashesOf(h.echoes)
	return slices.DeleteFunc(slices.Clone(hashes), func(hash storage.Hash) bool { return slices.Contains(echoes, hash) })
}

func hashesOf(heads []head) []storage.Hash {
	return api.Map(heads, func(h head) storage.Hash { return h.Hash })
}

func isErased(c *storage.Commit) bool { return c.Erased }

func isWritten(c *storage.Commit) bool { return !api.IsAutomaticMerge(c) }

// isKeptApart reports whether the commits of one side, children first, have a second version that somebody has asked
// for. One that was joined with its rival since does not count.
func isKeptApart(side []*storage.Commit) bool {
	for _, c := range side {
		if editkind.IsKeptApart(c) {
			return true
		}
		if len(c.Parents) > 1 {
			break
		}
	}
	return false
}

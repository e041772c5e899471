package blockmerge

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// equalBeginning returns the base of two sides that have none, but have begun with the same text. That happens if two
// nodes fill in one template, or make the same rename. Otherwise it returns [ErrNoBase].
//
// A blank text does not count, since any page may begin so.
func (h *History) equalBeginning(fork ancestry.Fork) ([]Version, error) {
	if !haveBegunApart(fork) {
		return nil, ErrNoBase
	}
	firsts := slices.Concat(firstCommits(fork.OnlyA), firstCommits(fork.OnlyB))
	if slices.ContainsFunc(firsts, func(c *storage.Commit) bool { return c.Path != firsts[0].Path || !editkind.IsBeginning(c) }) {
		return nil, ErrNoBase
	}
	base, isShared, err := h.sharedText(firsts)
	if err != nil {
		return nil, err
	}
	if !isShared || strings.TrimSpace(base.Text) == "" {
		return nil, ErrNoBase
	}
	if len(firsts) > 2 {
		return []Version{base}, nil
	}
	// Both may have gone on alike, as two imports of one history do. An earlier base would bring back a line that both
	// have added, and one has removed since.
	trunkA, trunkB := trunkOf(fork.OnlyA), trunkOf(fork.OnlyB)
	for i := 1; i < min(len(trunkA), len(trunkB)); i++ {
		later, isShared, err := h.sharedText([]*storage.Commit{trunkA[i], trunkB[i]})
		if err != nil {
			return nil, err
		}
		if !isShared {
			break
		}
		base = later
	}
	return []Version{base}, nil
}

// sharedText returns the text of some commits, if all have the same. It returns [ErrNoBase] if one is erased, because
// what that had is unknown.
func (h *History) sharedText(commits []*storage.Commit) (shared Version, isShared bool, err error) {
	for i, c := range commits {
		if c.Erased {
			return Version{}, false, ErrNoBase
		}
		text, err := h.Graph.Content(c.Hash)
		if err != nil {
			return Version{}, false, asNoBase(err)
		}
		if err := h.spend(len(text)); err != nil {
			return Version{}, false, err
		}
		if i > 0 && string(text) != shared.Text {
			return Version{}, false, nil
		}
		shared = Version{Text: string(text), Heads: []storage.Hash{c.Hash}}
	}
	return shared, true, nil
}

// trunkOf returns the commits of a side with one first commit, from that one until the side first divides.
func trunkOf(side []*storage.Commit) []*storage.Commit {
	children := map[storage.Hash][]*storage.Commit{}
	for _, c := range side {
		for _, parent := range c.Parents {
			children[parent] = append(children[parent], c)
		}
	}
	trunk := []*storage.Commit{side[len(side)-1]}
	for {
		next := children[trunk[len(trunk)-1].Hash]
		if len(next) != 1 {
			return trunk
		}
		trunk = append(trunk, next[0])
	}
}

// haveBegunApart reports whether each side is a page of its own from its first commit on. After a deletion, another
// page may have taken the name. And typed text that both sides hold would be doubled over a base that lacks it.
func haveBegunApart(fork ancestry.Fork) bool {
	isText := func(c *storage.Commit) bool { return c.Kind == storage.KindPage }
	isDeletion := func(c *storage.Commit) bool { return c.Kind == storage.KindDelete }
	switch {
	case len(fork.OnlyA) == 0, len(fork.OnlyB) == 0, slices.ContainsFunc(fork.Bases, isText):
		return false
	case slices.ContainsFunc(fork.OnlyA, isDeletion), slices.ContainsFunc(fork.OnlyB, isDeletion):
		return false
	}
	return !coedit.ChangesOf(fork.OnlyA).Overlaps(coedit.ChangesOf(fork.OnlyB))
}

// firstCommits returns the commits of a side that follow none of its others.
func firstCommits(side []*storage.Commit) (firsts []*storage.Commit) {
	isOwn := map[storage.Hash]bool{}
	for _, c := range side {
		isOwn[c.Hash] = true
	}
	for _, c := range side {
		if !slices.ContainsFunc(c.Parents, func(parent storage.Hash) bool { return isOwn[parent] }) {
			firsts = append(firsts, c)
		}
	}
	return firsts
}

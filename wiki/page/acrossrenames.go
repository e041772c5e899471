package page

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// A commit can name no parent under another path. So a version that has followed a rename shares no ancestor with the
// others, although they have parted from one text. This file finds that text for the person who resolves their
// conflict. Views never use it.

// joinedGraph is the history of a page as it would be without its renames: the arrival of a rename follows the
// revisions under the old name, and a copy follows its original. It is not safe for concurrent use.
type joinedGraph struct {
	Graph
	service *Service
	copies  *copies
	joined  map[storage.Hash]*storage.Commit // nil while its ancestors are read
}

// errTooLongToJoin says that a page has more than maxSinceBase revisions.
var errTooLongToJoin = errors.New("the history is too long")

// graphOfVersions returns the graph in which to look for the bases of some versions of a page. It hides nothing, since
// all callers share the result; a merge shows no text of its base.
func (s *Service) graphOfVersions(ctx context.Context, name Name, versions []source) (Graph, error) {
	related, err := shareAncestors(s.byName.store, versions)
	if err != nil || related {
		return s.byName.store, err
	}
	g := &joinedGraph{Graph: s.whole, service: s, joined: map[storage.Hash]*storage.Commit{}}
	if g.copies, err = s.copiesIn(name); err != nil {
		return nil, err
	}
	for _, v := range versions {
		for _, h := range v.heads {
			_, err := g.join(ctx, h)
			if errors.Is(err, storage.ErrNotFound) || errors.Is(err, errTooLongToJoin) { // then all differences conflict
				return s.byName.store, nil
			}
			if err != nil {
				return nil, err
			}
		}
	}
	return g, nil
}

// shareAncestors reports whether each version has a revision with a text in common with the first.
func shareAncestors(g Graph, versions []source) (bool, error) {
	for i := 1; i < len(versions); i++ {
		common, err := ancestry.BestCommon(g, versions[0].heads, versions[i].heads)
		if errors.Is(err, storage.ErrNotFound) { // unknown, and the earlier names would not tell more
			return true, nil
		}
		if err != nil || !slices.ContainsFunc(common, func(c *storage.Commit) bool { return c.Kind == storage.KindPage }) {
			return false, err
		}
	}
	return true, nil
}

// Commit returns a commit with its parents and its generation in this graph.
func (g *joinedGraph) Commit(h storage.Hash) (*storage.Commit, error) {
	if c := g.joined[h]; c != nil {
		return c, nil
	}
	return nil, storage.ErrNotFound
}

// join adds a commit and its ancestors. It returns nil for one that is being added: after a rename there and back, two
// copies can each look like the original of the other.
func (g *joinedGraph) join(ctx context.Context, h storage.Hash) (*storage.Commit, error) {
	if c, seen := g.joined[h]; seen {
		return c, nil
	}
	if len(g.joined) == maxSinceBase {
		return nil, errTooLongToJoin
	}
	g.joined[h] = nil
	stored, err := g.Graph.Commit(h)
	if err != nil {
		return nil, err
	}
	parents, err := g.parentsOf(ctx, stored)
	if err != nil {
		return nil, err
	}
	c := new(*stored)
	c.Parents, c.Generation = nil, 1
	for _, p := range parents {
		parent, err := g.join(ctx, p)
		if err != nil {
			return nil, err
		}
		if parent != nil {
			c.Parents = append(c.Parents, p)
			c.Generation = max(c.Generation, parent.Generation+1)
		}
	}
	g.joined[h] = c
	return c, nil
}

// parentsOf returns the revisions whose changes a commit has. One too many would hide a version's changes.
func (g *joinedGraph) parentsOf(ctx context.Context, c *storage.Commit) ([]storage.Hash, error) {
	if c.From != nil {
		before, err := g.service.caches().lineage.Predecessors(c)
		if err != nil {
			return nil, err
		}
		renamed, err := ViewOf(ctx, g.Graph, before)
		if err != nil || renamed.Conflict { // the other versions were copied
			return []storage.Hash{c.From.Commit}, err
		}
		return before, nil
	}
	if carried := g.copies.carried[c.Hash]; carried != nil {
		edited, err := ViewOf(ctx, g.Graph, carried)
		if err != nil || edited.Clean() { // otherwise each version has its own copy
			return slices.Concat(c.Parents, carried), err
		}
	}
	if len(c.Parents) > 0 || editkind.IsBeginning(c) {
		return c.Parents, nil
	}
	return g.originalsOf(c)
}

// originalsOf returns the heads under earlier names that have the author, the time and the text of a copy.
func (g *joinedGraph) originalsOf(c *storage.Commit) (originals []storage.Hash, err error) {
	text, err := textOf(g.Graph, c)
	if err != nil {
		return nil, err
	}
	for _, t := range g.copies.taken[:min(len(g.copies.taken), maxOriginals)] {
		head, err := g.Graph.Commit(t.Head)
		if err != nil {
			return nil, err
		}
		if head.Author != c.Author || head.Path == c.Path {
			continue
		}
		original, err := textOf(g.Graph, head)
		if err != nil {
			return nil, err
		}
		if bytes.Equal(original, text) {
			originals = append(originals, head.Hash)
		}
	}
	return originals, nil
}

// Package proposal resolves conflicts whose versions differ only by added lines and their order.
//
// Nodes that meet in pairs unite the same insertions in different orders, and the merge rules take that for a
// conflict. A proposal has each line once. It is no part of those rules: a page changes only when somebody accepts it.
// A conflict of people who wrote together has another one: see [page.Unite].
// A proposal depends only on the heads and their ancestors, so nodes that accept it independently save the same text.
package proposal

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/ancestry"
	"github.com/erwik/erwik/wiki/page"
)

const (
	// maxPages is how many conflicts one request looks at.
	maxPages = 500
	// maxWork bounds the work for one page, in bytes of text. After maxBatchWork, a request begins no further page.
	maxWork, maxBatchWork = 16 << 20, 64 << 20
	// maxGenerations is how far back the origin of a repeated line is looked for.
	maxGenerations = 64
	// costOfCommit and costOfLine are what these count as, in bytes.
	costOfCommit, costOfLine = 256, 32
)

// errNone: a person has to resolve this conflict.
var errNone = errors.New("no proposal")

// For returns the proposal for a page, or "" if it has none.
func For(ctx context.Context, g page.Graph, p *page.Page) (string, error) {
	text, _, err := propose(ctx, g, p)
	return text, err
}

func propose(ctx context.Context, g page.Graph, p *page.Page) (text string, work int, err error) {
	if !p.Conflict || p.File || p.Omitted() > 0 || len(p.Heads) > storage.MaxParents {
		return "", 0, nil
	}
	h := &history{ctx: ctx, graph: g, ids: lineIDs{}, revisions: map[storage.Hash]*revision{}}
	h.oldest = max(p.Latest.Generation, maxGenerations) - maxGenerations
	text, err = page.Unite(ctx, h, p.View)
	if err == nil && text == "" {
		text, err = h.resolve(p.Versions)
	}
	isRemote := errors.Is(err, storage.ErrNotFound) // a node that is still copying shows pages of others
	if isRemote || errors.Is(err, errNone) || len(text) > page.MaxText {
		return "", h.work.spent, nil
	}
	if err != nil {
		return "", h.work.spent, fmt.Errorf("propose a text for %q: %w", p.Name, err)
	}
	return text, h.work.spent, nil
}

func (h *history) resolve(versions []page.Version) (string, error) {
	var outlines []*outline
	for _, version := range versions {
		next, err := h.withoutCopies(version.Commit.Hash)
		if err != nil {
			return "", err
		}
		for i, earlier := range outlines {
			if err := h.checkPair(earlier, next, versions[i].Heads, version.Heads); err != nil {
				return "", err
			}
		}
		outlines = append(outlines, next)
	}
	return unite(outlines, h.ids, &h.work)
}

// checkPair returns errNone unless two versions have only added lines to their bases.
func (h *history) checkPair(a, b *outline, headsOfA, headsOfB []storage.Hash) error {
	if err := h.work.spend(costOfLine * (len(a.lines) + len(b.lines))); err != nil {
		return err
	}
	commits, err := ancestry.BestCommon(h, headsOfA, headsOfB)
	if err != nil {
		return err
	}
	if len(commits) == 0 {
		return errNone
	}
	bases := api.Map(commits, func(c *storage.Commit) storage.Hash { return c.Hash })
	inherited := map[lineID]bool{}
	for _, hash := range bases {
		base, err := h.withoutCopies(hash)
		if err != nil {
			return err
		}
		for _, l := range base.lines {
			inherited[l.id] = true
			if a.has(l.id) != b.has(l.id) {
				return errNone
			}
			if a.has(l.id) {
				continue
			}
			if err := h.checkRemovedEarlier(l.id, hash, bases); err != nil {
				return err
			}
		}
	}
	if isAmbiguous(a, b, inherited) || definesDifferently(a, b) {
		return errNone
	}
	return h.checkNoMoves(slices.Concat(headsOfA, headsOfB), bases)
}

// checkRemovedEarlier returns errNone unless another base has removed a line of holder. Otherwise both versions have,
// and may each have replaced it.
func (h *history) checkRemovedEarlier(id lineID, holder storage.Hash, bases []storage.Hash) error {
	for _, hash := range bases {
		other, err := h.revision(hash)
		if err != nil {
			return err
		}
		if other.has(id) {
			continue
		}
		hadIt, err := h.anyBaseHas([]storage.Hash{holder}, []storage.Hash{hash}, id)
		if err != nil || hadIt {
			return err
		}
	}
	return errNone
}

// isAmbiguous reports whether equal lines of two versions may be different ones, such as the "Done." that ends two
// reports.
func isAmbiguous(a, b *outline, inherited map[lineID]bool) bool {
	return slices.ContainsFunc(a.lines, func(l line) bool {
		at, isShared := b.index[l.id]
		isCertain := inherited[l.id] && a.count[l.group] == b.count[l.group]
		return isShared && !isCertain && l.intro != b.lines[at].intro
	})
}

// definesDifferently reports whether two versions disagree on the front matter, a footnote or a link.
func definesDifferently(a, b *outline) bool {
	texts := map[string]string{}
	for _, l := range a.lines {
		texts[l.name] = l.text
	}
	return slices.ContainsFunc(b.lines, func(l line) bool {
		text, found := texts[l.name]
		return found && text != l.text
	})
}

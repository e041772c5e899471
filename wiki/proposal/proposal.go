// Package proposal offers a text for a conflict that only the merge rules see, and that no node resolves by itself.
//
// For people who wrote together, that is the result of [page.Unite]. Otherwise it is the merge by blocks, as for
// versions that were kept apart on request. It is no part of the rules: a page changes only when somebody accepts it.
// A proposal depends only on the heads and their ancestors, so nodes of one release that accept it independently save
// the same text.
package proposal

import (
	"context"
	"errors"
	"fmt"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/blockmerge"
	"github.com/erwik/erwik/wiki/merge/mergecheck"
	"github.com/erwik/erwik/wiki/page"
)

const (
	// maxPages is how many conflicts one request looks at.
	maxPages = 500
	// maxRead bounds what is read for one page, in bytes. After maxBatchWork, a request begins no further page.
	maxRead, maxBatchWork = 32 << 20, 64 << 20
	// costOfCommit is what one counts as, in bytes.
	costOfCommit = 256
)

// For returns the proposal for a page, or "" if it has none.
func For(ctx context.Context, g page.Graph, p *page.Page) (string, error) {
	text, _, err := propose(ctx, g, p)
	return text, err
}

func propose(ctx context.Context, g page.Graph, p *page.Page) (text string, work int, err error) {
	if !p.Conflict || p.File || p.Omitted() > 0 || len(p.Heads) > storage.MaxParents {
		return "", 0, nil
	}
	r := &reader{ctx: ctx, graph: g}
	history := &blockmerge.History{Graph: r, Shown: r.shown, ItemsOnce: true}
	text, err = page.Unite(ctx, r, p.View)
	if err == nil && text == "" {
		text, err = mergeVersions(ctx, history, p.Versions)
	}
	work = r.spent + history.Spent()
	isRemote := errors.Is(err, storage.ErrNotFound) // a node that is still copying shows pages of others
	if isRemote || errors.Is(err, blockmerge.ErrNoBase) || errors.Is(err, blockmerge.ErrTooLarge) || len(text) > page.MaxText {
		return "", work, nil
	}
	if err != nil {
		return "", work, fmt.Errorf("propose a text for %q: %w", p.Name, err)
	}
	return text, work, nil
}

// mergeVersions returns "" if anything is doubtful, since proposals are often accepted unread.
func mergeVersions(ctx context.Context, history *blockmerge.History, versions []page.Version) (string, error) {
	texts := make([]blockmerge.Version, len(versions))
	for i, v := range versions {
		if v.Deleted || v.Commit.Erased {
			return "", nil
		}
		texts[i] = blockmerge.Version{Text: string(v.Text), Heads: v.Heads}
	}
	steps, findings, err := history.Merge(ctx, texts)
	if err != nil || len(findings) > 0 {
		return "", err
	}
	for _, step := range steps {
		if mergecheck.ChangesMeaning(step.Merge) {
			return "", nil
		}
	}
	return steps[len(steps)-1].Result, nil
}

// reader is a [page.Graph] with a budget. That counts bytes, not time, so that all nodes give up on the same pages.
type reader struct {
	ctx   context.Context
	graph page.Graph
	spent int
}

func (r *reader) spend(bytes int) error {
	r.spent += bytes
	if r.spent > maxRead {
		return blockmerge.ErrTooLarge
	}
	return r.ctx.Err()
}

// Commit implements [page.Graph].
func (r *reader) Commit(hash storage.Hash) (*storage.Commit, error) {
	if err := r.spend(costOfCommit); err != nil {
		return nil, err
	}
	return r.graph.Commit(hash)
}

// Content implements [page.Graph].
func (r *reader) Content(hash storage.Hash) ([]byte, error) {
	text, err := r.graph.Content(hash)
	if err != nil {
		return nil, err
	}
	return text, r.spend(len(text))
}

// shown returns what readers see for some heads.
func (r *reader) shown(ctx context.Context, heads []storage.Hash) (text string, isClean bool, err error) {
	v, err := page.ViewOf(ctx, r, heads)
	if err != nil {
		return "", false, err
	}
	return string(v.Text), v.Clean(), nil
}

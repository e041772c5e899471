// Package ingest saves imported pages and files without undoing what happened in the wiki since an
// earlier import.
//
// Each imported version is a commit with exactly the source's content, marked with the source. The
// mark replicates, so any node finds the base for the next import's three-way merge. A version
// without a trustworthy base is saved without parents, which every node shows as a conflict.
package ingest

import (
	"context"
	"errors"
	"fmt"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

// maxAttempts is how often an item is planned again while others edit its page.
const maxAttempts = 100

// Batch serves one request.
type Batch struct {
	Store   page.Store
	Pages   *page.Service
	Readers *scoped.Readers
	Options api.ImportOptions
	Upload  *storage.Manifest // the content of the batch's only item, if that is a file
	Commits int               // made so far
}

// Apply imports items, or predicts their outcomes in a dry run. An invalid item fails alone.
func (b *Batch) Apply(ctx context.Context, items []api.ImportItem) ([]api.ImportResult, error) {
	for range maxAttempts {
		results, err := b.attempt(ctx, items)
		if !errors.Is(err, storage.ErrHeadsMoved) {
			return results, err
		}
		if half := len(items) / 2; half > 0 {
			if results, err = b.Apply(ctx, items[:half]); err != nil {
				return nil, err
			}
			rest, err := b.Apply(ctx, items[half:])
			return append(results, rest...), err
		}
	}
	return []api.ImportResult{failure(items[0], page.ErrBusy).ImportResult}, nil
}

// attempt plans all items, and saves them atomically.
func (b *Batch) attempt(ctx context.Context, items []api.ImportItem) ([]api.ImportResult, error) {
	exported, err := b.readExported()
	if err != nil {
		return nil, err
	}
	results := make([]api.ImportResult, len(items))
	var drafts []storage.Draft
	for i, item := range items {
		p, err := b.plan(ctx, item, exported)
		if err != nil {
			return nil, fmt.Errorf("import %q: %w", item.Path, err)
		}
		results[i] = p.ImportResult
		if p.version != nil {
			drafts = append(drafts, *p.version)
		}
		if p.merge != nil {
			p.merge.After = []int{len(drafts) - 1}
			drafts = append(drafts, *p.merge)
		}
	}
	if b.Options.DryRun || len(drafts) == 0 {
		return results, nil
	}
	created := b.Pages.CreationOf(drafts)
	created.Along, created.InBulk = b.isOfSource, true
	if err := b.Pages.KeepLinks(ctx, created); err != nil {
		return nil, fmt.Errorf("import: %w", err)
	}
	if _, err := b.Store.Save(ctx, drafts...); err != nil {
		return nil, fmt.Errorf("import: %w", err)
	}
	b.Commits += len(drafts)
	return results, nil
}

// isOfSource reports whether a revision has come from the batch's source, or with the history that precedes it.
func (b *Batch) isOfSource(r storage.Revision) bool {
	if (&revision{Commit: r.Commit}).isMarked() {
		return r.Import == markOf(b.Options.Source)
	}
	return page.IsJustImported(r)
}

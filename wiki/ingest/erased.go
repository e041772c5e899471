package ingest

import (
	"context"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// What a result says about erasures. Clients know an erased item by the outcome of a deleted page with a detail, so no
// other result may have both.
const (
	detailErased     = "skipped, because this version was erased in the wiki"
	detailDerived    = "skipped, because it may hold what was erased in the wiki. Remove that from the source, then import it with --overwrite"
	detailPageErased = "skipped, because what had this name at the export was erased in the wiki"
	detailRevisions  = "the revisions that were erased in the wiki are skipped"
)

// planErased returns the plan that keeps an item from bringing erased content back, or nil if it cannot. Its outcome
// is that of a deleted page, for which clients send no history.
func (b *Batch) planErased(ctx context.Context, in *incoming, t *target) (*plan, error) {
	erasures := b.Pages.Erasures()
	if erasures.Now().IsEmpty() || len(t.heads) == 0 || in.equals(t) && in.First == "" {
		return nil, nil
	}
	skip := func(detail string) *plan {
		return &plan{ImportResult: api.ImportResult{Path: t.name, Outcome: api.ImportKeptDeleted, Detail: detail}}
	}
	for _, path := range slices.Compact([]string{in.draft.Path, t.path}) {
		if same, err := erasures.Recognises(in.draft.Kind, path, in.draft.Content); same || err != nil {
			return skip(detailErased), err
		}
	}
	if b.Options.Overwrite {
		return nil, nil
	}
	if !t.live && erasures.Now().Count(t.heads) > 0 {
		return skip(detailDerived), nil
	}
	if l, err := b.trace(ctx, in, t); err != nil || !l.erased {
		return nil, err
	}
	return skip(detailDerived), nil
}

// noteErased says in a result that some revisions of an imported history stay erased.
func (b *Batch) noteErased(p *plan, in *incoming) error {
	if in.First == "" {
		return nil
	}
	found, err := b.hasErased(in.draft.Path)
	if found {
		p.Detail = detailRevisions
	}
	return err
}

func (b *Batch) hasErased(path string) (bool, error) {
	if b.Pages.Erasures().Now().IsEmpty() {
		return false, nil
	}
	revisions, err := b.Store.History(path, 0, maxRevisions)
	return slices.ContainsFunc(revisions, func(r storage.Revision) bool { return r.Erased }), err
}

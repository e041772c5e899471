package erase

import (
	"context"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/selection"
)

// cancel returns what the cancellation of a held erasure brings back, and does it if the request says so.
func (s *Service) cancel(ctx context.Context, by authz.Principal, request api.EraseCancellation) (plan api.CancelPlan, err error) {
	if err := checkLine(request.Reason); err != nil {
		return plan, err
	}
	release, err := s.takeTurn(ctx)
	if err != nil {
		return plan, err
	}
	defer release()
	e := s.byID(request.ID)
	if err := s.checkCancellable(e, request.ID); err != nil {
		return plan, err
	}
	if request.Yes {
		ctx = context.WithoutCancel(ctx) // restored heads alone would be copies that no record names
	}
	undo, err := s.selector.UndoCleanings(ctx, e, by.Actor(), !request.Yes)
	if err == nil && request.Yes {
		err = s.recordCancellation(ctx, by, e, undo.Value(), request.Reason)
	}
	return api.CancelPlan{
		Erasure: s.describeAll([]*ledger.Erasure{s.byID(e.ID)})[0], Effects: api.Map(cancelEffects(), i18n.Message.String),
		Restored: api.Map(undo.Restored, s.cfg.Wiki.NameOf), Unchanged: api.Map(undo.Unchanged, s.cfg.Wiki.NameOf), Comments: undo.Comments,
		Merged: api.Map(undo.Merged, s.cfg.Wiki.NameOf),
	}, err
}

func (s *Service) recordCancellation(ctx context.Context, by authz.Principal, e *ledger.Erasure, v ledger.Value, reason string) error {
	if err := s.cfg.Ledger.Cancel(ctx, e, v); err != nil {
		return err
	}
	action := i18n.Format("cancelled the erasure %s, with the reason: %s", e.ID, words.OrDash(reason))
	return s.cfg.Audit(ctx, by.Identity, "cancellation "+e.ID, action)
}

func (s *Service) byID(id string) *ledger.Erasure {
	for _, e := range s.cfg.Ledger.All() {
		if e.ID == id {
			return e
		}
	}
	return nil
}

func (s *Service) checkCancellable(e *ledger.Erasure, id string) error {
	if e == nil || len(e.Valid()) == 0 {
		return notHeld(id)
	}
	if node := s.whoHasBegun(e); node != "" {
		return api.Refuse(http.StatusConflict, "too_late", "get the pages back from a backup; see /-/help/erase#after-a-mistake",
			"%s has confirmed or carried out the erasure %s", node, id)
	}
	if !e.First().Held && s.stateHere(e) != api.ErasureHeld {
		return notHeld(id)
	}
	return nil
}

// whoHasBegun returns the name of a node that would uphold an erasure, or "". A node that has got only stubs, as from a
// stick, is done without having destroyed anything.
func (s *Service) whoHasBegun(e *ledger.Erasure) string {
	if s.cfg.Ledger.HasBegun(e) {
		return s.cfg.Mesh.NameOf(s.cfg.Store.Node())
	}
	if signer := e.First().Commit; s.hasDone(signer.Log.Node, e) {
		return signer.Committer.Name
	}
	return e.UpheldBy()
}

func cancelEffects() []i18n.Message {
	return []i18n.Message{
		i18n.Phrase("whoever may read those places today gets the hidden revisions, and the git branch main is rewritten once more"),
		i18n.Phrase("if any node has confirmed the erasure, even one that is away now, it wins, and the pages are cleaned again"),
	}
}

// overrule deals with the cancellations of an erasure that still counts. Only the nodes on either side clean again: one
// that is catching up may lack the commits that have done so long ago.
func (s *Service) overrule(ctx context.Context, e *ledger.Erasure) error {
	if len(e.Valid()) == 0 || len(e.Cancellations()) == 0 {
		return nil
	}
	if err := s.cfg.Ledger.Uphold(ctx, e); err != nil {
		return err
	}
	for _, r := range e.Cancellations() {
		isOwn, err := s.cfg.Store.SavedHere(r.Commit.Commit)
		if err != nil {
			return err
		}
		if s.cfg.Ledger.Progress(r).Stage == ledger.Hidden && (isOwn || s.cfg.Ledger.HasBegun(e)) {
			return s.selector.CleanAgain(ctx, e)
		}
	}
	return nil
}

// countRestorations returns how many whole targets of a record only repeat what this node has agreed to destroy.
func (s *Service) countRestorations(e *ledger.Erasure, r *ledger.Record) (count int) {
	if !r.Cancels || !s.cfg.Ledger.HasBegun(e) {
		return 0
	}
	for _, h := range r.Commits() {
		if stored, err := s.cfg.Store.Record(h); err == nil && !stored.Erased && selection.IsRestoration(stored.Commit, e) {
			count++
		}
	}
	return count
}

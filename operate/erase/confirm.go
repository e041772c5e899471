package erase

import (
	"context"
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/storage"
)

// confirm returns the erasures that this node holds, and lets it destroy them if the request says so. It counts for
// this node alone, and needs its operator: a stolen node can sign any record, also one that makes an admin.
func (s *Service) confirm(ctx context.Context, by authz.Principal, request api.EraseConfirmation) ([]api.Erasure, error) {
	if err := checkLine(request.Reason); err != nil {
		return nil, err
	}
	if request.Yes && len(request.IDs) == 0 { // another erasure may have arrived since the operator looked
		return nil, api.Refuse(http.StatusBadRequest, "no_id", "see erwik erase ls", "name the ID of each erasure that you confirm")
	}
	release, err := s.takeTurn(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	held := slices.DeleteFunc(slices.Clone(s.cfg.Ledger.All()), func(e *ledger.Erasure) bool {
		return s.stateHere(e) != api.ErasureHeld || len(request.IDs) > 0 && !slices.Contains(request.IDs, e.ID)
	})
	for _, id := range request.IDs {
		if !slices.ContainsFunc(held, func(e *ledger.Erasure) bool { return e.ID == id }) {
			return nil, notHeld(id)
		}
	}
	late := map[string][]api.ErasedItem{}
	for _, e := range held {
		if late[e.ID], err = s.pendingCopies(ctx, e); err != nil {
			return nil, err
		}
	}
	if request.Yes {
		for _, e := range held {
			if err := s.release(ctx, by, e, request.Reason); err != nil {
				return nil, err
			}
		}
	}
	described := s.describeAll(held)
	for i := range described {
		described[i].Pending = late[described[i].ID]
	}
	return described, nil
}

// pendingCopies returns the late copies that this node will destroy too, and that no preview has shown.
func (s *Service) pendingCopies(ctx context.Context, e *ledger.Erasure) ([]api.ErasedItem, error) {
	var commits []storage.Hash
	for _, r := range e.Valid() {
		if s.cfg.Ledger.Progress(r).Stage >= ledger.Searched {
			continue
		}
		late, err := s.selector.Late(ctx, r, nil)
		if err != nil {
			return nil, err
		}
		commits = append(commits, late.Commits()...)
	}
	slices.SortFunc(commits, storage.Hash.Compare)
	return s.lateCopies(slices.Compact(commits)), nil
}

func notHeld(id string) error {
	return api.Refuse(http.StatusNotFound, "not_held", "see erwik erase ls", "no erasure %.40q waits on this node", id)
}

func (s *Service) release(ctx context.Context, by authz.Principal, e *ledger.Erasure, reason string) error {
	action := i18n.Format("confirmed the erasure %s, with the reason: %s", e.ID, words.OrDash(reason))
	if err := s.cfg.Audit(ctx, by.Identity, "erasure "+e.ID, action); err != nil {
		return err
	}
	if err := s.cfg.Ledger.Uphold(ctx, e); err != nil {
		return err
	}
	for _, r := range e.Valid() {
		if s.cfg.Ledger.Progress(r).Stage >= ledger.Searched {
			continue
		}
		if err := s.cfg.Ledger.SetProgress(r, ledger.Progress{Confirmed: true}); err != nil {
			return err
		}
	}
	return nil
}

package proposal

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// summary is that of the edit which accepts a proposal.
const summary = "resolved the conflict with the changes of all versions"

// ErrChanged refuses to accept a proposal that the page no longer has.
var ErrChanged = api.BadRequest("base", "the page has changed; reload it, and check it again")

// mayWrite leaves a wiki without accounts to the check of its edit token, which routes make.
func mayWrite(s *server.View, name page.Name) bool {
	return !s.Principal.Accounts || s.Principal.CanWrite(string(name))
}

// List returns the proposals for pages that the principal of s may edit, with a cursor as in [page.Service.Conflicts].
// One call of [Accept] can take them all.
func List(ctx context.Context, s *server.View, cursor string) (all []api.ProposedText, next string, err error) {
	spent := 0
	for range maxPages {
		pages, next, err := s.Pages.Conflicts(ctx, cursor, 1) // each may hold megabytes
		if err != nil || len(pages) == 0 {
			return all, next, err
		}
		if p := pages[0]; mayWrite(s, p.Name) {
			text, work, err := propose(ctx, s.Store, p)
			if err != nil {
				return nil, "", err
			}
			spent += work
			if text != "" {
				all = append(all, api.ProposedText{Path: string(p.Name), Heads: p.Heads, Text: text})
			}
		}
		cursor = next
		if cursor == "" || spent > maxBatchWork {
			break
		}
	}
	return all, cursor, nil
}

// Edit returns the edit that saves a proposal. Saving it fails with [ErrChanged] on any other heads than those of p.
func Edit(pages *page.Service, p *page.Page, text, author string) page.Edit {
	allow := func(heads []storage.Hash, _ bool) error {
		if !slices.Equal(heads, p.Heads) || pages.Erasures().Check(heads...) != nil {
			return ErrChanged
		}
		return nil
	}
	return page.Edit{Name: p.Name, Text: []byte(text), Base: p.Heads, Author: author, Summary: summary, Allow: allow, EndsConflict: true}
}

// Accept saves the proposals of pages that still have the given heads. After an error, earlier pages stay resolved.
func Accept(w http.ResponseWriter, r *http.Request, s *server.View, request api.AcceptRequest) ([]api.AcceptedProposal, error) {
	if len(request.Pages) > maxPages {
		return nil, api.BadRequest("pages", "send at most %d pages at once", maxPages)
	}
	names := make([]page.Name, len(request.Pages))
	for i, seen := range request.Pages {
		name, err := page.ParseName(seen.Path)
		if err != nil {
			return nil, err
		}
		names[i] = name
	}
	leave, err := s.Limits.Costly.Enter(r.Context(), s.ClientOf(r))
	if err != nil {
		return nil, err
	}
	defer leave()
	b := &batch{w: w, r: r, server: s, author: request.Author}
	var results []api.AcceptedProposal
	for i, name := range names {
		outcome, err := b.accept(name, request.Pages[i].Heads)
		if err != nil {
			return nil, err
		}
		results = append(results, api.AcceptedProposal{Path: string(name), Outcome: outcome})
	}
	return results, nil
}

// batch is one request to accept proposals.
type batch struct {
	w      http.ResponseWriter
	r      *http.Request
	server *server.View
	author string
	spent  int
}

func (b *batch) accept(name page.Name, seen []storage.Hash) (outcome string, err error) {
	if !mayWrite(b.server, name) {
		return api.ProposalForbidden, nil
	}
	if b.spent > maxBatchWork {
		return api.ProposalSkipped, nil
	}
	ctx, pages := b.r.Context(), b.server.Pages
	p, err := pages.Page(ctx, name)
	if err != nil {
		return "", err
	}
	if !slices.Equal(p.Heads, slices.SortedFunc(slices.Values(seen), storage.Hash.Compare)) {
		return api.ProposalChanged, nil
	}
	text, work, err := propose(ctx, b.server.Store, p)
	b.spent += work
	if err != nil || text == "" {
		return api.ProposalNone, err
	}
	edit := Edit(pages, p, text, b.author)
	_, err = b.server.Save(b.w, b.r, func() (page.Saved, error) { return pages.Save(ctx, edit) })
	if errors.Is(err, ErrChanged) {
		return api.ProposalChanged, nil
	}
	return api.ProposalAccepted, err
}

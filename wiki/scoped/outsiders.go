package scoped

import (
	"context"
	"iter"
	"path"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/page"
)

// Outsiders knows who gets a text although no rule names them.
type Outsiders interface {
	// Webhooks returns those that also tell of closed pages.
	Webhooks() ([]authz.Webhook, error)
	// GuestLinks returns those of the pages at or below a name that a caller may read.
	GuestLinks(by authz.Principal, name string) ([]api.GuestLink, error)
	// Unconfirmed names the nodes that may lack the latest rules. It waits a moment for them.
	Unconfirmed(ctx context.Context) []string
}

// SetOutsiders must be called before the first request, if at all.
func (r *Readers) SetOutsiders(outsiders Outsiders) { r.outsiders = outsiders }

// hasOutsiders is false without rules, because everybody is a reader then.
func (p *Plan) hasOutsiders() bool { return p.book != nil && p.readers.outsiders != nil }

// GuestLinks returns those of the pages at or below a name.
func (p *Plan) GuestLinks(name string) ([]api.GuestLink, error) {
	if !p.hasOutsiders() {
		return nil, nil
	}
	return p.readers.outsiders.GuestLinks(p.readers.by, name)
}

// DeletionWarning names the guest links that the deletion of some pages at or below a name would end, or is empty.
func (r *Readers) DeletionWarning(lang i18n.Language, name page.Name, pages ...page.Name) (string, error) {
	if r == nil || r.outsiders == nil {
		return "", nil
	}
	links, err := r.outsiders.GuestLinks(r.by, string(name))
	var ended []string
	for _, l := range links {
		if l.State != api.GuestLinkDeleted && slices.Contains(pages, page.Name(l.Page)) {
			ended = append(ended, l.Page+" ("+l.ID+")")
		}
	}
	if len(ended) == 0 {
		return "", err
	}
	slices.Sort(ended)
	return lang.T("these guest links end for good, even if you restore their pages: %s", list(lang, ended)), err
}

// hasGuests reports whether a link may show a page, or a file directly below it. Unknown counts as yes.
func (p *Plan) hasGuests(name string) bool {
	if shown(name) != name {
		name = path.Dir(shown(name))
	}
	links, err := p.GuestLinks(name)
	return err != nil || slices.ContainsFunc(links, func(l api.GuestLink) bool { return l.Page == name && l.State == api.GuestLinkActive })
}

// Unconfirmed names the nodes that may lack what [Plan.Save] has written.
func (p *Plan) Unconfirmed(ctx context.Context) []string {
	if !p.hasOutsiders() {
		return nil
	}
	return p.readers.outsiders.Unconfirmed(ctx)
}

// NewWebhooks returns the IDs of the webhooks that would begin to tell of closed pages, if old names became new ones.
func (p *Plan) NewWebhooks(moves iter.Seq2[string, string]) ([]string, error) {
	if !p.hasOutsiders() {
		return nil, nil
	}
	hooks, err := p.readers.outsiders.Webhooks()
	if err != nil {
		return nil, err
	}
	var ids []string
	for _, hook := range hooks {
		for from, to := range moves {
			if !authz.Contains(hook.Folder, to) || !authz.IsClosed(p.book, to) {
				continue
			}
			if !authz.Contains(hook.Folder, from) || len(p.Compare(from, to).Lose) > 0 {
				ids = append(ids, hook.ID)
				break
			}
		}
	}
	slices.Sort(ids)
	return ids, nil
}

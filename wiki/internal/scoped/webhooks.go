package scoped

import (
	"iter"
	"slices"

	"github.com/erwik/erwik/internal/route"
)

// SetWebhooks lets moves ask who gets a text besides its readers. Call it before the first request.
func (r *Readers) SetWebhooks(webhooks route.Webhooks) { r.webhooks = webhooks }

// NewWebhooks returns the IDs of the webhooks that would begin to tell of closed pages, if old names became new ones.
func (p *Plan) NewWebhooks(moves iter.Seq2[string, string]) ([]string, error) {
	if p.book == nil || p.readers.webhooks == nil {
		return nil, nil
	}
	hooks, err := p.readers.webhooks.Unfiltered()
	if err != nil {
		return nil, err
	}
	var ids []string
	for _, hook := range hooks {
		for from, to := range moves {
			if !route.Contains(hook.Folder, to) || !route.IsClosed(p.book, to) {
				continue
			}
			if !route.Contains(hook.Folder, from) || len(p.Compare(from, to).Lose) > 0 {
				ids = append(ids, hook.ID)
				break
			}
		}
	}
	slices.Sort(ids)
	return ids, nil
}

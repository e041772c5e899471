package importer

import (
	"github.com/erwik/erwik/internal/api"
)

// history holds the pages that a source has with their revisions.
type history struct {
	each      func(func(api.ImportRevision) error) error // parents first
	tips      []*api.ImportItem                          // the last revision of each page
	revisions int
}

// tipCollector returns a function that fills tips from revisions in order.
func (h *history) tipCollector() func(api.ImportRevision) error {
	tips := map[string]*api.ImportItem{}
	return func(r api.ImportRevision) error {
		tip := tips[r.Path]
		if tip == nil {
			tip = &api.ImportItem{Path: r.Path, First: r.Source}
			tips[r.Path], h.tips = tip, append(h.tips, tip)
		}
		tip.Text, tip.Deleted, tip.Author, tip.Last = r.Text, r.Deleted, r.Author, r.Source
		return nil
	}
}

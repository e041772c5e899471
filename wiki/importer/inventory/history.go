package inventory

import (
	"github.com/erwik/erwik/internal/api"
)

// History holds the pages that a source has with their revisions.
type History struct {
	Each      func(func(api.ImportRevision) error) error // parents first
	Tips      []*api.ImportItem                          // the last revision of each page
	Revisions int
	Lost      int // what the source cannot bring; it counts as failed
}

// TipCollector returns a function that fills tips from revisions in order.
func (h *History) TipCollector() func(api.ImportRevision) error {
	tips := map[string]*api.ImportItem{}
	return func(r api.ImportRevision) error {
		tip := tips[r.Path]
		if tip == nil {
			tip = &api.ImportItem{Path: r.Path, First: r.Source}
			tips[r.Path], h.Tips = tip, append(h.Tips, tip)
		}
		tip.Text, tip.Deleted, tip.Author, tip.Last = r.Text, r.Deleted, r.Author, r.Source
		return nil
	}
}

package ingest

import (
	"context"
	"encoding/hex"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// target is the page or file of the wiki at which an item arrives.
type target struct {
	name, path string
	heads      []storage.Hash
	live       bool
	conflict   bool
	incomplete bool
	content    string // the text of a page, or the SHA-256 of a file
	vacant     bool   // it never existed, or an imported history deleted it
}

// parents returns the heads that one commit can follow, besides another parent.
func (t *target) parents() []storage.Hash {
	return slices.Clone(t.heads[:min(len(t.heads), storage.MaxParents-1)])
}

func (b *Batch) fileTarget(name page.FileName) (*target, error) {
	f, err := b.Pages.File(name)
	if err != nil {
		return nil, err
	}
	t := &target{name: string(name), path: name.Path(), heads: f.Heads, live: f.Live, conflict: f.Conflict, vacant: len(f.Heads) == 0}
	if f.Shown != nil {
		t.content, t.incomplete = hex.EncodeToString(f.Shown.Manifest.SHA256[:]), f.Shown.Missing > 0
	}
	return t, nil
}

// pageTarget follows a page that the wiki has renamed.
func (b *Batch) pageTarget(ctx context.Context, name page.Name, first string) (*target, error) {
	p, err := b.Pages.Page(ctx, name)
	if err != nil {
		return nil, err
	}
	vacant := len(p.Heads) == 0
	if !p.Live && first != "" && len(p.Heads) == 1 && p.Latest != nil && p.Latest.Import != "" {
		vacant = true
	}
	if !p.Live && !vacant {
		if to := b.Pages.RenamedTo(name); to != "" {
			if p, err = b.Pages.Page(ctx, to); err != nil {
				return nil, err
			}
		}
	}
	return &target{name: string(p.Name), path: p.Name.Path(), heads: p.Heads, live: p.Live, conflict: p.Conflict, content: string(p.Text), vacant: vacant}, nil
}

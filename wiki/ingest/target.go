package ingest

import (
	"context"
	"encoding/hex"
	"slices"
	"strings"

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

// findTarget returns where in arrives. It is nil if in is of an export, and its page or file is out of reach.
func (b *Batch) findTarget(ctx context.Context, in *incoming) (*target, error) {
	if len(in.exported) > 0 {
		return b.exportedTarget(ctx, in)
	}
	return b.namedTarget(ctx, in)
}

// namedTarget returns the page or file to which the name of in leads.
func (b *Batch) namedTarget(ctx context.Context, in *incoming) (*target, error) {
	if in.isFile() {
		return b.fileTarget(in.record.File)
	}
	return b.pageTarget(ctx, in.record.Name, in.First)
}

// fileTarget follows a file that the wiki has renamed, mostly along with its page. Otherwise --overwrite would bring it
// back under the old name, outside the rule of that page. A new version does not follow to further readers.
func (b *Batch) fileTarget(name page.FileName) (*target, error) {
	to := string(b.Pages.RenamedTo(page.Name(name.Shown())))
	if to != "" && b.Readers.MayWrite(to) && !b.Readers.Widens(name.Shown(), to) {
		name = page.FileName(strings.TrimPrefix(to, page.FilesFolder))
	}
	return b.fileAt(name)
}

func (b *Batch) fileAt(name page.FileName) (*target, error) {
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

// pageTarget follows a page that the wiki has renamed. One with an imported history is found even if another page has
// taken its name.
func (b *Batch) pageTarget(ctx context.Context, name page.Name, first string) (*target, error) {
	p, err := b.Pages.Page(ctx, name)
	if err != nil {
		return nil, err
	}
	vacant := len(p.Heads) == 0
	if !p.Live && first != "" && len(p.Heads) == 1 && p.Latest != nil && p.Latest.Import != "" {
		vacant = true
	}
	places, left, err := b.movedAway(ctx, name, first)
	if err != nil {
		return nil, err
	}
	var to page.Name
	switch {
	case left && len(places) == 0: // it is gone, and what has its name is another page
		return &target{name: string(name), path: name.Path(), heads: p.Heads}, nil
	case left && (p.Live || len(places) == 1):
		to, vacant = places[0], false
	case !p.Live && !vacant:
		to = b.Pages.RenamedTo(name)
	}
	if to != "" {
		if p, err = b.Pages.Page(ctx, to); err != nil {
			return nil, err
		}
	}
	return targetOf(p, vacant), nil
}

func targetOf(p *page.Page, vacant bool) *target {
	return &target{name: string(p.Name), path: p.Name.Path(), heads: p.Heads, live: p.Live, conflict: p.Conflict, content: string(p.Text), vacant: vacant}
}

// movedAway reports whether the wiki has renamed the page that has the imported revision first, and to which names.
// It may be deleted there.
func (b *Batch) movedAway(ctx context.Context, name page.Name, first string) (to []page.Name, left bool, err error) {
	if first == "" {
		return nil, false, nil
	}
	imported, known, err := b.Store.Imported(first, name.Path())
	if err != nil || !known {
		return nil, false, err
	}
	place, err := b.Pages.Resolve(imported)
	if err != nil || slices.Contains(place.Names, name) {
		return nil, false, err
	}
	move, err := b.firstMove(ctx, name, imported)
	if err != nil || move == nil {
		return nil, false, err
	}
	place, err = b.Pages.Resolve(move.Parents[0])
	to = slices.Concat(place.Names, place.Deleted)
	return to, !slices.Contains(to, name), err
}

// firstMove returns the deletion with which the wiki first renamed a page after a commit, or nil. The renames of an
// imported history do not count, since their source may have put its next page at the name.
func (b *Batch) firstMove(ctx context.Context, name page.Name, after storage.Hash) (move *storage.Commit, err error) {
	var before uint64
	for read := 0; read < maxRevisions && ctx.Err() == nil; {
		batch, err := b.Store.History(name.Path(), before, 256)
		if err != nil || len(batch) == 0 {
			return move, err
		}
		for _, stored := range batch {
			before, read = stored.Arrival, read+1
			c := stored.Commit
			if c.Hash == after {
				return move, nil
			}
			if stored.Revoked || c.Kind != storage.KindDelete || c.Import != "" || len(c.Parents) == 0 {
				continue
			}
			to, err := b.Pages.MovedBy(c.Hash)
			if err != nil {
				return nil, err
			}
			if to != "" {
				move = c
			}
		}
	}
	return move, ctx.Err()
}

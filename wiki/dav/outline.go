package dav

import (
	"time"

	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
)

// outlineCost is what an outline takes in its cache, in bytes.
const outlineCost = 160

// outline is what a list says of a revision of an attachment.
type outline struct {
	size     int64
	modified time.Time
}

// outlines reads them with less work than whole versions, and keeps them, since file managers list a folder again and again.
type outlines struct {
	store    *storage.Store
	byCommit *lru.Cache[storage.Hash, outline]
}

func newOutlines(store *storage.Store) outlines {
	return outlines{store, lru.New[storage.Hash, outline](budget.FileOutlines, nil)}
}

// entryAt returns the entry, without its bytes, of an attachment with one head, which is not erased. It checks no rights.
// For any other path, and after an error, it returns nil, and the caller reads the whole entry.
func (o outlines) entryAt(p storage.PathHeads) *entry {
	if len(p.Heads) != 1 || p.Heads[0].Kind != storage.KindFile {
		return nil
	}
	head := p.Heads[0].Hash
	known, isKnown := o.byCommit.Get(head)
	if !isKnown {
		r, err := o.store.Record(head)
		if err != nil {
			return nil
		}
		manifest, err := storage.ParseManifest(r.Content)
		if err != nil {
			return nil
		}
		known = outline{manifest.Size, r.Author.When()}
		o.byCommit.Put(head, known, outlineCost)
	}
	heads := []storage.Hash{head}
	return &entry{path: p.Path, size: known.size, modified: known.modified, etag: tagOf(heads, known.size), heads: heads, base: heads}
}

// This file keeps the GPS positions of stored files from visitors and guests. Uploads lose theirs, but synced folders
// and git bring exact bytes.

package ui

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"net/http"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/geotag"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/wiki/page"
)

// keptRuns bounds the cache of patches. A file counts for one, and for each run of its patch.
const keptRuns = 20_000

// HidesPositions reports whether the sender of r gets photos and videos without their position: a guest, or anybody
// without a login or key. In a wiki without accounts, the node's own machine is its owner.
func (h *Handler) HidesPositions(r *http.Request) bool {
	if h.Principal.Accounts {
		return h.Principal.IsVisitor()
	}
	p := h.Guard.Identify(r)
	return !p.HasKey && !p.Can(authz.Monitor)
}

// Positions finds the positions of stored files, and remembers them. It is safe for concurrent use.
type Positions struct {
	known *lru.Cache[[sha256.Size]byte, position]
	// Each slot of these may hold a photo in memory. Files that come from other nodes have their own, so that a slow
	// line holds up no file that is here.
	local, fetched chan struct{}
}

type position struct {
	patch geotag.Patch
	err   error // nil or geotag.ErrStays
}

func newPositions() *Positions {
	return &Positions{
		known: lru.New[[sha256.Size]byte, position](keptRuns, nil),
		local: make(chan struct{}, 1), fetched: make(chan struct{}, 2),
	}
}

// Find is [geotag.Find] for the revision v, whose bytes file has. It reads them only at the first call.
func (p *Positions) Find(ctx context.Context, v *page.FileVersion, file io.ReaderAt) (geotag.Patch, error) {
	id := sha256.Sum256(v.Manifest.Encode())
	if found, isKnown := p.known.Get(id); isKnown {
		return found.patch, found.err
	}
	slots := p.local
	if v.Missing > 0 {
		slots = p.fetched
		if _, err := file.ReadAt(make([]byte, 1), 0); err != nil { // a file that no node sends takes no slot
			return nil, err
		}
	}
	select {
	case slots <- struct{}{}:
		defer func() { <-slots }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	patch, err := geotag.Find(file, v.Manifest.Size)
	if err == nil || errors.Is(err, geotag.ErrStays) {
		p.known.Put(id, position{patch, err}, 1+len(patch))
	}
	return patch, err
}

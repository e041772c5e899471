// Package census sorts the revisions of files by who still needs their bytes. The figures on what takes a disk's space
// and the erasure of all deleted files both rest on it, so they agree.
package census

import (
	"context"
	"crypto/sha256"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// Use says why a revision is kept. The lower use is the stronger reason.
type Use int

// The uses of a revision.
const (
	Current Use = iota // readers get it now, perhaps as one side of a conflict
	Old                // it is in the history of a current file, has the content of such a revision, or is hidden by a ban
	Pushed             // it is the pack of a git push
	Deleted            // no current file leads back to it
)

// revision is a commit of a file or a push, or a deletion.
type revision struct {
	hash     storage.Hash
	parents  []storage.Hash
	from     storage.Hash // what it renames, or zero
	kind     storage.Kind
	revoked  bool
	manifest *storage.Manifest // nil for a deletion, and for an erased commit
	content  [sha256.Size]byte // of the manifest, if there is one
	use      Use
}

// Census is the state of one moment.
type Census struct {
	all       []*revision // by path and arrival
	byHash    map[storage.Hash]*revision
	byContent map[[sha256.Size]byte][]*revision
}

// Take reads the history of all files and pushes, and no page. It uses one snapshot and nothing else, because a file
// that is renamed between two reads would look deleted.
func Take(ctx context.Context, store *storage.Store) (*Census, error) {
	c := &Census{byHash: map[storage.Hash]*revision{}, byContent: map[[sha256.Size]byte][]*revision{}}
	isWanted := func(c *storage.Commit) bool { return c.Kind.HasChunks() || c.Kind == storage.KindDelete }
	if err := store.Scan(ctx, format.MayHaveChunks, isWanted, c.add); err != nil {
		return nil, err
	}
	heads := c.liveHeads()
	c.keepHistories(heads)
	for _, r := range heads {
		if !r.revoked {
			r.use = Current
		}
	}
	return c, nil
}

// add enters the commit stored with its content. A file counts as deleted until a use is found for it.
func (c *Census) add(stored storage.Revision, content []byte) (err error) {
	r := &revision{hash: stored.Hash, parents: stored.Parents, kind: stored.Kind, revoked: stored.Revoked, use: Deleted}
	if stored.From != nil {
		r.from = stored.From.Commit
	}
	if r.kind == storage.KindPush {
		r.use = Pushed
	}
	c.all = append(c.all, r)
	c.byHash[r.hash] = r
	if stored.Erased || r.kind == storage.KindDelete {
		return nil
	}
	r.content = sha256.Sum256(content)
	c.byContent[r.content] = append(c.byContent[r.content], r)
	r.manifest, err = storage.ParseManifest(content)
	return err
}

// liveHeads returns the revisions of files that nothing follows, and those that would return if a ban were lifted.
func (c *Census) liveHeads() []*revision {
	followed := map[storage.Hash]bool{}
	for _, r := range c.all {
		for _, parent := range r.parents {
			followed[parent] = followed[parent] || !r.revoked
		}
	}
	return slices.DeleteFunc(slices.Clone(c.all), func(r *revision) bool {
		return r.kind != storage.KindFile || followed[r.hash] && !r.revoked
	})
}

// keepHistories marks heads, and all that they lead back to, as old. Equal content counts as a step back, because a
// synced folder or a person may rename a file by saving a copy and deleting the original.
func (c *Census) keepHistories(heads []*revision) {
	for open := slices.Clone(heads); len(open) > 0; open = open[1:] {
		r := open[0]
		if r == nil || r.use != Deleted {
			continue
		}
		r.use = Old
		for _, parent := range r.parents {
			open = append(open, c.byHash[parent])
		}
		open = append(open, c.byHash[r.from])
		open = append(open, c.byContent[r.content]...)
		delete(c.byContent, r.content)
	}
}

// Deleted returns the revisions of deleted files that still have their content, by path and arrival.
func (c *Census) Deleted() (commits []storage.Hash) {
	for _, r := range c.all {
		if r.use == Deleted && r.manifest != nil {
			commits = append(commits, r.hash)
		}
	}
	return commits
}

// Bytes adds up, for each use, the chunks for which isHere is true. A shared chunk counts once, for its strongest use.
func (c *Census) Bytes(isHere func(storage.ChunkID) bool) map[Use]int64 {
	bytes := map[Use]int64{}
	counted := map[storage.ChunkID]bool{}
	byUse := slices.SortedFunc(slices.Values(c.all), func(a, b *revision) int { return int(a.use - b.use) })
	for _, r := range byUse {
		if r.manifest == nil {
			continue
		}
		for i, id := range r.manifest.Chunks {
			if !counted[id] && isHere(id) {
				bytes[r.use] += int64(r.manifest.ChunkSize(i))
			}
			counted[id] = true
		}
	}
	return bytes
}

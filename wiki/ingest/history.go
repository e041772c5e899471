package ingest

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
)

const (
	// maxRevisions is how far back the last import of a page is searched.
	maxRevisions = 100_000
	// maxHistoryBytes bounds the texts that are read on the way.
	maxHistoryBytes = 32 << 20
	// markPrefix, "erwik:1:" in hex, tells marks from the hashes of imported histories.
	markPrefix = "657277696b3a313a"
)

// markOf returns the erwik-source header for the commits of a source.
func markOf(source string) string {
	return fmt.Sprintf("%s%.24x", markPrefix, sha256.Sum256([]byte(source)))
}

// revision is a commit with its content, as in target.
type revision struct {
	*storage.Commit
	content string
	ended   bool // the page was deleted or renamed after it, and another one took its name
}

func (r *revision) isMarked() bool { return strings.HasPrefix(r.Import, markPrefix) }

// origin is the same for all commits of one import. The oldest stored imports have none.
func (r *revision) origin() string {
	if r.isMarked() {
		return r.Import
	}
	return fmt.Sprintf("%.12x", sha256.Sum256([]byte(r.Author.Name+"\x00"+r.Message)))
}

// history returns the versions of a path, across renames and oldest first. It begins at the newest
// one for which own holds, if there is one.
func (b *Batch) history(ctx context.Context, path string, own func(*revision) bool) (all []*revision, err error) {
	defer func() { slices.Reverse(all) }()
	var before uint64
	var renamed *storage.Source
	deleted := false
	for read, size := 0, 0; read < maxRevisions && ctx.Err() == nil; read++ {
		batch, err := b.Store.History(path, before, 256)
		if err != nil {
			return nil, err
		}
		for _, stored := range batch {
			before, read = stored.Arrival, read+1
			r := &revision{Commit: stored.Commit}
			if stored.Revoked || r.Kind == storage.KindDelete {
				deleted = deleted || !stored.Revoked
				continue
			}
			if renamed == nil {
				renamed = r.From
			}
			if size > maxHistoryBytes && !own(r) && !r.Erased {
				continue
			}
			if r.content, err = b.content(r.Commit); err != nil {
				return nil, fmt.Errorf("read revision %s: %w", r.Hash, err)
			}
			r.ended, deleted = deleted && len(all) > 0 && all[len(all)-1].content != r.content, false
			if all, size = append(all, r), size+len(r.content); own(r) {
				return all, nil
			}
		}
		if len(batch) > 0 {
			continue
		}
		if renamed == nil {
			break
		}
		last, err := b.Store.Revision(renamed.Commit)
		if errors.Is(err, storage.ErrNotFound) { // it has not been replicated yet
			break
		}
		if err != nil {
			return nil, err
		}
		path, before, renamed = renamed.Path, last.Arrival+1, nil
	}
	return all, ctx.Err()
}

func (b *Batch) content(c *storage.Commit) (string, error) {
	if c.Erased {
		return "", nil
	}
	text, err := b.Store.Content(c.Hash)
	if err != nil || c.Kind != storage.KindFile {
		return string(text), err
	}
	m, err := storage.ParseManifest(text)
	if err != nil {
		return "", err
	}
	return hex.EncodeToString(m.SHA256[:]), nil
}

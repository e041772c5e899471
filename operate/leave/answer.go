package leave

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	"github.com/erwik/erwik/internal/diskspace/missing"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// This file is the side of the node that stays.

// entryBytes is about what a chunk takes in the list of an answer, and a file beside its path.
const entryBytes = 68

// Serve answers the question of another node, and closes the stream.
func (s *Service) Serve(_ storage.NodeID, stream net.Conn) {
	_ = rpc.Handle(s.life, stream, rpc.Limits{Time: longTime}, s.respond) // the other node notices a failure
}

// respond tells the other node of a failure, too, since its operator must know why this node does not count.
func (s *Service) respond(ctx context.Context, q question) (answer, error) {
	a, err := s.answer(ctx, q)
	if err != nil {
		return answer{Error: err.Error()}, nil
	}
	return a, nil
}

// answer looks at the commits first: the list of missing chunks covers only the commits that were there before it.
func (s *Service) answer(ctx context.Context, q question) (a answer, err error) {
	select {
	case s.answering <- struct{}{}:
		defer func() { <-s.answering }()
	default:
		return a, errors.New("too many nodes ask at once")
	}
	store := s.cfg.Store
	if err := store.Failed(); err != nil {
		return a, fmt.Errorf("a write to its disk has failed: %w", err)
	}
	if damage := store.Damage(); damage.What != "" {
		return a, errors.New("its database is damaged: " + damage.What)
	}
	if a.Lacks, err = countLacks(store, q.Ends); err != nil {
		return a, err
	}
	if q.Verify {
		if err := recheckChunks(ctx, store); err != nil {
			return a, err
		}
		a.Verified = true
	}
	if a.Missing, a.Whole, err = listMissing(store, min(q.ListBytes, nearList)); err != nil {
		return a, err
	}
	a.Small = s.cfg.IsSmall()
	a.Journals, err = s.intactJournals(q.Journals)
	return a, err
}

// countLacks compares hashes, because a log that has forked has two commits with one sequence.
func countLacks(store *storage.Store, ends []logEnd) ([]uint64, error) {
	lacks := make([]uint64, len(ends))
	for i, end := range ends {
		_, err := store.Resolve(format.LogHead(end))
		if errors.Is(err, storage.ErrNotFound) {
			held := store.Position(end.Log).Sequence
			lacks[i] = max(1, end.Sequence-min(end.Sequence, held))
		} else if err != nil {
			return nil, err
		}
	}
	return lacks, nil
}

// recheckChunks has the store list as missing the chunks that have vanished from the disk unnoticed, as with a folder
// that is no longer mounted, or were cut short, as by a copy that broke off. It hashes no other chunk: each was verified
// when it arrived, and the store's scrub does so daily.
func recheckChunks(ctx context.Context, store *storage.Store) error {
	var affected []storage.Hash
	hasChunks := func(c *storage.Commit) bool { return c.Kind.HasChunks() }
	err := store.Scan(ctx, hasChunks, func(r storage.Revision, content []byte) error {
		manifest, err := storage.ParseManifest(content)
		if err == nil && hasLostChunks(store, manifest) { // an erased commit has no manifest
			affected = append(affected, r.Hash)
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, commit := range affected {
		if _, err := store.RecheckChunks(commit); err != nil {
			return fmt.Errorf("files have vanished from its disk: %w", err)
		}
	}
	return ctx.Err()
}

// hasLostChunks reports whether a chunk of a file is neither on the disk nor listed as missing. It has the store put
// those of a wrong size aside.
func hasLostChunks(store *storage.Store, manifest *storage.Manifest) (lost bool) {
	for i, id := range manifest.Chunks {
		_, size, err := store.ReadChunkAt(id, storage.MaxChunk, nil) // behind its end, so this reads nothing
		if err == nil && size == int64(manifest.ChunkSize(i)) {
			continue
		}
		if chunk, err := store.OpenChunk(id); err == nil { // the manifest is wrong
			chunk.Close()
			continue
		}
		_, err = store.FindMissingChunk(id)
		lost = lost || err != nil
	}
	return lost
}

// listMissing returns the missing chunks, the newest first, as far as they fit into about room bytes.
func listMissing(store *storage.Store, room int) (files []missingFile, whole bool, err error) {
	whole = true
	err = missing.Each(store, func(file missing.File) (bool, error) {
		path, _, err := file.Lookup(store)
		if err != nil {
			return false, err
		}
		listed := missingFile{Path: path}
		room -= entryBytes + len(path)
		for _, chunk := range file {
			if room < 0 {
				whole = false
				break
			}
			listed.Chunks = append(listed.Chunks, missingChunk{ID: chunk.ID[:], Size: chunk.Size})
			room -= entryBytes
		}
		files = append(files, listed)
		return whole, nil
	})
	return files, whole, err
}

func (s *Service) intactJournals(ids []string) (map[string]uint64, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	journals, err := s.cfg.Journals()
	last := map[string]uint64{}
	for _, j := range journals {
		if !j.Damaged && slices.Contains(ids, j.ID) {
			last[j.ID] = j.Last
		}
	}
	return last, err
}

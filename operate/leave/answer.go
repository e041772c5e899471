package leave

import (
	"cmp"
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
func (s *Service) Serve(from storage.NodeID, stream net.Conn) {
	respond := func(ctx context.Context, q question) (answer, error) {
		a, err := s.answer(ctx, from, q)
		if err != nil { // the other node's operator must know why this one does not count
			return answer{Error: err.Error()}, nil
		}
		return a, nil
	}
	_ = rpc.Handle(s.work.Context(), stream, rpc.Limits{Time: longTime, MaxLine: maxLine}, respond) // the other node notices a failure
}

// answer looks at the commits first: the list of missing chunks covers only the commits that were there before it.
func (s *Service) answer(ctx context.Context, from storage.NodeID, q question) (a answer, err error) {
	select {
	case s.answering <- struct{}{}:
		defer func() { <-s.answering }()
	default:
		return a, errors.New("too many nodes ask at once")
	}
	store := s.cfg.Store
	if err := checkStore(store); err != nil {
		return a, err
	}
	if a.Lacks, err = countLacks(store, q.Ends); err != nil {
		return a, err
	}
	list := func() (err error) {
		a.Missing, a.Whole, err = listMissing(store, min(q.ListBytes, nearList))
		return err
	}
	switch {
	case q.Verify && q.Reading == "":
		a.Read, err = s.readWithObjects(ctx, from, q, list)
	case q.asksToRead():
		a.Read, err = s.read(ctx, from, q, list)
	default:
		err = list()
	}
	if len(a.Missing) > 0 && q.Verify {
		s.cfg.FetchMissing()
	}
	if err := cmp.Or(checkStore(store), err); err != nil { // anybody may have met damage meanwhile
		return a, err
	}
	a.Verified = q.Verify && !a.isReading()
	a.Small = s.cfg.IsSmall()
	a.Journals, err = s.intactJournals(q.Journals)
	return a, err
}

// readWithObjects answers release 0.8.0, which names no objects, and asks elsewhere only whether they are here.
func (s *Service) readWithObjects(ctx context.Context, from storage.NodeID, q question, list func() error) (_ *progress, err error) {
	if q.Objects, err = s.cfg.Blobs.Held(); err != nil {
		return nil, err
	}
	read, err := s.read(ctx, from, q, list)
	if err == nil && len(read.Lacks) > 0 {
		return nil, errors.New("it has found a damaged object on its disk, and fetches that again")
	}
	return read, err
}

func checkStore(store *storage.Store) error {
	if err := store.Failed(); err != nil {
		return fmt.Errorf("a write to its disk has failed: %w", err)
	}
	if damage := store.Damage(); damage.What != "" {
		return errors.New("its database is damaged: " + damage.What)
	}
	return nil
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

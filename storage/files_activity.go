package storage

import "context"

// noteActivity slows the work on chunks in favor of a commit, unless that commit comes of such work: a series of
// files would slow itself down. Decisions about main follow each file, and nobody's save waits for them.
func (s *Store) noteActivity(kind Kind) {
	if kind != KindFile && kind != KindPush && kind != KindDecision {
		s.chunks.NoteActivity()
	}
}

// throttleUpload waits after an upload has read n bytes, if the node is busy. Uploads wait in turn, so they share one rate.
func (s *Store) throttleUpload(ctx context.Context, n int) error {
	s.chunkUse.throttleMu.Lock()
	defer s.chunkUse.throttleMu.Unlock()
	return s.chunks.Throttle(ctx, n)
}

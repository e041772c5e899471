package storage

import "context"

// noteActivity slows the work on chunks in favor of a commit, unless that commit comes of such work: a series of
// files would slow itself down. Decisions about main follow each file, and nobody's save waits for them.
func (f *fileStore) noteActivity(kind Kind) {
	if kind != KindFile && kind != KindPush && kind != KindDecision {
		f.chunks.NoteActivity()
	}
}

// throttleUpload waits after an upload has read n bytes, if the node is busy. Uploads wait in turn, so they share one rate.
func (f *fileStore) throttleUpload(ctx context.Context, n int) error {
	f.throttleMu.Lock()
	defer f.throttleMu.Unlock()
	return f.chunks.Throttle(ctx, n)
}

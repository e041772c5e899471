package storage

import "context"

// noteActivity is called for each saved or received commit, with its kind. It marks the node as busy for a moment,
// which slows the work on chunks and leaves the disk to people's edits.
//
// Files and pushes do not count, or a series of files would slow itself down. Nor do decisions about git's branch main:
// one follows each file, and nobody's save waits for it.
func (f *fileStore) noteActivity(kind Kind) {
	if kind != KindFile && kind != KindPush && kind != KindDecision {
		f.chunks.NoteActivity()
	}
}

// throttleUpload pauses an upload that has just read n bytes, if the node is busy with commits. Concurrent uploads
// pause one after the other, so together they are no faster than one. The pause ends early, with an error, when ctx
// ends.
func (f *fileStore) throttleUpload(ctx context.Context, n int) error {
	f.throttleMu.Lock()
	defer f.throttleMu.Unlock()
	return f.chunks.Throttle(ctx, n)
}

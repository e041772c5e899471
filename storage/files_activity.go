package storage

import "context"

// noteActivity is called with the kind of each saved or received commit. It marks the node as busy for a moment, which
// slows the storing of files, and leaves the disk to people's edits.
//
// Files and git pushes do not count, or a series of files would slow itself down. Nor do the commits by which nodes
// agree on git's branch main: one follows each file, and nobody's save waits for it.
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

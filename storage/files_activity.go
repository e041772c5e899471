package storage

import "context"

// noteActivity marks the node as busy for a moment when a commit of the given kind is saved or received. File transfers
// slow down while the node is busy, which leaves the disk to people's edits.
//
// Files and git pushes are ignored, or a series of them would throttle itself. So is KindDecision, a background commit
// that follows each file and that no edit waits for.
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

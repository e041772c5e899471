package folder

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/similar"
	"github.com/erwik/erwik/wiki/page"
)

// staleSummary explains the conflict that a possibly stale save causes.
const staleSummary = "saved in a folder without a recent edit; the editor may have shown an older text"

// mayBeStale reports whether a saved text lacks an edit that was written to its file since the
// user's previous save. A deliberate revert and an outdated editor buffer produce the same bytes,
// so only a person can choose between the two versions.
func (f *Folder) mayBeStale(ctx context.Context, n *baseline, text string) (bool, error) {
	if len(n.Older) == 0 {
		return false, nil
	}
	after, err := f.textAt(ctx, n.Heads)
	if err != nil {
		return false, fmt.Errorf("read the baseline of %s: %w", n.File, err)
	}
	for _, heads := range slices.Backward(n.Older) {
		before, err := f.textAt(ctx, heads)
		if err != nil {
			return false, fmt.Errorf("read what %s showed before: %w", n.File, err)
		}
		if similar.Quotes(text, before, after) {
			continue
		}
		if seen, err := similar.Includes(ctx, text, before, after); err != nil || !seen {
			return true, err
		}
	}
	return false, nil
}

// textAt returns what a file showed at some heads.
func (f *Folder) textAt(ctx context.Context, heads []storage.Hash) (string, error) {
	c, err := f.cfg.Store.Commit(heads[0])
	if err != nil {
		return "", err
	}
	if name, ok := page.FileOfPath(c.Path); ok && c.Kind == storage.KindFile {
		v, err := f.cfg.Pages.FileRevision(name, c.Hash)
		if errors.Is(err, page.ErrNoRevision) || errors.Is(err, storage.ErrErased) { // a ban has revoked it, or it is erased
			return c.Hash.String(), nil
		}
		if err != nil {
			return "", err
		}
		text, isText := attachmentText(v.Manifest, func(w io.Writer) error { return f.copyChunks(ctx, w, v) })
		if !isText { // its hash never shows that an edit was seen
			text = hex.EncodeToString(v.Manifest.SHA256[:])
		}
		return text, nil
	}
	v, err := page.ViewOf(ctx, f.cfg.Store, heads)
	if err != nil {
		return "", err
	}
	return string(v.Text), nil
}

// attachmentText returns the text of an attachment. isText is false for one that is binary, large or unreadable.
func attachmentText(m *storage.Manifest, write func(io.Writer) error) (text string, isText bool) {
	var b bytes.Buffer
	if m.Size <= page.MaxText && write(&b) == nil && page.CheckText(b.Bytes()) == nil {
		return b.String(), true
	}
	return "", false
}

// isStaleUpload reports whether an attachment, which is read from content, may have been saved from an outdated buffer.
func (f *Folder) isStaleUpload(ctx context.Context, n *baseline, m *storage.Manifest, content io.ReaderAt) (bool, error) {
	if !n.mayBeBuffered() {
		return false, nil
	}
	text, isText := attachmentText(m, func(w io.Writer) error {
		_, err := io.Copy(w, io.NewSectionReader(content, 0, m.Size))
		return err
	})
	if !isText {
		return f.checkBinaryBuffer(n)
	}
	stale, err := f.checkBuffer(ctx, n, text)
	return stale || n.Outdated, err
}

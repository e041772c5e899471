package folder

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"

	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// writeOut writes what readers see to the file.
func (f *Folder) writeOut(ctx context.Context, c *compared) (*baseline, error) {
	if c.disk.dir {
		return nil, unfit("a folder has the same name; rename one of them")
	}
	old, err := f.pairing.predecessor(c)
	if err != nil {
		return nil, err
	}
	c.preferVersionOf(old.baseline)
	c.preferVersionOf(c.baseline)
	r, err := f.replacementFor(ctx, c)
	if err != nil {
		return nil, err
	}
	written, isOpen := c.disk, c.baseline.Outdated
	if !c.disk.there || c.disk.sum != r.sum {
		if isOpen, err = f.checkLock(c); err != nil {
			return nil, err
		}
		if written, err = f.putFile(c, old, r); err != nil {
			return nil, err
		}
	}
	next := c.baseline.updated(written, c.shown.from)
	next.Erased, next.Outdated = c.erasures.Count(next.Heads), isOpen
	if c.baseline.Doubted && !c.disk.there { // the user has taken the doubtful text away
		next.Older = nil
	}
	return next, nil
}

// replacementFor describes the file that shows what readers see in c. A page keeps the form of its file.
func (f *Folder) replacementFor(ctx context.Context, c *compared) (r replacement, err error) {
	r.file = c.baseline.File
	if v := c.shown.file; v != nil {
		r.sum, r.date = v.Manifest.SHA256, f.dateToWrite(v.Commit, c.disk)
		r.write = func(w io.Writer) error { return f.copyChunks(ctx, w, v) }
		return r, nil
	}
	var style textfile.Form
	if c.disk.there {
		style = textfile.FormOf(c.disk.raw)
	}
	data, err := style.Encode(c.shown.text)
	r.sum = sha256.Sum256(data)
	r.write = func(w io.Writer) error { _, err := w.Write(data); return err }
	return r, err
}

// putFile writes the file of c, or takes it from its predecessor old.
func (f *Folder) putFile(c *compared, old filed, r replacement) (*diskFile, error) {
	isMovable := f.isMovable(c, old, r.sum)
	if v := c.shown.file; v != nil && !isMovable {
		if err := f.checkWritable(c.shown.git, v.Manifest); err != nil {
			return nil, err
		}
	}
	if old.baseline != nil {
		r.predecessor = old.File
		defer f.guards.pause(old.git)()
	}
	if old.baseline != nil && old.git != c.shown.git { // the new file would stay read-only
		if err := f.guards.follow(c.root, old.git, old.File); err != nil {
			return nil, err
		}
	}
	if err := f.made.makeFor(c.root, r.file); err != nil {
		return nil, err
	}
	if isMovable {
		if moved, err := f.moveFile(c, old); moved != nil || err != nil {
			return moved, err
		}
	}
	if !c.disk.there && !c.shown.isPage() {
		r.announce = func(written *diskFile) { f.created.expect(r.file, written) }
	}
	return replace(f.cfg.Logger, c.root, c.disk, r)
}

func (f *Folder) copyChunks(ctx context.Context, w io.Writer, v *page.FileVersion) error {
	for _, id := range v.Manifest.Chunks {
		chunk, err := f.cfg.Store.OpenChunk(id)
		if errors.Is(err, storage.ErrNotFound) {
			return errWait // it is damaged
		}
		if err != nil {
			return err
		}
		_, err = io.Copy(w, io.NewSectionReader(chunk, 0, chunk.Size))
		if err = errors.Join(err, chunk.Close(), ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

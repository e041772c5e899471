package gitmain

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/gitrepo"
)

// Files that only git has would go with the pushes that an erasure drops. An archive keeps them. It is a push
// without a tip, since the history that it will follow does not exist yet. Its content is in tar format. It reaches all
// nodes like any commit, and whoever leads decides for it. Each node then makes the same commit from it.

const (
	// archiveMessage begins the message of an archive. The push follows whose erasure makes it due, or zeros for at once.
	archiveMessage = "git files\n\nOf: "
	// The records of a file in the archive.
	modeRecord     = "ERWIK.mode"
	replacesRecord = "ERWIK.replaces"
	// maxReplaced bounds the earlier versions that an archive names for one file.
	maxReplaced = 1000
)

func archivePath() string { return format.PushPath(storage.Hash{}) }

func isArchive(d *format.Decision) bool { return d.Push != nil && d.Push.Tip.IsZero() }

func archiveKey(archive storage.Hash) []byte { return append([]byte{'C'}, archive[:]...) }

// sourceOf returns the push whose erasure makes an archive due.
func sourceOf(archive *storage.Commit) (storage.Hash, error) {
	return storage.ParseHash(strings.TrimSpace(strings.TrimPrefix(archive.Message, archiveMessage)))
}

// archivedFile is a file in an archive.
type archivedFile struct {
	path     string
	mode     string // empty: it is deleted
	data     []byte
	replaces []string // the blobs of its earlier versions
}

// canArchive reports whether only git has a file, and a push could have left it on main.
func canArchive(path, mode string) bool {
	if _, _, inWiki := wikiPath(path); inWiki || strings.HasPrefix(path, ".erwik/") || harmsClone(path) {
		return false
	}
	return slices.Contains([]string{"", gitrepo.ModeFile, gitrepo.ModeExecutable, "100664"}, mode)
}

func encodeArchive(files []archivedFile) ([]byte, error) {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, f := range files {
		replaces := strings.Join(f.replaces[:min(len(f.replaces), maxReplaced)], " ")
		records := map[string]string{modeRecord: f.mode, replacesRecord: replaces}
		if err := w.WriteHeader(&tar.Header{Name: f.path, Size: int64(len(f.data)), PAXRecords: records}); err != nil {
			return nil, err
		}
		if _, err := w.Write(f.data); err != nil {
			return nil, err
		}
	}
	err := w.Close()
	return b.Bytes(), err
}

func parseArchive(data []byte) (files []archivedFile, err error) {
	r := tar.NewReader(bytes.NewReader(data))
	left := int64(len(data)) // sparse files could be larger
	for {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return files, nil
		}
		if err != nil {
			return nil, err
		}
		f := archivedFile{path: h.Name, mode: h.PAXRecords[modeRecord], replaces: strings.Fields(h.PAXRecords[replacesRecord])}
		if h.Typeflag != tar.TypeReg || h.Size > left || !canArchive(f.path, f.mode) {
			return nil, fmt.Errorf("an archive cannot hold %.200q", f.path)
		}
		left -= h.Size
		if f.data, err = io.ReadAll(r); err != nil {
			return nil, err
		}
		files = append(files, f)
	}
}

// readPush returns the pack of a push, or the tar file of an archive.
func readPush(store *storage.Store, r storage.Revision) ([]byte, error) {
	if missing, err := store.MissingBytes(r.Arrival); err != nil || missing > 0 {
		return nil, cmp.Or(err, errIncomplete)
	}
	file, err := openFile(store, r.Hash)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(file)
}

func readArchive(store *storage.Store, r storage.Revision) ([]archivedFile, error) {
	data, err := readPush(store, r)
	if err != nil {
		return nil, err
	}
	return parseArchive(data)
}

// saveArchive stores an archive, unless an equal one waits already.
func saveArchive(ctx context.Context, store *storage.Store, source storage.Hash, files []archivedFile) (err error) {
	data, err := encodeArchive(files)
	if err != nil {
		return err
	}
	upload, err := store.Rescue(ctx, bytes.NewReader(data), storage.MaxFile)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, upload.Release()) }()
	draft := storage.Draft{
		Kind: storage.KindPush, Path: archivePath(), Content: upload.Manifest().Encode(), Author: storage.Ident{Name: "git"},
		Message: archiveMessage + source.String() + "\n", Urgent: true,
	}
	archives, err := store.Revisions(archivePath())
	if err != nil {
		return err
	}
	for _, r := range archives {
		content, err := store.Content(r.Hash)
		if err == nil && !r.Revoked && r.Message == draft.Message && bytes.Equal(content, draft.Content) {
			return nil
		}
	}
	_, err = store.Save(ctx, draft)
	return err
}

// nextArchive returns the oldest archive that is due and not on main, or nil. Its chunks may be on their way, but one
// that lacks them for long must not keep main away.
func (b *builder) nextArchive() (coming *storage.Commit) {
	archives, err := b.cfg.Store.Revisions(archivePath())
	if err != nil {
		b.log.Warn("look for files that an erasure has taken from the git branch main", "err", err)
	}
	for _, r := range slices.Backward(archives) {
		source, err := sourceOf(r.Commit)
		due := err == nil && !r.Revoked && (source.IsZero() || b.eraser.view.commits[source])
		if !due || mayHave(b.db, archiveKey(r.Hash)) {
			continue
		}
		_, err = readArchive(b.cfg.Store, r)
		if err == nil {
			return r.Commit
		}
		if errors.Is(err, errIncomplete) && time.Since(r.Committer.When()).Abs() < decisionTime {
			coming = r.Commit
		}
	}
	return coming
}

// applyArchive adds a commit with the files of an archive, unless main has them.
func (b *builder) applyArchive(d *format.Decision) error {
	c, err := b.changeOfArchive(d.Push.Pack)
	if err != nil {
		return err
	}
	b.setState(c, d)
	c.Batch.Set(archiveKey(d.Push.Pack), nil)
	c.Batch.Delete([]byte{'P'})
	return c.Commit()
}

func (b *builder) changeOfArchive(archive storage.Hash) (*gitrepo.Change, error) {
	r, err := b.cfg.Store.Revision(archive)
	if err != nil {
		return nil, err
	}
	files, err := readArchive(b.cfg.Store, r)
	if err != nil {
		return nil, err
	}
	c := b.repo.Begin(nil)
	if err := commitArchive(c, r.Commit, files); err != nil {
		c.Drop()
		return nil, err
	}
	return c, nil
}

// commitArchive merges the files like those of another history. Their ancestors are the versions that they replace.
func commitArchive(c *gitrepo.Change, archive *storage.Commit, files []archivedFile) error {
	tip, ours := c.Tip()
	var before, after []gitrepo.File
	for _, f := range files {
		own, err := c.BlobAt(ours, f.path)
		if err != nil {
			return err
		}
		if slices.Contains(f.replaces, own.String()) {
			before = append(before, gitrepo.File{Path: f.path, Blob: own})
		}
		if f.mode != "" {
			after = append(after, gitrepo.File{Path: f.path, Blob: c.Put(gitrepo.Blob, f.data), Mode: f.mode})
		}
	}
	ancestor, _, err := c.ChangeFiles(gitrepo.EmptyTree, before)
	if err != nil {
		return err
	}
	theirs, _, err := c.ChangeFiles(gitrepo.EmptyTree, after)
	if err != nil {
		return err
	}
	tree, err := mergeTrees(c, ancestor, ours, theirs, fmt.Sprintf("%s%.10s/", clashFolder, theirs))
	if err != nil || tree == ours {
		return err
	}
	author := storage.Ident{Name: "erwik", Time: archive.Committer.Time}
	return c.Add(c.Put(gitrepo.Commit, encodeCommit(tree, tip, author.Time, author, "Keep the files that only git has")))
}

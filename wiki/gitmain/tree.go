package gitmain

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/page"
)

// conflictsPath is the file that lists the other versions of pages in conflict.
const conflictsPath = ".erwik/conflicts"

const conflictsHead = `# Pages in conflict, and their versions that are not in this branch.
# To read a version:     erwik page get PAGE --rev VERSION
# To resolve a conflict: edit the page, and delete its lines here in the same commit.
`

// treeChange collects the changes that a decision makes to the tree of main.
type treeChange struct {
	b         *builder
	c         *gitrepo.Change
	logs      map[storage.LogID]format.LogHead // those that the decision changes
	files     []gitrepo.File
	conflicts map[string][]string // git path → lines of conflictsPath; changed paths only
}

func headsKey(path string) []byte { return append([]byte{'H'}, path...) }

func (b *builder) headsOf(path string) ([]storage.Head, error) { return headsIn(b.db, path) }

func headsIn(db *table.Table, path string) ([]storage.Head, error) {
	value, err := lookUp(db, headsKey(path))
	if err != nil || value == nil {
		return nil, err
	}
	return format.ParseHeads(value)
}

// pathState is a page or an uploaded file after a decision.
type pathState struct {
	path  string
	heads []storage.Head
	text  storage.Hash // the blob of its only head, if that is a text and staged already; otherwise zero
}

// changePaths changes the files of all pages and uploaded files that have edits.
func (t *treeChange) changePaths(e *edits) error {
	paths := slices.Sorted(maps.Keys(e.byPath)) // as the store has them
	states, err := readInParallel(len(paths), t.b.workersFor(len(paths)), func(from, to int) (states []pathState, err error) {
		for _, path := range paths[from:to] {
			s, err := t.readPath(path, e.byPath[path], e.recompute[path])
			if err != nil {
				return nil, fmt.Errorf("%s: %w", path, err)
			}
			states = append(states, s)
		}
		return states, nil
	})
	if err != nil {
		return err
	}
	for _, s := range states {
		if e.recompute[s.path] {
			t.c.Batch.Set(revokedKey(s.path), nil)
		}
		if len(s.heads) == 0 {
			t.c.Batch.Delete(headsKey(s.path))
		} else {
			t.c.Batch.Set(headsKey(s.path), format.AppendHeads(nil, s.heads))
		}
		if err := t.show(s); err != nil {
			return fmt.Errorf("%s: %w", s.path, err)
		}
	}
	return nil
}

// readPath returns the state of a path after some commits. With again, all of its commits are read. Several goroutines
// may call it at once, so it leaves merges, which need much memory, to show.
func (t *treeChange) readPath(path string, added []storage.Revision, again bool) (pathState, error) {
	s := pathState{path: path}
	old, err := t.b.headsOf(path)
	if err == nil && again {
		old = nil
		added, err = t.counted(path)
	}
	if err != nil {
		return s, err
	}
	s.heads, err = headsAfter(t.b.cfg.Store, old, added)
	if err != nil || !isOneText(s.heads) {
		return s, err
	}
	if isOneText(old) {
		// The old text is the base of the delta. The store has it whole, and the repository as a chain of deltas.
		_, _ = t.b.stageText(t.c, old[0].Hash) // after an error, that chain serves
		t.b.blobs.Delete(old[0].Hash)
	}
	s.text, _ = t.b.stageText(t.c, s.heads[0].Hash) // show reports the error, if it needs this text
	return s, nil
}

// isOneText reports whether readers see the text of a single commit at some heads.
func isOneText(heads []storage.Head) bool {
	return len(heads) == 1 && heads[0].Kind == storage.KindPage
}

// maxBlobs is for how many commits a builder remembers the hash of the text.
const maxBlobs = 10_000

// stageText stages the text of a commit, and returns its hash. A later decision needs the text again, as the base of a delta.
func (b *builder) stageText(c *gitrepo.Change, commit storage.Hash) (storage.Hash, error) {
	read := func() ([]byte, error) { return b.cfg.Store.Content(commit) }
	text, err := read()
	if err != nil {
		return storage.Hash{}, err
	}
	if blob, found := b.blobs.Get(commit); found {
		c.PutHashed(blob, text, read)
		return blob, nil
	}
	blob := c.PutLater(text, read)
	b.blobs.Put(commit, blob, 1)
	return blob, nil
}

// show puts what readers see at a path into the tree. Erased heads do not count, since even a name may be secret.
func (t *treeChange) show(s pathState) error {
	file, ok := gitPath(s.path)
	if !ok {
		return nil
	}
	s.heads = slices.DeleteFunc(slices.Clone(s.heads), func(h storage.Head) bool { return t.b.eraser.view.commits[h.Hash] })
	blob, others, err := t.b.blob(t.c, s)
	if err != nil {
		return err
	}
	t.files = append(t.files, gitrepo.File{Path: file, Blob: blob})
	if t.conflicts == nil {
		t.conflicts = make(map[string][]string)
	}
	t.conflicts[file] = nil
	for _, c := range others {
		what := ""
		if c.Kind == storage.KindDelete {
			what = " (deletes it)"
		}
		t.conflicts[file] = append(t.conflicts[file], fmt.Sprintf("%s\t%s\t%s%s\t%s\n", file, c.Hash, c.Author.Name, what, c.Author.When().Format("2006-01-02 15:04")))
	}
	return nil
}

// blob stages the content that readers see, and returns its hash, or zero if there is none. others are
// the versions that conflict with it.
func (b *builder) blob(c *gitrepo.Change, s pathState) (blob storage.Hash, others []*storage.Commit, err error) {
	heads := s.heads
	if len(heads) == 0 {
		return blob, nil, nil
	}
	if name, ok := page.FileOfPath(s.path); ok {
		return b.fileBlob(c, name, heads)
	}
	if !s.text.IsZero() {
		return s.text, nil, nil
	}
	if isOneText(heads) {
		blob, err = b.stageText(c, heads[0].Hash)
		return blob, nil, err
	}
	hashes := make([]storage.Hash, len(heads))
	for i, h := range heads {
		hashes[i] = h.Hash
	}
	// A cached view may be that of another erased set.
	read := func() (*page.View, error) { return page.ViewOf(context.Background(), b.cfg.Store, hashes) }
	p, err := read()
	if err != nil || !p.Live {
		return blob, nil, err
	}
	blob = c.PutLater(p.Text, func() ([]byte, error) { // a large import does not fit into memory
		p, err := read()
		if err != nil {
			return nil, err
		}
		return p.Text, nil
	})
	shown := p.TextCommit()
	for _, v := range p.Versions {
		if v.Commit != shown {
			others = append(others, v.Commit)
		}
	}
	return blob, others, nil
}

func (b *builder) fileBlob(c *gitrepo.Change, name page.FileName, heads []storage.Head) (blob storage.Hash, others []*storage.Commit, err error) {
	f, err := b.cfg.Pages.FileAt(name, heads)
	if err != nil || !f.Live || isLarge(f.Shown) {
		return blob, nil, err
	}
	if blob, err = b.hashFile(c, f.Shown); err != nil {
		return blob, nil, err
	}
	c.PutFile(blob, f.Shown.Hash, f.Shown.Manifest.Size)
	for _, v := range f.Versions {
		if v.Hash != f.Shown.Hash {
			others = append(others, v.Commit)
		}
	}
	return blob, others, nil
}

// hashFile returns the blob of a version of a file. It reads no file that was only renamed.
func (b *builder) hashFile(c *gitrepo.Change, v *page.FileVersion) (storage.Hash, error) {
	if blob, found := b.blobBeforeRename(c, v); found {
		return blob, nil
	}
	content := b.cfg.Store.OpenFile(v.Manifest)
	blob, err := format.HashFile(v.Manifest.Size, content)
	return blob, errors.Join(err, content.Close())
}

// blobBeforeRename returns the blob that main has under the old name of a renamed file, if it holds the bytes of v.
func (b *builder) blobBeforeRename(c *gitrepo.Change, v *page.FileVersion) (blob storage.Hash, found bool) {
	if v.From == nil {
		return blob, false
	}
	file, _ := gitPath(v.From.Path)
	_, tree := c.Tip()
	blob, err := c.BlobAt(tree, file)
	if err != nil || blob.IsZero() {
		return blob, false
	}
	o, err := c.Object(blob)
	if err != nil || o.File.IsZero() {
		return blob, false
	}
	old, err := manifestOf(b.cfg.Store, o.File)
	return blob, err == nil && slices.Equal(old.Chunks, v.Manifest.Chunks)
}

// commit makes the commit of main, unless nothing has changed.
func (t *treeChange) commit(d *format.Decision, edits []storage.Revision) error {
	tip, old := t.c.Tip()
	tree, emptied, err := t.c.ChangeFiles(old, t.files)
	if err != nil {
		return err
	}
	for _, f := range t.files { // a push may have emptied folders before
		for folder := path.Dir(f.Path); f.Blob.IsZero() && folder != "."; folder = path.Dir(folder) {
			if !slices.Contains(emptied, folder) {
				emptied = append(emptied, folder)
			}
		}
	}
	slices.Sort(emptied)
	if tree, err = t.restoreFiles(tree, emptied); err != nil {
		return err
	}
	if tree, err = t.changeConflicts(tree); err != nil || tree == old {
		return err
	}
	return t.c.Add(t.c.Put(gitrepo.Commit, commitText(tree, tip, d.Time, edits)))
}

// restoreFiles adds pages and files again that had given way to a folder of the same name.
func (t *treeChange) restoreFiles(tree storage.Hash, emptied []string) (storage.Hash, error) {
	before := len(t.files)
	for _, folder := range emptied {
		path, _, ok := wikiPath(folder)
		changed := slices.ContainsFunc(t.files, func(f gitrepo.File) bool { return f.Path == folder })
		if !ok || changed {
			continue
		}
		heads, err := t.b.headsOf(path)
		if err == nil {
			err = t.show(pathState{path: path, heads: heads})
		}
		if err != nil {
			return tree, err
		}
	}
	if len(t.files) == before {
		return tree, nil
	}
	tree, _, err := t.c.ChangeFiles(tree, t.files[before:])
	return tree, err
}

// changeConflicts updates the list of conflicts.
func (t *treeChange) changeConflicts(tree storage.Hash) (storage.Hash, error) {
	old, err := t.c.File(tree, conflictsPath)
	if err != nil {
		return tree, err
	}
	var lines []string
	for line := range strings.Lines(string(old)) {
		file, _, _ := strings.Cut(line, "\t")
		if _, changed := t.conflicts[file]; !changed && !strings.HasPrefix(line, "#") {
			lines = append(lines, line)
		}
	}
	for _, added := range t.conflicts {
		lines = append(lines, added...)
	}
	slices.Sort(lines)
	var text []byte
	if len(lines) > 0 {
		text = []byte(conflictsHead + strings.Join(lines, ""))
	}
	if bytes.Equal(text, old) {
		return tree, nil
	}
	f := gitrepo.File{Path: conflictsPath}
	if len(text) > 0 {
		f.Blob = t.c.Put(gitrepo.Blob, text)
	}
	tree, _, err = t.c.ChangeFiles(tree, []gitrepo.File{f})
	return tree, err
}

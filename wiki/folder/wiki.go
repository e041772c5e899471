package folder

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

func (s *shown) isPage() bool { return isPagePath(s.git) }

// show reads a page or file of the wiki. Starter pages do not count.
func (f *Folder) show(ctx context.Context, git string) (*shown, error) {
	s := &shown{git: git}
	if !s.isPage() {
		name, _ := page.FileOfPath(git)
		p, err := f.cfg.Pages.File(name)
		if err != nil {
			return nil, err
		}
		s.heads, s.from, s.live, s.conflict, s.file = p.Heads, p.Heads, p.Live, p.Conflict, p.Shown
		if p.Conflict {
			s.from, s.versions = []storage.Hash{p.Shown.Hash}, p.Versions
		}
		return s, nil
	}
	name, _ := page.NameOfPath(git)
	p, err := f.cfg.Pages.Page(ctx, name)
	if err != nil {
		return nil, err
	}
	s.heads, s.from, s.live, s.conflict, s.text = p.Heads, p.Heads, p.Live && !p.Starter, p.Conflict, p.Text
	if c := p.TextCommit(); p.Conflict && c != nil {
		s.from = []storage.Hash{c.Hash}
	}
	return s, nil
}

// equal reports whether a file shows what readers see.
func (c *compared) equal() (bool, error) {
	if !c.shown.live || !c.disk.there {
		return false, nil
	}
	if !c.shown.isPage() {
		return c.disk.sum == c.shown.file.Manifest.SHA256, nil
	}
	text, err := c.disk.text()
	return bytes.Equal(text, c.shown.text), err
}

// maxRevisions bounds the search for the revision that a file shows.
const maxRevisions = 100

// findRevision returns the revision whose content the file has. The folder may be an old copy, and the last baseline may be
// lost in a crash. But a file that was saved after its baseline may have an old content because a user undid an edit. So may
// one that is newer than a restored backup, and an attachment of any date, since copies keep theirs.
func (f *Folder) findRevision(c *compared) ([]storage.Hash, error) {
	if len(c.shown.versions) > 0 && c.baseline.known() { // a user may have chosen the other version
		return nil, nil
	}
	revisions, err := f.cfg.Store.History(c.shown.git, 0, maxRevisions)
	if err != nil {
		return nil, err
	}
	if f.memory.restore != "" && !c.baseline.known() && c.disk.isNewerThan(revisions) {
		return nil, nil
	}
	mayBeUndone := c.disk.time > c.baseline.Time || !c.shown.isPage()
	isBaseline := func(r storage.Revision) bool { return slices.Contains(c.baseline.Heads, r.Hash) }
	if i := slices.IndexFunc(revisions, isBaseline); i >= 0 && mayBeUndone {
		revisions = revisions[:i]
	}
	return c.disk.findAmong(f.cfg.Store, revisions)
}

// takeIn saves a file as an edit.
func (f *Folder) takeIn(ctx context.Context, c *compared) (*baseline, error) {
	if !c.baseline.known() && !c.shown.live {
		if n, err := f.takeMove(ctx, c); n != nil || err != nil {
			return n, err
		}
		if err := f.recallTakenAway(ctx, c); err != nil {
			return nil, err
		}
	}
	if !c.baseline.known() && !c.shown.live {
		if err := f.checkNewDirectory(ctx, c); err != nil {
			return nil, err
		}
	}
	if !c.baseline.known() {
		if err := f.pairing.checkSpelling(c.shown.git, c.baseline.File); err != nil {
			return nil, err
		}
	}
	if c.disk.size == 0 && c.baseline.known() && time.Since(time.Unix(0, c.disk.time)) < emptyWait {
		return nil, errWait
	}
	var saved page.Saved
	var err error
	if c.shown.isPage() {
		saved, err = f.savePage(ctx, c)
	} else {
		saved, err = f.saveFile(ctx, c)
	}
	if refused := (*page.EditError)(nil); errors.As(err, &refused) {
		return nil, unfit("%v", refused)
	}
	if refused := unfitByCapitals(err); refused != nil {
		return nil, refused
	}
	if err != nil {
		return nil, err
	}
	if len(saved.Warnings) > 0 {
		f.cfg.Logger.Warn("check the merge of a file with its page", "file", c.baseline.File, "warnings", saved.Warnings)
	}
	n := &baseline{File: c.baseline.File, Heads: saved.Heads, Sum: c.disk.sum, Size: c.disk.size, Time: c.disk.time, checked: true}
	if !saved.Unchanged {
		n.Heads = []storage.Hash{saved.Commit.Hash}
		f.unfinished.addSave(c.shown.git)
	}
	return n, nil
}

// unfitByCapitals returns why a file is left out if err refuses the capitals of its name, or nil.
func unfitByCapitals(err error) error {
	if refusal, ok := errors.AsType[*api.Error](err); ok && refusal.Code == scoped.CodeCapitals {
		return &unfitError{why: refusal.Error(), advice: "move the file there"}
	}
	return nil
}

// isOfRound reports whether the folder has saved a revision since it was last in sync. Files that came together are
// taken in one by one, and their links mean what they mean when all are there.
func (f *Folder) isOfRound(r storage.Revision) bool {
	author, _ := page.ParseAuthor(f.cfg.Author) // with an invalid one, nothing is saved
	return r.Arrival > f.round.Load() && r.Log.Node == f.cfg.Store.Node() && r.Author.Name == author
}

func (f *Folder) savePage(ctx context.Context, c *compared) (page.Saved, error) {
	text, err := c.disk.text()
	if err != nil {
		return page.Saved{}, err
	}
	if err := cmp.Or(f.checkOrigin(c), f.checkContent(c, storage.KindPage, text)); err != nil {
		return page.Saved{}, err
	}
	name, _ := page.NameOfPath(c.shown.git)
	e := page.Edit{Name: name, Text: text, Base: c.baseline.Heads, Mode: page.Beside, Along: f.isOfRound, Author: f.cfg.Author}
	stale, err := f.checkBuffer(ctx, c.baseline, string(text))
	if err != nil {
		return page.Saved{}, err
	}
	if stale || c.isDoubtful {
		e.Apart, e.Summary = true, staleSummary
	}
	saved, err := f.cfg.Pages.Save(ctx, e)
	if conflict := (*page.ConflictError)(nil); errors.As(err, &conflict) { // it was moved and edited
		if conflict.Erased {
			return page.Saved{}, errMayBeErased
		}
		e.Name, e.Base = conflict.Name, nil
		return f.cfg.Pages.Save(ctx, e)
	}
	if errors.Is(err, page.ErrUnknownBase) {
		e.Base = nil
		return f.cfg.Pages.Save(ctx, e)
	}
	return saved, err
}

func (f *Folder) saveFile(ctx context.Context, c *compared) (page.Saved, error) {
	if err := cmp.Or(f.checkOrigin(c), f.checkSize(c.disk.size)); err != nil {
		return page.Saved{}, err
	}
	if c.disk.raw == nil {
		return f.saveFromDisk(ctx, c)
	}
	upload, err := f.cfg.Store.UploadHashed(ctx, c.disk.raw, c.disk.sum)
	if err != nil {
		return page.Saved{}, err
	}
	saved, err := f.saveUpload(ctx, c, upload.Manifest(), bytes.NewReader(c.disk.raw))
	return saved, errors.Join(err, upload.Release())
}

// saveFromDisk reads the attachment of c again, and saves it if it still has the bytes that were compared.
func (f *Folder) saveFromDisk(ctx context.Context, c *compared) (page.Saved, error) {
	in, err := c.root.Open(c.baseline.File)
	if errors.Is(err, fs.ErrNotExist) {
		return page.Saved{}, errChanged
	}
	if err != nil {
		return page.Saved{}, err
	}
	defer in.Close()
	upload, err := f.cfg.Store.Upload(ctx, in, c.disk.size)
	if errors.Is(err, storage.ErrTooLarge) { // it has grown
		return page.Saved{}, errChanged
	}
	if err != nil {
		return page.Saved{}, err
	}
	saved := page.Saved{}
	if err = errChanged; upload.Manifest().SHA256 == c.disk.sum {
		saved, err = f.saveUpload(ctx, c, upload.Manifest(), in)
	}
	return saved, errors.Join(err, upload.Release())
}

// saveUpload saves an attachment whose content is in the store.
func (f *Folder) saveUpload(ctx context.Context, c *compared, m *storage.Manifest, content io.ReaderAt) (page.Saved, error) {
	if err := f.checkContent(c, storage.KindFile, m.Encode()); err != nil {
		return page.Saved{}, err
	}
	name, _ := page.FileOfPath(c.shown.git)
	e := page.FileEdit{Name: name, Manifest: m, Base: c.baseline.Heads, Mode: page.Beside, Along: f.isOfRound, Author: f.cfg.Author}
	e.Time = firstDate(c)
	stale, err := f.isStaleUpload(ctx, c.baseline, m, content)
	if err != nil {
		return page.Saved{}, err
	}
	if to, err := f.closedSuccessor(c); err != nil {
		return page.Saved{}, err
	} else if to != "" {
		return f.saveAtSuccessor(ctx, c, e, to, stale)
	}
	if c.shown.conflict && c.baseline.known() {
		if e.Base, err = f.baseInConflict(c); err != nil {
			return page.Saved{}, err
		}
	}
	if stale { // a sibling conflicts, and is not mistaken for an unrelated upload
		missed, err := f.cfg.Store.Commit(c.baseline.Heads[0])
		if err != nil {
			return page.Saved{}, err
		}
		e.Base, e.Summary = missed.Parents, staleSummary
	}
	return f.cfg.Pages.SaveFile(ctx, e)
}

// deletePage deletes the page of a file that is gone, if it has the heads base. If a user edits the page at the same
// time, it stays, and the file comes back.
func (f *Folder) deletePage(ctx context.Context, c *compared, base []storage.Hash) (err error) {
	summary := deletionSummary(c)
	if c.shown.isPage() {
		name, _ := page.NameOfPath(c.shown.git)
		_, err = f.cfg.Pages.Save(ctx, page.Edit{Name: name, Delete: true, Base: base, Author: f.cfg.Author, Summary: summary})
	} else {
		name, _ := page.FileOfPath(c.shown.git)
		_, err = f.cfg.Pages.SaveFile(ctx, page.FileEdit{Name: name, Delete: true, Base: base, Author: f.cfg.Author, Summary: summary})
	}
	conflict, fileConflict := (*page.ConflictError)(nil), (*page.FileConflictError)(nil)
	if errors.As(err, &conflict) || errors.As(err, &fileConflict) || errors.Is(err, page.ErrNoPage) || errors.Is(err, page.ErrNoFile) {
		return nil
	}
	return err
}

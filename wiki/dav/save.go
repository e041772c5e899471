package dav

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
)

const (
	// maxRawPage is the size of a page's file, which UTF-16 and CR LF make larger than its text.
	maxRawPage = 4 * page.MaxText
	// alongTime is how long the pages that somebody has saved count as one delivery, whose links mean each other.
	alongTime = 10 * time.Minute
)

// content is the bytes of a page, or the manifest of an attachment.
type content struct {
	raw      []byte
	manifest *storage.Manifest
	upload   *storage.Upload // nil if a commit has the chunks already
}

// release throws away what no commit has taken.
func (s *session) release(c content) {
	if c.upload == nil {
		return
	}
	if err := c.upload.Release(); err != nil {
		s.view.Log.Error("throw away what an upload left", "err", err)
	}
}

// receive reads the content for a path. The caller releases it.
func (s *session) receive(path string, in io.Reader) (content, error) {
	if !isPage(path) {
		upload, err := server.UploadTo(s.view).Receive(s.ctx, in)
		if err != nil {
			return content{}, err
		}
		return content{manifest: upload.Manifest(), upload: upload}, nil
	}
	raw, err := io.ReadAll(io.LimitReader(in, maxRawPage+1))
	if err == nil && len(raw) > maxRawPage {
		err = server.ErrBodyTooLarge
	}
	return content{raw: raw}, err
}

// contentOf returns the content of an entry as a path needs it. The caller releases it.
func (s *session) contentOf(e *entry, path string) (content, error) {
	if e.version != nil && !isPage(path) {
		return content{manifest: e.version.Manifest}, nil
	}
	in, err := s.open(e)
	if err != nil {
		return content{}, err
	}
	defer in.Close()
	return s.receive(path, in)
}

// manner says how a save differs from a plain one.
type manner struct {
	// replaces says that the sender knows what is there, so that no earlier revision is the base.
	replaces bool
	// onlyAt, if not nil, refuses the save unless the path has just these heads.
	onlyAt []storage.Hash
	// alsoEnds are versions in conflict that the save follows too.
	alsoEnds []storage.Hash
	// kind marks the commit if it begins a page or file.
	kind editkind.Kind
}

// saveCopy saves the content of an entry at a path.
func (s *session) saveCopy(e *entry, path string, m manner) error {
	c, err := s.contentOf(e, path)
	if err != nil {
		return err
	}
	defer s.release(c)
	return s.save(path, c, m)
}

// save makes a content the next revision of the page or attachment at a path. If others have saved meanwhile, readers get
// the merge of a page, or else a conflict.
func (s *session) save(path string, c content, m manner) error {
	now, err := s.stored(path)
	if err != nil {
		return err
	}
	k, err := s.recall(path)
	if err != nil {
		return err
	}
	b := onTopOf(path, now)
	if !m.replaces {
		if b, err = s.basisFor(path, now, k, c); err != nil {
			return err
		}
	}
	b.heads = slices.Concat(b.heads, m.alsoEnds)
	if now != nil {
		m.kind = ""
	}
	if err := s.checkContent(path, now, c); err != nil {
		return err
	}
	saved, err := s.limited(func() (page.Saved, error) {
		if isPage(path) {
			return s.savePage(b, c.raw, m)
		}
		return s.saveFile(b, c.manifest, m)
	})
	if err != nil {
		return err
	}
	own := []storage.Hash{saved.Commit.Hash}
	if saved.Unchanged {
		own = saved.Heads
	}
	err = errors.Join(s.noteSaved(path, own, k), s.drive.held.unhide(s.sender().Token, path))
	if err != nil || !isPage(path) {
		return err
	}
	return s.noteForm(path, c.raw, own)
}

// checkContent refuses what must not be published, since a client can show no warning: erased bytes, and the copy of a
// neighbor that has fewer readers.
func (s *session) checkContent(path string, now *entry, c content) error {
	kind, stored := storage.KindFile, []byte(nil)
	if isPage(path) {
		text, err := page.DecodeText(c.raw)
		if err != nil {
			return refuse(http.StatusUnsupportedMediaType, "bad_text", "save it as UTF-8, or with another ending than .md", "%.200q is no page: %v", path, err)
		}
		kind, stored = storage.KindPage, text
	} else {
		stored = c.manifest.Encode()
	}
	if now != nil && now.has(c) || len(c.raw) == 0 && (c.manifest == nil || c.manifest.Size == 0) {
		return nil
	}
	if wasErased, err := s.view.Pages.Erasures().Recognises(kind, path, stored); wasErased || err != nil {
		return cmp.Or(err, errMayBeErased(path))
	}
	if now != nil && now.size > 0 { // file managers begin a copy with an empty file
		return nil
	}
	closed, err := s.closedNeighbors(path)
	if slices.ContainsFunc(closed, func(e *entry) bool { return e.has(c) }) {
		return errWiderReaders(path)
	}
	return err
}

// has reports whether a stored entry shows a content.
func (e *entry) has(c content) bool {
	if e.version != nil || c.manifest != nil {
		return e.version != nil && c.manifest != nil && e.version.Manifest.SHA256 == c.manifest.SHA256
	}
	return bytes.Equal(e.text, c.raw)
}

// closedNeighbors returns the pages and attachments beside a path whose own rules shut out some of its readers.
func (s *session) closedNeighbors(path string) (closed []*entry, err error) {
	plan, err := s.view.Readers.Plan()
	if err != nil {
		return nil, err
	}
	for _, name := range plan.RuledFolders() {
		if parentOf(name) != parentOf(path) || !plan.Widens(name, nameOf(path)) {
			continue
		}
		for _, other := range []string{page.Name(name).Path(), name} {
			e, err := s.stored(other)
			if err != nil {
				return nil, err
			}
			if e != nil {
				closed = append(closed, e)
			}
		}
	}
	return closed, nil
}

// isOwnAndRecent is [page.Creation.Along].
func (s *session) isOwnAndRecent(r storage.Revision) bool {
	return scoped.UserOf(r.Commit) == s.sender().User && time.Since(r.Committer.When()) < alongTime
}

func (m manner) allow(heads []storage.Hash) error {
	if m.onlyAt != nil && !slices.Equal(m.onlyAt, heads) {
		return server.ErrChanged
	}
	return nil
}

func (s *session) savePage(b basis, raw []byte, m manner) (page.Saved, error) {
	e := page.Edit{
		Name: page.Name(nameOf(b.path)), Text: raw, Base: b.heads, Mode: page.Beside, Apart: b.isApart, Kind: m.kind,
		Along: s.isOwnAndRecent, Author: s.sender().Name,
		Allow: func(heads []storage.Hash, _ bool) error { return m.allow(heads) },
	}
	saved, err := s.view.Pages.Save(s.ctx, e)
	conflict, isConflict := errors.AsType[*page.ConflictError](err)
	switch {
	case !isConflict:
		return saved, err
	case conflict.Erased:
		return saved, errMayBeErased(b.path)
	case conflict.OutOfSight:
		return saved, errMovedAway(b.path)
	}
	e.Name, e.Base = conflict.Name, nil // it was moved and edited, so the text becomes a second version there
	return s.view.Pages.Save(s.ctx, e)
}

func (s *session) saveFile(b basis, manifest *storage.Manifest, m manner) (page.Saved, error) {
	return s.view.Pages.SaveFile(s.ctx, page.FileEdit{
		Name: page.FileName(b.path), Manifest: manifest, Base: b.heads, Mode: page.Beside, Kind: m.kind,
		Along: s.isOwnAndRecent, Author: s.sender().Name,
		Allow: func(current *page.File) error { return m.allow(current.Heads) },
	})
}

// noteForm lets the file of a page keep the bytes with which the revision own was saved.
func (s *session) noteForm(path string, raw []byte, own []storage.Hash) error {
	forms, key := s.drive.forms, keyOf(s.sender().Token, path)
	forms.sent.Delete(key)
	if err := forms.set(path, textfile.FormOf(raw)); err != nil {
		return err
	}
	now, err := s.stored(path)
	if now == nil || !bytes.Equal(now.text, raw) || len(now.heads) > 1 { // several heads may be merged in a moment
		forms.sent.Put(key, sentPage{raw: raw, base: own, at: time.Now()}, len(raw)+len(key))
	}
	return err
}

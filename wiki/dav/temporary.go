package dav

import (
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// Programs save in steps: they write the new version under a temporary name, move the old one to another, rename the new
// one, and delete the old. This file lets all that pass outside the wiki.

// isTemporary reports whether a file for a path is held. What the wiki has under such a name is an ordinary file.
func (s *session) isTemporary(path string) bool {
	if _, isHeld := s.drive.held.get(s.sender().Token, path); isHeld {
		return true
	}
	wasPage := func(file string) bool { return isPage(file) && s.view.Pages.Holds(page.Name(nameOf(file))) }
	if !looksTemporary(path) && filesys.DescribeStrayCopy(path, wasPage) == "" && !s.mayCopyClosed(path) {
		return false
	}
	return !s.view.Pages.Exists(nameOf(path))
}

// mayCopyClosed reports whether an unknown program may save a closed neighbor under a name: it extends the neighbor's, or it
// has no ending and the sender has had that neighbor. In doubt it says yes, which only delays the file.
func (s *session) mayCopyClosed(path string) bool {
	title := titleOf(path)
	if plainTitle.MatchString(title) {
		return false
	}
	closed, err := s.closedNeighbors(path)
	return err != nil || slices.ContainsFunc(closed, func(neighbor *entry) bool {
		if strings.Contains(title, ".") {
			return strings.HasPrefix(title, titleOf(neighbor.path))
		}
		k, err := s.recall(neighbor.path)
		return err != nil || k.isRecent()
	})
}

// placeOf returns the ordinary folder in which a temporary path lies, and its title there.
func placeOf(path string) (folder, title string) {
	for isInScratchFolder(parentOf(path)) {
		path = parentOf(path)
	}
	return parentOf(path), titleOf(path)
}

// originalOf returns the path of the page or attachment whose name a temporary one extends, even of a deleted one, or "".
func (s *session) originalOf(path string) string {
	folder, title := placeOf(path)
	title = strings.TrimLeft(strings.TrimPrefix(title, ".~lock."), ".#~$_") + "."
	var ends []int
	for i, r := range title {
		if i > 0 && (!unicode.IsLetter(r) && !unicode.IsDigit(r) || isPage(title[:i])) {
			ends = append(ends, i)
		}
	}
	for _, end := range slices.Backward(ends) {
		stem := inside(folder) + title[:end]
		for _, original := range []string{stem, stem + storage.PageSuffix} {
			if original != path && s.view.Pages.Holds(page.Name(nameOf(original))) {
				return original
			}
		}
	}
	return ""
}

// heldEntry returns nil if the sender has lost the right to read what was moved or copied there, or that is erased.
func (s *session) heldEntry(h heldFile) (e *entry, err error) {
	switch {
	case h.IsFolder:
		e = folderEntry(h.Path)
	case h.File != "":
		e = &entry{size: h.Size, modified: h.Since, etag: strconv.Quote(h.File)}
	default:
		e, err = s.revisionEntry(h.Base)
	}
	if errors.Is(err, storage.ErrNotFound) || errors.Is(err, storage.ErrErased) || errors.Is(err, page.ErrNoRevision) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	e.path, e.held = h.Path, &h
	return e, nil
}

// revisionEntry returns what a page or attachment showed at some heads.
func (s *session) revisionEntry(heads []storage.Hash) (*entry, error) {
	if err := s.view.Pages.Erasures().Check(heads...); err != nil {
		return nil, err
	}
	c, err := s.view.Store.Commit(heads[0])
	if err != nil {
		return nil, err
	}
	if !isPage(c.Path) {
		v, err := s.view.Pages.FileRevision(page.FileName(c.Path), c.Hash)
		if err != nil {
			return nil, err
		}
		return versionEntry(c.Path, v, heads), nil
	}
	if _, _, err := s.view.Pages.Revision(page.Name(nameOf(c.Path)), c.Hash); err != nil { // it checks the present name
		return nil, err
	}
	v, err := page.ViewOf(s.ctx, s.view.Store, heads)
	if err != nil {
		return nil, err
	}
	raw, err := s.drive.forms.of(c.Path).Encode(v.Text)
	return textEntry(c.Path, raw, heads, c.Author.When()), err
}

// receiveHeld stores bytes for a temporary path. The caller enters the result in the table, or removes its file.
func (s *session) receiveHeld(path string, in io.Reader) (h heldFile, err error) {
	if err := s.drive.held.makeRoom(s.sender(), path); err != nil {
		return h, err
	}
	h = heldFile{By: s.sender(), Path: path}
	h.File, h.Size, err = s.drive.held.write(&boundedUpload{in: in, receiver: server.UploadTo(s.view)})
	h.Since = time.Now()
	return h, err
}

// boundedUpload reads a file for as long as the wiki would take it, and the disk has room.
type boundedUpload struct {
	in       io.Reader
	receiver server.UploadReceiver
	read     int64
}

// Read implements io.Reader.
func (b *boundedUpload) Read(p []byte) (int, error) {
	n, err := b.in.Read(p)
	before := b.read
	b.read += int64(n)
	if disk := b.receiver.Disk(); before == 0 && disk.Size > 0 && disk.Free < disk.Reserve {
		return 0, storage.ErrDiskFull
	}
	if err == io.EOF || before/storage.MaxChunk != b.read/storage.MaxChunk {
		if refusal := b.receiver.Check(b.read); refusal != nil {
			return 0, refusal
		}
	}
	return n, err
}

// holdCopy puts the content of an entry at a temporary path. With hides, the entry is a stored one, and has moved there.
// The caller has the sender's turn.
func (s *session) holdCopy(e *entry, to string, hides bool) error {
	h := heldFile{By: s.sender(), Path: to, Since: time.Now()}
	if err := s.drive.held.makeRoom(s.sender(), to); err != nil {
		return err
	}
	if len(e.base) == 0 {
		in, err := s.open(e)
		if err != nil {
			return err
		}
		defer in.Close()
		if h, err = s.receiveHeld(to, in); err != nil {
			return err
		}
	}
	h.Origin, h.Base, h.Hides = s.sourceOf(e), e.base, hides
	return s.drive.held.put(h)
}

// sourceOf returns the path of the page or attachment whose content a file has, or may have. It is "" if none is known.
func (s *session) sourceOf(e *entry) string {
	switch {
	case e.copyOf != "":
		return e.copyOf
	case e.held == nil:
		return e.path
	case e.held.Origin != "":
		return e.held.Origin
	}
	return s.originalOf(e.path)
}

// takeHeld moves a held file to an ordinary path. The caller has the sender's turn, and has compared the readers.
func (s *session) takeHeld(e *entry, to string, m manner) error {
	h := *e.held
	if h.Hides && h.Origin != to { // it was a rename in two steps
		origin, err := s.stored(h.Origin)
		if err == nil && origin != nil {
			err = s.moveStored(origin, to)
		}
		if err != nil {
			return err
		}
	}
	if h.File != "" || !h.Hides {
		if err := s.saveCopy(e, to, m); err != nil {
			return err
		}
	}
	return s.drive.held.drop(h)
}

// dropHeld deletes a held file, and so what was moved there. The caller has the sender's turn.
func (s *session) dropHeld(h heldFile) error {
	if h.Hides {
		origin, err := s.stored(h.Origin)
		if err == nil && origin != nil {
			err = s.deleteStored(origin, h.Base)
		}
		if err != nil {
			return err
		}
	}
	return s.drive.held.drop(h)
}

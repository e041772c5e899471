package dav

import (
	"errors"
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/subtree"
)

func (q *request) delete() error {
	defer q.takeTurnFor(q.path)()
	e, err := q.find()
	if err != nil {
		return err
	}
	if err := q.checkSource(e); err != nil {
		return err
	}
	if _, err := q.checkConditions(e, change{q.path, true}); err != nil {
		return err
	}
	if err := q.remove(e); err != nil {
		return err
	}
	if err := q.vacate(e); err != nil {
		return err
	}
	q.w.WriteHeader(http.StatusNoContent)
	return nil
}

// takeTurnFor takes the sender's turn if it has held files, or one of some paths would be the first.
func (s *session) takeTurnFor(paths ...string) (end func()) {
	if len(s.drive.held.of(s.sender().Token)) == 0 && !slices.ContainsFunc(paths, s.isTemporary) {
		return func() {}
	}
	return s.drive.takeTurn(s.sender().Token)
}

// checkSource returns why the sender may not take an entry away.
func (s *session) checkSource(e *entry) error {
	switch {
	case e.path == "":
		return refuse(http.StatusForbidden, "forbidden", "choose what lies in it", "the top folder stays")
	case e.held != nil:
		return nil
	}
	return s.view.Principal.CheckWrite(e.name())
}

// remove deletes an entry of any kind.
func (s *session) remove(e *entry) error {
	switch {
	case e.isFolder:
		return s.deleteFolder(e.path)
	case e.held != nil:
		return s.dropHeld(*e.held)
	case e.copyOf != "":
		return s.dropVersion(e)
	case e.isPlaceholder:
		return nil
	}
	return s.deleteStored(e, e.heads)
}

// vacate ends the locks on an entry that has gone. Its folder stays, as on a disk, also if that was the last in it.
func (s *session) vacate(e *entry) error {
	for _, l := range s.drive.locks.within(e.path) {
		if l.By.User != s.sender().User {
			continue
		}
		if err := s.drive.locks.remove(l); err != nil {
			return err
		}
	}
	return s.keepFolder(parentOf(e.path))
}

// keepFolder lets a folder last if it has become empty.
func (s *session) keepFolder(path string) error {
	found, err := s.hasFolder(path)
	if found || err != nil || isInScratchFolder(path) || !s.view.Principal.CanWrite(path) {
		return err
	}
	return s.view.Readers.Folders().Make(s.ctx, path)
}

// deleteStored deletes the versions of a page or attachment that have some heads. Any other stays, as a conflict.
func (s *session) deleteStored(e *entry, heads []storage.Hash) error {
	_, err := s.limited(func() (page.Saved, error) {
		if isPage(e.path) {
			edit := page.Edit{Name: page.Name(e.name()), Delete: true, Base: heads, Mode: page.Beside, EndsConflict: true, Author: s.sender().Name}
			return s.view.Pages.Save(s.ctx, edit)
		}
		edit := page.FileEdit{Name: page.FileName(e.path), Delete: true, Base: heads, Mode: page.Beside, Author: s.sender().Name}
		return s.view.Pages.SaveFile(s.ctx, edit)
	})
	if err != nil {
		return err
	}
	return errors.Join(s.noteGone(e.path, ""), s.keepFolder(parentOf(e.path)))
}

// noteGone notes that the sender has moved a page or attachment, or deleted it if to is empty. What it saves at either
// path afterwards is no late edit.
func (s *session) noteGone(path, to string) error {
	token := s.sender().Token
	s.drive.forms.sent.Delete(keyOf(token, path))
	s.drive.properties.move(token, path, to)
	err := s.drive.bases.forget(token, path, to)
	if isPage(path) {
		err = errors.Join(err, s.drive.forms.move(path, to))
	}
	return err
}

// dropVersion ends the conflict between a conflicted copy and its attachment, in favor of the attachment.
func (s *session) dropVersion(conflicted *entry) error {
	kept, err := s.stored(conflicted.copyOf)
	if err != nil || kept == nil {
		return err
	}
	return s.saveCopy(kept, kept.path, manner{replaces: true, alsoEnds: conflicted.base})
}

// deleteFolder deletes all that the sender sees in a folder, or nothing.
func (s *session) deleteFolder(path string) error {
	if err := s.checkCopied(); err != nil {
		return err
	}
	f := subtree.Folder{Name: page.Name(path), Wiki: s.view.Catalog.WithLinks(), Store: s.view.Store, IsDirectory: true}
	d, err := f.Plan(s.ctx)
	if err != nil {
		return err
	}
	if d.Kept > 0 {
		return refuse(http.StatusForbidden, "forbidden", "delete the rest, or ask an admin",
			"%.200q has %s that you may not delete", path, words.Count(d.Kept, "item"))
	}
	_, err = s.limited(func() (page.Saved, error) {
		first, err := f.Delete(s.ctx, d, s.sender().Name)
		return page.Saved{Commit: first}, err
	})
	if err != nil && !errors.Is(err, page.ErrNoPage) { // it may have had only held files
		return err
	}
	errs := s.drive.forms.move(path, "")
	for _, h := range s.drive.held.of(s.sender().Token) {
		if isWithin(h.Path, path) {
			errs = errors.Join(errs, s.dropHeld(h))
		}
	}
	return errs
}

package dav

import (
	"errors"
	"maps"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
)

// transfer serves MOVE and COPY.
func (q *request) transfer() error {
	to, err := q.destination()
	if err != nil {
		return err
	}
	defer q.takeTurnFor(q.path, to)()
	from, err := q.find()
	if err != nil {
		return err
	}
	old, err := q.stat(to)
	if err != nil {
		return err
	}
	if err := q.checkTransfer(from, to, old); err != nil {
		return err
	}
	if q.r.Method == "MOVE" {
		err = q.move(from, to, old)
	} else {
		err = q.copy(from, to, old, q.r.Header.Get("Depth") != "0")
	}
	if err != nil {
		return err
	}
	q.respondWritten(old)
	return nil
}

// destination returns the path in the header Destination. A proxy may have changed the scheme and the port.
func (q *request) destination() (string, error) {
	u, err := url.Parse(q.r.Header.Get("Destination"))
	if err != nil || u.Path == "" {
		return "", errHeader("Destination", "must be an address")
	}
	if !route.IsDrive(u.Path) || u.Host != "" && !strings.EqualFold(limit.HostName(u.Host), limit.HostName(q.r.Host)) {
		return "", refuse(http.StatusBadGateway, "bad_destination", "a proxy in front must pass the Host header on",
			"%.200q is not on the drive at %.100q", u.Redacted(), q.r.Host)
	}
	return parsePath(u.Path)
}

// checkTransfer returns why an entry may not go to a path that has the entry old, which may be nil.
func (q *request) checkTransfer(from *entry, to string, old *entry) (err error) {
	isMove := q.r.Method == "MOVE"
	switch depth := q.r.Header.Get("Depth"); {
	case from.isVacated:
		return errNotFound(from.path)
	case from.isFolder && depth != "" && depth != "infinity" && (isMove || depth != "0"):
		return errHeader("Depth", "must be infinity for a folder")
	case isWithin(from.path, to), from.isFolder && isWithin(to, from.path):
		return refuse(http.StatusForbidden, "forbidden", "choose another place", "%.200q and %.200q are the same, or lie in one another", from.path, to)
	case old != nil && !old.isPlaceholder && strings.EqualFold(q.r.Header.Get("Overwrite"), "F"):
		return refuse(http.StatusPreconditionFailed, "exists", "choose another name", "%.200q is there already", to)
	case from.isFolder:
		err = q.checkNewFolder(to)
	default:
		err = q.checkTarget(to, old)
	}
	if err != nil {
		return err
	}
	changes := []change{{to, old == nil || old.isFolder}}
	if isMove {
		changes, err = append(changes, change{from.path, true}), q.checkSource(from)
	}
	if err != nil {
		return err
	}
	_, err = q.checkConditions(from, changes...)
	return err
}

// checkReaders refuses to let the content of some names, by their new ones, reach more people.
func (s *session) checkReaders(names map[string]string, to string) error {
	plan, err := s.view.Readers.Plan()
	if err != nil {
		return err
	}
	for from, name := range names {
		if plan.Widens(from, name) {
			return errWiderReaders(to)
		}
	}
	webhooks, err := plan.NewWebhooks(maps.All(names))
	if len(webhooks) > 0 {
		return errWiderReaders(to)
	}
	return err
}

// checkReadersOfFile is checkReaders for the content of one file. Under a temporary name, it keeps the rule of its source.
// A held file has the readers of its folder only if it leaves that: its true name may have more.
func (s *session) checkReadersOfFile(e *entry, to string) error {
	from, _ := placeOf(e.path)
	folder, _ := placeOf(to)
	source := s.sourceOf(e)
	switch {
	case from == folder && (source == "" || s.isTemporary(to)):
		return nil
	case source == "":
		source = e.path
	}
	return s.checkReaders(map[string]string{nameOf(source): nameOf(to)}, to)
}

func (s *session) move(from *entry, to string, old *entry) (err error) {
	if from.isFolder {
		err = s.moveFolder(from, to, old)
	} else {
		err = s.moveFile(from, to, old)
	}
	if err != nil {
		return err
	}
	return s.vacate(from)
}

func (s *session) moveFile(from *entry, to string, old *entry) error {
	isTemporary := s.isTemporary(to)
	if isTemporary || !from.isStored() || old != nil { // otherwise a rule may follow the file
		if err := s.checkReadersOfFile(from, to); err != nil {
			return err
		}
	}
	if err := s.clear(old, false); err != nil {
		return err
	}
	switch {
	case from.held != nil && isTemporary:
		return s.drive.held.move(*from.held, to)
	case from.held != nil:
		return s.takeHeld(from, to, manner{})
	case from.isStored() && isTemporary:
		return s.setAside(from, to)
	case from.isStored():
		return s.moveStored(from, to)
	case from.copyOf == to:
		return s.saveCopy(from, to, manner{replaces: true, alsoEnds: from.base})
	}
	if err := s.copyFile(from, to); err != nil {
		return err
	}
	return s.remove(from)
}

// clear deletes the entry old, which may be nil, so that a folder or a file can take its place. A stored file stays for
// another file, which becomes its next revision.
func (s *session) clear(old *entry, forFolder bool) error {
	if old == nil || old.isStored() && !forFolder {
		return nil
	}
	if err := s.checkSource(old); err != nil {
		return err
	}
	return s.remove(old)
}

// setAside lets a page or attachment seem to move to a temporary path. Its lock ends, so the token keeps the base.
func (s *session) setAside(e *entry, to string) error {
	k, err := s.recall(e.path)
	if err == nil && k.isLocked {
		err = s.noteSaved(e.path, k.Heads, k)
	}
	if err != nil {
		return err
	}
	return s.holdCopy(e, to, true)
}

// moveStored renames a page or attachment. If the new path is taken, or is one of the other kind, the content is saved
// there, and the history stays behind.
func (s *session) moveStored(from *entry, to string) error {
	if isPage(from.path) != isPage(to) || s.view.Pages.Holds(page.Name(nameOf(to))) && s.view.Pages.Exists(nameOf(to)) {
		if err := s.checkReaders(map[string]string{from.name(): nameOf(to)}, to); err != nil {
			return err
		}
		if err := s.saveCopy(from, to, manner{}); err != nil {
			return err
		}
		return s.deleteStored(from, from.base)
	}
	plan, err := s.view.Readers.Plan()
	if err != nil {
		return err
	}
	// The folder of a page's name is another entry, and stays. But a page that loses readers takes its files along.
	err = s.rename(rename.Request{From: from.name(), To: nameOf(to), LeavesFiles: !plan.Narrows(from.name(), nameOf(to))}, to)
	if err != nil {
		return err
	}
	return errors.Join(s.noteGone(from.path, to), s.keepFolder(parentOf(from.path)))
}

func (s *session) rename(r rename.Request, to string) error {
	r.Author, r.UpdateLinks, r.AcceptsFewer = s.sender().Name, !s.isUnasked, true
	_, err := s.limited(func() (page.Saved, error) {
		_, err := rename.Run(s.ctx, s.view.Catalog.WithLinks(), r)
		return page.Saved{}, err
	})
	return ofMove(err, to)
}

func (s *session) moveFolder(from *entry, to string, old *entry) error {
	if err := s.checkCopied(); err != nil {
		return err
	}
	if from.held != nil || old != nil { // this checks all before it deletes old
		if err := s.copyFolder(from, to, old, true); err != nil {
			return err
		}
		return s.remove(from)
	}
	var paths []string
	note := func(from, to string) error {
		paths = append(paths, page.PathOf(from), page.PathOf(to))
		return nil
	}
	if err := s.rename(rename.Request{From: from.path + "/", To: to, LeavesPage: true, Allow: note}, to); err != nil {
		return err
	}
	token := s.sender().Token
	errs := errors.Join(s.drive.bases.forget(token, paths...), s.drive.forms.move(from.path, to))
	for _, h := range s.drive.held.of(token) {
		if isWithin(h.Origin, from.path) {
			h.Origin = to + strings.TrimPrefix(h.Origin, from.path)
		}
		if isWithin(h.Path, from.path) {
			errs = errors.Join(errs, s.drive.held.move(h, to+strings.TrimPrefix(h.Path, from.path)))
		}
	}
	return errs
}

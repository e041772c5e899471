package dav

import (
	"net/http"
	"time"
)

func (q *request) mkcol() error {
	if q.r.ContentLength != 0 {
		return refuse(http.StatusUnsupportedMediaType, "bad_body", "send it without a body", "MKCOL takes no properties here")
	}
	old, err := q.stat(q.path)
	if err != nil {
		return err
	}
	if old != nil {
		return errMethod(q.r.Method, q.path)
	}
	if err := q.checkNewFolder(q.path); err != nil {
		return err
	}
	if _, err := q.checkConditions(nil, change{path: q.path}, change{path: parentOf(q.path)}); err != nil {
		return err
	}
	if isInScratchFolder(q.path) {
		err = q.holdFolder(q.path)
	} else {
		err = q.view.Readers.Folders().Make(q.ctx, q.path)
	}
	if err != nil {
		return err
	}
	q.w.WriteHeader(http.StatusCreated)
	return nil
}

// checkNewFolder returns why the sender may not have a folder at a path. Without a recycle bin, systems delete at once,
// and the wiki's history takes its place.
func (s *session) checkNewFolder(path string) error {
	if isRecycleBin(path) {
		return refuse(http.StatusForbidden, "forbidden", "delete files outright; the wiki can restore them",
			"%.200q would collect files that have other readers", titleOf(path))
	}
	if err := s.view.Principal.CheckWrite(path); err != nil {
		return err
	}
	return s.checkParent(path)
}

func (s *session) holdFolder(path string) error {
	if err := s.drive.held.makeRoom(s.sender(), path); err != nil {
		return err
	}
	return s.drive.held.put(heldFile{By: s.sender(), Path: path, Since: time.Now(), IsFolder: true})
}

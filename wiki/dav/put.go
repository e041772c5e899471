package dav

import (
	"errors"
	"io"
	"net/http"
	"strconv"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/server"
)

// put saves a file once all of it has come.
func (q *request) put() error {
	if q.r.Header.Get("Content-Range") != "" { // the part would be taken for the whole
		return errHeader("Content-Range", "is not for PUT; send the whole file")
	}
	if _, _, err := q.checkPut(); err != nil {
		return err
	}
	body := q.body()
	if err := server.UploadTo(q.view).Check(body.expected); err != nil {
		return err
	}
	in := q.view.HoldBody(q.w, q.r, body)
	defer in.Release()
	if err := in.Grow(q.memoryFor(body.expected)); err != nil {
		return err
	}
	if q.isTemporary(q.path) {
		return q.putTemporary(in)
	}
	c, err := q.receive(q.path, in)
	if err != nil {
		return err
	}
	defer q.release(c)
	old, m, err := q.checkAfterUpload()
	if err != nil {
		return err
	}
	if err := q.save(q.path, c, m); err != nil {
		return err
	}
	return q.respondPut(old)
}

// memoryFor returns how many bytes an upload of a size, which is negative if it is unknown, keeps in memory.
func (q *request) memoryFor(size int64) int64 {
	most := int64(storage.MaxChunk)
	if isPage(q.path) {
		most = maxRawPage
	}
	if size < 0 {
		return most
	}
	return min(size, most)
}

func (q *request) putTemporary(in io.Reader) error {
	h, err := q.receiveHeld(q.path, in)
	if err != nil {
		return err
	}
	defer q.drive.takeTurn(q.sender().Token)()
	old, _, err := q.checkAfterUpload()
	if err != nil {
		return errors.Join(err, q.drive.held.removeFile(h))
	}
	if old != nil && old.held != nil {
		h.Origin, h.Base, h.Hides = old.held.Origin, old.held.Base, old.held.Hides
	}
	if err := q.drive.held.put(h); err != nil {
		return errors.Join(err, q.drive.held.removeFile(h))
	}
	return q.respondPut(old)
}

// checkPut returns what the request would replace, or nil, and how.
func (q *request) checkPut() (old *entry, m manner, err error) {
	if old, err = q.stat(q.path); err != nil {
		return nil, m, err
	}
	if old != nil && old.isFolder {
		return nil, m, errMethod(q.r.Method, q.path)
	}
	if err := q.checkTarget(q.path, old); err != nil {
		return nil, m, err
	}
	stated, err := q.checkConditions(old, change{q.path, old == nil})
	if stated && old != nil && !old.isPlaceholder {
		m.replaces, m.onlyAt = true, old.heads
	}
	return old, m, err
}

// checkAfterUpload is checkPut with the rights and locks of now. The upload may have taken an hour.
func (q *request) checkAfterUpload() (old *entry, m manner, err error) {
	view, err := q.view.AfterUpload(q.r)
	if err != nil {
		return nil, m, err
	}
	q.view = view
	return q.checkPut()
}

// checkTarget returns why the sender may not put a file at a path that has the entry old, which may be nil.
func (s *session) checkTarget(path string, old *entry) error {
	if old != nil && old.copyOf != "" {
		return refuse(http.StatusForbidden, "conflicted_copy", "bring your changes into the file itself, and delete the copy",
			"%.200q only shows another version of its file", path)
	}
	if err := s.checkWrite(path); err != nil {
		return err
	}
	if old != nil {
		return nil
	}
	if k, err := s.recall(path); err != nil || len(k.Heads) > 0 && k.mayBeOpen() { // its folder may have been renamed
		return err
	}
	return s.checkParent(path)
}

// checkWrite returns an error unless the sender may write a file. Whoever may write a page may put its temporary files beside it.
func (s *session) checkWrite(path string) error {
	err := s.view.Principal.CheckWrite(nameOf(path))
	if err == nil || !s.isTemporary(path) {
		return err
	}
	if original := s.originalOf(path); isDisposable(path) || original != "" && s.view.Principal.CanWrite(nameOf(original)) {
		return nil
	}
	return err
}

func (s *session) checkParent(path string) error {
	parent := parentOf(path)
	if h, isHeld := s.drive.held.get(s.sender().Token, parent); isHeld && h.IsFolder {
		return nil
	}
	found, err := s.hasFolder(parent)
	if err == nil && !found {
		return errNoParent(path)
	}
	return err
}

func (q *request) respondPut(old *entry) error {
	now, err := q.stat(q.path)
	if err != nil {
		return err
	}
	if now != nil { // otherwise the save has followed a rename
		q.w.Header().Set("Etag", now.etag)
	}
	q.respondWritten(old)
	return nil
}

// wholeBody reads the body of a request, and fails unless all of it comes.
type wholeBody struct {
	in       io.Reader
	expected int64 // negative if it is unknown
	read     int64
}

// body returns that of the request. macOS sends it in chunks, and states its length in a header of its own.
func (q *request) body() *wholeBody {
	expected := q.r.ContentLength
	if stated, err := strconv.ParseInt(q.r.Header.Get("X-Expected-Entity-Length"), 10, 64); err == nil {
		expected = stated
	}
	return &wholeBody{in: q.r.Body, expected: expected}
}

// Read implements io.Reader.
func (b *wholeBody) Read(p []byte) (int, error) {
	n, err := b.in.Read(p)
	b.read += int64(n)
	if err == io.EOF && b.expected >= 0 && b.read != b.expected {
		err = io.ErrUnexpectedEOF
	}
	if err != nil && err != io.EOF && !errors.Is(err, limit.ErrMemory) {
		err = refuse(http.StatusBadRequest, "bad_body", "send it again", "the file has not come whole: %v", err)
	}
	return n, err
}

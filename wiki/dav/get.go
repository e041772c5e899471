package dav

import (
	"bytes"
	"io"
	"net/http"
	"time"

	"github.com/erwik/erwik/wiki/files"
)

// get serves GET and HEAD. Only the entity tag validates a copy: a file can change twice in a second, and its date can go back.
func (q *request) get() error {
	e, err := q.find()
	if err != nil {
		return err
	}
	if e.isFolder {
		return errMethod(q.r.Method, q.path)
	}
	if e.isVacated && len(e.base) == 0 && q.r.Method == http.MethodGet {
		return errNotFound(q.path)
	}
	var bytesOf io.ReadSeeker = bytes.NewReader(e.text)
	switch {
	case e.version != nil:
		download, err := files.OpenDownload(q.view, q.w, q.r, e.version, e.etag)
		if err != nil {
			return err
		}
		defer download.Close()
		bytesOf = download
	case e.held != nil && e.held.File != "":
		file, err := q.drive.held.open(*e.held)
		if err != nil {
			return err
		}
		defer file.Close()
		bytesOf = file
	}
	if q.r.Method == http.MethodGet && e.isStored() {
		first, last := files.FirstRange(q.r, e.size)
		if err := q.noteFetched(e, first == 0 && last == e.size-1); err != nil { // a full disk must not stop reading
			q.view.Log.Warn("note which revision a client has fetched", "err", err)
		}
	}
	header := q.w.Header()
	header.Set("Content-Type", "application/octet-stream")
	header.Set("Content-Disposition", "attachment")
	header.Set("Etag", e.etag)
	header.Set("Last-Modified", e.modified.UTC().Format(http.TimeFormat))
	http.ServeContent(largeWrites{q.w}, q.r, "", time.Time{}, bytesOf)
	return nil
}

// maxWrite is how many bytes of a file are written to the connection at once.
const maxWrite = 64 << 10

// largeWrites copies a file with fewer system calls than package http does.
type largeWrites struct{ http.ResponseWriter }

// ReadFrom implements io.ReaderFrom.
func (w largeWrites) ReadFrom(from io.Reader) (int64, error) {
	size := int64(maxWrite)
	if limited, isLimited := from.(*io.LimitedReader); isLimited {
		size = max(min(size, limited.N), 1)
	}
	return io.CopyBuffer(struct{ io.Writer }{w.ResponseWriter}, from, make([]byte, size))
}

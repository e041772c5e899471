package dav

import (
	"bytes"
	"context"
	"encoding/xml"
	"errors"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"time"

	"golang.org/x/net/webdav"

	"github.com/erwik/erwik/wiki/server"
)

// The library gets a file system and a lock system of its own for each request, whose rights and conditions have been checked.
// So it can reach nothing else.

// maxXML is the size of a body with properties or a lock, in bytes.
const maxXML = 16 << 10

func (q *request) readXML() ([]byte, error) {
	body, err := q.view.ReadBody(q.w, q.r, maxXML)
	if errors.Is(err, server.ErrBodyTooLarge) {
		return nil, refuse(http.StatusRequestEntityTooLarge, "too_large", "ask for less at a time", "the XML has more than %d bytes", maxXML)
	}
	return body, err
}

// forLibrary returns a copy of the request whose body is bounded, and has been read.
func (q *request) forLibrary() (*http.Request, error) {
	body, err := q.readXML()
	r := q.r.Clone(q.ctx)
	r.Body = io.NopCloser(bytes.NewReader(body))
	return r, err
}

// oneFile is a [webdav.FileSystem] with only the file of a request. For a lock or a patch, the
// library asks whether the file exists, opens it, and closes it. It uses none of the other methods.
type oneFile struct {
	webdav.FileSystem
	exists bool
	patch  func([]webdav.Proppatch) ([]webdav.Propstat, error)
}

func (f *oneFile) Stat(context.Context, string) (fs.FileInfo, error) {
	if !f.exists {
		return nil, fs.ErrNotExist
	}
	return nil, nil
}

func (f *oneFile) OpenFile(context.Context, string, int, fs.FileMode) (webdav.File, error) {
	return openFile{patch: f.patch}, nil
}

type openFile struct {
	webdav.File
	patch func([]webdav.Proppatch) ([]webdav.Propstat, error)
}

func (openFile) Close() error                                     { return nil }
func (openFile) DeadProps() (map[xml.Name]webdav.Property, error) { return nil, nil }

func (f openFile) Patch(patches []webdav.Proppatch) ([]webdav.Propstat, error) {
	return f.patch(patches)
}

// noLocks is a [webdav.LockSystem] that lets everything pass. The locks of a request are checked before the library gets it.
type noLocks struct{}

func (noLocks) Confirm(time.Time, string, string, ...webdav.Condition) (release func(), err error) {
	return func() {}, nil
}

func (noLocks) Create(time.Time, webdav.LockDetails) (token string, err error) { return "", nil }

func (noLocks) Refresh(time.Time, string, time.Duration) (webdav.LockDetails, error) {
	return webdav.LockDetails{}, webdav.ErrNoSuchLock
}

func (noLocks) Unlock(time.Time, string) error { return nil }

// bufferedResponse keeps a short response of the library.
type bufferedResponse struct {
	bytes.Buffer
	header http.Header
	status int
}

func newBufferedResponse() *bufferedResponse {
	return &bufferedResponse{header: http.Header{}, status: http.StatusOK}
}

func (b *bufferedResponse) Header() http.Header    { return b.header }
func (b *bufferedResponse) WriteHeader(status int) { b.status = status }

func (b *bufferedResponse) sendTo(w http.ResponseWriter) {
	maps.Copy(w.Header(), b.header)
	w.WriteHeader(b.status)
	_, _ = b.WriteTo(w) // it fails if the client has left
}

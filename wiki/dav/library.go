package dav

import (
	"bytes"
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"io"
	"io/fs"
	"maps"
	"mime"
	"net/http"
	"os"
	"path"
	"time"

	"golang.org/x/net/webdav"

	"github.com/erwik/erwik/wiki/server"
)

// The library gets a file system and a lock system of its own for each request, which hold only what was read for it. So
// it can neither reach other files, nor meet an error halfway through a response.

// maxXML is the size of a body with properties or a lock, in bytes.
const maxXML = 16 << 10

// forLibrary returns a copy of the request whose body is bounded, and has been read.
func (q *request) forLibrary() (*http.Request, error) {
	body, err := q.view.ReadBody(q.w, q.r, maxXML)
	if errors.Is(err, server.ErrBodyTooLarge) {
		return nil, refuse(http.StatusRequestEntityTooLarge, "too_large", "ask for less at a time", "the XML has more than %d bytes", maxXML)
	}
	r := q.r.Clone(q.ctx)
	r.Body = io.NopCloser(bytes.NewReader(body))
	return r, err
}

// listing implements [webdav.FileSystem] for some entries, by their clean addresses.
type listing map[string]*resource

func (l listing) add(address string, r *resource) { l[path.Clean(address)] = r }

func (l listing) find(address string) *resource {
	if r := l[address]; r != nil {
		return r
	}
	return l[path.Clean(address)]
}

func (l listing) Stat(_ context.Context, address string) (fs.FileInfo, error) {
	if r := l.find(address); r != nil {
		return r, nil
	}
	return nil, fs.ErrNotExist
}

// OpenFile pretends to create a file, as the library does for a lock on a free name.
func (l listing) OpenFile(_ context.Context, address string, flag int, _ fs.FileMode) (webdav.File, error) {
	if r := l.find(address); r != nil {
		return r, nil
	}
	if flag&os.O_CREATE != 0 {
		return &resource{}, nil
	}
	return nil, fs.ErrNotExist
}

func (listing) Mkdir(context.Context, string, fs.FileMode) error { return errors.ErrUnsupported }
func (listing) RemoveAll(context.Context, string) error          { return errors.ErrUnsupported }
func (listing) Rename(context.Context, string, string) error     { return errors.ErrUnsupported }

// resource is an entry as a [webdav.File] and its [fs.FileInfo]. It has properties, but no content.
type resource struct {
	entry      *entry
	children   []fs.FileInfo
	properties map[xml.Name]webdav.Property // beyond those of the library
	patch      func([]webdav.Proppatch) ([]webdav.Propstat, error)
}

func (r *resource) Name() string                         { return titleOf(r.entry.path) }
func (r *resource) Size() int64                          { return r.entry.size }
func (r *resource) ModTime() time.Time                   { return r.entry.modified }
func (r *resource) IsDir() bool                          { return r.entry.isFolder }
func (r *resource) Sys() any                             { return nil }
func (r *resource) ETag(context.Context) (string, error) { return r.entry.etag, nil }
func (r *resource) Stat() (fs.FileInfo, error)           { return r, nil }
func (r *resource) Readdir(int) ([]fs.FileInfo, error)   { return r.children, nil }
func (r *resource) Close() error                         { return nil }
func (r *resource) Read([]byte) (int, error)             { return 0, errors.ErrUnsupported }
func (r *resource) Write([]byte) (int, error)            { return 0, errors.ErrUnsupported }
func (r *resource) Seek(int64, int) (int64, error)       { return 0, errors.ErrUnsupported }

func (r *resource) Mode() fs.FileMode {
	if r.entry.isFolder {
		return fs.ModeDir
	}
	return 0
}

// ContentType goes by the ending alone. The library would read the file, and so fetch it at a small node.
func (r *resource) ContentType(context.Context) (string, error) {
	if isPage(r.entry.path) {
		return "text/markdown", nil
	}
	return cmp.Or(mime.TypeByExtension(path.Ext(r.entry.path)), "application/octet-stream"), nil
}

func (r *resource) DeadProps() (map[xml.Name]webdav.Property, error) { return r.properties, nil }

func (r *resource) Patch(patches []webdav.Proppatch) ([]webdav.Propstat, error) {
	return r.patch(patches)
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

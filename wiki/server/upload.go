// This file takes the bytes of a file from a request into the store. The editor, the form, the API and imports
// all use it, so they have the same limits and the same refusals.

package server

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"sync/atomic"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// UploadReceiver takes the uploads of one sender.
type UploadReceiver struct {
	Store  FileChunks
	Disk   func() storage.Disk
	Limit  nodeinfo.UploadLimit // nil: only small files
	Sender authz.Principal
	// Running counts the calls of Receive. It may be nil.
	Running *atomic.Int64
}

// UploadTo returns the receiver for the principal of view.
func UploadTo(view *View) UploadReceiver {
	info := &view.NodeInfo
	return UploadReceiver{Store: view.Store, Disk: view.Store.Disk, Limit: info.Uploads, Sender: view.Principal, Running: info.Uploading}
}

// AfterUpload returns the view of the sender of r with the rights that it has after its upload, which may have taken an
// hour. It fails if the sender's login has ended.
func (v *View) AfterUpload(r *http.Request) (*View, error) {
	now := v.Guard.Identify(r)
	if now.User != v.Principal.User {
		return nil, api.Refuse(http.StatusUnauthorized, authz.CodeLogin, "log in again", "your login has ended")
	}
	return v.whole.For(now), nil
}

// Most returns the size of the largest file that the sender may upload, if there is room.
func (r UploadReceiver) Most() int64 {
	switch {
	case r.Limit == nil:
		return filesize.MaxSmall
	case r.Sender.IsVisitor():
		return min(r.Limit.Most(), filesize.MaxSmall)
	}
	return r.Limit.Most()
}

// Exceeded returns the refusal of a file above most, which is a result of Most.
func (r UploadReceiver) Exceeded(most int64) error {
	return cmp.Or(r.checkSize(most+1), ErrFileTooLarge) // the limit may have risen meanwhile
}

// Check returns why a file of at least size bytes would be refused, or nil. A handler calls it before it reads the
// body. An unknown size is negative, and passes.
func (r UploadReceiver) Check(size int64) error {
	if err := r.checkSize(size); err != nil {
		return err
	}
	return r.checkRoom(size)
}

func (r UploadReceiver) checkSize(size int64) error {
	switch {
	case r.Limit == nil && filesize.IsLarge(size):
		return ErrFileTooLarge
	case r.Limit == nil:
		return nil
	case r.Sender.IsVisitor() && filesize.IsLarge(size):
		return api.Refuse(http.StatusRequestEntityTooLarge, "too_large", "log in to upload a larger one", "visitors may upload files of up to 64 MiB")
	}
	return r.Limit.Check(size)
}

// checkRoom leaves a file of one chunk to the store, which refuses that as quickly. A large file must leave twice the
// disk's reserve, so that pages can still be saved afterwards.
func (r UploadReceiver) checkRoom(size int64) error {
	if size <= storage.MaxChunk {
		return nil
	}
	disk := r.Disk()
	needed := uint64(size) + disk.Reserve
	if filesize.IsLarge(size) {
		needed += disk.Reserve
	}
	if disk.Size == 0 || needed <= disk.Free {
		return nil
	}
	return api.Refuse(http.StatusInsufficientStorage, "disk_full", "free space on the node's disk, or save on another node",
		"this node has no room for a file of %s", words.Size(uint64(size)))
}

// Receive stores content. The caller saves a commit with the result's manifest, and then releases the result. After an
// error, nothing is left of the file.
func (r UploadReceiver) Receive(ctx context.Context, content io.Reader) (*storage.Upload, error) {
	if r.Running != nil {
		r.Running.Add(1)
		defer r.Running.Add(-1)
	}
	most := r.Most()
	upload, err := r.Store.Upload(ctx, content, most)
	if errors.Is(err, storage.ErrTooLarge) {
		return nil, r.Exceeded(most)
	}
	return upload, err
}

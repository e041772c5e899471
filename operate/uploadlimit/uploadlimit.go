// Package uploadlimit decides how large an upload to this node may be.
//
// Two limits apply: that of the format, and the operator's. A synced folder also needs an admin's word for large files.
// None of this concerns files that come from other nodes, sticks or backups.
package uploadlimit

import (
	"context"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/capability"
)

// Switches is the part of [capability.Activations] that a [Limit] needs.
type Switches interface {
	Active(capability string) bool
	Activate(ctx context.Context, capability string) error
}

// Limit judges the sizes of uploads. It is safe for concurrent use.
type Limit struct {
	Switches Switches
	Max      int64 // the operator's limit in bytes; 0 if there is none
}

// Most returns the largest size that Check accepts.
func (l *Limit) Most() int64 {
	if l.Max > 0 {
		return min(filesize.Max, l.Max)
	}
	return filesize.Max
}

// Check returns why a person may not upload a file of size bytes, or nil. A refusal is a *[api.Error].
func (l *Limit) Check(size int64) error {
	switch {
	case l.Max > 0 && l.Max < filesize.Max && size > l.Max:
		return tooLarge(i18n.Format("this node takes files of up to %s", words.Size(uint64(l.Max))),
			i18n.Phrase("use another node, or ask its operator to raise --max-file"))
	case size > filesize.Max:
		return tooLarge(i18n.Phrase("a file may have 2 GiB"), i18n.Phrase("divide it into several"))
	}
	return nil
}

// CheckUnattended is Check for a file that nobody has chosen to upload, as in a synced folder. A stray video there would
// go to all nodes for good.
func (l *Limit) CheckUnattended(size int64) error {
	err := l.Check(size)
	if err == nil && filesize.IsLarge(size) && !l.Switches.Active(capability.LargeFiles) {
		return tooLarge(i18n.Phrase("synced folders do not bring files above 64 MiB yet"),
			i18n.Phrase("an admin can allow them: erwik file allow-large"))
	}
	return err
}

func tooLarge(detail, next i18n.Message) error {
	return &api.Error{Status: http.StatusRequestEntityTooLarge, Code: "too_large", Detail: detail, Next: next}
}

// Routes returns the route by which an admin allows large files in synced folders.
func (l *Limit) Routes() []route.Route {
	return []route.Route{{
		Method: "PUT", Path: route.V1 + "large-files", Permission: authz.Admin, Summary: "Lets synced folders bring files above 64 MiB, on all nodes and for ever.",
		Handler: route.Returns(l.allow),
	}}
}

func (l *Limit) allow(c route.Call) (api.FileLimit, error) {
	if err := l.Switches.Activate(c.Context(), capability.LargeFiles); err != nil {
		return api.FileLimit{}, err
	}
	return api.FileLimit{MaxBytes: l.Most()}, nil
}

// Package uploadlimit decides how large an upload to this node may be, and lets a wiki begin to use large files.
//
// Three limits apply: that of the format, the operator's, and that of releases before 0.7.0 until the capability for
// large files is active. None concerns files that come from other nodes, sticks or backups.
package uploadlimit

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/capability"
	"github.com/erwik/erwik/storage"
)

// Config connects a [Limit] to its node.
type Config struct {
	Store        *storage.Store
	Capabilities capability.Gate
	Max          int64 // the operator's limit in bytes; 0 if there is none
	Logger       *slog.Logger
}

// Limit judges the sizes of uploads. It is safe for concurrent use.
type Limit struct {
	cfg     Config
	running *task.Group
	unwatch func()

	hasMet atomic.Bool // the store has got a large file
	met    task.Signal
}

// Open returns the limit of a node. Until Close, it shuts out older releases when the first large file arrives, since
// that may overtake the record of the activation.
func Open(cfg Config) *Limit {
	l := &Limit{cfg: cfg, running: task.NewGroup(context.Background())}
	l.unwatch = cfg.Store.Watch(l.noteCommits)
	loop := task.Loop{What: "require support for large files", Logger: cfg.Logger, Retry: time.Second, Wake: task.On(l.met.Changed)}
	loop.Start(l.running, l.enforce)
	return l
}

// Close must be called before the capabilities and the store are closed.
func (l *Limit) Close() error {
	l.unwatch()
	return l.running.Close()
}

func (l *Limit) noteCommits(commits []storage.Committed) {
	if !l.hasMet.Load() && slices.ContainsFunc(commits, isLargeFile) {
		l.hasMet.Store(true)
		l.met.Notify()
	}
}

func isLargeFile(c storage.Committed) bool {
	if c.Kind != storage.KindFile || c.Hidden {
		return false
	}
	m, err := storage.ParseManifest(c.Content)
	return err == nil && filesize.IsLarge(m.Size)
}

func (l *Limit) enforce(context.Context) error {
	if !l.hasMet.Load() {
		return nil
	}
	return l.cfg.Capabilities.Enforce(capability.LargeFiles)
}

// Most returns the largest size that Check accepts now.
func (l *Limit) Most() int64 {
	most := filesize.Max
	if l.cfg.Max > 0 {
		most = min(most, l.cfg.Max)
	}
	if l.Check(most) != nil {
		return filesize.MaxSmall
	}
	return most
}

// Check returns why a person may not upload a file of size bytes, or nil. A refusal is a *[api.Error].
func (l *Limit) Check(size int64) error {
	switch {
	case l.cfg.Max > 0 && l.cfg.Max < filesize.Max && size > l.cfg.Max:
		return tooLarge(i18n.Format("this node takes files of up to %s", words.Size(uint64(l.cfg.Max))),
			i18n.Phrase("use another node, or ask its operator to raise --max-file"))
	case size > filesize.Max:
		return tooLarge(i18n.Phrase("a file may have 2 GiB"), i18n.Phrase("divide it into several"))
	case filesize.IsLarge(size):
		return asTooLarge(capability.Check(l.cfg.Capabilities, capability.LargeFiles, false))
	}
	return nil
}

// CheckUnattended is Check for a file that nobody has chosen to upload, as in a synced folder. Such a file never
// activates the capability, even in a new wiki.
func (l *Limit) CheckUnattended(size int64) error {
	err := l.Check(size)
	if err == nil && filesize.IsLarge(size) && !l.cfg.Capabilities.Active(capability.LargeFiles) {
		return notAllowedYet()
	}
	return err
}

// Admit must succeed before an uploaded file of size bytes is saved. In a new wiki, the first large file activates the
// capability here, after its last byte, so that a broken upload changes nothing.
func (l *Limit) Admit(ctx context.Context, size int64) error {
	if !filesize.IsLarge(size) {
		return nil
	}
	return asTooLarge(l.cfg.Capabilities.Activate(ctx, capability.LargeFiles, false))
}

// asTooLarge gives the refusal of an activation the status and the code with which such a file has always been refused.
func asTooLarge(err error) error {
	refusal, ok := errors.AsType[*api.Error](err)
	switch {
	case ok && refusal.Code == capability.Unconfirmed:
		return notAllowedYet()
	case ok && refusal.Code == capability.HeldBack:
		return tooLarge(refusal.Detail, refusal.Next)
	}
	return err
}

func notAllowedYet() error {
	return tooLarge(i18n.Phrase("this wiki does not take files above 64 MiB yet"),
		i18n.Phrase("an admin can allow them, which ends rollbacks: erwik file allow-large"))
}

func tooLarge(detail, next i18n.Message) error {
	return &api.Error{Status: http.StatusRequestEntityTooLarge, Code: "too_large", Detail: detail, Next: next}
}

// Routes returns the route by which an admin allows large files.
func (l *Limit) Routes() []route.Route {
	return []route.Route{{
		Method: "PUT", Path: route.V1 + "large-files", Permission: authz.Admin, Summary: "Allows files above 64 MiB, on all nodes and for ever.",
		Handler: route.Returns(l.allow),
	}}
}

func (l *Limit) allow(c route.Call) (api.FileLimit, error) {
	if err := l.cfg.Capabilities.Activate(c.Context(), capability.LargeFiles, true); err != nil {
		return api.FileLimit{}, err
	}
	return api.FileLimit{MaxBytes: l.Most()}, nil
}

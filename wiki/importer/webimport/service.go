// Package webimport lets an admin import an archive or a document in the browser.
//
// The upload waits alone in a folder. The importer reads it in a child process, once for the preview and once for the
// import, so that no file can exhaust the node's memory or crash it. The child reaches the wiki through a gate that
// passes only the calls of an import. A node has one upload at a time, and forgets it at a restart.
package webimport

import (
	"context"
	"crypto/rand"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/task"
)

const (
	maxUpload = 2 << 30 // bytes
	// maxWait is how long a preview waits for its answer, and a report for its reader.
	maxWait = time.Hour
	// maxRun is how long a child may take.
	maxRun = 2 * time.Hour
)

// Config connects the service to its node.
type Config struct {
	Dir         string // absolute; the service deletes all that is in it
	Wiki        http.Handler
	OperatorKey string
	Memory      int64        // bytes for the child, and as many for pandoc
	Room        func() int64 // free bytes beyond the disk's reserve
	Audit       func(ctx context.Context, by authz.Principal, topic string, action i18n.Message) error
	Rulebook    func(by authz.Principal) (authz.Rulebook, error)
	Off         bool // uploads are refused, and Dir is left alone
}

type phase string

const (
	idle      phase = ""
	receiving phase = "receiving"
	checking  phase = "checking"
	previewed phase = "previewed"
	importing phase = "importing"
	ended     phase = "ended"
)

// status is what the page shows of the present upload.
type status struct {
	ID    string // so that the form of an old preview cannot start another upload
	Phase phase
	upload
	Progress progress
	Report   *report
	Failure  error
	Wrote    bool // the import has begun

	sender   authz.Identity // who started it
	finished chan struct{}  // closed when it has ended
}

// Service is safe for concurrent use.
type Service struct {
	cfg  Config
	jobs *task.Group

	mu       sync.Mutex // guards all below
	status   status
	expires  time.Time // of a status that has ended
	approved chan struct{}
	cancel   context.CancelCauseFunc
	leftover error // why Dir could not be deleted
}

// Open deletes what a crash has left behind. Close the service.
func Open(cfg Config) *Service {
	s := &Service{cfg: cfg, jobs: task.NewGroup(context.Background())}
	if !cfg.Off {
		s.leftover = os.RemoveAll(cfg.Dir)
	}
	return s
}

// Close stops a running import.
func (s *Service) Close() error { return s.jobs.Close() }

// Findings names an upload that could not be deleted.
func (s *Service) Findings() []api.Finding {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.leftover == nil {
		return nil
	}
	return []api.Finding{{
		Level: api.LevelAct, About: "import", Text: "an upload could not be deleted: " + s.leftover.Error(),
		Do: "delete the folder " + s.cfg.Dir + ", and restart the node",
	}}
}

func (s *Service) current() status {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.status.Phase == ended && time.Now().After(s.expires) {
		s.status = status{}
	}
	return s.status
}

func (s *Service) update(change func(*status)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(&s.status)
}

// claim takes the one place for an upload. The caller ends it with finish.
func (s *Service) claim() (job context.Context, approved <-chan struct{}, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.cfg.Off {
		return nil, nil, errOff
	}
	if s.status.Phase != idle && s.status.Phase != ended {
		return nil, nil, errBusy
	}
	s.status, s.approved = status{ID: rand.Text(), Phase: receiving, finished: make(chan struct{})}, make(chan struct{})
	job, s.cancel = context.WithCancelCause(s.jobs.Context())
	return job, s.approved, nil
}

// finish deletes the upload, and frees its place.
func (s *Service) finish(result *report, failure error) {
	leftover := os.RemoveAll(s.cfg.Dir)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cancel(nil)
	s.leftover, s.expires = leftover, time.Now().Add(maxWait)
	s.status.Phase, s.status.Report, s.status.Failure = ended, result, failure
	close(s.status.finished)
}

// work shows the preview of an upload, and imports it once that is approved.
func (s *Service) work(ctx context.Context, u upload, approved <-chan struct{}) (*report, error) {
	preview, err := s.runChild(ctx, order{upload: u, DryRun: true})
	if err != nil {
		return nil, err
	}
	s.update(func(now *status) { now.Phase, now.Report = previewed, preview })
	select {
	case <-approved:
		return s.runChild(ctx, order{upload: u})
	case <-time.After(maxWait):
		return nil, errExpired
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// approve starts the import of a previewed upload.
func (s *Service) approve(ctx context.Context, id string, by authz.Principal) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := &s.status
	switch {
	case now.ID == id && now.Wrote: // a second click
		return nil
	case now.ID != id || now.Phase != previewed:
		return errExpired
	}
	if err := s.cfg.Audit(ctx, by, id, i18n.Format("imported the upload “%s”", now.File)); err != nil {
		return err
	}
	now.Phase, now.Wrote, now.Progress, now.Report = importing, true, progress{}, nil
	now.sender = by.Identity
	close(s.approved)
	return nil
}

// stop ends an upload in any phase.
func (s *Service) stop(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if id == "" || s.status.ID != id {
		return
	}
	s.cancel(errCancelled)
	if s.status.Phase == previewed { // the page then waits for the end
		s.status.Phase = checking
	}
}

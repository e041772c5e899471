package webimport

import (
	"context"
	"os"
)

// Forget cancels the present upload, and drops it with its report. Nothing tells whether an archive holds what was
// erased.
func (s *Service) Forget(ctx context.Context) error {
	was := s.current()
	s.stop(was.ID)
	if was.Phase != idle && was.Phase != receiving { // a child may still write; a slow client is not waited for
		select {
		case <-was.finished:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.cfg.Off || s.status.ID != was.ID { // a later upload has replaced it
		return nil
	}
	switch was.Phase {
	case idle, ended:
		s.status = status{}
	case checking, previewed, importing:
		s.status.Report, s.status.Failure = nil, errCancelled
	}
	s.leftover = os.RemoveAll(s.cfg.Dir)
	return s.leftover
}

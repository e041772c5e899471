package backup

import (
	"path/filepath"
	"slices"
	"time"
)

// maxRequests bounds the backups that admins ask for within one interval. Each displaces an old one.
const maxRequests = 3

// Request has a backup written at once, and does not wait for it. It does nothing unless [Status.TakesRequest] is set.
func (s *Schedule) Request() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.takesRequest() {
		s.requests = append(s.requests, time.Now())
		s.isRequested = true
		s.wake.Notify()
	}
}

// takesRequest needs mu.
func (s *Schedule) takesRequest() bool {
	s.requests = slices.DeleteFunc(s.requests, func(at time.Time) bool { return time.Since(at) >= s.cfg.Every })
	return !s.off && !s.isRequested && len(s.requests) < maxRequests
}

func (s *Schedule) endRequest() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isRequested = false
}

// File is a backup, as a list shows it.
type File struct {
	Entry
	Name  string
	Bytes int64
}

// filesOf describes backups, the newest first.
func (s *Schedule) filesOf(all []Entry) (files []File) {
	for _, e := range slices.Backward(all) {
		files = append(files, File{e, filepath.Base(s.file(e)), s.sizeOf(e)})
	}
	return files
}

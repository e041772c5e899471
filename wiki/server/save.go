package server

import (
	"errors"
	"net/http"
	"time"

	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/metrics"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
)

// Save saves once the limiter allows it, and counts the result. The texts of a
// conflict count as memory until w's answer begins. Without enough memory nothing was
// saved, and the client may try again.
func (s *Shared) Save(w http.ResponseWriter, r *http.Request, save func() (page.Saved, error)) (page.Saved, error) {
	leave, err := s.Limits.Saves.Enter(r.Context(), s.ClientOf(r))
	if err != nil {
		return page.Saved{}, err
	}
	defer leave()
	begin := time.Now()
	saved, err := save()
	s.countSave(r, begin, saved, err)
	if conflict, ok := errors.AsType[*page.ConflictError](err); ok && !keep(w, &s.answerBytes, conflictCost*conflict.Size(), maxAnswerMemory) {
		return saved, s.Limits.Saves.Refuse(limit.ErrBusy)
	}
	return saved, err
}

// Move renames a page or folder once the limiter allows it.
func (v *View) Move(w http.ResponseWriter, r *http.Request, m rename.Request) (moved *rename.Result, err error) {
	_, err = v.Save(w, r, func() (page.Saved, error) {
		moved, err = rename.Run(r.Context(), v.Catalog.WithLinks(), m)
		return page.Saved{Unchanged: m.DryRun}, err
	})
	if errors.Is(err, page.ErrNoPage) && v.NodeInfo.Copying() != nil {
		return nil, ErrNotCopied
	}
	return moved, err
}

// countSave counts the result of a save that began at a time.
func (s *Shared) countSave(r *http.Request, begin time.Time, result page.Saved, err error) {
	_, conflict := errors.AsType[*page.ConflictError](err)
	if _, file := errors.AsType[*page.FileConflictError](err); file {
		conflict = true
	}
	switch {
	case conflict:
		s.Metrics.Clashed()
	case err == nil:
		s.Metrics.Saved(originOf(r), time.Since(begin), result.Merged, result.Unchanged)
	}
}

// originOf returns whether a form or a program sent the request.
func originOf(r *http.Request) string {
	if IsForPrograms(r.URL.Path) || r.Method == http.MethodPut || r.Method == http.MethodDelete {
		return metrics.OriginAPI
	}
	return metrics.OriginWeb
}

package server

import (
	"cmp"
	"errors"
	"net/http"
	"time"

	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/metrics"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

// Save saves once the limiter allows it, and counts the result. The texts of a
// conflict count as memory until w's answer begins. Without enough memory nothing was
// saved, and the client may try again.
func (s *Server) Save(w http.ResponseWriter, r *http.Request, save func() (page.Saved, error)) (page.Saved, error) {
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
func (s *Server) Move(w http.ResponseWriter, r *http.Request, m catalog.Move) (moved *catalog.Moved, err error) {
	_, err = s.Save(w, r, func() (page.Saved, error) {
		moved, err = s.Catalog.Move(r.Context(), m)
		return page.Saved{Unchanged: m.DryRun}, err
	})
	if errors.Is(err, page.ErrNoPage) && s.NodeInfo.Copying() != nil {
		return nil, ErrNotCopied
	}
	return moved, err
}

// ErrReadersChange refuses a move that would change who can read, until it is confirmed.
var ErrReadersChange = scoped.ErrChange

// AllowMove returns the function for [catalog.Move.Allow] that checks the principal's rights.
//
// Deprecated: [Server.Move] checks them itself, and lets rules follow a folder. Set [catalog.Move.Confirm].
func (s *Server) AllowMove(confirmed bool) func(from, to string) error {
	if !s.Principal.Accounts {
		return nil
	}
	return func(from, to string) error {
		err := cmp.Or(s.Principal.CheckWrite(from), s.Principal.CheckWrite(to))
		if err == nil && !confirmed && (s.Readers.Widens(from, to) || s.Readers.Widens(to, from)) {
			return ErrReadersChange
		}
		return err
	}
}

// countSave counts the result of a save that began at a time.
func (s *Server) countSave(r *http.Request, begin time.Time, result page.Saved, err error) {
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

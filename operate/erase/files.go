package erase

import (
	"context"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/operate/erase/selection"
	"github.com/erwik/erwik/storage"
)

// This file selects files in bulk: several by their names, or all deleted ones.

// maxFiles bounds the names in one request.
const maxFiles = 1000

// selectInBulk returns what r takes, which is a request that makes room.
func (s *Service) selectInBulk(ctx context.Context, r api.EraseRequest) (*selection.Selection, error) {
	hasMore := r.Path != "" || r.Text != "" || len(r.Revisions) > 0 || r.WholeWords || r.SkipBinary || len(r.Except) > 0
	switch {
	case hasMore, len(r.Paths) > 0 && r.Kind != api.EraseFile:
		return nil, api.BadRequest("kind", "file takes either a path or paths, and deleted takes neither")
	case len(r.Paths) > maxFiles:
		return nil, api.BadRequest("paths", "it takes at most %d names", maxFiles)
	case r.Kind == api.EraseFile:
		return s.selector.File(ctx, func() ([]storage.Hash, error) { return s.commitsOfFiles(r.Paths) })
	case r.Yes && r.Plan == "":
		return nil, api.BadRequest("plan", "all deleted files go only with the plan of a preview")
	}
	return s.selector.DeletedFiles(ctx)
}

// commitsOfFiles returns all commits of the files with the given names. It refuses a name that no file has had, because
// the file that was meant would stay unnoticed.
func (s *Service) commitsOfFiles(names []string) (all []storage.Hash, _ error) {
	for _, name := range names {
		path, err := s.cfg.Wiki.PathOf(filesFolder + strings.TrimPrefix(name, filesFolder))
		if err != nil {
			return nil, err
		}
		commits, err := s.cfg.Wiki.AllCommits(path)
		if err != nil {
			return nil, err
		}
		if len(commits) == 0 {
			return nil, api.Refuse(http.StatusNotFound, "nothing_to_erase", "check the spelling and the case",
				"no file is called %.200q, and nothing was erased", name)
		}
		all = append(all, commits...)
	}
	return all, nil
}

// recheckDeleted returns errPlanChanged, with a new plan for the admin by, unless selected and its plan p still have the
// right files and pushes. Saving git's files can take a minute, in which somebody may have restored or pushed one.
//
// Otherwise selected has seen everything up to now. That includes the saved files of git.
func (s *Service) recheckDeleted(ctx context.Context, by authz.Principal, selected *selection.Selection, p *plan) (*plan, error) {
	now, err := s.selector.DeletedFiles(ctx)
	if err != nil {
		return nil, err
	}
	fresh, err := s.planOf(ctx, by, now)
	if err != nil {
		return nil, err
	}
	if fresh.Plan != p.Plan || fingerprint(fresh.pushes) != fingerprint(selected.Pushes()) {
		return fresh, errPlanChanged
	}
	selected.Seen = now.Seen
	return p, nil
}

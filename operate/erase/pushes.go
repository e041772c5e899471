package erase

import (
	"context"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/operate/erase/selection"
	"github.com/erwik/erwik/storage"
)

// An erasure takes the git pushes that follow its targets. This file sees to the files that only those pushes have.

// These bound the missing pushes that are fetched for one request.
const (
	maxFetchedBytes = 64 << 20
	fetchTime       = 20 * time.Second
)

var errLacksPushes = &api.Error{
	Status: http.StatusConflict, Code: "git_files", Next: i18n.Phrase("erase at a node that has all files"),
	Detail: i18n.Phrase("this node lacks the content of some git pushes, so it cannot keep the files that only git has"),
}

// wouldLose refuses an erasure that cannot keep the given files, which only git has.
func wouldLose(files []string) error {
	return api.Refuse(http.StatusConflict, "git_files", "free some space first, or erase at another node",
		"nothing was erased, because this node cannot keep these files, which only git has: %s", words.List(files))
}

// forGit returns what selected takes from git.
func forGit(selected *selection.Selection) api.GitErasure {
	erasure := api.GitErasure{SparesFiles: selected.Tidies()}
	if selected.Pattern != nil {
		erasure.Holds = func(r io.Reader) (bool, error) {
			m, err := selected.Pattern.FindIn(r)
			return m.Found(), err
		}
	}
	return erasure
}

// planGit says what selected does to main, and which pushes go with it.
func (s *Service) planGit(ctx context.Context, selected *selection.Selection) (api.MainRewrite, []storage.Hash, error) {
	return s.cfg.Git.Plan(ctx, selected.At(selected.Paths()...), forGit(selected))
}

// planGitFetching is planGit for an admin's request. A node without room for all files lacks the content of pushes, so
// it first tries to get that from its neighbors. checkGitFiles deals with what is still missing afterwards.
func (s *Service) planGitFetching(ctx context.Context, selected *selection.Selection) (api.MainRewrite, []storage.Hash, error) {
	rewrite, pushes, err := s.planGit(ctx, selected)
	if err != nil || !s.fetchPushes(ctx, pushes) {
		return rewrite, pushes, err
	}
	return s.planGit(ctx, selected)
}

// fetchPushes stores the missing content of the commits pushes, and reports whether any has come. It fetches nothing
// if that would exceed maxFetchedBytes, or half of the room that is left for saves.
func (s *Service) fetchPushes(ctx context.Context, pushes []storage.Hash) (fetched bool) {
	most := int64(maxFetchedBytes)
	if disk := s.cfg.Store.Disk(); disk.Size > 0 {
		most = min(most, (int64(disk.Free)-int64(disk.Reserve))/2)
	}
	missing, bytes := s.missingChunksOf(pushes)
	if s.cfg.FetchChunk == nil || bytes > most {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTime)
	defer cancel()
	for _, m := range missing {
		if s.cfg.FetchChunk(ctx, m) == nil {
			fetched = true
		}
	}
	return fetched
}

// missingChunksOf returns the chunks that the commits pushes lack, and their size. It skips those that cannot be read.
func (s *Service) missingChunksOf(pushes []storage.Hash) (missing []storage.MissingChunk, bytes int64) {
	for _, push := range pushes {
		content, err := s.cfg.Store.Content(push)
		if err != nil {
			continue
		}
		manifest, err := storage.ParseManifest(content)
		if err != nil {
			continue
		}
		for _, id := range manifest.Chunks {
			if m, err := s.cfg.Store.FindMissingChunk(id); err == nil {
				missing = append(missing, m)
				bytes += int64(m.Size)
			}
		}
	}
	return missing, bytes
}

// addPushes adds those pushes to selected, and saves the files that only git has. It returns those that it cannot keep.
func (s *Service) addPushes(ctx context.Context, selected *selection.Selection) (lost []string, err error) {
	rewrite, pushes, err := s.cfg.Git.Prepare(ctx, selected.At(selected.Paths()...), forGit(selected))
	if err != nil {
		return nil, err
	}
	return rewrite.Files, selected.Add(pushes...)
}

// lacksPush reports whether the content of the commit push is not wholly here. In doubt it is not.
func (s *Service) lacksPush(push storage.Hash) bool {
	r, err := s.cfg.Store.Revision(push)
	if err != nil {
		return true
	}
	missing, err := s.cfg.Store.MissingBytes(r.Arrival)
	return err != nil || missing > 0
}

// makesRoom reports whether request takes files in bulk. Such an erasure is refused if it would lose anything else,
// while that of a secret goes on, and warns.
func makesRoom(request api.EraseRequest) bool {
	return request.Kind == api.EraseDeleted || len(request.Paths) > 0
}

// checkGitFiles refuses request, or adds a warning to its plan p, if this node cannot keep the files that only git has.
func (s *Service) checkGitFiles(request api.EraseRequest, p *plan) error {
	switch {
	case p.lacksPushes && (makesRoom(request) || s.cfg.BoundsFiles):
		return errLacksPushes
	case request.Kind == api.EraseDeleted && len(p.Main.Files) > 0:
		return wouldLose(p.Main.Files)
	case p.lacksPushes:
		p.effects = append(p.effects, errLacksPushes.Detail, errLacksPushes.Next)
	}
	return nil
}

// keepGitFiles is addPushes for an admin's request. If more is lost than the plan p says, it refuses, or corrects p.
func (s *Service) keepGitFiles(ctx context.Context, request api.EraseRequest, selected *selection.Selection, p *plan) error {
	lost, err := s.addPushes(ctx, selected)
	if err != nil {
		return err
	}
	unforeseen := slices.DeleteFunc(lost, func(file string) bool { return slices.Contains(p.Main.Files, file) })
	if len(unforeseen) > 0 && makesRoom(request) {
		return wouldLose(unforeseen)
	}
	if slices.ContainsFunc(selected.Pushes(), s.lacksPush) && !p.lacksPushes { // one has arrived since the plan
		p.lacksPushes = true
		err = s.checkGitFiles(request, p)
	}
	if len(unforeseen) > 0 {
		p.Main.Files = append(p.Main.Files, unforeseen...)
		p.effects = append(p.effects, i18n.Format("these files exist only in git, and are lost: %s", words.List(unforeseen)))
	}
	return err
}

// addLatePushes is addPushes for late copies, where nobody can be asked. If this node lacks one of the pushes, it
// declares them all as not searched. Then the nodes that have them judge them, and save their files.
func (s *Service) addLatePushes(ctx context.Context, late *selection.Selection) error {
	if s.cfg.Store.Stats().Incomplete > 0 {
		_, pushes, err := s.planGit(ctx, late)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(pushes, s.lacksPush) {
			return late.LeaveUnseen(pushes)
		}
	}
	_, err := s.addPushes(ctx, late)
	return err
}

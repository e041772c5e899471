package erase

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/operate/erase/selection"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

const (
	filesFolder   = "-/files/"
	maxReason     = 500 // bytes
	maxRevisions  = 1000
	maxExceptions = 1000
	minRevision   = 7 // digits
)

var (
	errTooMany = api.Refuse(http.StatusConflict, "limit", "erase less at a time",
		"one erasure takes at most %d revisions", selection.MaxCommits)
	errPlanChanged = api.Refuse(http.StatusConflict, "conflict", "look at the preview again",
		"the wiki has changed since the preview, and nothing was erased")
)

// erase returns what a request takes away, and does it if the request says so. With errPlanChanged, it returns the
// new plan.
func (s *Service) erase(ctx context.Context, by authz.Principal, request api.EraseRequest) (*plan, error) {
	release, err := s.takeTurn(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	if request.Yes && request.Kind == api.EraseText { // so that they are searched
		if err := s.cfg.Wiki.SaveTemporaryFiles(ctx); err != nil {
			return nil, err
		}
	}
	selected, err := s.selectFor(ctx, request)
	if errors.Is(err, selection.ErrTooMany) || err == nil && len(selected.Targets) > selection.MaxCommits {
		return nil, errTooMany
	}
	if err != nil {
		return nil, err
	}
	selected.Reason = strings.TrimSpace(request.Reason)
	if err := checkReason(selected); err != nil {
		return nil, err
	}
	if request.Yes { // also if no commit has it, and so no erasure follows
		if err := s.cfg.Sessions.Forget(ctx); err != nil {
			return nil, err
		}
	}
	p, err := s.planOf(ctx, by, selected)
	if err != nil {
		return nil, err
	}
	if err := s.checkGitFiles(request, p); err != nil || !request.Yes {
		return p, err
	}
	if request.Plan != "" && request.Plan != p.Plan {
		return p, errPlanChanged
	}
	if err := s.keepGitFiles(ctx, request, selected, p); err != nil {
		return nil, err
	}
	if selected.Tidies() {
		if changed, err := s.recheckDeleted(ctx, by, selected, p); err != nil {
			return changed, err
		}
	}
	p.ID, err = s.record(ctx, by.Actor(), selected)
	p.Erased = err == nil
	return p, err
}

// record cleans the heads first, so that whoever gets the record has them.
func (s *Service) record(ctx context.Context, by string, selected *selection.Selection) (id string, err error) {
	selected.Held = selected.Cost() > s.cfg.Ledger.Allowance()
	ctx = context.WithoutCancel(ctx) // clean heads alone would look like an erasure
	if err := selected.Clean(ctx, by); err != nil {
		return "", err
	}
	if selected.Kind == api.ErasePage || selected.Kind == api.EraseFile { // or a folder would go on showing the name
		if err := s.cfg.Wiki.EndEmptiedFolders(ctx, selected.Paths()); err != nil {
			return "", err
		}
	}
	return s.cfg.Ledger.Add(ctx, withDuplicates(s.cfg.Store, selected.Value), by, i18n.Phrase("erased content from the history").String())
}

func checkReason(selected *selection.Selection) error {
	if selected.Pattern.Has(selected.Reason) {
		return api.BadRequest("reason", "it has the text to erase, and would be kept for ever")
	}
	return checkLine(selected.Reason)
}

func checkLine(reason string) error {
	if len(reason) > maxReason || strings.ContainsFunc(reason, unicode.IsControl) {
		return api.BadRequest("reason", "it is one line of at most %d bytes", maxReason)
	}
	return nil
}

func (s *Service) selectFor(ctx context.Context, r api.EraseRequest) (*selection.Selection, error) {
	isText, isRevision := r.Kind == api.EraseText, r.Kind == api.EraseRevision
	switch {
	case makesRoom(r):
		return s.selectInBulk(ctx, r)
	case !isText && !isRevision && r.Kind != api.ErasePage && r.Kind != api.EraseFile,
		isText && r.Path != "", !isText && r.Text != "", isRevision != (len(r.Revisions) > 0):
		return nil, api.BadRequest("kind", "text takes a text, revision a path and revisions, and page and file a path")
	case isText:
		return s.selectText(ctx, r)
	case r.WholeWords, r.SkipBinary, len(r.Except) > 0:
		return nil, api.BadRequest("kind", "only the erasure of a text can leave something out")
	case r.Kind == api.EraseFile:
		r.Path = filesFolder + strings.TrimPrefix(r.Path, filesFolder)
	}
	path, err := s.cfg.Wiki.PathOf(r.Path)
	switch {
	case err != nil:
		return nil, err
	case isRevision:
		return s.selectRevisions(ctx, path, r.Revisions)
	case strings.HasPrefix(r.Path, filesFolder):
		return s.selector.File(ctx, func() ([]storage.Hash, error) { return s.cfg.Wiki.AllCommits(path) })
	}
	return s.selector.Page(ctx, func() ([]storage.Hash, error) { return s.cfg.Wiki.AllCommits(path) })
}

func (s *Service) selectText(ctx context.Context, r api.EraseRequest) (*selection.Selection, error) {
	_, err := pattern.New(r.Text)
	if errors.Is(err, pattern.ErrMark) {
		return nil, api.BadRequest("text", "it is a part of %s, which would take its place", format.ErasedMark)
	}
	if err != nil || len(r.Text) > pattern.MaxLength {
		return nil, api.BadRequest("text", "it must have %d to %d bytes of UTF-8", pattern.MinLength, pattern.MaxLength)
	}
	if len(r.Except) > maxExceptions {
		return nil, api.BadRequest("except", "it takes at most %d names; name a folder instead", maxExceptions)
	}
	q := selection.Query{Text: r.Text, Options: pattern.Options{WholeWords: r.WholeWords, SkipBinary: r.SkipBinary}}
	q.Except.Commits = map[storage.Hash]bool{}
	for _, name := range r.Except {
		if err := s.addException(&q.Except, strings.TrimPrefix(name, "/")); err != nil {
			return nil, err
		}
	}
	return s.selector.Text(ctx, q)
}

// addException refuses a name that nothing has had, because a typo would erase what it is meant to keep.
func (s *Service) addException(except *selection.Exceptions, name string) error {
	path, members, err := s.pathsAt(name)
	if err != nil {
		return err
	}
	found := false
	for _, member := range members {
		commits, err := s.cfg.Wiki.History(member)
		if err != nil {
			return err
		}
		for _, h := range commits {
			except.Commits[h], found = true, true
		}
	}
	if !found {
		return api.BadRequest("except", "nothing is called %.200q; a file begins with -/files/, and a folder ends with a slash", name)
	}
	except.Paths = append(except.Paths, path)
	return nil
}

// pathsAt returns the path of a page or file twice. For a folder, it returns its prefix and all paths below it.
func (s *Service) pathsAt(name string) (path string, members []string, err error) {
	name, isFolder := strings.CutSuffix(name, "/")
	if path, err = s.cfg.Wiki.PathOf(name); err != nil || !isFolder {
		return path, []string{path}, err
	}
	path = strings.TrimSuffix(path, storage.PageSuffix) + "/"
	below, err := s.cfg.Store.Paths(path, "", selection.MaxCommits)
	return path, api.Map(below, func(p storage.PathHeads) string { return p.Path }), err
}

func (s *Service) selectRevisions(ctx context.Context, path string, revisions []string) (*selection.Selection, error) {
	if len(revisions) > maxRevisions {
		return nil, api.Refuse(http.StatusConflict, "limit", "erase less at a time", "one erasure takes at most %d revisions", maxRevisions)
	}
	all, err := s.cfg.Wiki.History(path)
	if err != nil {
		return nil, err
	}
	names := api.Map(all, storage.Hash.String)
	var commits []storage.Hash
	for _, revision := range revisions {
		begins := func(name string) bool { return strings.HasPrefix(name, revision) }
		at := slices.IndexFunc(names, begins)
		if at < 0 || len(revision) < minRevision || slices.ContainsFunc(names[at+1:], begins) {
			return nil, api.Refuse(http.StatusNotFound, "no_revision", "copy at least seven digits from its history",
				"%.40q does not name exactly one revision of %s", revision, s.cfg.Wiki.NameOf(path))
		}
		commits = append(commits, all[at])
	}
	return s.selector.Revisions(ctx, path, commits)
}

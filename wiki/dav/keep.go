package dav

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
)

// A file that stays under a temporary name may be somebody's only version, or no temporary file at all. So it enters the wiki.

// KeepDue saves the held files whose time has come as ordinary ones, and drops the disposable ones.
func (d *Drive) KeepDue(ctx context.Context, now time.Time) (errs error) {
	for _, h := range d.held.find(func(h heldFile) bool { return h.isDue(now) }) {
		if err := d.sessionOf(ctx, h.By).keep(h.Path, now); err != nil {
			errs = errors.Join(errs, fmt.Errorf("save %.200q of %s: %w", h.Path, h.By.Name, err))
		}
	}
	return errs
}

// sessionOf returns a session that saves in a user's name, and checks no rights. They were checked when the file came, and
// its sender was told that it is saved.
func (d *Drive) sessionOf(ctx context.Context, by authz.Identity) *session {
	all := authz.Principal{Identity: by, Accounts: true, Grants: authz.Grants(0).If(true, authz.ReadSome, authz.ReadAll, authz.EditSome)}
	atOnce := func(save func() (page.Saved, error)) (page.Saved, error) { return save() }
	return &session{drive: d, ctx: ctx, view: d.cfg.Wiki.For(all), limited: atOnce, isUnasked: true}
}

func (s *session) keep(path string, now time.Time) error {
	defer s.drive.takeTurn(s.sender().Token)()
	h, isHeld := s.drive.held.get(s.sender().Token, path)
	if !isHeld || !h.isDue(now) {
		return nil
	}
	e, err := s.heldEntry(h)
	if err != nil {
		return err
	}
	if e == nil || h.IsFolder || isDisposable(path) {
		return s.drive.held.drop(h)
	}
	if isTainted, err := s.mayHoldErased(e); isTainted || err != nil {
		if err != nil {
			return err
		}
		s.view.Log.Warn("dropped a file under a temporary name, since it may hold what was erased", "user", h.By.Name)
		return s.drive.held.drop(h)
	}
	err = s.keepAs(e, path)
	if isRefusal(err) && isPage(path) { // it is too long for a page, or no text
		err = s.keepAs(e, path+".txt")
	}
	if err == nil {
		return nil
	}
	code := server.RouteErrorOf(err).Code
	wikiHasBytes := isRefusal(err) && h.File == "" || code == "readers_change" // see checkContent
	if wikiHasBytes || code == "erased" || errors.Is(err, fs.ErrNotExist) {
		return s.drive.held.drop(h)
	}
	return err
}

// isRefusal reports whether trying again would not end an error.
func isRefusal(err error) bool {
	return err != nil && server.RouteErrorOf(err).Status < http.StatusInternalServerError
}

// keepAs saves a held file with the title of a path. Rules go by names, so the file follows its source or its folder if
// those were renamed. The copy of a page goes below that page, and the copy of an attachment that has a rule of its own
// gets one too.
func (s *session) keepAs(e *entry, path string) error {
	source, err := s.likelySourceOf(e)
	if err != nil {
		return err
	}
	title := page.Name(path).Title()
	if renamed := s.renamedTo(source); renamed != "" {
		source, path = renamed, inside(parentOf(renamed))+title
	} else if path, err = s.alongWithFolder(path); err != nil {
		return err
	}
	if isPage(source) {
		path = strings.TrimSuffix(source, storage.PageSuffix) + "/" + title
	}
	if path, err = s.pathOfOwn(path); err != nil {
		return err
	}
	if source != "" && !isPage(source) && !e.held.Hides { // a rename takes the rule along
		if err := s.narrow(source, path); err != nil {
			return err
		}
	}
	return s.takeHeld(e, path, manner{replaces: true})
}

// renamedTo returns the present path of the page or attachment that has left a path, which may be empty, or "".
func (s *session) renamedTo(path string) string {
	if path == "" || s.view.Pages.Exists(nameOf(path)) {
		return ""
	}
	if name := s.view.Pages.RenamedTo(page.Name(nameOf(path))); name != "" {
		return page.PathOf(string(name))
	}
	return ""
}

// alongWithFolder returns where a path lies now, if a folder above it is gone, and some of its files show where to.
func (s *session) alongWithFolder(path string) (string, error) {
	for folder, _ := placeOf(path); folder != ""; folder = parentOf(folder) {
		if isThere, err := s.hasFolder(folder); isThere || err != nil {
			return path, err
		}
		former, err := s.view.Store.Paths(folder+"/", "", page.MaxList)
		if err != nil {
			return "", err
		}
		slices.SortFunc(former, func(a, b storage.PathHeads) int { return cmp.Compare(b.NewestArrival(), a.NewestArrival()) })
		for _, p := range former {
			if moved, isAlike := strings.CutSuffix(s.renamedTo(p.Path), p.Path[len(folder):]); isAlike {
				return moved + path[len(folder):], nil
			}
		}
	}
	return path, nil
}

// pathOfOwn returns a path, or the first with a number, at which nobody but the sender has saved last.
func (s *session) pathOfOwn(wanted string) (string, error) {
	ending := path.Ext(wanted)
	for free, number := wanted, 2; ; number++ {
		there, err := s.stored(free)
		if err != nil || there == nil {
			return free, err
		}
		last, err := s.view.Store.Commit(there.base[0])
		if err != nil || scoped.UserOf(last) == s.sender().User {
			return free, err
		}
		free = fmt.Sprintf("%s-%d%s", strings.TrimSuffix(wanted, ending), number, ending)
	}
}

// likelySourceOf is sourceOf, or else a closed neighbor: one with the same name but for its ending, or one that the sender
// has had, if the name tells nothing. Of several, it takes the last, unless another has only some of its readers.
func (s *session) likelySourceOf(e *entry) (source string, err error) {
	if source := s.sourceOf(e); source != "" {
		return source, nil
	}
	folder, title := placeOf(e.path)
	closed, err := s.closedNeighbors(inside(folder) + title)
	if err != nil {
		return "", err
	}
	stemOf := func(title string) string { return strings.TrimSuffix(title, path.Ext(title)) }
	if i := slices.IndexFunc(closed, func(other *entry) bool { return stemOf(titleOf(other.path)) == stemOf(title) }); i >= 0 {
		return closed[i].path, nil
	}
	if strings.Contains(title, ".") && !randomName.MatchString(title) {
		return "", nil
	}
	had := map[string]time.Time{}
	for _, neighbor := range closed {
		k, err := s.drive.bases.get(s.sender().Token, neighbor.path)
		if err != nil {
			return "", err
		}
		if k.isRecent() {
			had[neighbor.path] = k.At
		}
	}
	isNarrower := func(a, b string) bool {
		return s.view.Readers.Widens(nameOf(a), nameOf(b)) && !s.view.Readers.Widens(nameOf(b), nameOf(a))
	}
	for _, path := range slices.SortedFunc(maps.Keys(had), func(a, b string) int { return had[b].Compare(had[a]) }) {
		if source == "" || isNarrower(path, source) {
			source = path
		}
	}
	return source, nil
}

// narrow gives a new path a rule that shuts out whom the own rule of source does.
func (s *session) narrow(source, path string) error {
	plan, err := s.view.Readers.Plan()
	if err != nil || !plan.Widens(nameOf(source), nameOf(path)) {
		return err
	}
	if err := plan.Copy(source, path, true); err != nil {
		return err
	}
	return plan.Save(s.ctx)
}

// mayHoldErased reports whether a held file may stem from an erased revision: the one that it was made of, or one that its
// sender has just had of its original. A random name may stand for any file of its folder.
func (s *session) mayHoldErased(e *entry) (bool, error) {
	erasures := s.view.Pages.Erasures()
	if erasures.Now().IsEmpty() {
		return false, nil
	}
	var prefix string
	if folder, title := placeOf(e.path); s.sourceOf(e) != "" {
		prefix = knownKey(s.sender().Token, s.sourceOf(e))
	} else if randomName.MatchString(title) {
		prefix = knownInFolder(s.sender().Token, folder)
	} else {
		return false, nil
	}
	rows, err := s.drive.bases.read(prefix)
	for _, k := range rows {
		if k.isRecent() && erasures.Check(k.Heads...) != nil {
			return true, nil
		}
	}
	return erasures.Check(e.held.Base...) != nil, err
}

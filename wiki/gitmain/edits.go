package gitmain

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/gitsource"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

// edit is a change of a page or an uploaded file by a pushed commit.
type edit struct {
	path       string // in the wiki
	isPage     bool
	commit     storage.Hash
	by         *gitsource.Commit // the same, parsed
	before     storage.Hash      // the blob that it replaces
	passing    bool              // the page exists neither before nor after the push
	blob       storage.Hash      // zero: it is deleted
	keepOthers bool              // other versions of the page stay: see resolved
	from       string            // the old path, if this renames a page or file
	tied       bool              // it may rename a page, but which one is unclear
	beside     []string          // the paths of all that its commit changes
	others     []storage.Hash    // the other versions that this deletion of a rename takes along
}

// planEdits turns the commits after base into edits, parents first. Only pages have one for each
// commit. Of other files, the newest version counts.
func planEdits(c *gitrepo.Change, base storage.Hash) (all []edit, err error) {
	tip, tree := c.Tip()
	old := c.TreeOf(base)
	final := make(map[string]storage.Hash) // git path → blob
	err = c.Differences(old, tree, func(e gitrepo.Edit) error {
		final[e.Path] = e.Blob
		return nil
	})
	if err != nil {
		return nil, err
	}
	open, err := resolved(c, old, tree, final)
	if err != nil {
		return nil, err
	}
	if !changesWiki(final) { // such as the merge of another history, whose edits are in the logs already
		return nil, nil
	}
	texts := make(map[string]storage.Hash)     // git path → blob after the commits that were read
	made := make(map[string]storage.Hash)      // git path → blob of the last edit
	var group []edit                           // of one commit
	changed := make(map[storage.Hash][]string) // commit → paths
	finder := renameFinder{change: c, kept: make(map[string]bool)}
	endGroup := func() error {
		sorted, err := finder.withRenames(group)
		all, group = append(all, sorted...), nil
		return err
	}
	err = c.Edits(base, func(e gitrepo.Edit) error {
		path, isPage, ok := wikiPath(e.Path)
		if ok {
			changed[e.Commit] = append(changed[e.Commit], path)
		}
		if !ok || !isPage || e.Mode == gitrepo.ModeLink || e.Mode == gitrepo.ModeSubmodule {
			return nil
		}
		before, known := texts[e.Path]
		if !known {
			if before, err = c.BlobAt(old, e.Path); err != nil {
				return err
			}
		}
		texts[e.Path] = e.Blob
		_, differs := final[e.Path]
		if !differs {
			if kept, err := c.BlobAt(tree, e.Path); err != nil || !kept.IsZero() {
				return err // the changes were taken back
			}
		}
		if !e.Blob.IsZero() {
			if text, err := c.Content(e.Blob); err != nil || page.CheckText(text) != nil {
				return err // an older version that can't be a page
			}
		}
		if len(group) > 0 && group[0].commit != e.Commit {
			if err := endGroup(); err != nil {
				return err
			}
		}
		made[e.Path] = e.Blob
		group = append(group, edit{path: path, isPage: true, commit: e.Commit, before: before, blob: e.Blob, passing: !differs, keepOthers: open[e.Path]})
		return nil
	})
	if err != nil {
		return nil, err
	}
	if err := endGroup(); err != nil {
		return nil, err
	}
	var rest []edit
	for file, blob := range final { // merges can end with a text that no commit has made
		path, isPage, ok := wikiPath(file)
		if last, found := made[file]; ok && (!found || last != blob) {
			rest = append(rest, edit{path: path, isPage: isPage, commit: tip, blob: blob, keepOthers: open[file]})
		}
	}
	if rest, err = withFileRenames(c, old, rest); err != nil {
		return nil, err
	}
	all = append(all, rest...)
	for i := range all {
		all[i].beside = changed[all[i].commit]
	}
	all = finder.dropPassing(all)
	return all, parseCommits(c, all)
}

func changesWiki(files map[string]storage.Hash) bool {
	for file := range files {
		if _, _, ok := wikiPath(file); ok {
			return true
		}
	}
	return false
}

// parseCommits reads the authors, times and messages of edits.
func parseCommits(c *gitrepo.Change, all []edit) error {
	parsed := make(map[storage.Hash]*gitsource.Commit)
	for i := range all {
		h := all[i].commit
		if parsed[h] == nil {
			o, err := c.Object(h)
			if err != nil {
				return err
			}
			commit, err := gitsource.ParseCommit(o.Data)
			if err != nil {
				return fmt.Errorf("commit %s: %w", h, err)
			}
			parsed[h] = &commit
		}
		all[i].by = parsed[h]
	}
	return nil
}

// resolved returns the files that are still listed in conflictsPath. An edit of them leaves their other
// versions. Files whose lines were deleted are added to final, because this resolves their conflict.
func resolved(c *gitrepo.Change, old, now storage.Hash, final map[string]storage.Hash) (open map[string]bool, err error) {
	before, err := c.File(old, conflictsPath)
	if err != nil || len(before) == 0 {
		return nil, err
	}
	after, err := c.File(now, conflictsPath)
	if err != nil {
		return nil, err
	}
	open = make(map[string]bool)
	for line := range strings.Lines(string(after)) {
		file, _, _ := strings.Cut(line, "\t")
		open[file] = true
	}
	for line := range strings.Lines(string(before)) {
		file, _, found := strings.Cut(line, "\t")
		if _, changed := final[file]; found && !changed && !open[file] {
			if final[file], err = c.BlobAt(now, file); err != nil {
				return nil, err
			}
		}
	}
	return open, nil
}

// savePushed saves the edits of the last push, unless another leader has done so. It returns the ends
// of the logs with them, or nil if main contains them already.
func (l *leader) savePushed() (ends map[storage.LogID]uint64, err error) {
	base, err := hashesIn(l.builder.db, "P") // the tip before a push whose edits main lacks
	if err != nil || base == nil {
		return nil, err
	}
	tip, _ := l.builder.repo.Tip()
	if l.saved.tip == tip {
		return l.saved.ends, nil
	}
	c := l.builder.repo.Begin(nil)
	defer c.Drop()
	edits, err := planEdits(c, base[0])
	if err != nil {
		return nil, err
	}
	if err := l.saveEdits(c, edits); err != nil {
		return nil, err
	}
	ends = make(map[storage.LogID]uint64)
	for _, e := range edits {
		h, known, err := l.cfg.Store.Imported(e.commit.String(), e.path)
		if err != nil {
			return nil, err
		}
		if !known {
			continue
		}
		r, err := l.cfg.Store.Revision(h)
		if err != nil {
			return nil, err
		}
		at, err := l.cfg.Store.Place(r.Commit)
		if err != nil {
			return nil, err
		}
		ends[at.Log] = max(ends[at.Log], at.Sequence)
	}
	if len(ends) == 0 { // the push changed nothing that the wiki shows
		ends = nil
	}
	l.saved.tip, l.saved.ends = tip, ends
	return ends, nil
}

// saveEdits saves edits that this node does not have yet.
func (l *leader) saveEdits(c *gitrepo.Change, edits []edit) error {
	tip, _ := c.Tip()
	sent, err := l.pagesOf(tip)
	if err != nil {
		return err
	}
	plan, err := l.cfg.Readers.Plan()
	if err != nil {
		return err
	}
	unpairWidening(edits, plan)
	summary, err := summaries(edits, l.cfg.Readers)
	if err != nil {
		return err
	}
	if err := nameMoves(c, edits, summary); err != nil {
		return err
	}
	if err := l.moveOtherVersions(edits); err != nil {
		return err
	}
	created, err := creationOf(l.cfg.Pages, c, edits)
	if err != nil {
		return err
	}
	if err := l.cfg.Pages.KeepLinks(l.ctx, created); err != nil {
		return err
	}
	pages := sent.NewImporter()
	pages.IsAdmitted = true
	previous := make(map[string]string) // path → commit of the last edit
	for i, e := range edits {
		heads, err := l.editedHeads(&e)
		if err != nil {
			return err
		}
		if saved, err := l.saveRenamed(sent, c, &e, heads, summary[i]); err != nil {
			return err
		} else if saved {
			continue
		}
		r := page.Record{
			Delete: e.blob.IsZero(), Author: e.by.Author, Time: e.by.Time, Summary: summary[i],
			Source: e.commit.String(), Parents: []string{}, Follows: heads,
		}
		switch {
		case !e.isPage:
			r.File, _ = page.FileOfPath(e.path)
			var release func() error
			if r.Content, release, err = l.content(c, e.blob); release != nil {
				defer release() // until all are saved
			}
		case r.Delete:
			r.Name, _ = page.NameOfPath(e.path)
		default:
			r.Name, _ = page.NameOfPath(e.path)
			r.Text, err = c.Content(e.blob)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", e.path, err)
		}
		if before := previous[e.path]; before != "" {
			r.Parents, r.Follows = []string{before}, nil
		}
		r.Follows = append(r.Follows, e.others...)
		if r.Delete && len(r.Parents)+len(r.Follows) == 0 {
			continue
		}
		if e.from != "" {
			if r.From, err = l.originOf(edits[i+1], previous[e.from]); err != nil {
				return err
			}
		}
		previous[e.path] = r.Source
		if err := pages.Add(l.ctx, i, r); err != nil {
			return err
		}
	}
	if err := pages.Flush(l.ctx); err != nil {
		return err
	}
	for _, f := range pages.TakeFailures() {
		l.log.Warn("change of a git push not saved", "page", string(f.Name), "err", f.Err)
	}
	return nil
}

// editedHeads returns the versions that an edit replaces: all that main contains, or only the one that
// it shows.
func (l *leader) editedHeads(e *edit) ([]storage.Hash, error) {
	heads, err := l.builder.headsOf(e.path)
	if err != nil {
		return nil, err
	}
	if e.keepOthers && e.isPage && len(heads) > 1 {
		name, _ := page.NameOfPath(e.path)
		p, err := l.cfg.Pages.PageAt(l.ctx, name, heads)
		if err != nil {
			return nil, err
		}
		if shown := p.TextCommit(); shown != nil {
			return []storage.Hash{shown.Hash}, nil
		}
	}
	if heads, err = withoutLarge(l.cfg.Store, heads); err != nil {
		return nil, err
	}
	all := make([]storage.Hash, len(heads))
	for i, h := range heads {
		all[i] = h.Hash
	}
	return all, nil
}

// saveRenamed saves an edit of a page that was renamed since the version on main, at its new name. It reports false for
// other edits, and for one that the new page refuses. The caller saves these at the old name.
func (l *leader) saveRenamed(pages *page.Service, c *gitrepo.Change, e *edit, heads []storage.Hash, summary string) (saved bool, err error) {
	name, isPage := page.NameOfPath(e.path)
	if !isPage || e.blob.IsZero() || l.cfg.Pages.RenamedTo(name) == "" {
		return false, nil
	}
	old, err := l.builder.headsOf(e.path)
	if err != nil || !slices.ContainsFunc(old, func(h storage.Head) bool { return h.Kind != storage.KindDelete }) {
		return false, err
	}
	text, err := c.Content(e.blob)
	if err != nil {
		return false, err
	}
	author, _, _ := strings.Cut(e.by.Author, " <")
	summary, _, _ = strings.Cut(summary, "\n")
	_, err = pages.Save(l.ctx, page.Edit{
		Name: name, Text: text, Base: heads, Author: author, Summary: clip.To(summary, page.MaxSummary),
	})
	if errors.As(err, new(*page.ConflictError)) || errors.As(err, new(*page.EditError)) || errors.Is(err, scoped.ErrChange) {
		return false, nil
	}
	return err == nil, err
}

// content stores the content of a file, until release is called. release may be nil.
func (l *leader) content(c *gitrepo.Change, blob storage.Hash) (content *storage.Manifest, release func() error, err error) {
	if blob.IsZero() {
		return nil, nil, nil
	}
	o, err := c.Object(blob)
	if err != nil {
		return nil, nil, err
	}
	if !o.File.IsZero() { // a copy of an uploaded file
		content, err = manifestOf(l.cfg.Store, o.File)
		return content, nil, err
	}
	upload, err := l.cfg.Store.Upload(l.ctx, bytes.NewReader(o.Data), storage.MaxFile)
	if err != nil {
		return nil, nil, err
	}
	return upload.Manifest(), upload.Release, nil
}

func (m *Main) isRenamed(e *edit) bool {
	name, isPage := page.NameOfPath(e.path)
	return isPage && m.cfg.Pages.RenamedTo(name) != ""
}

// haveSaved returns a function that reports whether the edits of a push have reached this node.
func (m *Main) haveSaved(edits []edit) func() bool {
	return func() bool {
		for len(edits) > 0 {
			e := edits[0]
			if _, known, err := m.cfg.Store.Imported(e.commit.String(), e.path); !known && err == nil && !m.isRenamed(&e) {
				return false
			}
			if !m.isPublished(e.path) {
				return false
			}
			edits = edits[1:]
		}
		return true
	}
}

// isPublished reports whether the store has announced the newest saves of a path. They can be read a moment earlier,
// but the index of links learns of them only then.
func (m *Main) isPublished(path string) bool {
	heads, _ := m.cfg.Store.Heads(path) // whoever reads the page next reports an error
	for _, head := range heads {
		saved, err := m.cfg.Store.Revision(head.Hash)
		if err == nil && saved.Arrival > m.cfg.Store.LastArrival() {
			return false
		}
	}
	return true
}

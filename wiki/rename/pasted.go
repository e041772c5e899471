package rename

import (
	"cmp"
	"context"
	"path"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

// Editors such as Obsidian store a pasted picture in one place for all notes. This file closes it with its note.

// pastedWithin is how long a new file counts as pasted into the page that comes to use it. An older one was put in its
// place on purpose, and a link does not take it from there.
const pastedWithin = 24 * time.Hour

// planPasted closes the new files that some saved pages use, and the saved files that are new, with their pages.
func (p *plan) planPasted(ctx context.Context, saved []string) error {
	if len(p.readers.RuledFolders()) == 0 {
		return nil
	}
	var pages []string
	for _, name := range saved {
		if isFile(name) {
			pages = append(pages, p.wiki.Links.AllLinkers(name)...)
		} else {
			pages = append(pages, name)
		}
	}
	slices.Sort(pages)
	for _, name := range slices.Compact(pages) {
		if err := p.planPastedInto(ctx, page.Name(name)); err != nil {
			return err
		}
	}
	return nil
}

// planPastedInto plans places below a page for the new files that it uses, and that have more readers.
//
// Such a file may gain those with whom the page is shared. But any writer of a page can name any file, so that needs a
// link which no user has saved in the wiki.
func (p *plan) planPastedInto(ctx context.Context, name page.Name) error {
	files, err := p.filesOfAllVersions(ctx, name)
	if err != nil {
		return err
	}
	for _, file := range files {
		if p.names[file] != "" || !p.readers.Widens(string(name), file) || p.readers.HasRule(file) {
			continue
		}
		isNew, err := p.wiki.Pages.IsNewFile(file, pastedWithin)
		if err != nil {
			return err
		}
		target := p.freeName(page.FilesFolder + path.Join(string(name), path.Base(file)))
		if !isNew || !p.canMove(file, target) || !p.servesAllLinkers(file, target) {
			continue
		}
		if p.readers.Widens(file, target) {
			isNamed, err := p.isNamedByUser(ctx, name, file)
			if err != nil {
				return err
			}
			if isNamed {
				continue
			}
		}
		if err := p.enter(file, target); err != nil {
			return err
		}
	}
	return nil
}

// filesOfAllVersions returns the files that a page uses. The index of links knows only one version of a conflict.
func (p *plan) filesOfAllVersions(ctx context.Context, name page.Name) ([]string, error) {
	files := api.Map(p.wiki.Links.LinkedFiles(name), func(file page.Name) string { return string(file) })
	current, err := p.wiki.Pages.Page(ctx, name)
	if err != nil || !current.Conflict {
		return files, err
	}
	for _, version := range current.Versions {
		more, err := p.filesIn(ctx, name, version.Text)
		if err != nil {
			return nil, err
		}
		files = append(files, more...)
	}
	return files, nil
}

// filesIn returns the files to which a text leads as that of a page.
func (p *plan) filesIn(ctx context.Context, name page.Name, text []byte) (files []string, err error) {
	outline, err := p.wiki.Markdown.Outline(ctx, text)
	if err != nil {
		return nil, err
	}
	links := p.wiki.Links.Preview(nil, nil).Before(name)
	for _, l := range outline.Links {
		if target, exists := l.Find(links); exists && isFile(target) {
			files = append(files, target)
		}
	}
	return files, nil
}

// isNamedByUser reports whether the last revision of a page that a logged-in user has saved, under any of its names,
// leads to a file. If that revision is too far back, it says yes.
func (p *plan) isNamedByUser(ctx context.Context, name page.Name, file string) (bool, error) {
	revisions, err := p.wiki.Pages.Lineage(name, 0, page.MaxList)
	if err != nil {
		return false, err
	}
	for _, r := range revisions {
		if scoped.UserOf(r.Commit) == "" || r.Kind != storage.KindPage || r.Erased {
			continue
		}
		savedAs, _ := page.NameOfPath(r.Path)
		_, text, err := p.wiki.Pages.Revision(savedAs, r.Hash)
		if err != nil {
			return false, err
		}
		then, thenErr := p.filesIn(ctx, savedAs, text)
		now, nowErr := p.filesIn(ctx, name, text)
		return slices.Contains(then, file) || slices.Contains(now, file), cmp.Or(thenErr, nowErr)
	}
	return len(revisions) == page.MaxList, nil
}

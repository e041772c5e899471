package ui

import (
	"context"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// The limits of one zip.
const (
	maxPages     = 2000
	maxTextBytes = 16 << 20 // which stay in memory until the zip is sent
	maxFiles     = 10_000
	maxFileBytes = 8 << 30
)

func tooLarge() error {
	return api.Refuse(http.StatusRequestEntityTooLarge, "too_large", "export a smaller part, or use the command erwik export",
		"a zip holds at most %d pages with %d MiB of text, and %d files with %d MiB", maxPages, maxTextBytes>>20, maxFiles, maxFileBytes>>20)
}

// contents is what goes into a zip.
type contents struct {
	wiki    *server.View
	top     page.Name // empty for the whole wiki
	pages   []*page.Page
	files   []*page.File
	gaps    gaps
	omitted omissions

	linked    map[page.FileName]bool
	textBytes int
	fileBytes int64
}

// gaps is what a download lacks, although the reader may read it.
type gaps struct {
	conflicts, absent []string
	lags              bool // the node does not know all pages or links yet
}

func (g gaps) isEmpty() bool { return !g.lags && len(g.conflicts)+len(g.absent) == 0 }

// collect reads a page and those below it, and finds the files that they use or that lie below it.
func collect(ctx context.Context, wiki *server.View, top page.Name) (*contents, error) {
	c := &contents{wiki: wiki, top: top, linked: map[page.FileName]bool{}}
	names, err := c.pageNames()
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if err := c.addPage(ctx, name); err != nil {
			return nil, err
		}
	}
	if len(c.pages) == 0 && top != "" && wiki.Catalog.CountFiles(string(top)) == 0 {
		return nil, page.ErrNoPage
	}
	for _, p := range c.pages {
		if err := c.findLinkedFiles(ctx, p); err != nil {
			return nil, err
		}
	}
	if top == "" || len(c.pages) == 0 {
		if err := c.requireAllFiles(); err != nil {
			return nil, err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.linked)) {
		if err := c.addFile(name); err != nil {
			return nil, err
		}
	}
	unlinked, err := c.unlinkedFiles()
	if err != nil {
		return nil, err
	}
	c.addUnlinked(unlinked)
	return c, nil
}

// requireAllFiles treats unused files like linked ones, so that the zip of a whole wiki, or of a folder without pages, never
// lacks them unasked.
func (c *contents) requireAllFiles() error {
	unused, err := c.unlinkedFiles()
	for _, f := range unused {
		c.linked[f.Name] = true
	}
	if len(c.linked) > maxFiles {
		return tooLarge()
	}
	return err
}

// prefix returns how the names below c.top begin.
func (c *contents) prefix() string { return strings.TrimPrefix(string(c.top)+"/", "/") }

func (c *contents) pageNames() (names []page.Name, _ error) {
	if c.top != "" && c.wiki.Pages.Exists(string(c.top)) {
		names = append(names, c.top)
	}
	for after := ""; ; {
		part, next, err := c.wiki.Pages.Pages(c.prefix(), after, page.MaxList)
		if err != nil {
			return nil, err
		}
		for _, listed := range part {
			names = append(names, listed.Name)
		}
		if len(names) > maxPages {
			return nil, tooLarge()
		}
		if next == "" {
			return names, nil
		}
		after = next
	}
}

func (c *contents) addPage(ctx context.Context, name page.Name) error {
	p, err := c.wiki.Pages.Page(ctx, name)
	if err != nil || !p.Live {
		return err
	}
	c.textBytes += len(p.Text)
	if c.textBytes > maxTextBytes {
		return tooLarge()
	}
	if p.Conflict {
		c.gaps.conflicts = append(c.gaps.conflicts, string(name))
	}
	c.pages = append(c.pages, p)
	return nil
}

func (c *contents) findLinkedFiles(ctx context.Context, p *page.Page) error {
	outline, err := c.wiki.Markdown.Outline(ctx, p.Text)
	if err != nil {
		return err
	}
	links := c.wiki.Catalog.LinksOf(p.Name)
	for _, link := range outline.Links {
		target, exists := link.Find(links)
		if name, isFile := strings.CutPrefix(target, page.FilesFolder); isFile && exists {
			c.linked[page.FileName(name)] = true
		}
	}
	if len(c.linked) > maxFiles {
		return tooLarge()
	}
	return nil
}

// addFile keeps the name by which a page links to a file, also if that redirects, since a zip has no redirects.
func (c *contents) addFile(name page.FileName) error {
	present := name
	if to := c.wiki.Pages.RenamedTo(page.Name(name.Shown())); to != "" && !c.wiki.Pages.FileLive(name) {
		present = page.FileName(strings.TrimPrefix(string(to), page.FilesFolder))
	}
	f, err := c.wiki.Pages.File(present)
	if err != nil || !f.Live {
		return err
	}
	if f.Shown.Missing > 0 {
		c.gaps.absent = append(c.gaps.absent, present.Shown())
		return nil
	}
	c.fileBytes += f.Shown.Manifest.Size
	if c.fileBytes > maxFileBytes {
		return tooLarge()
	}
	if f.Conflict {
		c.gaps.conflicts = append(c.gaps.conflicts, present.Shown())
	}
	f.Name = name
	c.files = append(c.files, f)
	return nil
}

// order returns how editors have arranged the folders. It names only what the zip has.
func (c *contents) order() (all []api.FolderOrder) {
	has := map[string]bool{string(c.top): true}
	for _, p := range c.pages {
		for name := p.Name; name != c.top; name = page.Name(name.Folder()) {
			has[string(name)] = true
		}
	}
	order := c.wiki.Order()
	for _, folder := range slices.Sorted(maps.Keys(has)) {
		names := slices.DeleteFunc(slices.Clone(order.Of(folder)), func(name string) bool { return !has[path.Join(folder, name)] })
		if len(names) > 0 {
			all = append(all, api.FolderOrder{Folder: folder, Names: names})
		}
	}
	return all
}

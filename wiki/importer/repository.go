// This file reads a git repository or bundle as the source of an import.
//
// Pages arrive with their history, and other files as of the newest commit. Private keys of nodes are taken out of
// all revisions.

package importer

import (
	"context"
	"io/fs"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/gitsource"
	"github.com/erwik/erwik/wiki/importer/docx"
	"github.com/erwik/erwik/wiki/importer/dokuwiki"
	"github.com/erwik/erwik/wiki/importer/filetree"
	"github.com/erwik/erwik/wiki/importer/ignore"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/mdx"
	"github.com/erwik/erwik/wiki/importer/mkdocs"
	"github.com/erwik/erwik/wiki/page"
)

// readRepository enters the pages of a repository or bundle with their history, and its other files as of the
// newest commit of a branch. The inventory closes the repository.
func readRepository(ctx context.Context, inv *inventory.Inventory, in sourceInput) (pageSource, error) {
	repository, err := gitsource.Open(inv.Path, in.Branch)
	if err != nil {
		return nil, err
	}
	g := &repositorySource{plainSource: plainSource{Inventory: inv}, files: map[string]gitsource.File{}, pages: map[page.Name]bool{}}
	inv.UseOpener(g.open, repository)
	g.plan, err = repository.Plan(ctx, in.Progress)
	if err != nil {
		return nil, err
	}
	g.summary = g.plan.Report()
	inv.History.Revisions, inv.History.Lost = g.summary.Revisions, g.summary.Lost
	if err := g.selectFiles(ctx, in); err != nil {
		return nil, err
	}
	g.addFiles()
	if !in.WithPrivate {
		if err := docx.WithholdOriginals(inv); err != nil {
			return nil, err
		}
	}
	if err := g.addPages(ctx); err != nil {
		return nil, err
	}
	return g, g.readMenu(ctx)
}

// repositorySource enters one branch into an inventory.
type repositorySource struct {
	plainSource
	summary gitsource.Report
	plan    *gitsource.Plan
	files   map[string]gitsource.File // that are no pages, by path
	mkdocs  mkdocs.Site
	pages   map[page.Name]bool // that are imported; an excluded page has no revision in the wiki
}

func (g *repositorySource) Describe(s *Summary) {
	g.plainSource.Describe(s)
	s.Git = &g.summary
}

func (g *repositorySource) open(file string) (filetree.File, int64, error) {
	committed, found := g.files[file]
	if !found {
		return nil, 0, fs.ErrNotExist
	}
	content, err := g.plan.Read(committed)
	if err != nil {
		return nil, 0, err
	}
	return filetree.InMemory(content)
}

// selectFiles sets the exclusions, by the settings in the newest commit, and applies them to all pages that the branch
// ever had.
func (g *repositorySource) selectFiles(ctx context.Context, in sourceInput) error {
	for _, file := range g.plan.Files() {
		g.files[file.Path] = file
	}
	files := slices.Sorted(maps.Keys(g.files))
	g.Inventory.Exclude(dokuwiki.Exclusion(files))
	isDeleted := map[page.Name]bool{} // has all names
	err := g.plan.Ends(func(r gitsource.Revision) error {
		isDeleted[r.Name] = r.Delete
		files = append(files, fileOf(r.Name))
		return nil
	})
	if err == nil {
		_, err = readStored(g.Inventory, files, in.Closures) // a history finds its pages by its own revisions
	}
	if err == nil && !in.WithPrivate {
		err = g.excludeIgnored(isDeleted)
	}
	if err == nil && !in.WithPrivate {
		err = excludePrivate(ctx, g.Inventory, files, g.eachText)
	}
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(isDeleted)) {
		if !g.Inventory.LeavesOut(fileOf(name)) {
			g.pages[name] = true
		}
	}
	return nil
}

// excludeIgnored leaves out the history of the deleted pages that git now ignores, as after "git rm --cached".
func (g *repositorySource) excludeIgnored(isDeleted map[page.Name]bool) error {
	gone := map[string]page.Name{}
	for name, deleted := range isDeleted {
		if deleted {
			gone[g.plan.PathOf(name)] = name
		}
	}
	paths, err := ignore.FindInHistory(g.Inventory, slices.Collect(maps.Keys(gone)))
	ignored := map[string]bool{}
	for path := range paths {
		ignored[fileOf(gone[path])] = true
	}
	g.Inventory.Exclude(ignoredByGit(ignored))
	return err
}

// fileOf returns the path in the repository from which the page name has got its name.
func fileOf(name page.Name) string {
	file := name.Path()
	if decoded, err := url.PathUnescape(file); err == nil {
		file = decoded
	}
	if strings.HasPrefix(file, page.ImportedFolder+"_") {
		return strings.TrimPrefix(file, page.ImportedFolder)
	}
	return file
}

// eachText implements [generator.Texts]. It reads all revisions, so that a draft which was deleted or renamed does not
// arrive in the history of its old name.
func (g *repositorySource) eachText(visit func(file, text string) error) error {
	if err := g.Inventory.EachText(slices.Collect(maps.Keys(g.files)), visit); err != nil { // MDX
		return err
	}
	return g.plan.Each(func(r gitsource.Revision) error {
		if r.Delete {
			return nil
		}
		return visit(fileOf(r.Name), string(r.Text))
	})
}

func (g *repositorySource) addFiles() {
	for _, file := range g.plan.Files() {
		g.Inventory.Add(file.Path)
	}
	if slices.ContainsFunc(g.Inventory.Files, func(s inventory.Item) bool { return mdx.IsFile(s.File) }) {
		g.Inventory.Report.Warn("with a history, .mdx files stay files. To make pages of them, import again with --no-history")
	}
}

func (g *repositorySource) addPages(ctx context.Context) error {
	g.Inventory.History.Each = func(visit func(api.ImportRevision) error) error {
		return g.plan.Each(g.converting(ctx, visit))
	}
	if g.Inventory.Prefix != "" { // links to all pages must lead into that folder
		for name := range g.pages {
			g.Inventory.NoteTarget(g.Inventory.Place(string(name)))
		}
	}
	return g.plan.Ends(g.converting(ctx, g.Inventory.History.TipCollector()))
}

// readMenu takes the order and the start page of a site of MkDocs. Today's labels are not written into old revisions.
func (g *repositorySource) readMenu(ctx context.Context) error {
	inv := g.Inventory
	current := map[string]bool{}
	for _, tip := range inv.History.Tips {
		current[tip.Path] = !tip.Deleted
	}
	g.mkdocs = mkdocs.Read(inv, slices.Collect(maps.Keys(g.files)), func(file string) string {
		name, err := page.NameOfFile(file)
		if err != nil || !current[inv.Place(string(name))] {
			return ""
		}
		return inv.Place(string(name))
	})
	for _, tip := range inv.History.Tips {
		g.mkdocs.NoteLinks(tip.Text)
	}
	inv.StartPage = g.mkdocs.StartPage
	inv.DetectDocusaurus(slices.Sorted(maps.Keys(g.files)))
	for _, tip := range inv.History.Tips {
		if err := inv.CountShownHTML(ctx, tip.Path, tip.Text); err != nil {
			return err
		}
		if err := g.mkdocs.CountLosses(ctx, inventory.Item{Name: tip.Path, File: tip.Path}, tip.Text); err != nil {
			return err
		}
	}
	return nil
}

// Order implements [Ordered].
func (g *repositorySource) Order() []api.FolderOrder { return g.mkdocs.Order() }

// converting returns a function that passes revisions to visit, with the names and links that they have in the wiki.
func (g *repositorySource) converting(ctx context.Context, visit func(api.ImportRevision) error) func(gitsource.Revision) error {
	return func(r gitsource.Revision) error {
		if !g.pages[r.Name] {
			return nil
		}
		file := inventory.Item{Name: g.Inventory.Place(string(r.Name)), File: r.Name.Path()}
		text, err := g.Inventory.MapLinks(ctx, file, g.Inventory.Translate(file.File, g.revisionText(r)), nil)
		if err != nil {
			return err
		}
		line := api.ImportRevision{
			Path: file.Name, Text: text, Deleted: r.Delete, Author: r.Author, Time: r.Time,
			Summary: r.Summary, Source: r.Source, Parents: r.Parents,
		}
		if r.From != nil {
			line.From = &api.ImportOrigin{Path: g.Inventory.Place(string(r.From.Name)), Source: r.From.Source}
		}
		return visit(line)
	}
}

// revisionText resolves a Git LFS pointer. One without content stays, as later revisions need their parent.
func (g *repositorySource) revisionText(r gitsource.Revision) string {
	object, err := gitsource.OpenLFS(g.Inventory.Path, r.Text)
	text := string(r.Text)
	if object != nil {
		defer object.Close()
		text, err = inventory.DecodeText(r.Name.Path(), object)
	}
	if err != nil {
		g.Inventory.Report.Drop("texts of pages that are Git LFS pointers", r.Name.Path(), 1)
		return string(r.Text)
	}
	if secret.CheckText([]byte(text)) != nil {
		g.Inventory.Report.Drop("private keys of nodes", r.Name.Path(), 1)
		return secret.Redact(text)
	}
	return text
}

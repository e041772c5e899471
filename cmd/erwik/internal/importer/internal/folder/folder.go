// Package folder reads a folder, an archive or a single file as the source of an import.
//
// One tree may mix Markdown, web pages, Word documents and an export of Notion. The package hands each file to the
// package of its kind, and settles their names together, since they link to one another.
package folder

import (
	"context"
	"errors"
	"maps"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/docx"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/dokuwiki"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/inventory"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/naming"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/notion"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/report"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/website"
	"github.com/erwik/erwik/internal/api"
)

// Source is a tree of files, in which Markdown, web pages and an export of Notion may be mixed.
type Source struct {
	inv    *inventory.Inventory
	site   *website.Site
	notion *notion.Export
}

// Read enters the files of the inventory's tree, and gives them their first names.
func Read(ctx context.Context, inv *inventory.Inventory, names *naming.Table, word docx.Options) (*Source, error) {
	files, err := inv.List()
	if err != nil {
		return nil, err
	}
	inv.Exclude(dokuwiki.Exclusion(files))
	f := &Source{inv: inv, site: website.New(inv, names, files)}
	for _, file := range files {
		if inv.Admit(file) && !f.site.Take(file) {
			inv.Enter(file)
		}
	}
	if err := f.site.AddPages(); err != nil {
		return nil, err
	}
	f.notion, err = notion.Read(inv, names, f.site.Title)
	if err != nil {
		return nil, err
	}
	if inv.Empty() {
		return nil, errors.New("the folder is empty")
	}
	f.AssignNames()
	if f.site.IsExport() { // its Word documents are attachments of its pages
		return f, nil
	}
	return f, docx.AddPages(ctx, inv, word)
}

// AssignNames names all files that have a choice. Call it again when the table of names has changed.
func (f *Source) AssignNames() {
	names := f.site.Names(f.notion.Has)
	maps.Copy(names, f.notion.Names())
	f.inv.Rename(names)
	f.notion.Relink(names)
}

// FlatName returns the name that a page of Confluence has without its ancestors.
func (f *Source) FlatName(file string) (name string, nested bool) { return f.site.FlatName(file) }

// Flatten gives all pages of Confluence their flat names.
func (f *Source) Flatten() {
	f.site.Flatten()
	f.AssignNames()
}

// ReadPage returns a page as the wiki gets it. The error is a *report.Refusal if the wiki cannot store it.
func (f *Source) ReadPage(ctx context.Context, p inventory.Item) (api.ImportItem, error) {
	switch {
	case website.IsHTML(p.File):
		return f.site.Convert(p, f.notion.Find)
	case f.notion.Has(p.File):
		return f.notion.ReadPage(ctx, p)
	}
	return f.inv.ReadPage(ctx, p)
}

// Renamed counts the files whose names in the wiki are not their paths. Web pages are named by their titles, so all count.
func (f *Source) Renamed() report.Group { return f.inv.Renamed(f.site.Files()) }

// Skipped counts the files that web pages and Notion do without. Some groups may be empty.
func (f *Source) Skipped() []report.Group {
	return []report.Group{f.site.Layout(), f.notion.Views()}
}

package importer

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

// folderSource is a tree of files, in which Markdown, web pages and an export of Notion may be mixed.
type folderSource struct {
	inv    *inventory.Inventory
	site   *website.Site
	notion *notion.Export
}

// readFolder enters the files of the inventory's tree, and gives them their first names.
func readFolder(ctx context.Context, inv *inventory.Inventory, names *naming.Table, word docx.Options) (*folderSource, error) {
	files, err := inv.List()
	if err != nil {
		return nil, err
	}
	inv.Exclude(dokuwiki.Exclusion(files))
	f := &folderSource{inv: inv, site: website.New(inv, names, files)}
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
	f.assignNames()
	if f.site.IsExport() { // its Word documents are attachments of its pages
		return f, nil
	}
	return f, docx.AddPages(ctx, inv, word)
}

// assignNames names all files that have a choice. Call it again when the table of names has changed.
func (f *folderSource) assignNames() {
	names := f.site.Names(f.notion.Has)
	maps.Copy(names, f.notion.Names())
	f.inv.Rename(names)
	f.notion.Relink(names)
}

// FlatName returns the name that a page of Confluence has without its ancestors.
func (f *folderSource) FlatName(file string) (name string, nested bool) { return f.site.FlatName(file) }

// Flatten gives all pages of Confluence their flat names.
func (f *folderSource) Flatten() {
	f.site.Flatten()
	f.assignNames()
}

// ReadPage returns a page as the wiki gets it. The error is a *report.Refusal if the wiki cannot store it.
func (f *folderSource) ReadPage(ctx context.Context, p inventory.Item) (api.ImportItem, error) {
	switch {
	case website.IsHTML(p.File):
		return f.site.Convert(p, f.notion.Find)
	case f.notion.Has(p.File):
		return f.notion.ReadPage(ctx, p)
	}
	return f.inv.ReadPage(ctx, p)
}

// Renamed counts the files whose names in the wiki are not their paths. Web pages are named by their titles, so all count.
func (f *folderSource) Renamed() report.Group { return f.inv.Renamed(f.site.Files()) }

// Skipped counts the files that web pages and Notion do without. Some groups may be empty.
func (f *folderSource) Skipped() []report.Group {
	return []report.Group{f.site.Layout(), f.notion.Views()}
}

// This file reads a folder, an archive or a single file as the source of an import.
//
// One tree may mix Markdown, web pages, Word documents and an export of Notion. Each file goes to the
// package of its kind. Their names are settled together, since they link to one another.

package importer

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer/docx"
	"github.com/erwik/erwik/wiki/importer/dokuwiki"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/mkdocs"
	"github.com/erwik/erwik/wiki/importer/notion"
	"github.com/erwik/erwik/wiki/importer/website"
	"github.com/erwik/erwik/wiki/page"
)

// ErrEmpty refuses a folder or an archive without files.
var ErrEmpty = errors.New("the folder is empty")

// folderSource is a tree of files, in which Markdown, web pages and an export of Notion may be mixed.
type folderSource struct {
	// Export has the files that a manifest lists. They are none of the other kinds, whatever they look like.
	Export *folderExport

	plainSource
	site   *website.Site
	notion *notion.Export
	mkdocs mkdocs.Site
}

var _ Arranged = (*folderSource)(nil)

// readFolder enters the files of the inventory's tree, and gives them their first names.
func readFolder(ctx context.Context, inv *inventory.Inventory, in sourceInput) (pageSource, error) {
	files, err := inv.List()
	if err != nil {
		return nil, err
	}
	inv.Exclude(dokuwiki.Exclusion(files))
	export, err := readExport(inv, files)
	if err != nil {
		return nil, err
	}
	versions, err := readStored(inv, files, in.Closures)
	if err != nil {
		return nil, err
	}
	if !in.WithPrivate {
		if err := excludeFromTree(ctx, inv, files); err != nil {
			return nil, err
		}
	}
	export.NoAuthors = in.AuthorWins
	unlisted := slices.DeleteFunc(slices.Clone(files), export.Has)
	f := &folderSource{Export: export, plainSource: plainSource{Inventory: inv}, site: website.New(inv, in.Names, unlisted)}
	for _, file := range unlisted {
		if inv.Admit(file) && !f.site.Take(file) {
			inv.Enter(file)
		}
	}
	if err := f.site.AddPages(); err != nil {
		return nil, err
	}
	f.notion, err = notion.Read(inv, in.Names, f.site.Title)
	if err != nil {
		return nil, err
	}
	documents := slices.DeleteFunc(slices.Clone(inv.Files), func(s inventory.Item) bool { return !docx.IsFile(s.File) })
	export.Enter(files)
	if inv.Empty() {
		return nil, ErrEmpty
	}
	if export.IsEmpty() {
		if err := f.readMkDocs(files); err != nil {
			return nil, err
		}
		inv.DetectDocusaurus(files)
	}
	f.AssignNames()
	versions.locate(inv.Pages)
	versions.locate(inv.Files)
	if f.site.IsExport() { // its Word documents are attachments of its pages
		return f, nil
	}
	word := docx.Options{Author: in.Author, Summary: in.Summary, Progress: in.Progress, Memory: in.PandocMemory}
	if err := docx.AddPages(ctx, inv, documents, word); err != nil || in.WithPrivate {
		return f, err
	}
	return f, docx.WithholdOriginals(inv)
}

// excludeFromTree makes inv leave out what its tree, which has files, held back. A file that somebody has named as the
// source is wanted.
func excludeFromTree(ctx context.Context, inv *inventory.Inventory, files []string) error {
	if inv.IsSingleFile() {
		return nil
	}
	if err := excludeIgnored(inv, files); err != nil {
		return err
	}
	return excludePrivate(ctx, inv, files, func(visit func(file, text string) error) error { return inv.EachText(files, visit) })
}

// readMkDocs reads the settings of such a site among files, if there is one, and the links of its pages.
func (f *folderSource) readMkDocs(files []string) error {
	f.mkdocs = mkdocs.Read(f.Inventory, files, f.pageOf)
	if !f.mkdocs.IsSite() {
		return nil
	}
	pages := api.Map(f.Inventory.Pages, func(p inventory.Item) string { return p.File })
	return f.Inventory.EachText(pages, func(_, text string) error {
		f.mkdocs.NoteLinks(text)
		return nil
	})
}

// pageOf returns the page of a Markdown file, or "".
func (f *folderSource) pageOf(file string) string {
	if !page.IsPageFile(file) {
		return ""
	}
	return f.Inventory.NameOf(file)
}

// AssignNames names all files that have a choice. Call it again when the table of names has changed.
func (f *folderSource) AssignNames() {
	names := f.site.Names(f.notion.Has)
	maps.Copy(names, f.notion.Names())
	f.Inventory.Rename(names)
	f.notion.Relink(names)
	f.Inventory.StartPage = cmp.Or(f.mkdocs.StartPage, f.Inventory.NameOf(f.site.StartFile()))
}

// Order returns the order of the pages in their folders, where the source has one. Call it after they were read.
func (f *folderSource) Order() []api.FolderOrder {
	sequence := slices.Concat(f.site.Sequence(), f.notion.Sequence())
	return slices.Concat(f.Export.Order(), f.mkdocs.Order(), f.Inventory.OrderOf(sequence))
}

// FlatName returns the name that a page of Confluence has without its ancestors.
func (f *folderSource) FlatName(file string) (name string, nested bool) { return f.site.FlatName(file) }

// Flatten gives all pages of Confluence their flat names.
func (f *folderSource) Flatten() {
	f.site.Flatten()
	f.AssignNames()
}

// ReadPage returns a page as the wiki gets it. The error is a *report.Refusal if the wiki cannot store it.
func (f *folderSource) ReadPage(ctx context.Context, p inventory.Item) (api.ImportItem, error) {
	item, err := f.convert(ctx, p)
	if err != nil {
		return item, err
	}
	return item, f.notion.NoteOrder(ctx, p.File, item.Text)
}

func (f *folderSource) convert(ctx context.Context, p inventory.Item) (api.ImportItem, error) {
	switch {
	case f.Export.Has(p.File):
		return f.Export.ReadPage(ctx, p)
	case website.IsHTML(p.File):
		return f.site.ConvertEdited(ctx, p, f.notion.Find, f.notion.EditHTML)
	case f.notion.Has(p.File):
		return f.notion.ReadPage(ctx, p)
	}
	item, err := f.Inventory.ReadPage(ctx, p)
	if err == nil {
		item.Text, err = f.mkdocs.Convert(ctx, p, item.Text)
	}
	if err == nil {
		err = f.Inventory.CountShownHTML(ctx, p.File, item.Text)
	}
	return item, err
}

// HasFormer reports whether earlier releases may have made quite another text of a file.
func (f *folderSource) HasFormer(file string) bool { return f.notion.Has(file) }

// ReadFormer returns that text: a database of Notion as a fixed table, and the properties of a row as a list.
func (f *folderSource) ReadFormer(ctx context.Context, p inventory.Item) (api.ImportItem, error) {
	if website.IsHTML(p.File) {
		return f.site.Convert(ctx, p, f.notion.Find)
	}
	return f.notion.ReadFixed(ctx, p)
}

// Credit takes the author of an attachment from the manifest.
func (f *folderSource) Credit(item *api.ImportItem, file inventory.Item) {
	f.Export.Credit(item, file.File, file.Sum)
}

// Describe counts all web pages as renamed, since they are named by their titles.
func (f *folderSource) Describe(s *Summary) {
	s.Exported = !f.Export.IsEmpty()
	s.Renamed = f.Inventory.Renamed(f.site.Files())
	s.Skipped = append(s.Skipped, f.site.Layout(), f.notion.Views(), f.Export.Gone())
}

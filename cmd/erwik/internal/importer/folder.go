package importer

import (
	"context"
	"errors"
	"slices"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/dokuwiki"
	"github.com/erwik/erwik/internal/api"
)

// openFolder lists the files of a folder, an archive or a single file.
func (im *Import) openFolder(ctx context.Context, path string) error {
	t, err := openTree(path, im.options.ZipEncoding)
	if err != nil {
		return err
	}
	im.closer = t
	f := im.folder
	f.useTree(t)
	if t.only == "" && isDokuWiki(t.FS) {
		return im.openDokuWiki(ctx, t.FS)
	}
	f.web = newWebsite()
	files, err := f.list()
	if err != nil {
		return err
	}
	f.dokuWikis = dokuwiki.FindInstallations(files)
	f.web.exported = slices.ContainsFunc(files, fileID.MatchString)
	for _, file := range files {
		f.add(file)
	}
	if err := f.addWebsite(); err != nil {
		return err
	}
	if err := f.addNotion(); err != nil {
		return err
	}
	if len(f.pages)+len(f.files)+len(f.refused)+f.installed.Files == 0 {
		return errors.New("the folder is empty")
	}
	f.assignNames()
	return im.addDocuments(ctx)
}

// assignNames names all files that have a choice.
func (f *sourceFolder) assignNames() {
	names := f.nameWebsite()
	if len(f.notion.pages) > 0 {
		f.nameNotion(names)
	}
	rename := func(list []source, isFile bool) {
		for i, s := range list {
			if name, ok := names[s.file]; ok {
				list[i].name = name
				f.note(list[i], isFile)
			}
			if plain, ok := f.notion.plain[s.file]; ok && (plain != list[i].name || isCSV(s.file)) {
				f.moved[norm.NFC.String(s.file)] = true
			}
		}
	}
	rename(f.pages, false)
	rename(f.files, true)
	for file, p := range f.notion.byFile {
		f.note(source{name: names[p.file], file: file}, false)
	}
}

// readPage reads a page, with links that lead to the names in the wiki. The error is a *refusal if the wiki cannot
// store it.
func (f *sourceFolder) readPage(ctx context.Context, p source) (item api.ImportItem, err error) {
	item.Path = p.name
	switch {
	case isHTML(p.file):
		return f.convertHTML(p)
	case isCSV(p.file):
		item.Text, err = f.convertDatabase(p.file)
	default:
		item.Text, err = f.convertMarkdown(ctx, p)
	}
	return item, err
}

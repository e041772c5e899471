// This file reads a MediaWiki or a DokuWiki as the source of an import.
//
// Packages mediawiki and dokuwiki parse them. This one enters the result into the inventory, and selects the
// revisions that an earlier import has not brought, so that only those are converted.

package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer/dokuwiki"
	"github.com/erwik/erwik/wiki/importer/filetree"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/mediawiki"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
	"github.com/erwik/erwik/wiki/importer/pandoc"
	"github.com/erwik/erwik/wiki/importer/report"
	"github.com/erwik/erwik/wiki/manifest"
)

// engineSource is a source that another wiki engine has written. It is used by one goroutine, which closes it.
type engineSource struct {
	plainSource
	options   Options
	wiki      *oldwiki.Wiki
	program   *pandoc.Program // nil unless the markup needs it
	converter *oldwiki.Converter
	report    *wikiReport
	pages     map[string]*oldwiki.Page // by name
	// previous has, by name, the ID of the newest revision that an earlier import has brought.
	previous    map[string]string
	unconverted int // revisions that were sent as their source
}

var _ Resumable = (*engineSource)(nil)

// IsMediaWiki reports whether a file is a dump of MediaWiki.
func IsMediaWiki(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	return mediawiki.IsDump(file)
}

// IsDokuWiki reports whether a folder is the folder "data" of a DokuWiki, or holds it.
func IsDokuWiki(files fs.FS) bool {
	_, found := dokuwiki.Find(files)
	_, err := fs.Stat(files, manifest.File) // an export may have such attachments
	return found && err != nil
}

// readMediaWiki enters a dump, and the uploads in a folder. If that is empty, they are in "images" beside it.
func (e *engineSource) readMediaWiki(ctx context.Context, path, uploadFolder string) error {
	dump, size, err := filetree.WithSize(os.Open(path))
	if err != nil {
		return err
	}
	defer dump.Close()
	read := io.NewSectionReader(dump, 0, size)
	site, err := mediawiki.Read(ctx, read, e.wiki, func() {
		at, _ := read.Seek(0, io.SeekCurrent) // it cannot fail
		e.options.Progress("reading (KiB)", int(at>>10), int(size>>10))
	})
	if err != nil {
		return err
	}
	e.Inventory.Path = cmp.Or(uploadFolder, filepath.Join(filepath.Dir(path), "images"))
	uploads, err := e.Inventory.UseRoot(e.Inventory.Path)
	switch {
	case err == nil:
		err = site.AddFiles(uploads.FS())
	case uploadFolder == "" && errors.Is(err, fs.ErrNotExist):
		err = nil
	}
	if err != nil {
		return fmt.Errorf("read the uploads: %w", err)
	}
	for _, p := range e.wiki.Pages { // unlike DokuWiki's media, the uploads have no folders that rules could follow
		e.Inventory.MarkConverted(p.Name)
	}
	return e.convertCurrent(ctx)
}

// readDokuWiki enters the wiki among files, from which the inventory must also open its attachments.
func (e *engineSource) readDokuWiki(ctx context.Context, files fs.FS) error {
	dir, _ := dokuwiki.Find(files)
	progress := func(done, total int) { e.options.Progress("reading", done, total) }
	if err := dokuwiki.Read(ctx, files, dir, e.confFolder(files, dir), e.wiki, progress); err != nil {
		return err
	}
	if e.wiki.Format != "" {
		program, err := pandoc.Find(ctx)
		if err != nil {
			return err
		}
		program.Memory = e.options.PandocMemory
		e.program = program
	}
	return e.convertCurrent(ctx)
}

// confFolder returns the folder with the settings of a DokuWiki, which need not exist. It lies beside that of the
// data, even if only that was named as the source.
func (e *engineSource) confFolder(files fs.FS, dir string) fs.FS {
	if info, err := os.Stat(e.Inventory.Path); dir == "." && err == nil && info.IsDir() {
		return os.DirFS(filepath.Join(e.Inventory.Path, "..", "conf"))
	}
	conf, _ := fs.Sub(files, path.Join(path.Dir(dir), "conf")) // the path is valid
	return conf
}

// OpenMediaWiki is the [sourceReader] of a dump.
func OpenMediaWiki(ctx context.Context, inv *inventory.Inventory, in sourceInput) (pageSource, error) {
	return open(inv, in.Options, func(e *engineSource) error { return e.readMediaWiki(ctx, inv.Path, in.Files) })
}

// OpenDokuWiki is the [sourceReader] of a DokuWiki's folder.
func OpenDokuWiki(ctx context.Context, inv *inventory.Inventory, in sourceInput) (pageSource, error) {
	return open(inv, in.Options, func(e *engineSource) error { return e.readDokuWiki(ctx, in.Tree) })
}

func open(inv *inventory.Inventory, o Options, read func(*engineSource) error) (pageSource, error) {
	notes := &wikiReport{to: inv.Report, renamed: report.Group{Reason: "renamed"}}
	wiki, err := oldwiki.New(inv.Prefix, notes)
	if err != nil {
		return nil, err
	}
	e := &engineSource{
		plainSource: plainSource{Inventory: inv}, options: o, wiki: wiki, report: notes,
		pages: map[string]*oldwiki.Page{}, previous: map[string]string{},
	}
	if err := read(e); err != nil {
		return nil, errors.Join(err, e.Close())
	}
	return e, nil
}

// HasLineages reports whether the source shows which wiki it is from, whatever its path.
func (e *engineSource) HasLineages() bool {
	return slices.ContainsFunc(e.wiki.Pages, func(p *oldwiki.Page) bool { return p.Lineage != "" })
}

// Close ends pandoc, and removes the temporary files.
func (e *engineSource) Close() error {
	if e.converter != nil {
		e.converter.Close()
	}
	if e.program == nil {
		return e.wiki.Close()
	}
	return errors.Join(e.wiki.Close(), e.program.Close())
}

// convertCurrent converts the current pages, and enters them and the attachments.
func (e *engineSource) convertCurrent(ctx context.Context) error {
	if len(e.wiki.Pages)+len(e.Inventory.Report.Refused) == 0 {
		return errors.New("it has no page with a text")
	}
	for _, file := range e.wiki.Files {
		if err := e.Inventory.CheckPlace(file.Path); err != nil {
			e.Inventory.Report.Refuse(file.Path, err)
			continue
		}
		e.Inventory.Files = append(e.Inventory.Files, inventory.Item{Name: file.Name, File: file.Path})
	}
	e.Inventory.StartPage = e.wiki.StartPage
	e.converter = e.wiki.NewConverter(e.program)
	return e.converter.ConvertCurrent(ctx, func(last *oldwiki.Converted) {
		p := last.Page
		tip := &api.ImportItem{Path: p.Name, Time: last.Revision.Time}
		tip.Author, tip.Summary = e.byline(last.Revision)
		e.Inventory.History.Revisions += e.revisionsOf(p)
		if p.Lineage != "" && !e.options.NoHistory {
			tip.Last = p.ID(last.Revision)
			tip.First = tip.Last // until Continue finds an earlier import
		}
		e.pages[p.Name] = p
		e.Inventory.History.Tips = append(e.Inventory.History.Tips, tip)
		e.options.Progress("converting", len(e.Inventory.History.Tips), len(e.wiki.Pages))
	})
}

// closures returns the rules that the engine had.
func (e *engineSource) closures() closures {
	closed := closures{}
	for _, name := range e.wiki.Closed {
		c := closure{folder: strings.TrimPrefix(name, "/"), readers: api.ReadBySome, isTop: name == e.wiki.Top()}
		if c.isTop && e.wiki.AdmitsUsers {
			c.readers = api.ReadByUsers
		}
		closed[c.folder] = c
	}
	return closed
}

// leaveOut takes the pages and attachments for which isOut holds out of the inventory, and returns their names.
func (e *engineSource) leaveOut(isOut func(name string) bool) (names []string) {
	note := func(name string) bool {
		out := isOut(name)
		if out {
			names = append(names, name)
		}
		return out
	}
	history := &e.Inventory.History
	history.Tips = slices.DeleteFunc(history.Tips, func(tip *api.ImportItem) bool { return note(tip.Path) })
	for _, name := range names {
		history.Revisions -= e.revisionsOf(e.pages[name])
	}
	e.Inventory.Files = slices.DeleteFunc(e.Inventory.Files, func(s inventory.Item) bool { return note(s.Name) })
	return names
}

// revisionsOf returns how many revisions of p the import takes.
func (e *engineSource) revisionsOf(p *oldwiki.Page) int {
	if p.Lineage == "" || e.options.NoHistory {
		return 1
	}
	return p.Count
}

// byline returns the author and the summary of a revision, or those of the options where it has none.
func (e *engineSource) byline(r oldwiki.Revision) (author, summary string) {
	return cmp.Or(r.Author, e.options.Author), cmp.Or(r.Summary, e.options.Summary)
}

// Text returns the current Markdown of a page. The tips in the inventory lack it, since it waits on the disk.
func (e *engineSource) Text(name string) (string, error) { return e.wiki.Current(e.pages[name]) }

// RefuseMediaWiki returns a *report.Refusal if a file is a dump of MediaWiki.
func RefuseMediaWiki(name string, file io.Reader) error {
	bare := strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(name), ".gz"), ".bz2")
	if path.Ext(bare) == ".xml" && mediawiki.IsDump(file) {
		return report.NewRefusal(name, errors.New("this is a dump of MediaWiki; import that file by itself"))
	}
	return nil
}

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

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/dokuwiki"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/mediawiki"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/oldwiki"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/pandoc"
	"github.com/erwik/erwik/internal/api"
)

// engine is a source that another wiki engine has written.
type engine struct {
	wiki      *oldwiki.Wiki
	program   *pandoc.Program
	converter *oldwiki.Converter
	report    *engineReport
	pages     map[string]*oldwiki.Page // by name
	// previous has, by name, the ID of the newest revision that an earlier import has brought.
	previous map[string]string
}

// isMediaWiki reports whether a file is a dump of MediaWiki.
func isMediaWiki(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	return mediawiki.IsDump(file)
}

// isDokuWiki reports whether a folder is the folder "data" of a DokuWiki, or holds it.
func isDokuWiki(files fs.FS) bool {
	_, found := dokuwiki.Find(files)
	return found
}

// openMediaWiki reads a dump, and the uploads in the folder that the options name, or in "images" beside it.
func (im *Import) openMediaWiki(ctx context.Context, path string) error {
	if err := im.startEngine(ctx); err != nil {
		return err
	}
	dump, size, err := withSize(os.Open(path))
	if err != nil {
		return err
	}
	defer dump.Close()
	read := io.NewSectionReader(dump, 0, size)
	site, err := mediawiki.Read(ctx, read, im.engine.wiki, func() {
		at, _ := read.Seek(0, io.SeekCurrent) // it cannot fail
		im.options.Progress("reading (KiB)", int(at>>10), int(size>>10))
	})
	if err != nil {
		return err
	}
	im.folder.path = cmp.Or(im.options.Files, filepath.Join(filepath.Dir(path), "images"))
	uploads, err := im.openRoot(im.folder.path)
	switch {
	case err == nil:
		err = site.AddFiles(uploads.FS())
	case im.options.Files == "" && errors.Is(err, fs.ErrNotExist):
		err = nil
	}
	if err != nil {
		return fmt.Errorf("read the uploads: %w", err)
	}
	return im.convertEngine(ctx)
}

// openDokuWiki reads the wiki among files, from which the import also opens its attachments.
func (im *Import) openDokuWiki(ctx context.Context, files fs.FS) error {
	if err := im.startEngine(ctx); err != nil {
		return err
	}
	dir, _ := dokuwiki.Find(files)
	progress := func(done, total int) { im.options.Progress("reading", done, total) }
	if err := dokuwiki.Read(ctx, files, dir, im.engine.wiki, progress); err != nil {
		return err
	}
	return im.convertEngine(ctx)
}

func (im *Import) startEngine(ctx context.Context) error {
	program, err := pandoc.Find(ctx)
	if err != nil {
		return err
	}
	report := &engineReport{folder: im.folder, renamed: Group{Reason: "renamed"}}
	wiki, err := oldwiki.New(im.folder.prefix, report)
	if err != nil {
		return errors.Join(err, program.Close())
	}
	im.engine = &engine{wiki: wiki, program: program, report: report, pages: map[string]*oldwiki.Page{}}
	return nil
}

// hasLineages reports whether the source shows which wiki it is from, whatever its path. It may be called on nil.
func (e *engine) hasLineages() bool {
	return e != nil && slices.ContainsFunc(e.wiki.Pages, func(p *oldwiki.Page) bool { return p.Lineage != "" })
}

// close may be called on nil.
func (e *engine) close() error {
	if e == nil {
		return nil
	}
	if e.converter != nil {
		e.converter.Close()
	}
	return errors.Join(e.wiki.Close(), e.program.Close())
}

// convertEngine converts the current pages, and enters them and the attachments.
func (im *Import) convertEngine(ctx context.Context) error {
	e, f := im.engine, im.folder
	if len(e.wiki.Pages)+len(f.refused) == 0 {
		return errors.New("it has no page with a text")
	}
	for _, file := range e.wiki.Files {
		if err := f.checkPlace(file.Path); err != nil {
			f.refused = append(f.refused, &refusal{file.Path, err})
			continue
		}
		f.files = append(f.files, source{name: file.Name, file: file.Path})
	}
	e.converter = e.wiki.NewConverter(e.program)
	return e.converter.ConvertCurrent(ctx, func(last *oldwiki.Converted) {
		p := last.Page
		tip := &api.ImportItem{Path: p.Name, Time: last.Revision.Time}
		tip.Author, tip.Summary = im.byline(last.Revision)
		im.history.revisions++
		if p.Lineage != "" && !im.options.NoHistory {
			tip.Last = p.ID(last.Revision)
			tip.First = tip.Last // until continueHistories finds an earlier import
			im.history.revisions += p.Count - 1
		}
		e.pages[p.Name] = p
		im.history.tips = append(im.history.tips, tip)
		im.options.Progress("converting", len(im.history.tips), len(e.wiki.Pages))
	})
}

// byline returns the author and the summary of a revision, or those of the options where it has none.
func (im *Import) byline(r oldwiki.Revision) (author, summary string) {
	return cmp.Or(r.Author, im.options.Author), cmp.Or(r.Summary, im.options.Summary)
}

// withText completes the item of a page, whose text waits on disk. It may be called on nil.
func (e *engine) withText(item api.ImportItem) (_ api.ImportItem, err error) {
	if e != nil {
		item.Text, err = e.wiki.Current(e.pages[item.Path])
	}
	return item, err
}

// refuseMediaWiki returns a *refusal if a file is a dump of MediaWiki.
func refuseMediaWiki(name string, file io.Reader) error {
	bare := strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(name), ".gz"), ".bz2")
	if path.Ext(bare) == ".xml" && mediawiki.IsDump(file) {
		return &refusal{name, errors.New("this is a dump of MediaWiki; import that file by itself")}
	}
	return nil
}

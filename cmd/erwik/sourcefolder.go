package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
)

// sourceFolder is the source of an import.
type sourceFolder struct {
	open      func(file string) (io.ReadSeekCloser, int64, error) // with the size
	pages     []source                                            // sorted by name
	files     []source                                            // attachments
	refused   []*refusal                                          // neither pages nor attachments
	renamed   leftOut
	remapped  remapped
	hidden    leftOut
	temporary leftOut // copies that editors and systems make
	links     leftOut // links and special files
	web       website
}

func newSourceFolder(open func(file string) (io.ReadSeekCloser, int64, error)) *sourceFolder {
	return &sourceFolder{
		open: open, remapped: remapped{}, renamed: leftOut{Reason: "renamed"}, hidden: leftOut{Reason: "hidden"},
		temporary: leftOut{Reason: "temporary file"}, links: leftOut{Reason: "link or special file"},
		web: website{layout: leftOut{Reason: "layout of web pages"}},
	}
}

// add enters a file by its path. A Markdown file becomes a page, and so does HTML if the
// source is a folder. Any other file becomes an attachment.
func (f *sourceFolder) add(path string) {
	name, written := path, path
	var err error
	list := &f.files
	switch {
	case folder.IsTemporary(path):
		f.temporary.add(path)
		return
	case page.IsPageFile(path):
		var n page.Name
		n, err = page.NameOfFile(path)
		name, written, list = string(n), strings.TrimSuffix(path, filepath.Ext(path)), &f.pages
	case strings.HasPrefix(path, ".") || strings.Contains(path, "/."):
		f.hidden.add(path)
		return
	case f.web.names != nil && isHTML(path):
		f.web.files = append(f.web.files, path)
		return
	default:
		var n page.FileName
		n, err = page.FileNameOfDisk(path)
		name = string(n)
	}
	if err != nil {
		f.refused = append(f.refused, &refusal{path, err})
		return
	}
	if same, err := page.ParseName(written); err != nil || string(same) != name {
		f.renamed.add(path + " to " + name)
		f.remapped.add(name)
	}
	*list = append(*list, source{name, path})
}

// source is a file and its name in the wiki.
type source struct{ name, file string }

// withoutClashes sorts the sources by name. If several files have the same name, it
// keeps the first and refuses the others.
func (f *sourceFolder) withoutClashes(all []source) []source {
	slices.SortFunc(all, func(a, b source) int {
		return cmp.Or(strings.Compare(a.name, b.name), strings.Compare(a.file, b.file))
	})
	var kept []source
	for _, s := range all {
		if n := len(kept); n > 0 && kept[n-1].name == s.name {
			f.refused = append(f.refused, &refusal{s.file, fmt.Errorf("skipped, because %q has the same name %q in the wiki; rename one of them", kept[n-1].file, s.name)})
			continue
		}
		kept = append(kept, s)
	}
	return kept
}

// leftOut counts skipped files.
type leftOut struct {
	Reason   string   `json:"reason"`
	Files    int      `json:"files"`
	Examples []string `json:"examples"`
}

// maxExamples bounds the names of skipped files that are shown.
const maxExamples = 3

func (l *leftOut) add(file string) {
	l.Files++
	if len(l.Examples) < maxExamples {
		l.Examples = append(l.Examples, file)
	}
}

// refusal is the error for a file that the wiki cannot store.
type refusal struct {
	file string
	why  error
}

// Error returns the name of the file and the reason.
func (r *refusal) Error() string { return fmt.Sprintf("%s: %v", r.file, r.why) }

func isRefusal(err error) bool {
	var r *refusal
	return errors.As(err, &r)
}

// openFolder lists the files to import. The caller closes the root.
func openFolder(path string) (f *sourceFolder, root *os.Root, err error) {
	if root, err = os.OpenRoot(path); err != nil {
		return nil, nil, fmt.Errorf("import: %w. SOURCE is a folder with Markdown files", err)
	}
	f = newSourceFolder(func(file string) (io.ReadSeekCloser, int64, error) {
		opened, err := root.Open(file)
		if err != nil {
			return nil, 0, err
		}
		info, err := opened.Stat()
		if err != nil {
			return nil, 0, errors.Join(err, opened.Close())
		}
		return opened, info.Size(), nil
	})
	f.web.names = make(map[string]string)
	err = fs.WalkDir(root.FS(), ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case !utf8.ValidString(path):
			f.refused = append(f.refused, &refusal{strconv.Quote(path), errors.New("skipped, because its name is not valid UTF-8; rename it")})
			if d.IsDir() {
				return fs.SkipDir
			}
			return nil
		case err != nil:
			return err
		case d.Name() == ".git": // a folder, or a file in a work tree
			if d.IsDir() {
				return fs.SkipDir
			}
			return nil
		case d.IsDir():
			return nil
		case !d.Type().IsRegular():
			f.links.add(path)
		default:
			f.add(path)
		}
		return nil
	})
	if err == nil {
		err = f.addWebsite()
	}
	if err == nil && len(f.pages)+len(f.files)+len(f.refused) == 0 {
		err = fmt.Errorf("import %s: the folder is empty", path)
	}
	if err == nil {
		err = f.check()
	}
	if err != nil {
		return nil, nil, errors.Join(err, root.Close())
	}
	return f, root, nil
}

// check refuses the files that the wiki cannot store.
func (f *sourceFolder) check() error {
	var failed error
	unfit := func(err error) bool {
		var r *refusal
		if errors.As(err, &r) {
			f.refused = append(f.refused, r)
		} else {
			failed = errors.Join(failed, err)
		}
		return err != nil
	}
	f.pages, f.files = f.withoutClashes(f.pages), f.withoutClashes(f.files)
	f.pages = slices.DeleteFunc(f.pages, func(s source) bool {
		_, err := f.readPage(s)
		return unfit(err)
	})
	f.files = slices.DeleteFunc(f.files, func(s source) bool {
		file, _, err := f.openFile(s)
		if err == nil {
			err = errors.Join(refuseMediaWiki(s.file, file), file.Close())
		}
		return unfit(err)
	})
	return failed
}

// skipped returns the files that are left out, by reason.
func (f *sourceFolder) skipped() []leftOut {
	return slices.DeleteFunc([]leftOut{f.hidden, f.temporary, f.links, f.web.layout}, func(l leftOut) bool { return l.Files == 0 })
}

// exceptions describes the renamed and the skipped files, with one line for each reason.
func (f *sourceFolder) exceptions() string {
	var b strings.Builder
	if f.renamed.Files > 0 {
		fmt.Fprintf(&b, "renamed: %s\n", f.renamed.describe())
	}
	for _, l := range f.skipped() {
		fmt.Fprintf(&b, "skipped, %s: %s\n", l.Reason, l.describe())
	}
	return b.String()
}

func (l leftOut) describe() string {
	names := make([]string, len(l.Examples), len(l.Examples)+1)
	for i, name := range l.Examples {
		names[i] = strconv.Quote(name)
	}
	if l.Files > len(names) {
		names = append(names, "…")
	}
	return fmt.Sprintf("%s (%s)", several(l.Files, "file"), strings.Join(names, ", "))
}

// warn prints why files are refused.
func (f *sourceFolder) warn(w io.Writer) {
	for _, r := range f.refused {
		fmt.Fprintf(w, "erwik: %v\n", r)
	}
}

// readPage reads the text of a page. The error is a *refusal if the wiki cannot store
// it.
func (f *sourceFolder) readPage(p source) ([]byte, error) {
	if isHTML(p.file) {
		return f.convertHTML(p)
	}
	file, size, err := f.open(p.file)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", p.file, err)
	}
	defer file.Close()
	if size > page.MaxText {
		return nil, &refusal{p.file, fmt.Errorf("%d bytes, at most %d in a page; split it", size, page.MaxText)}
	}
	text, err := io.ReadAll(io.LimitReader(file, page.MaxText+1))
	text = page.PlainText(text)
	switch {
	case err != nil:
		return nil, fmt.Errorf("read %s: %w", p.file, err)
	case !utf8.Valid(text):
		return nil, &refusal{p.file, fmt.Errorf("%w; save it as UTF-8", errNotUTF8)}
	case bytes.IndexByte(text, 0) >= 0:
		return nil, &refusal{p.file, errors.New("the text contains a NUL byte; remove it, or give the file another ending")}
	}
	return text, nil
}

// openFile opens an attachment. The error is a *refusal if the wiki cannot store it.
func (f *sourceFolder) openFile(s source) (file io.ReadSeekCloser, size int64, err error) {
	if file, size, err = f.open(s.file); err != nil {
		return nil, 0, fmt.Errorf("read %s: %w", s.file, err)
	}
	if size > storage.MaxFile {
		err = &refusal{s.file, fmt.Errorf("%d bytes, at most %d in a file; make it smaller", size, storage.MaxFile)}
		return nil, 0, errors.Join(err, file.Close())
	}
	return file, size, nil
}

// tryFolder prints what an import would do, and changes nothing.
func (a *app) tryFolder(f *sourceFolder) error {
	f.warn(a.stderr)
	failed := len(f.refused)
	var err error
	if a.json {
		err = a.printJSON(map[string]any{"pages": len(f.pages), "files": len(f.files), "failed": failed, "renamed": f.renamed.Files, "left_out": f.skipped()})
	} else {
		_, err = fmt.Fprintf(a.stdout, "%s, %s, %d would fail\n%snothing was written (--dry-run)\n",
			several(len(f.pages), "page"), several(len(f.files), "other file"), failed, f.exceptions())
	}
	if err == nil && failed > 0 {
		return silentError{fmt.Errorf("%d would fail", failed)}
	}
	return err
}

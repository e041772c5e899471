package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/dokuwiki"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// sourceFolder is the source of an import.
type sourceFolder struct {
	path     string
	prefix   string                                     // of all names in the wiki: "" or "Team/"
	openRaw  func(file string) (openFile, int64, error) // with the size
	renderer *markdown.Renderer
	secrets  secret.Digests
	tree     *tree // nil unless the source is a folder, an archive or a single file

	pages        []source          // sorted by name
	files        []source          // attachments
	targets      map[string]bool   // the names of both, in lower case
	byFile       map[string]string // the names of both, by their files in NFC
	moved        map[string]bool   // files in NFC whose links must be rewritten, as their names are not their paths
	endings      map[string]bool   // the names of attachments from each folder on, in lower case
	naming       naming
	reserve      reserve
	notion       notionExport
	web          website
	embedded     map[string][]byte // attachments that lie within pages
	embeddedSize int

	refused   []*refusal                // neither pages nor attachments
	dropped   map[string]map[string]int // by reason and file
	missing   map[string]int            // links to pictures that the source lacks, by file
	warnings  []string
	renamed   []source // under other names than their paths
	temporary Group    // copies that editors and systems make
	links     Group    // links and special files

	dokuWikis dokuwiki.Installations // among other files
	installed Group                  // their files
}

func newSourceFolder(path string, into page.Name) *sourceFolder {
	f := &sourceFolder{
		path: path, renderer: markdown.New(), targets: map[string]bool{}, embedded: map[string][]byte{}, dropped: map[string]map[string]int{},
		byFile: map[string]string{}, moved: map[string]bool{}, endings: map[string]bool{}, missing: map[string]int{},
		naming: naming{choices: map[string][]choice{}, kept: map[string]string{}}, reserve: newReserve(),
		temporary: Group{Reason: "temporary file"}, links: Group{Reason: "link or special file"},
		installed: Group{Reason: "part of a DokuWiki"},
	}
	if into != "" {
		f.prefix = string(into) + "/"
	}
	return f
}

// add enters a file by its path. A Markdown file becomes a page, and so do HTML and MDX if the
// source is a folder. Any other file becomes an attachment.
func (f *sourceFolder) add(path string) {
	name, written := path, path
	err := f.checkPlace(path)
	list := &f.files
	switch {
	case err != nil:
	case folder.IsTemporary(path):
		f.temporary.add(path)
		return
	case f.dokuWikis.Holds(path):
		f.installed.add(path)
		return
	case folder.PlaceholderOf(path) != "":
		err = errors.New("skipped, because it is a cloud placeholder; download the file first")
	case f.web.exported && attached.MatchString(path) && (isHTML(path) || page.IsPageFile(path)):
		if page.IsPageFile(path) { // no attachment may be named like a page's file
			name += ".txt"
		}
	case page.IsPageFile(path):
		var n page.Name
		n, err = page.NameOfFile(path)
		name, written, list = string(n), strings.TrimSuffix(path, filepath.Ext(path)), &f.pages
	case strings.HasPrefix(path, ".") || strings.Contains(path, "/."):
		f.reserve.addHidden(path)
		return
	case f.isMDXPage(path):
		var n page.Name
		written = strings.TrimSuffix(path, filepath.Ext(path))
		n, err = page.NameOfFile(written + ".md")
		name, list = string(n), &f.pages
		f.moved[norm.NFC.String(path)] = true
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
	s := source{name: f.place(name), file: path}
	f.note(s, list == &f.files)
	if same, err := page.ParseName(f.prefix + written); err != nil || string(same) != s.name {
		f.renamed = append(f.renamed, s)
	}
	*list = append(*list, s)
}

// isMDXPage reports whether a file is MDX, and no Markdown file beside it takes its name.
func (f *sourceFolder) isMDXPage(file string) bool {
	if !isMDX(file) || f.tree == nil {
		return false
	}
	return f.tree.only != "" || !f.tree.hasFile(strings.TrimSuffix(file, filepath.Ext(file))+".md")
}

// source is a file and its name in the wiki.
type source struct {
	name, file string
	sum        string // SHA-256 of an attachment; empty for a page
}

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

// useTree makes the import read its files from a tree.
func (f *sourceFolder) useTree(t *tree) {
	f.tree, f.openRaw = t, t.open
	f.refused = append(f.refused, t.refused...)
	f.warnings = append(f.warnings, t.warnings...)
	if t.dir != "" {
		f.path = t.dir
	}
}

// list returns the regular files of the tree, outside of .git.
func (f *sourceFolder) list() (files []string, err error) {
	if f.tree.only != "" {
		return []string{f.tree.only}, nil
	}
	err = fs.WalkDir(f.tree.FS, ".", func(path string, d fs.DirEntry, err error) error {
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
			files = append(files, path)
		}
		return nil
	})
	return files, err
}

// openRoot makes the import read its files from a directory.
func (im *Import) openRoot(dir string) (*os.Root, error) {
	root, err := os.OpenRoot(dir)
	if err == nil {
		im.closer = root
		im.folder.openRaw = func(file string) (openFile, int64, error) { return withSize(root.Open(file)) }
	}
	return root, err
}

// check refuses the files that the wiki cannot store.
func (f *sourceFolder) check(ctx context.Context) error {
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
	f.pages = f.withoutClashes(f.pages)
	f.pages = slices.DeleteFunc(f.pages, func(s source) bool {
		_, err := f.readPage(ctx, s)
		return unfit(err)
	})
	f.reserve.closed = true
	files := f.withoutClashes(f.files) // reading the pages has added the files that they embed or borrow
	f.files = nil
	for _, s := range files {
		var err error
		if s.sum, err = f.hashFile(s.file); !unfit(err) {
			f.files = append(f.files, s)
		}
	}
	return failed
}

package importer

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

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

	pages        []source        // sorted by name
	files        []source        // attachments
	targets      map[string]bool // the names of both, in lower case
	web          website
	embedded     map[string][]byte // attachments that lie within pages
	embeddedSize int

	refused   []*refusal                // neither pages nor attachments
	dropped   map[string]map[string]int // by reason and file
	renamed   Group
	hidden    Group
	temporary Group // copies that editors and systems make
	links     Group // links and special files
}

func newSourceFolder(path string, into page.Name) *sourceFolder {
	f := &sourceFolder{
		path: path, renderer: markdown.New(), targets: map[string]bool{}, embedded: map[string][]byte{}, dropped: map[string]map[string]int{},
		renamed: Group{Reason: "renamed"}, hidden: Group{Reason: "hidden"},
		temporary: Group{Reason: "temporary file"}, links: Group{Reason: "link or special file"},
	}
	if into != "" {
		f.prefix = string(into) + "/"
	}
	return f
}

// add enters a file by its path. A Markdown file becomes a page, and so does HTML if the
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
	name = f.place(name)
	f.noteTarget(name)
	if same, err := page.ParseName(f.prefix + written); err != nil || string(same) != name {
		f.renamed.add(path + " to " + name)
	}
	*list = append(*list, source{name: name, file: path})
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

// openFolder lists the files to import.
func (im *Import) openFolder(path string) error {
	root, err := im.openRoot(path)
	if err != nil {
		return fmt.Errorf("%w. SOURCE is a folder with Markdown files", err)
	}
	f := im.folder
	f.web = newWebsite()
	var files []string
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
			files = append(files, path)
			f.web.exported = f.web.exported || fileID.MatchString(path)
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, file := range files {
		f.add(file)
	}
	if err = f.addWebsite(); err == nil && len(f.pages)+len(f.files)+len(f.refused) == 0 {
		err = errors.New("the folder is empty")
	}
	return err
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
	f.pages = f.withoutClashes(f.pages)
	f.pages = slices.DeleteFunc(f.pages, func(s source) bool {
		_, err := f.readPage(s)
		return unfit(err)
	})
	files := f.withoutClashes(f.files) // reading the pages has added their embedded images
	f.files = nil
	for _, s := range files {
		var err error
		if s.sum, err = f.hashFile(s.file); !unfit(err) {
			f.files = append(f.files, s)
		}
	}
	return failed
}

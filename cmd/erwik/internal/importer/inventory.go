package importer

import (
	"os"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/dokuwiki"
	"github.com/erwik/erwik/internal/secret"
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

// source is a file and its name in the wiki.
type source struct {
	name, file string
	sum        string // SHA-256 of an attachment; empty for a page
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

// openRoot makes the import read its files from a directory.
func (im *Import) openRoot(dir string) (*os.Root, error) {
	root, err := os.OpenRoot(dir)
	if err == nil {
		im.closer = root
		im.folder.openRaw = func(file string) (openFile, int64, error) { return withSize(root.Open(file)) }
	}
	return root, err
}

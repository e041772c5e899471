// Package inventory lists the pages and attachments of an import under their names in the wiki, and reads them.
//
// It knows no particular source. A source says how its files are opened, and adds them. The inventory keeps secrets
// and unfit files out, makes links lead to the new names, and adds the files that only links reveal.
package inventory

import (
	"errors"
	"io"
	"os"
	"slices"

	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/importer/filetree"
	"github.com/erwik/erwik/wiki/importer/report"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// Config describes the source of an inventory.
type Config struct {
	Path    string
	Into    page.Name      // the folder that receives everything
	Secrets secret.Digests // of the node's files that must stay out
	Alone   bool           // no static folder above the source is read
	KeepGPS bool           // photos and videos keep their position
	// CheckFile may refuse an attachment by its content, of which it reads as much as it needs. It may be nil.
	CheckFile func(file string, content io.Reader) error
}

// Opener returns the content of a file of the source, and its size.
type Opener func(file string) (filetree.File, int64, error)

// Inventory lists what an import will send. It is used by one goroutine, which closes it.
type Inventory struct {
	Path   string // on the disk; the checks for secrets and the search for Git LFS objects begin there
	Prefix string // of all names in the wiki: "" or "Team/"
	Pages  []Item // that are read from files; sorted by name after Check
	Files  []Item // attachments
	// Withheld are the originals that stay out, although their pages are imported.
	Withheld []Item
	History  History // the pages that are not read from files
	Report   *report.Report
	// StartPage is the name in the wiki of the page with which the source begins, if it has one.
	StartPage string
	// IsSite says that the source has the settings of a site generator, which passes HTML on to the browser.
	IsSite bool

	secrets    secret.Digests
	keepGPS    bool
	checkFile  func(file string, content io.Reader) error
	exclusions []*exclusion
	renderer   *markdown.Renderer
	meter      *report.LossMeter

	tree    *filetree.Tree // nil unless the source is a folder, an archive or a single file
	openRaw Opener
	closer  io.Closer // of what openRaw reads; may be nil

	targets   map[string]bool   // the names of pages and attachments, in lower case
	byFile    map[string]string // the same names, by their files in NFC
	linkNames map[string]string // see LinkName
	moved     map[string]bool   // files in NFC whose links must be rewritten, as their names are not their paths
	endings   map[string]bool   // the names of attachments from each folder on, in lower case
	renamed   []Item            // under other names than their paths

	converted map[string]bool      // see MarkConverted
	owners    map[string]Ownership // by file
	pinned    map[string]bool      // see Pin
	asItIs    map[string]bool      // see KeepAsItIs

	optional     optionalFiles
	embedded     map[string][]byte // attachments that lie within pages
	embeddedSize int

	temporary report.Group // copies that editors and systems make
	links     report.Group // links and special files
	forServer report.Group
}

// Item is a file and its name in the wiki.
type Item struct {
	Name, File string
	Sum        string // SHA-256 of an attachment; empty for a page
	Size       int64  // of an attachment
	Base       string // the commit from which an export has written the file, as in [api.ImportOptions.Base], or ""
}

// New returns an empty inventory. Before files are added, UseTree, UseRoot or UseOpener must say how to read them.
func New(cfg Config) *Inventory {
	inv := &Inventory{
		Path: cfg.Path, Report: report.New(), secrets: cfg.Secrets, checkFile: cfg.CheckFile, renderer: markdown.New(), meter: report.NewLossMeter(),
		targets: map[string]bool{}, byFile: map[string]string{}, linkNames: map[string]string{},
		moved: map[string]bool{}, endings: map[string]bool{}, optional: newOptionalFiles(), embedded: map[string][]byte{},
		converted: map[string]bool{}, owners: map[string]Ownership{}, pinned: map[string]bool{}, asItIs: map[string]bool{}, keepGPS: cfg.KeepGPS,
		temporary: report.Group{Reason: "temporary file"}, links: report.Group{Reason: "link or special file"},
		forServer: report.Group{Reason: "file for a web server"},
	}
	inv.optional.looked = cfg.Alone
	if cfg.Into != "" {
		inv.Prefix = string(cfg.Into) + "/"
	}
	return inv
}

// UseTree makes the inventory read its files from a tree, which it closes in the end.
func (inv *Inventory) UseTree(t *filetree.Tree) {
	inv.UseOpener(t.Content, t)
	inv.tree = t
	inv.Report.Refused = append(inv.Report.Refused, t.Refused...)
	inv.Report.Warnings = append(inv.Report.Warnings, t.Warnings...)
	if t.Dir != "" {
		inv.Path = t.Dir
	}
}

// UseRoot makes the inventory read its files from a directory, which it closes in the end.
func (inv *Inventory) UseRoot(dir string) (*os.Root, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	inv.UseOpener(func(file string) (filetree.File, int64, error) { return filetree.WithSize(root.Open(file)) }, root)
	return root, nil
}

// UseOpener makes the inventory read its files through open. It calls closer in the end.
func (inv *Inventory) UseOpener(open Opener, closer io.Closer) {
	inv.openRaw = open
	inv.closer = closer
}

// Close releases the files of the source.
func (inv *Inventory) Close() error {
	err := inv.optional.Close()
	if inv.closer != nil {
		err = errors.Join(err, inv.closer.Close())
	}
	return err
}

// Items returns the pages that are read from files, and then the attachments.
func (inv *Inventory) Items() []Item { return slices.Concat(inv.Pages, inv.Files) }

// Empty reports whether the source has shown no file to import, to refuse or to exclude.
func (inv *Inventory) Empty() bool {
	hidesPages := slices.ContainsFunc(inv.optional.hidden, page.IsPageFile)
	return !hidesPages && len(inv.Pages)+len(inv.Files)+len(inv.Report.Refused) == 0 && !inv.HasExcluded()
}

// Skipped counts the files that are left out on purpose. Some groups may be empty.
func (inv *Inventory) Skipped() []report.Group {
	groups := []report.Group{inv.hiddenGroup(), inv.temporary, inv.links, inv.forServer}
	for _, e := range inv.exclusions {
		groups = append(groups, e.files)
	}
	return groups
}

// Outside counts the files from beside the source that pages use.
func (inv *Inventory) Outside() report.Group { return inv.optional.taken }

// Package importer brings folders, zip archives, single pages, git repositories and exports of other wikis
// into a node.
//
// [Open] reads a source, [Import.Predict] asks the node what it would do, and [Import.Run] does it.
// The node decides about merges and conflicts, so a prediction follows the same rules as the import.
// What cannot be imported is counted in the [Summary] or in the [Result].
package importer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/docx"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/engine"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/federated"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/filetree"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/folder"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/inventory"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/mdx"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/mediawiki"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/naming"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/repository"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/website"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/gitsource"
	"github.com/erwik/erwik/wiki/page"
)

// Node is the node that receives an import.
type Node interface {
	// Submit imports pages, or predicts the outcomes for pages and files.
	Submit(ctx context.Context, request api.ImportRequest) (api.ImportResponse, error)
	// Upload imports one file. Several calls run at once.
	Upload(ctx context.Context, options api.ImportOptions, item api.ImportItem, content io.Reader, size int64) (api.ImportResponse, error)
	// Arrange sets the order of folders.
	Arrange(ctx context.Context, request api.ArrangeRequest) (api.ArrangeResponse, error)
	// Stream sends revisions to POST import, and returns the response body while it does.
	Stream(ctx context.Context, revisions io.Reader) (io.ReadCloser, error)
	// Names lists the pages and files whose names begin with prefix.
	Names(ctx context.Context, prefix string) ([]string, error)
	// LastSource returns the source of the newest revision of a page whose source begins with prefix, or "".
	LastSource(ctx context.Context, name, prefix string) (string, error)
}

// Options configure an import. Only Progress is required.
type Options struct {
	Into            page.Name // the folder that receives everything
	Overwrite       bool
	Base            []string // commits from which the source is derived
	Branch          string
	ZipEncoding     string         // of the names in an archive that are not UTF-8; guessed if empty
	Files           string         // the folder with the uploads of a MediaWiki
	NoHistory       bool           // of another engine, only the current texts count
	Author, Summary string         // where the source names none
	AuthorWins      bool           // Author also replaces the authors in the manifest of an export
	Secrets         secret.Digests // of the node's files that must stay out
	Progress        func(stage string, done, total int)
	// Uploaded says that the source is one file from another machine. Its name identifies it, and nothing around it is read.
	Uploaded bool
	// PandocMemory, unless it is 0, replaces the usual bound of pandoc's heap, in bytes.
	PandocMemory int64
}

// Kind is a kind of source.
type Kind int

// The kinds of sources. All but Folder need the operator key.
const (
	Folder Kind = iota // also a zip archive, or a single page
	Git
	Federated
	MediaWiki
	DokuWiki
)

const sourceHint = "SOURCE is a folder, a zip archive, a Markdown, HTML or Word file, a dump of MediaWiki, " +
	"a git repository or a git bundle"

// Detect returns the kind of the source at a path.
func Detect(path string) (Kind, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return 0, fmt.Errorf("import: %w. %s", err, sourceHint)
	case info.IsDir() && engine.IsDokuWiki(os.DirFS(path)): // also in a repository, whose other files are not for readers
		return DokuWiki, nil
	case !info.IsDir() && engine.IsMediaWiki(path):
		return MediaWiki, nil
	case info.IsDir() && gitsource.IsRepository(path):
		return Git, nil
	case info.IsDir(), IsArchiveOrDocument(path):
		return Folder, nil
	case strings.EqualFold(filepath.Ext(path), ".json"):
		return Federated, nil
	}
	f, err := os.Open(path)
	if err != nil {
		return 0, fmt.Errorf("import: %w", err)
	}
	defer f.Close()
	start := make([]byte, 32)
	if n, _ := f.ReadAt(start, 0); !gitsource.IsBundle(start[:n]) {
		return 0, fmt.Errorf("import: %s %w", path, whyUnknown(f, string(start[:n])))
	}
	return Git, nil
}

// IsArchiveOrDocument reports whether a file is of the kind [Folder] by its name.
func IsArchiveOrDocument(path string) bool {
	return filetree.IsArchive(path) || page.IsPageFile(filepath.Base(path)) || mdx.IsFile(path) || website.IsHTML(path) || docx.IsFile(path)
}

// otherPackers are the programs whose files cannot be read, by the first bytes of these.
var otherPackers = map[string]string{
	"\xfd7zXZ\x00": "xz", "\x5d\x00\x00": "lzma", "7z\xbc\xaf\x27\x1c": "7-Zip", "\x28\xb5\x2f\xfd": "zstd", "Rar!\x1a": "RAR",
}

// whyUnknown completes a sentence about a file that is no source.
func whyUnknown(file *os.File, start string) error {
	for magic, packer := range otherPackers {
		if strings.HasPrefix(start, magic) {
			return fmt.Errorf("is packed with %s, which erwik cannot read; unpack it first", packer)
		}
	}
	if _, err := mediawiki.Beginning(file); err != nil {
		return fmt.Errorf("is damaged or incomplete (%w); download or pack it again", err)
	}
	if strings.Contains(strings.ToLower(filepath.Base(file.Name())), ".xml") {
		return errors.New("is no dump of MediaWiki, since it does not begin with <mediawiki>. " + sourceHint)
	}
	return errors.New("is not a git bundle. " + sourceHint)
}

// Import is an open source. It is used by one goroutine.
type Import struct {
	options   Options
	request   api.ImportOptions
	inventory *inventory.Inventory
	names     *naming.Table
	readPage  inventory.PageReader
	entries   []*entry // set by Predict

	// At most one of these is set, by the kind of the source.
	folder *folder.Source
	git    *gitsource.Report
	engine *engine.Source
}

// Open reads a source. The caller closes the import.
func Open(ctx context.Context, path string, kind Kind, o Options) (*Import, error) {
	location, err := filepath.Abs(path)
	if err == nil {
		location, err = filepath.EvalSymlinks(location)
	}
	if err != nil {
		return nil, fmt.Errorf("import: %w", err)
	}
	if o.Uploaded {
		location = "upload:" + filepath.Base(path)
	}
	source := inventory.Config{Path: path, Into: o.Into, Secrets: o.Secrets, CheckFile: engine.RefuseMediaWiki, Alone: o.Uploaded}
	im := &Import{
		options:   o,
		request:   api.ImportOptions{Source: location, Base: o.Base, Overwrite: o.Overwrite},
		inventory: inventory.New(source),
		names:     naming.NewTable(),
	}
	im.readPage = im.inventory.ReadPage
	switch kind {
	case Folder, DokuWiki:
		err = im.openTree(ctx, path)
	case MediaWiki:
		err = im.openMediaWiki(ctx, path)
	case Git:
		im.git, err = repository.Read(ctx, im.inventory, o.Branch, o.Progress)
	case Federated:
		err = federated.Read(ctx, im.inventory)
	}
	if err == nil {
		err = im.inventory.Check(ctx, im.readPage)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("import %s: %w", path, err), im.Close())
	}
	return im, nil
}

// openTree reads a folder, an archive or a single file. Only now is it known whether an archive is a DokuWiki.
func (im *Import) openTree(ctx context.Context, path string) error {
	t, err := filetree.Open(path, im.options.ZipEncoding)
	if err != nil {
		return err
	}
	im.inventory.UseTree(t)
	if t.Only == "" && engine.IsDokuWiki(t.FS) {
		return im.openDokuWiki(ctx, t.FS)
	}
	word := docx.Options{Author: im.options.Author, Summary: im.options.Summary, Progress: im.options.Progress}
	word.Memory = im.options.PandocMemory
	im.folder, err = folder.Read(ctx, im.inventory, im.names, word)
	if err != nil {
		return err
	}
	im.readPage = im.folder.ReadPage
	return nil
}

func (im *Import) openMediaWiki(ctx context.Context, path string) error {
	if err := im.startEngine(); err != nil {
		return err
	}
	return im.engine.ReadMediaWiki(ctx, path, im.options.Files)
}

func (im *Import) openDokuWiki(ctx context.Context, files fs.FS) error {
	if err := im.startEngine(); err != nil {
		return err
	}
	return im.engine.ReadDokuWiki(ctx, files)
}

func (im *Import) startEngine() (err error) {
	o := im.options
	im.engine, err = engine.Start(im.inventory, engine.Options{
		NoHistory: o.NoHistory, Author: o.Author, Summary: o.Summary, Progress: o.Progress, PandocMemory: o.PandocMemory,
	})
	return err
}

// Close releases the source.
func (im *Import) Close() error {
	var err error
	if im.engine != nil {
		err = im.engine.Close()
	}
	return errors.Join(err, im.inventory.Close())
}

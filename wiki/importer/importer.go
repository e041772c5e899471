// Package importer brings folders, zip archives, single pages, git repositories and exports of other wikis
// into a node.
//
// [Open] reads a source, [Import.Predict] asks the node what it would do, and [Import.Run] does it.
// The node decides about merges and conflicts, so a prediction follows the same rules as the import.
// What cannot be imported is counted in the [Summary] or in the [Result].
//
// sources.go lists the kinds of sources. The packages below convert their formats: docx reads Word documents, and
// mediawiki, dokuwiki, notion, mkdocs and website what their names say.
package importer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/gitsource"
	"github.com/erwik/erwik/wiki/importer/docx"
	"github.com/erwik/erwik/wiki/importer/filetree"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/mdx"
	"github.com/erwik/erwik/wiki/importer/mediawiki"
	"github.com/erwik/erwik/wiki/importer/placement"
	"github.com/erwik/erwik/wiki/importer/website"
	"github.com/erwik/erwik/wiki/manifest"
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
	// Names lists the pages and files whose names begin with one of prefixes, and maybe others.
	Names(ctx context.Context, prefixes []string) ([]string, error)
	// LastSource returns the source of the newest revision of a page whose source begins with prefix, or "".
	LastSource(ctx context.Context, name, prefix string) (string, error)
	// CompareReaders says for up to [api.MaxImportItems] pairs of names whether the second has further readers.
	CompareReaders(ctx context.Context, pairs []api.NamePair) (api.ReadersResponse, error)
	// Rules returns how closed the folders are, or nil if the node does not say.
	Rules(ctx context.Context) (manifest.Rules, error)
	// HasCommit reports whether the node has the commit with a hash, and shows it to the caller.
	HasCommit(ctx context.Context, hash string) (bool, error)
	// Text returns the current text of the page name, or "" if there is none.
	Text(ctx context.Context, name string) (string, error)
	// Files lists the attachments whose names begin with one of prefixes, and maybe others.
	Files(ctx context.Context, prefixes []string) ([]api.File, error)
}

// Detect returns the kind of the source at a path.
func Detect(path string) (Kind, error) {
	info, err := os.Stat(path)
	if err != nil {
		return 0, fmt.Errorf("import: %w. %s", err, sourceHint)
	}
	for kind, format := range formats {
		if format.isAt(path, info.IsDir()) {
			return Kind(kind), nil
		}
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
	text, err := mediawiki.Beginning(file)
	if err != nil {
		return fmt.Errorf("is damaged or incomplete (%w); download or pack it again", err)
	}
	if strings.Contains(strings.ToLower(filepath.Base(file.Name())), ".xml") {
		if bytes.IndexByte(text, 0) >= 0 { // as in UTF-16 without a byte order mark
			return errors.New("is not UTF-8; save it as UTF-8")
		}
		return errors.New("is no dump of MediaWiki, since it does not begin with <mediawiki>. " + sourceHint)
	}
	return errors.New("is not a git bundle. " + sourceHint)
}

// Import is an open source. It is used by one goroutine.
type Import struct {
	options   Options
	request   api.ImportOptions
	inventory *inventory.Inventory
	names     *inventory.NameTable
	format    Format
	source    pageSource
	closures  closures

	// Predict sets these.
	entries   []*entry
	placement *placement.Plan // nil if all files keep the names of the inventory
	exposures []Exposure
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
	config := inventory.Config{Path: path, Into: o.Into, Secrets: o.Secrets, CheckFile: RefuseMediaWiki, Alone: o.Uploaded, KeepGPS: o.KeepGPS}
	im := &Import{
		options:   o,
		request:   api.ImportOptions{Source: location, Base: o.Base, Overwrite: o.Overwrite},
		inventory: inventory.New(config),
		names:     inventory.NewNameTable(),
		closures:  closures{},
		format:    kind.Format(),
	}
	if im.source, err = im.read(ctx, path); err != nil {
		return nil, errors.Join(fmt.Errorf("import %s: %w", path, err), im.inventory.Close())
	}
	if err := im.inventory.Check(ctx, im.source.ReadPage); err != nil {
		return nil, errors.Join(fmt.Errorf("import %s: %w", path, err), im.Close())
	}
	return im, nil
}

// read may change the format, because only an open archive shows what it holds.
func (im *Import) read(ctx context.Context, path string) (pageSource, error) {
	in := sourceInput{Options: im.options, Names: im.names, Closures: im.closures}
	if im.format.isTree != nil {
		t, err := filetree.Open(path, im.options.ZipEncoding)
		if err != nil {
			return nil, err
		}
		im.inventory.UseTree(t)
		in.Tree = t.FS
		if t.Only == "" {
			fits := func(f Format) bool { return f.isTree != nil && f.isTree(t.FS) } // as Folder always does
			im.format = formats[slices.IndexFunc(formats, fits)]
		}
	}
	return im.format.read(ctx, im.inventory, in)
}

// Format returns what the source has turned out to be.
func (im *Import) Format() Format { return im.format }

// Close releases the source.
func (im *Import) Close() error { return errors.Join(im.source.Close(), im.inventory.Close()) }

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
	"os"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/mediawiki"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/gitsource"
	"github.com/erwik/erwik/wiki/page"
)

// Node is the node that receives an import.
type Node interface {
	// Submit imports pages, or predicts the outcomes for pages and files.
	Submit(ctx context.Context, request api.ImportRequest) (api.ImportResponse, error)
	// Upload imports one file.
	Upload(ctx context.Context, options api.ImportOptions, item api.ImportItem, content io.Reader, size int64) (api.ImportResponse, error)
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
	Secrets         secret.Digests // of the node's files that must stay out
	Progress        func(stage string, done, total int)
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
	case info.IsDir() && isDokuWiki(os.DirFS(path)): // also in a repository, whose other files are not for readers
		return DokuWiki, nil
	case !info.IsDir() && isMediaWiki(path):
		return MediaWiki, nil
	case info.IsDir() && gitsource.IsRepository(path):
		return Git, nil
	case info.IsDir(), isArchive(path), page.IsPageFile(filepath.Base(path)), isMDX(path), isHTML(path), isWord(path):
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
	options Options
	request api.ImportOptions
	folder  *sourceFolder
	history history
	git     *gitsource.Report
	engine  *engine  // nil for other kinds
	entries []*entry // set by Predict
	closer  io.Closer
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
	im := &Import{options: o, folder: newSourceFolder(path, o.Into), request: api.ImportOptions{Source: location, Base: o.Base, Overwrite: o.Overwrite}}
	im.folder.secrets = o.Secrets
	switch kind {
	case Folder, DokuWiki:
		err = im.openFolder(ctx, path)
	case MediaWiki:
		err = im.openMediaWiki(ctx, path)
	case Git:
		err = im.openGit(ctx, path)
	case Federated:
		err = im.openFederated(ctx, path)
	}
	if err == nil {
		err = im.folder.check(ctx)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("import %s: %w", path, err), im.Close())
	}
	return im, nil
}

// Close releases the source.
func (im *Import) Close() error {
	err := errors.Join(im.folder.reserve.Close(), im.engine.close())
	if im.closer != nil {
		err = errors.Join(err, im.closer.Close())
	}
	return err
}

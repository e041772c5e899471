// This file is the contract between the importer and what it reads.
//
// A new kind of source is a file with a [sourceReader], and a row in sources.go.

package importer

import (
	"context"
	"io/fs"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/gitsource"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/report"
	"github.com/erwik/erwik/wiki/page"
)

// sourceReader enters the pages and files of a source into the inventory. After an error there is no source to close.
type sourceReader func(ctx context.Context, inv *inventory.Inventory, in sourceInput) (pageSource, error)

// sourceInput is what a [Reader] gets beside the inventory, which has the path.
type sourceInput struct {
	Options
	Tree     fs.FS                // of a source that is a folder or an archive; the inventory uses it already
	Names    *inventory.NameTable // the choices of an [Arranged] source
	Closures closures             // receives the rules of pages that come from another erwik
}

// pageSource is a source that was read. It is used by one goroutine. Embed [Plain] for the usual answers.
type pageSource interface {
	// ReadPage returns one of the inventory's Pages. The error is a *report.Refusal if the wiki cannot store it.
	ReadPage(ctx context.Context, p inventory.Item) (api.ImportItem, error)
	// Credit adds to an attachment who made it, and when.
	Credit(item *api.ImportItem, file inventory.Item)
	// Describe adds what the inventory does not know.
	Describe(s *Summary)
	Close() error
}

// Ordered is a [Source] that knows the order of its pages in their folders.
type Ordered interface {
	Order() []api.FolderOrder
}

// Arranged is a [Source] that chooses the names and the order of its pages. folder.go documents the methods.
type Arranged interface {
	AssignNames()
	FlatName(file string) (name string, nested bool)
	Flatten()
	Ordered
}

// Reworded is a [Source] whose pages earlier releases wrote in other words. folder.go documents the methods.
type Reworded interface {
	HasFormer(file string) bool
	ReadFormer(ctx context.Context, p inventory.Item) (api.ImportItem, error)
}

// Resumable is a [Source] that converts only the revisions that the wiki lacks. enginerevisions.go documents the methods.
type Resumable interface {
	Text(name string) (string, error)
	HasLineages() bool
	IDPrefix(name string) string
	Continue(tip *api.ImportItem, previous string) (changed bool, err error)
	SelectRevisions(ctx context.Context, wanted map[string]bool) (skipped int, err error)
	Unconverted() int
}

// plainSource is a [Source] of which the inventory knows everything.
type plainSource struct{ Inventory *inventory.Inventory }

func (p plainSource) ReadPage(ctx context.Context, file inventory.Item) (api.ImportItem, error) {
	return p.Inventory.ReadPage(ctx, file)
}

func (p plainSource) Describe(s *Summary)                  { s.Renamed = p.Inventory.Renamed(nil) }
func (plainSource) Credit(*api.ImportItem, inventory.Item) {}
func (plainSource) Close() error                           { return nil }

// Options configure an import. Only Progress is required.
type Options struct {
	Into            page.Name // the folder that receives everything
	Overwrite       bool
	Base            []string // commits from which the source is derived
	Branch          string
	ZipEncoding     string         // of the names in an archive that are not UTF-8; without it, such an archive is refused
	Files           string         // the folder with the uploads of a MediaWiki
	NoHistory       bool           // of another engine, only the current texts count
	WithPrivate     bool           // what the source held back or closed is imported too
	KeepGPS         bool           // photos and videos keep their position
	RuleFlags       string         // ends each command for a rule that a message suggests, such as " --data wiki"
	Author, Summary string         // where the source names none
	AuthorWins      bool           // Author also replaces the authors in the manifest of an export
	Secrets         secret.Digests // of the node's files that must stay out
	Progress        func(stage string, done, total int)
	// Uploaded says that the source is one file from another machine. Its name identifies it, and nothing around it is read.
	Uploaded bool
	// PandocMemory, unless it is 0, replaces the usual bound of pandoc's heap, in bytes.
	PandocMemory int64
}

// Summary describes a source.
type Summary struct {
	Pages, Files, Revisions int
	Git                     *gitsource.Report // nil for other kinds
	Engine                  string            // such as "MediaWiki", or empty
	Exported                bool              // the source is an export with a manifest
	Refused                 []error           // files that the wiki cannot store
	Renamed                 report.Group
	BelowPages              report.Group   // files that go below their pages; known after the prediction
	Borrowed                report.Group   // files from beside the source
	Missing                 report.Group   // links to pictures that the source lacks
	Skipped                 []report.Group // whole files
	Dropped                 []report.Group // parts of pages
	Losses                  []report.Loss  // words of converted pages
}

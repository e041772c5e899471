package importer

import (
	"io/fs"
	"os"

	"github.com/erwik/erwik/cmd/erwik/internal/content/importer/internal/engine"
	"github.com/erwik/erwik/cmd/erwik/internal/content/importer/internal/federated"
	"github.com/erwik/erwik/cmd/erwik/internal/content/importer/internal/folder"
	"github.com/erwik/erwik/cmd/erwik/internal/content/importer/internal/repository"
	"github.com/erwik/erwik/cmd/erwik/internal/content/importer/internal/source"
	"github.com/erwik/erwik/wiki/gitsource"
)

// Kind is a kind of source.
type Kind int

// The kinds of sources, in the order in which [Detect] tries them.
const (
	DokuWiki Kind = iota // also in a repository, whose other files are not for readers
	MediaWiki
	Git
	Folder // also a zip archive, or a single page
	Federated
)

var formats = []Format{
	DokuWiki:  {read: engine.OpenDokuWiki, isTree: engine.IsDokuWiki, HasHistory: true},
	MediaWiki: {read: engine.OpenMediaWiki, isFile: engine.IsMediaWiki, HasHistory: true, TakesFiles: true},
	Git:       {read: repository.Read, isDir: gitsource.IsRepository, HasHistory: true, TakesBranch: true},
	Folder:    {read: folder.Read, isFile: IsArchiveOrDocument, isTree: func(fs.FS) bool { return true }},
	Federated: {read: federated.Read, isFile: federated.IsExport, HasHistory: true, OnlyHistory: true, TakesBranch: true, Name: "Federated Wiki"},
}

const sourceHint = "SOURCE is a folder, a zip archive, a Markdown, HTML or Word file, a dump of MediaWiki, " +
	"a git repository or a git bundle"

// Format says how a kind of source is recognized and read, and what the command needs to know before.
type Format struct {
	read          source.Reader
	isFile, isDir func(path string) bool
	isTree        func(fs.FS) bool // in the place of isDir, if the source may also lie in an archive

	HasHistory              bool   // which needs the operator key
	OnlyHistory             bool   // --no-history changes nothing
	TakesFiles, TakesBranch bool   // these flags are allowed
	Name                    string // for the report, unless the summary names an engine
}

// Format describes a kind of source.
func (k Kind) Format() Format { return formats[k] }

func (f Format) isAt(path string, isDir bool) bool {
	if !isDir {
		return f.isFile != nil && f.isFile(path)
	}
	return f.isDir != nil && f.isDir(path) || f.isTree != nil && f.isTree(os.DirFS(path))
}

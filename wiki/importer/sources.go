package importer

import (
	"io/fs"
	"os"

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
	DokuWiki:  {read: OpenDokuWiki, isTree: IsDokuWiki, HasHistory: true},
	MediaWiki: {read: OpenMediaWiki, isFile: IsMediaWiki, HasHistory: true, TakesFiles: true},
	Git:       {read: readRepository, isDir: gitsource.IsRepository, HasHistory: true, TakesBranch: true},
	Folder:    {read: readFolder, isFile: IsArchiveOrDocument, isTree: func(fs.FS) bool { return true }},
	Federated: {read: readFederated, isFile: isFederatedExport, HasHistory: true, OnlyHistory: true, TakesBranch: true, Name: "Federated Wiki"},
}

const sourceHint = "SOURCE is a folder, a zip archive, a Markdown, HTML or Word file, a dump of MediaWiki, " +
	"a git repository or a git bundle"

// Format says how a kind of source is recognized and read, and what the command needs to know before.
type Format struct {
	read          sourceReader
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

// Package nodeinfo carries facts about a running node, such as its readiness and its backlog, from the node to the
// screens and the API of its wiki.
//
// To show a new fact, add a field to [Source] and its default to [Source.WithDefaults], fill the field where the node
// opens the wiki, and read it from the NodeInfo of a view.
package nodeinfo

import (
	"sync/atomic"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/filesearch"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
)

// Source has one field for each fact about the node, and a function if the fact can change.
// Requests call the functions concurrently.
//
// All readers share one Source, whatever their rights. If a fact can reveal something about a page or file, the code
// that shows the fact must check the reader's rights. For example, a backlog of one file reveals the file's size.
type Source struct {
	// Ready reports whether the node may be used, and otherwise the reason.
	Ready func() (ready bool, reason string)
	// Copying returns how far the node has come in copying the wiki from its neighbors, or nil if the node is not
	// copying. Every request calls Copying, so it must not block.
	Copying func() *api.Copy
	// Backlog returns the commits and files that the node has yet to fetch, or nil if there are none.
	Backlog func() *api.Backlog
	// Shortage returns what the node lacks if it has no room for all files, and otherwise nil.
	Shortage func() *api.Shortage
	// AwaitsChunk reports whether the node knows that it lacks a chunk of some file.
	AwaitsChunk func(storage.ChunkID) bool
	// Uploads bounds the sizes of uploads. If it is nil, a file may have 64 MiB.
	Uploads UploadLimit
	// Uploading counts the uploads whose bytes are arriving. It may be nil.
	Uploading *atomic.Int64
	// PublicURLs returns, by node ID, the addresses that the nodes have announced for browsers.
	PublicURLs func() map[string][]string
	// ThumbnailDir is the folder for the smaller copies of pictures. If it is empty, they are kept only in memory.
	ThumbnailDir string
	// Documents searches inside attached documents. It is nil if the node does not.
	Documents filesearch.Finder
	// Brand returns the wiki's name and logo. Every page view calls it.
	Brand func() Brand
	// HasApps reports whether a reader may open some app. Every page view calls it.
	HasApps func(authz.Principal) bool
}

// Brand is how a wiki presents itself to everybody, also to visitors who may read nothing.
type Brand struct {
	Name string // plain text; empty if the wiki has none of its own
	Logo string // the address of a picture, or empty
}

// WithDefaults returns a copy of s in which no function is nil, so that callers need no checks. The defaults describe
// a single node that is ready and lacks nothing.
func (s Source) WithDefaults() Source {
	if s.Ready == nil {
		s.Ready = func() (bool, string) { return true, "" }
	}
	if s.Copying == nil {
		s.Copying = func() *api.Copy { return nil }
	}
	if s.Backlog == nil {
		s.Backlog = func() *api.Backlog { return nil }
	}
	if s.Shortage == nil {
		s.Shortage = func() *api.Shortage { return nil }
	}
	if s.AwaitsChunk == nil {
		s.AwaitsChunk = func(storage.ChunkID) bool { return false }
	}
	if s.PublicURLs == nil {
		s.PublicURLs = func() map[string][]string { return nil }
	}
	if s.HasApps == nil {
		s.HasApps = func(authz.Principal) bool { return false }
	}
	if s.Brand == nil {
		s.Brand = func() Brand { return Brand{} }
	}
	return s
}

// UploadLimit judges the sizes of uploads, in bytes. Its refusals are responses.
type UploadLimit interface {
	// Most returns the largest size that Check accepts.
	Most() int64
	// Check returns why a file of size may not be uploaded, or nil.
	Check(size int64) error
}

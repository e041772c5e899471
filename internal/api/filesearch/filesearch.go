// Package filesearch has the contracts of the search inside attached documents. The wiki's screens and API ask a
// [Finder], which the node provides. That keeps its words in an [Index], which the wiki's search engine provides.
// The contracts are here so that no released package has to promise them.
package filesearch

import (
	"context"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/doctext"
)

// Finder searches the current versions of all documents. It is safe for concurrent use.
type Finder interface {
	// Find returns the hits among the files that mayRead accepts. mayRead gets names that begin with "-/files/".
	Find(ctx context.Context, q Query, mayRead func(name string) bool) (api.FileHits, error)
	// StateOf says how much of the file at path is searched. The caller checks the reader's rights.
	StateOf(path string) (State, error)
}

// Query asks for up to Limit hits for Text, after the best Skip ones.
type Query struct {
	Text        string
	Skip, Limit int
}

// State says what keeps a document from being searched. It is zero if nothing does, and for other files.
type State struct {
	Waiting   bool // it is not in the index, but will be tried
	Absent    bool // the node lacks some of its bytes
	Truncated bool // only a part of it is searched
	Failure   doctext.Failure
}

// Index has the words of documents, but not their texts. It is safe for concurrent use. After an error that neither a
// query nor a context has caused, it must be closed and replaced.
type Index interface {
	// Keys returns those of all documents.
	Keys(ctx context.Context) ([]string, error)
	// Apply adds documents, and removes others by their keys. The words of those may stay in the index's files.
	Apply(add []Document, remove []string) error
	// Search returns the best matches among the documents that from shows.
	Search(ctx context.Context, q Query, from Source) (Found, error)
	Close() error
}

// Document is one version of a file, as an [Index] takes it.
type Document struct {
	Key          string // names this version; equal matches are sorted by it
	Path, Author string
	// Passages is the text in short pieces, so that an excerpt needs only one of them. There is at least one.
	Passages []string
}

// Source is what one search knows about the documents of an [Index].
type Source interface {
	// Shows reports whether the document with key may be found.
	Shows(key string) bool
	// Passage returns the passage of a document with the index number, or "" if it is lost.
	Passage(key string, number int) string
}

// Found is the answer of an [Index] to a [Query].
type Found struct {
	Matches []Match
	Total   int                // also those that were not asked for
	Guesses *api.SearchGuesses // among Total, or nil
}

// Match is a document that an [Index] has found.
type Match struct {
	Key     string
	Passage int      // the index of the passage that Snippet is from
	Snippet string   // escaped HTML, with <mark>
	Lacks   []string // words of the query
}

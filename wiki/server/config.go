package server

import (
	"context"
	"io"
	"log/slog"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/secret/guess"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/metrics"
	"github.com/erwik/erwik/wiki/page"
)

// Store is the part of package storage that the wiki uses; *storage.Store has it.
type Store interface {
	page.Store
	FileChunks
	Node() storage.NodeID
	Stats() storage.Stats
	Vector() map[storage.LogID]uint64
	Backup(ctx context.Context, w io.Writer) error
}

// Spreader counts the nodes that hold a commit.
type Spreader interface {
	// Spread returns how many nodes hold a commit, including this one, and the number
	// of nodes. took is the time until all nodes had it, or 0 if unknown. Every page
	// view calls Spread, so it must not block.
	Spread(h storage.Hash) (have, of int, took time.Duration)
}

// Observer describes the mesh. Its results are encoded as JSON.
type Observer interface {
	// Network returns the list "nodes", "links", "routes" or "graph".
	Network(list string) (any, error)
	// Neighbors returns the list of neighbors for status.
	Neighbors() any
	// Story returns how a commit reached this node, or false if it is unknown.
	Story(h storage.Hash) (any, bool)
	// Stories returns the same of several commits, with the hops of all nodes
	// that can be asked quickly.
	Stories(ctx context.Context, hashes []storage.Hash) []any
}

// Topology is the typed form of [Observer].
type Topology interface {
	Nodes() []api.Node
	Links() []api.Link
	Neighbors() []api.Neighbor
	Story(h storage.Hash) (api.Story, bool)
	Stories(ctx context.Context, hashes []storage.Hash) []api.Story
}

// Mesh connects the wiki to other nodes. [Alone] is the mesh of a single node.
type Mesh interface {
	page.Fetcher
	ChunkFetcher
	Spreader
	Observer
}

// OperatorCall is an action for the operator alone. It gets the body of the request,
// and returns a value for the JSON answer. Unknown errors are answered with status 400.
type OperatorCall func(ctx context.Context, body []byte) (any, error)

// Config configures a wiki. Only Store is required.
type Config struct {
	Store Store
	// Mesh connects to other nodes. Nil for a single node.
	Mesh Mesh
	// Topology describes Mesh. Nil: its untyped results are converted.
	Topology Topology
	// MeshEvents holds the events of the mesh. Nil: a new feed.
	MeshEvents *Feed
	// ReadRemote reads pages that this node has not copied yet. Nil for a single node.
	ReadRemote ReadRemote
	// Copying returns the progress of a copy, or nil if the node lacks nothing. It is called for each request.
	Copying func() *api.Copy
	// Backlog returns what the node has yet to fetch, or nil.
	Backlog func() *api.Backlog
	// SaveRemote has a neighbor save an edit whose base has not been copied yet. It may be nil.
	SaveRemote func(ctx context.Context, by authz.Identity, e page.Edit) (page.Saved, error)
	// Ready reports whether the node is ready, and otherwise the reason. Nil: always.
	Ready func() (ready bool, reason string)
	// Site is the name of the wiki. Empty: "erwik".
	Site string
	// NodeName is the name of this node. If empty, the first four characters of its ID.
	NodeName string
	// Version is the program's, Commit that of its source.
	Version, Commit string
	// Sources provide more samples for /-/metrics.
	Sources []metrics.Source
	// EditToken is required for edits. If empty, everybody may edit.
	EditToken string
	// Guesses counts wrong edit tokens together with the node's other ports. Nil: the wiki counts alone.
	Guesses *guess.Limiter
	// OperatorKey is required of the operator. If empty, there is no operator.
	OperatorKey string
	// OperatorCalls are more actions below /-/api/v1/, by path, such as
	// "network/forget".
	OperatorCalls map[string]OperatorCall
	// Doctor returns the problems of the node, for GET doctor. Nil for a single
	// node.
	Doctor func(context.Context) (any, error)
	// Backup writes a backup for GET backup, with kept messages if they are wanted. Nil: that of the store.
	Backup func(ctx context.Context, w io.Writer, messages bool) error
	// BackupWith is Backup with all options. If it is not nil, it takes the place of that.
	BackupWith func(ctx context.Context, w io.Writer, options BackupOptions) error
	// Folders returns the state of the folders that are kept equal to the wiki. Nil: none.
	Folders func() []folder.Status
	// Private keeps pages of other sites from reading the wiki in a reader's browser.
	Private bool
	// Services is the registry of services. Nil: there is none.
	Services Services
	// Registry is the typed form of Services. Nil: its untyped results are converted.
	Registry registry.Registry
	// Routes are the routes of other features. They take precedence over pages.
	Routes []route.Route
	// Authority identifies users and knows their rights. Nil: there are no accounts.
	Authority authz.Authority
	// LoginPage replaces the form for the edit token while the wiki has accounts.
	LoginPage route.Func
	// Team is whether Routes has comments, watching and who is editing, so that pages offer them.
	Team bool
	// Created gets each page that a user creates in the browser. It may be nil.
	Created func(ctx context.Context, by authz.Principal, page string, commit storage.Hash) error
	// LineBreaks reports whether single line breaks are shown. Nil: they are not.
	LineBreaks func() bool
	// Order returns how editors have arranged the tree; Routes then has the means to do so. Nil: they cannot.
	Order func() *api.Order
	// PublicURLs returns where people reach each node that has said so, by its ID. Nil: none has.
	PublicURLs func() map[string][]string
	// Credits reports whether the menu leads users to /-/credits. Nil: it does not.
	Credits func() bool
	// Intercept sees each request before routing. Nil: the gateway of Services, if any.
	Intercept route.Interceptor
	// Git returns the state of the git branch main. Nil: there is none.
	Git func() GitStatus
	// Names are the allowed host names, besides IP addresses and localhost. Nil: all.
	Names []string
	// URLs are the addresses of the wiki, such as "https://wiki.example".
	URLs []string
	// Proxies are the addresses of proxies in front. Their X-Forwarded headers count.
	Proxies []string
	// Trusted reports whether an address is a proxy, which has no limit of its own
	// because it stands for many clients. Nil for no proxy.
	Trusted func(host string) bool
	// DataDir is the data directory of the node, quoted for a shell. Only programs at this
	// machine see it, in commands.
	DataDir string
	// SearchDir is the folder of the search index, which is a cache. Empty: it is kept in
	// memory.
	SearchDir string
	// BeforeIndexing is called before changes enter that index. It may be nil.
	BeforeIndexing func()
	// CatalogDir is the folder for a snapshot of the catalog, which is a cache. Empty: each start parses all pages.
	CatalogDir string
	// CacheBytes bounds the cache of rendered pages. Zero: 32 MiB.
	CacheBytes int
	// Logger: nil logs nothing.
	Logger *slog.Logger
	// Clock: nil is time.Now.
	Clock func() time.Time

	// NodeInfo is how erwik's own node supplies facts about itself. Its type is internal, and may change in any release.
	// Other programs leave it empty, and set Ready, Copying, Backlog and PublicURLs.
	NodeInfo nodeinfo.Source
}

// ChunkFetcher fetches missing chunks of files from other nodes.
type ChunkFetcher interface {
	// FetchChunk returns when this node holds the chunk, when no reachable node has
	// it, or when ctx ends.
	FetchChunk(ctx context.Context, m storage.MissingChunk) error
}

// FileChunks is the part of package storage that holds the bytes of files.
type FileChunks interface {
	Upload(ctx context.Context, r io.Reader, most int64) (*storage.Upload, error)
	OpenChunk(id storage.ChunkID) (*storage.Chunk, error)
	RecheckChunks(h storage.Hash) (missing int, err error)
}

// BackupOptions say what a backup holds beyond the usual.
type BackupOptions struct {
	Messages bool // kept messages
	Volumes  bool // the volumes of other hosts
}

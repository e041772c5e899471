package server

import (
	"context"
	"io"
	"log/slog"
	"net/netip"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/secret/guess"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// Store is the part of package storage that the wiki uses; *storage.Store has it.
type Store interface {
	page.WholeStore
	unnamed
}

// unnamed is the part of [Store] that takes no name of a page or file, and so needs no filter.
type unnamed interface {
	FileChunks
	Node() storage.NodeID
	Stats() storage.Stats
	Disk() storage.Disk
	Vector() map[storage.LogID]uint64
	Backup(ctx context.Context, w io.Writer) error
}

// Topology describes the mesh.
type Topology interface {
	Nodes() []api.Node
	Links() []api.Link
	Neighbors() []api.Neighbor
	// Sites groups the nodes into sites, which slow lines connect.
	Sites(ctx context.Context) api.Sites
	// Story returns how a commit reached this node, or false if it is unknown.
	Story(h storage.Hash) (api.Story, bool)
	// Stories returns one story for each commit, with the hops of all nodes that can be asked quickly.
	Stories(ctx context.Context, hashes []storage.Hash) []api.Story
}

// Mesh connects the wiki to other nodes. [Alone] is the mesh of a single node.
type Mesh interface {
	page.Fetcher
	Topology
	// ReadChunk fetches a missing chunk for a reader, who is going to want ahead further chunks of the file. It returns
	// when the chunk has arrived, when no reachable node has it, or when ctx ends. If the node has no room to store the
	// chunk, passed has its bytes.
	ReadChunk(ctx context.Context, m storage.MissingChunk, ahead int) (passed []byte, err error)
	// Spread returns how many nodes hold a commit, including this one. Every page view calls it, so it must not block.
	Spread(h storage.Hash) api.Spread
}

// ReadRemote asks other nodes for the heads of a path while this node still copies their
// pages. The first so many records are the heads, the rest their ancestors. from names
// the node that answered. Without heads, no reachable node has the page. It must fail while that node has
// access rules that are missing here.
type ReadRemote func(ctx context.Context, path string) (heads int, records []storage.Record, from string, err error)

// Config is what a wiki needs to open. Only Store is required. What builds on the open wiki comes as [Features].
type Config struct {
	Store Store
	// Mesh connects to other nodes. Nil for a single node.
	Mesh Mesh
	// MeshEvents holds the events of the mesh. Nil: a new feed.
	MeshEvents *Feed
	// ReadRemote reads pages that this node has not copied yet. Nil for a single node.
	ReadRemote ReadRemote
	// SaveRemote has a neighbor save an edit whose base has not been copied yet. It may be nil.
	SaveRemote func(ctx context.Context, by authz.Identity, e page.Edit) (page.Saved, error)
	// Owner tells tables of pages whom the name of an owner means. Nil: it has only its spelling.
	Owner Owner
	// Site is the name of the wiki. Empty: "erwik".
	Site string
	// NodeName is the name of this node. If empty, the first four characters of its ID.
	NodeName string
	// Version is the program's, Commit that of its source.
	Version, Commit string
	// EditToken is required for edits. If empty, all who are admitted may edit.
	EditToken string
	// Guesses counts wrong edit tokens together with the node's other ports. Nil: the wiki counts alone.
	Guesses *guess.Limiter
	// OperatorKey is required of the operator. If empty, there is no operator.
	OperatorKey string
	// Federates lets pages of other sites, such as Federated Wiki, read the wiki in a reader's browser.
	Federates bool
	// Services is the registry of services. Nil: there is none.
	Services Services
	// Authority identifies users and knows their rights. Nil: there are no accounts, and everybody is admitted.
	Authority authz.Authority
	// Locate tells where the machine with an address is. Nil: loopback is local, and all else outside.
	Locate func(netip.Addr) authz.Locality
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
	// Logger: nil logs nothing.
	Logger *slog.Logger
	// Clock: nil is time.Now.
	Clock func() time.Time
	// NodeInfo gives the facts about the node, such as its readiness.
	NodeInfo nodeinfo.Source
}

// FileChunks is the part of package storage that holds the bytes of files.
type FileChunks interface {
	Upload(ctx context.Context, r io.Reader, most int64) (*storage.Upload, error)
	OpenChunk(id storage.ChunkID) (*storage.Chunk, error)
	RecheckChunks(h storage.Hash) (missing int, err error)
}

// Owner returns a test of whether the person or group with a name is among the owners that a page names, as far as a
// reader may know.
type Owner func(reader authz.Principal, name string) (isAmong func(owners []string) bool, err error)

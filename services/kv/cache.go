package kv

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/storage"
)

// Stream names the protocol of the cache: a request and its response are one line of JSON each.
const Stream = "erwik-cache"

const (
	cacheSize     = budget.CachedValues // per node
	entryOverhead = 200
	maxCached     = 1 << 20
	maxTTL        = 30 * 24 * time.Hour
	askTime       = 5 * time.Second
	idleTime      = time.Minute
	streamsToNode = 8

	opGet, opPut, opDelete, opList = "get", "put", "delete", "list"
)

// Mesh leads to the caches of other nodes.
type Mesh interface {
	// Nearby returns the other nodes that serve [Stream], and to which a fast path leads.
	Nearby() []storage.NodeID
	OpenFastStream(ctx context.Context, node storage.NodeID, protocol string) (net.Conn, error)
}

type request struct {
	Op string `json:"op"`
	name
	Data  []byte        `json:"data,omitempty"`
	TTL   time.Duration `json:"ttl,omitempty"`
	Limit int           `json:"limit,omitempty"`
}

type response struct {
	Found bool      `json:"found,omitempty"`
	Data  []byte    `json:"data,omitempty"`
	Keys  []api.Key `json:"keys,omitempty"`
}

type entry struct {
	data    []byte
	expires time.Time
}

func (e entry) live() bool { return time.Now().Before(e.expires) }

func (e entry) describe(n name) api.Key {
	key := n.describe("cached", int64(len(e.data)))
	key.Expires = e.expires.UTC()
	return key
}

// cache holds this node's share of the keys with a TTL.
type cache struct {
	self    storage.NodeID
	mesh    Mesh
	entries *lru.Cache[name, entry]
	serving *task.Group

	mu    sync.Mutex
	pools map[storage.NodeID]chan *jsonline.Conn // nil is the right to open a stream; the other end closes idle ones
}

func newCache(self storage.NodeID, mesh Mesh) *cache {
	return &cache{
		self: self, mesh: mesh, entries: lru.New[name, entry](cacheSize, nil), serving: task.NewGroup(context.Background()),
		pools: map[storage.NodeID]chan *jsonline.Conn{},
	}
}

func (c *cache) nodes() []storage.NodeID { return append(c.mesh.Nearby(), c.self) }

// owner is the node with the highest hash for a key, so a node that comes or goes moves only its own share.
func owner(nodes []storage.NodeID, n name) storage.NodeID {
	weight := func(node storage.NodeID) []byte {
		sum := sha256.Sum256(fmt.Appendf(node[:], "%s/%s", n.Bucket, n.Key))
		return sum[:]
	}
	return slices.MaxFunc(nodes, func(a, b storage.NodeID) int { return bytes.Compare(weight(a), weight(b)) })
}

func (c *cache) askOwner(ctx context.Context, r request) (response, error) {
	return c.ask(ctx, owner(c.nodes(), r.name), r)
}

func (c *cache) list(ctx context.Context, after name, limit int) (keys []api.Key, err error) {
	for _, node := range c.nodes() {
		part, err := c.ask(ctx, node, request{Op: opList, name: after, Limit: limit})
		if err != nil {
			return nil, err
		}
		keys = append(keys, part.Keys...)
	}
	return keys, nil
}

func (c *cache) ask(ctx context.Context, node storage.NodeID, r request) (result response, err error) {
	if node == c.self {
		return c.apply(r), nil
	}
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	pool := c.pool(node)
	select {
	case conn := <-pool:
		conn, result, err = c.exchange(ctx, node, conn, r)
		pool <- conn
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		err = api.Refuse(http.StatusServiceUnavailable, "unavailable", "try again in a few seconds",
			"the cache of node %s does not respond: %v", node.Short(), err)
	}
	return result, err
}

// exchange tries an idle stream, and then a new one. It returns the stream that has worked.
func (c *cache) exchange(ctx context.Context, node storage.NodeID, idle *jsonline.Conn, r request) (*jsonline.Conn, response, error) {
	conn := idle
	if idle == nil {
		stream, err := c.mesh.OpenFastStream(ctx, node, Stream)
		if err != nil {
			return nil, response{}, err
		}
		conn = jsonline.New(stream)
	}
	result, err := jsonline.Ask[response](conn, r, askTime)
	if err == nil {
		return conn, result, nil
	}
	if conn.Close(); idle != nil && ctx.Err() == nil {
		return c.exchange(ctx, node, nil, r)
	}
	return nil, response{}, cmp.Or(ctx.Err(), err)
}

func (c *cache) pool(node storage.NodeID) chan *jsonline.Conn {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pools[node] == nil {
		c.pools[node] = make(chan *jsonline.Conn, streamsToNode)
		for range streamsToNode {
			c.pools[node] <- nil
		}
	}
	return c.pools[node]
}

func (c *cache) apply(r request) (result response) {
	e, _ := c.entries.Get(r.name)
	switch result.Found = e.live(); {
	case r.Op == opGet && result.Found:
		result.Data = e.data
	case r.Op == opDelete:
		c.entries.Delete(r.name)
	case r.Op == opPut:
		c.entries.Put(r.name, entry{bytes.Clone(r.Data), time.Now().Add(r.TTL)}, entryOverhead+len(r.Key)+len(r.Data))
	case r.Op == opList:
		nodes := c.nodes()
		for n, e := range c.entries.All() {
			if n.Bucket == r.Bucket && n.Key > r.Key && e.live() && owner(nodes, n) == c.self {
				result.Keys = append(result.Keys, e.describe(n))
			}
		}
		result.Keys = firstKeys(result.Keys, r.Limit)
	}
	return result
}

// Serve takes over a [Stream] of another node.
func (s *Store) Serve(_ storage.NodeID, stream net.Conn) {
	started := s.cache.serving.Go(func(ctx context.Context) { s.cache.serve(ctx, stream) })
	if !started {
		stream.Close()
	}
}

func (c *cache) serve(ctx context.Context, stream net.Conn) {
	stream = rpc.Bind(ctx, stream)
	defer stream.Close()
	conn := jsonline.New(stream)
	for conn.SetDeadline(time.Now().Add(idleTime)) == nil {
		r, err := jsonline.Receive[request](conn)
		if err != nil {
			return
		}
		if err := jsonline.Send(conn, c.apply(r)); err != nil {
			return
		}
	}
}

package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

const (
	maxStories     = 16        // commits in one request
	maxStoryAnswer = 256 << 10 // bytes
	storyTime      = 700 * time.Millisecond
)

func (n *Node) gatherStories(ctx context.Context, hashes []storage.Hash) []api.Story {
	hashes = hashes[:min(len(hashes), maxStories)]
	ctx, cancel := context.WithTimeout(ctx, storyTime)
	defer cancel()
	out := make([]api.Story, len(hashes))
	for i, h := range hashes {
		out[i], _ = n.tracedStory(h)
	}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, peer := range n.quick() {
		wg.Go(func() {
			theirs, err := n.askStories(ctx, peer, hashes)
			if err != nil {
				n.log.Debug("request stories", "node", peer.Short(), "err", err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			for i := range out {
				if theirs[i].Commit == out[i].Commit && len(theirs[i].Hops) == 1 {
					out[i].Hops = append(out[i].Hops, theirs[i].Hops[0])
				}
			}
		})
	}
	wg.Wait()
	for i := range out {
		slices.SortStableFunc(out[i].Hops, func(a, b api.Hop) int { return a.At.Compare(b.At) })
	}
	return out
}

// tracedStory adds this node's notices and sources to its story. Neighbors get the story without them, as they always have.
func (n *Node) tracedStory(h storage.Hash) (api.Story, bool) {
	s, found := n.story(h)
	if found {
		n.do(func(c *mesh.Core, _ mesh.Time) { s.Notices, s.Sources = c.Trace(h) })
	}
	return s, found
}

// quick returns the neighbors on healthy links.
func (n *Node) quick() (peers []storage.NodeID) {
	n.do(func(c *mesh.Core, _ mesh.Time) {
		for _, i := range c.Neighbors() {
			if i.State == "up" {
				peers = append(peers, i.ID)
			}
		}
	})
	return peers
}

// askStories asks one neighbor for its stories.
func (n *Node) askStories(ctx context.Context, peer storage.NodeID, hashes []storage.Hash) ([]api.Story, error) {
	conn, err := n.pullConn(ctx, peer)
	if err != nil {
		return nil, err
	}
	var body []byte
	for _, h := range hashes {
		body = append(body, h[:]...)
	}
	answer, err := conn.Request(ctx, pullconn.FrameStories, body)
	if err != nil {
		return nil, err
	}
	if len(answer) > maxStoryAnswer {
		return nil, fmt.Errorf("cluster: answer of %d bytes, at most %d", len(answer), maxStoryAnswer)
	}
	var list []api.Story
	if err := json.Unmarshal(answer, &list); err != nil {
		return nil, fmt.Errorf("read stories: %w", err)
	}
	if len(list) != len(hashes) {
		return nil, fmt.Errorf("cluster: %d stories, want %d", len(list), len(hashes))
	}
	return list, nil
}

// serveStories answers the request of a neighbor.
func (n *Node) serveStories(request *pullconn.Request) ([]byte, error) {
	body := request.Body
	if len(body)%20 != 0 || len(body) > 20*maxStories {
		return nil, errors.New("cluster: malformed list of hashes")
	}
	list := make([]api.Story, 0, maxStories)
	for ; len(body) > 0; body = body[20:] {
		s, _ := n.story(storage.Hash(body[:20]))
		list = append(list, s)
	}
	text, err := json.Marshal(list)
	if err != nil {
		return nil, fmt.Errorf("encode stories: %w", err)
	}
	return text, nil
}

// Item is an event for local readers. Each form is encoded once, for the first
// reader.
type Item struct {
	event  events.Event
	json   func() []byte
	erlang func() []byte
}

// Name returns the type of the event.
func (i *Item) Name() string { return i.event.Type.String() }

// Commit returns the commit that the event announces, if it is a commit event.
func (i *Item) Commit() (storage.Hash, bool) {
	return i.event.Commit.Hash, i.event.Type == events.TypeCommit
}

// JSON returns the event as one line of JSON.
func (i *Item) JSON() []byte { return i.json() }

// Erlang returns the event as an Erlang term.
func (i *Item) Erlang() []byte { return i.erlang() }

func newItem(e events.Event) *Item {
	i := &Item{event: e}
	i.json = sync.OnceValue(func() []byte {
		text, err := json.Marshal(i.event)
		if err != nil {
			text, _ = json.Marshal(map[string]string{"error": err.Error()})
		}
		return text
	})
	i.erlang = sync.OnceValue(func() []byte { return []byte(i.event.Erlang()) })
	return i
}

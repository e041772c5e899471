package blob

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// Reliance says which pinned blobs would be lost with this node. It asks the nodes in current, which hold all commits of
// this one: any other may not know a pin, and would evict the blob. wait is the advice for blobs that are being copied.
func (s *Store) Reliance(ctx context.Context, current []Node, wait string) (result api.Reliance, err error) {
	left, err := s.pinnedHere()
	if err != nil {
		return result, err
	}
	peers := slices.DeleteFunc(s.cfg.Mesh.Peers(), func(p Peer) bool { return !slices.Contains(current, p.Node) })
	for _, peer := range peers {
		if len(left) == 0 || !s.list(ctx, peer) {
			continue
		}
		before := len(left)
		maps.DeleteFunc(left, func(id ID, _ []Pin) bool {
			holders, _ := s.holdings.find(id, []Peer{peer}, time.Time{})
			return len(holders) > 0
		})
		if len(left) < before {
			result.On = append(result.On, peer.Node)
		}
	}
	if len(left) == 0 {
		return result, nil
	}
	s.recheck(left)

	var names []string
	for _, pins := range left {
		names = append(names, api.Map(pins, func(pin Pin) string { return pin.Kind + " " + pin.Name })...)
	}
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	line := api.OnlyHere{
		Kind: api.OnlyHereObjects, Count: uint64(len(left)), Names: api.SomeNames(names),
		Text: "no other node has confirmed " + words.List(names),
		Do:   wait, Passes: true,
	}
	if len(peers) > 0 && len(nearOnes(peers)) == 0 {
		line.Do, line.Passes = "no object crosses a slow line unasked; "+copyRemedy, false
	}
	result.OnlyHere = append(result.OnlyHere, line)
	return result, nil
}

// pinnedHere returns the pins of the blobs on this node's disk.
func (s *Store) pinnedHere() (map[ID][]Pin, error) {
	ids, err := s.local()
	if err != nil {
		return nil, err
	}
	all, err := s.Pins()
	slices.Sort(ids)
	pinned := map[ID][]Pin{}
	for _, pin := range all {
		if _, isHere := slices.BinarySearch(ids, pin.ID); isHere {
			pinned[pin.ID] = append(pinned[pin.ID], pin)
		}
	}
	return pinned, err
}

// recheck has the repair look at blobs again. It may have counted a copy that the other node has lost since.
func (s *Store) recheck(blobs map[ID][]Pin) {
	for id := range blobs {
		s.touch(id)
	}
	s.Wake()
}

package blob

import (
	"errors"
	"io/fs"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/internal/lib/words"
)

// This file has both sides of the question whether a node can be wiped.

// Held returns the pinned blobs on this node's disk, in order.
func (s *Store) Held() ([]ID, error) {
	pinned, err := s.pinnedHere()
	return slices.Sorted(maps.Keys(pinned)), err
}

// Size returns the length of this node's copy of a blob, or 0.
func (s *Store) Size(id ID) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f := s.files[id]; f != nil {
		return f.size
	}
	return 0
}

// ReadBack reads this node's copy of a blob from the disk, and reports whether there is an intact one. A damaged copy is
// set aside, and Run replaces it.
func (s *Store) ReadBack(id ID) (intact bool, err error) {
	if file, _, err := s.openUnverified(id); err == nil {
		filesys.Uncache(file.Fd())
		file.Close()
	}
	file, _, err := s.openLocal(id)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, errDamaged) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, file.Close()
}

// Unconfirmed describes blobs of this node that no other has confirmed, and has Run copy them. The nodes in lacking have
// said that they have none of them. wait is the advice for blobs that are being copied.
func (s *Store) Unconfirmed(ids []ID, lacking []Node, wait string) api.OnlyHere {
	peers := slices.DeleteFunc(s.cfg.Mesh.Peers(), func(p Peer) bool { return !slices.Contains(lacking, p.Node) })
	var names []string
	for _, id := range ids {
		pins, _ := s.describe(id)
		names = append(names, api.Map(pins, func(pin Pin) string { return pin.Kind + " " + pin.Name })...)
		for _, peer := range peers { // the repair may have counted a copy that is lost since
			s.holdings.remove(peer, id)
		}
		s.touch(id)
	}
	s.Wake()

	names = slices.Compact(slices.Sorted(slices.Values(names)))
	line := api.OnlyHere{
		Kind: api.OnlyHereObjects, Count: uint64(len(ids)), Names: api.SomeNames(names),
		Text: "no other node has confirmed " + words.List(names),
		Do:   wait, Passes: true,
	}
	if len(peers) > 0 && len(nearOnes(peers)) == 0 {
		line.Do, line.Passes = "no object crosses a slow line unasked; "+copyRemedy, false
	}
	return line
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

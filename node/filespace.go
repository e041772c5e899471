package node

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/wiki/githttp"
)

// maxGitHints bounds the nodes to which a git client is referred.
const maxGitHints = 3

// fileRoom returns how many more bytes of files FileSpace lets the node fetch ahead.
func (s *Config) fileRoom() int64 {
	switch {
	case s.FileSpace == nil:
		return diskspace.Unlimited
	case *s.FileSpace == 0:
		return 0
	}
	return *s.FileSpace - datadir.Size(filepath.Join(s.Data, "chunks"))
}

// lacksRoom reports whether the node has no room for all files.
func (n *Node) lacksRoom() bool { return n.member.Topology().Shortage() != nil }

// awaitsChunk reports whether the store lists the chunk id as missing.
func (n *Node) awaitsChunk(id storage.ChunkID) bool {
	_, err := n.store.FindMissingChunk(id)
	return err == nil
}

// othersWithRoom returns the other nodes that can be reached, and report no lack of room.
func (n *Node) othersWithRoom() []storage.NodeID {
	short := n.member.List(replicated.KindShortage)
	return slices.DeleteFunc(n.member.Reachable(), func(id storage.NodeID) bool {
		return id == n.store.Node() || slices.ContainsFunc(short, func(e *replicated.Entry) bool { return e.Owner == id })
	})
}

// gitElsewhere returns nil if this node has room for the files of git. Otherwise its error tells git's clients where to go.
func (n *Node) gitElsewhere() error {
	if !n.member.Topology().Shortage().StopsGit() {
		return nil
	}
	const reason = "this node has no room for all attachments, so it does not serve git"
	others := n.othersWithRoom()
	if len(others) == 0 {
		return errors.New(reason + "; no node that has them can be reached from here")
	}
	slices.SortFunc(others, func(a, b storage.NodeID) int {
		return cmp.Compare(n.member.PathTo(a).Cost, n.member.PathTo(b).Cost)
	})
	var hints []string
	for _, id := range others[:min(len(others), maxGitHints)] {
		hints = append(hints, n.gitHint(id))
	}
	return fmt.Errorf("%s; use %s", reason, strings.Join(hints, " or "))
}

// gitHint returns the name of the node id, with the address of its repository if one is known.
func (n *Node) gitHint(id storage.NodeID) string {
	name := cmp.Or(n.member.NameOf(id), id.Short())
	if urls := n.urls.All()[id.String()]; len(urls) > 0 {
		return name + " at " + urls[0] + githttp.Path
	}
	if addresses := n.member.AddressesOf(id); len(addresses) > 0 {
		return name + " at http://" + addresses[0] + githttp.Path
	}
	return name
}

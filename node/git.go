package node

import (
	"cmp"
	"errors"
	"path/filepath"
	"slices"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/quorum"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitmain"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/server"
)

// openGit opens the branch main, and this node's part in agreeing on it.
func (n *Node) openGit() (err error) {
	s := &n.cfg
	n.quorum, err = quorum.Open(quorum.Config{
		Store: n.store, Mesh: n.member, Paths: n.member, Links: n.member.Topology(), Dir: filepath.Join(s.Data, "quorum"), Logger: n.log,
	})
	if err != nil {
		return err
	}
	if err := n.member.HandleStream(cluster.StreamQuorum, n.quorum.Serve); err != nil {
		return errors.Join(err, n.quorum.Close())
	}
	n.main, err = gitmain.Open(gitmain.Config{
		Store: n.store, Pages: n.wiki.Pages, Quorum: n.quorum, Dir: filepath.Join(s.Data, "git"), Rules: merge.RulesVersion, Logger: n.log,
		Readers: n.wiki.Readers, Copying: n.member.Copying, Needed: n.quorum.InRaft, Unindexed: n.wiki.Unindexed,
		Shortage: n.gitElsewhere,
		OtherSite: func(id storage.NodeID) bool {
			path := n.member.PathTo(id)
			return path.Distant || path.OtherSite
		},
	})
	if err != nil {
		return errors.Join(err, n.quorum.Close())
	}
	n.closeGit = n.onClose(func() error { return excuseFullDisk(n.log, errors.Join(n.main.Close(), n.quorum.Close())) })
	n.wiki.ServeGit(n.main)
	for _, url := range s.Mirrors {
		if err := n.main.Mirror(url, n.hasClosedPages); err != nil {
			return err
		}
	}
	return nil
}

// hasClosedPages reports whether a rule keeps visitors from reading a folder, or the whole wiki.
func (n *Node) hasClosedPages() (bool, error) {
	rules, err := n.access.Rulebook(authz.Principal{})
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(rules.Folders(), func(folder string) bool { return rules.Readers(folder) != nil }), nil
}

// gitStatus returns the state of the branch main.
func (n *Node) gitStatus() server.GitStatus {
	q := n.quorum.Status()
	main, err := n.main.State()
	s := server.GitStatus{Voter: q.Voter, Term: q.Term, Decisions: main.Decisions, Deferred: main.Deferred}
	names := func(ids ...storage.NodeID) (all []string) {
		for _, id := range ids {
			all = append(all, cmp.Or(n.member.NameOf(id), id.Short()))
		}
		return all
	}
	s.Voters = names(q.Voters...)
	if !q.Leader.IsZero() {
		s.Leader = names(q.Leader)[0]
	}
	if !main.Tip.IsZero() {
		s.Main = main.Tip.String()
	}
	s.Carried = errors.Is(n.quorum.Unavailable(), cause.ErrDecidedElsewhere)
	switch {
	case err != nil:
		s.Problem = err.Error()
	case !s.Carried && n.quorum.Unavailable() != nil:
		s.Waits = true
	}
	return s
}

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cluster/quorum"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitmain"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/server"
)

// openGit opens the branch main, and this node's part in agreeing on it.
func (n *node) openGit(s *settings) (err error) {
	n.dataDir = s.data
	if n.quorum, err = quorum.Open(quorum.Config{Store: n.store, Mesh: n.member, Dir: filepath.Join(s.data, "quorum"), Logger: n.log}); err != nil {
		return err
	}
	n.member.ServeQuorum(n.quorum.Serve)
	n.main, err = gitmain.Open(gitmain.Config{
		Store: n.store, Pages: n.wiki.Pages, Quorum: n.quorum, Dir: filepath.Join(s.data, "git"), Rules: merge.RulesVersion, Logger: n.log,
	})
	if err != nil {
		return errors.Join(err, n.quorum.Close())
	}
	n.wiki.ServeGit(n.main)
	for _, url := range s.mirrors {
		if err := n.main.Mirror(url); err != nil {
			return errors.Join(err, n.main.Close(), n.quorum.Close())
		}
	}
	return nil
}

// gitStatus returns the state of the branch main.
func (n *node) gitStatus() server.GitStatus {
	q := n.quorum.Status()
	s := server.GitStatus{Voter: q.Voter, Term: q.Term, Decisions: n.main.Decisions()}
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
	repo, err := n.main.Repo()
	if tip, _ := repo.Tip(); !tip.IsZero() {
		s.Main = tip.String()
	}
	switch {
	case err != nil:
		s.Problem = err.Error()
	case n.quorum.Unavailable() != nil:
		s.Waits = true
	}
	return s
}

// gitFindings reports problems of the branch main.
func (n *node) gitFindings() (all []finding) {
	for where, err := range n.main.MirrorErrors() {
		do := "check its address, name and password in --mirror"
		if strings.HasPrefix(where, "ssh://") {
			do = "SSH needs an agent with the key (SSH_AUTH_SOCK) and the host in ~/.ssh/known_hosts; or use an https:// address with a token"
		}
		all = append(all, finding{levelAct, "git", "the mirror " + where + " gets no changes: " + err.Error(), do})
	}
	all = append(all, n.omittedFindings()...)
	all = append(all, rebuiltFindings(n.dataDir)...)
	if err := n.quorum.Suspended(); err != nil {
		all = append(all, finding{levelAct, "git", "this node does not vote about the history: " + err.Error(), "free space or repair the disk; it then votes again by itself"})
	}
	if err := n.main.MergeError(); err != nil {
		all = append(all, finding{levelAct, "git", "another history of main is not merged yet: " + err.Error(),
			"start the nodes that had it; the merge is retried. Or merge it in a clone that has it: git pull --no-rebase --allow-unrelated-histories && git push"})
	}
	s := n.gitStatus()
	switch {
	case s.Problem != "":
		return append(all, finding{levelAct, "git", "this node does not serve git: " + s.Problem, "pages are not affected"})
	case s.Waits && s.Decisions > 0:
		return append(all, n.leaderlessFinding())
	case s.Leader != "" && n.main.Stalled() > stallTolerance && !n.quorum.Slow():
		return append(all, finding{levelAct, "git", "clones have got no new edits for " + ago(n.main.Stalled()) + ", although " + s.Leader + " leads",
			"run  erwik doctor  on " + strings.Join(s.Voters, ", ") + ", and look for full disks and incomplete files"})
	}
	return all
}

// stallTolerance is how long saves may wait for main without slow links.
const stallTolerance = time.Minute

// electionTolerance is how long running voters may take to elect a leader.
const electionTolerance = 30 * time.Second

// leaderlessFinding says why the quorum has no leader.
func (n *node) leaderlessFinding() finding {
	voters, reachable := n.quorum.Status().Voters, n.member.Reachable()
	if len(voters) == 0 { // any member could be one
		voters = n.store.Members()
	}
	var away []string
	for _, id := range voters {
		if !slices.Contains(reachable, id) {
			away = append(away, cmp.Or(n.member.NameOf(id), id.Short()))
		}
	}
	switch waited := n.quorum.Leaderless(); {
	case len(away) > 0 && n.quorum.IsLost():
		return finding{levelAct, "git", "clones get no new edits, because nodes that agree on the history can't be reached: " + strings.Join(away, ", "),
			"start them again. If they are lost for good, run  erwik network recover"}
	case waited > electionTolerance:
		return finding{levelAct, "git", "clones get no new edits: the nodes that agree on the history run, but have had no leader for " + ago(waited),
			"run  erwik doctor  on each of them. If it finds no cause, run  erwik network recover"}
	}
	return finding{levelNote, "git", "a leader for the history is being elected", "wait a moment"}
}

// maxOmitted bounds the names that omittedFindings lists.
const maxOmitted = 50

// omittedFindings lists the pages and files that clones lack.
func (n *node) omittedFindings() []finding {
	var names []string
	total := 0
	err := n.main.Omitted(func(name string) {
		if total++; total <= maxOmitted {
			names = append(names, name)
		}
	})
	switch {
	case err != nil:
		return []finding{{levelAct, "git", "list the pages that clones lack: " + err.Error(), "check the disk"}}
	case total == 0:
		return nil
	case total > maxOmitted:
		names = append(names, fmt.Sprintf("and %d more", total-maxOmitted))
	}
	return []finding{{levelNote, "git", "clones and mirrors lack these pages and files because of their names: " + strings.Join(names, ", "),
		"to have them in git, move them out of _*, registry and register; exports and backups include them"}}
}

func (a *app) networkRecover() *cobra.Command {
	data := ""
	c := a.client(&cobra.Command{
		Use: "recover", Short: "Let git go on after most of the nodes that agree on its history were lost", Args: cobra.NoArgs,
		Long: `Let git go on after most of the nodes that agree on its history were lost for good.

Pages and files are not affected by such a loss. This node then decides alone about the
git branch main, until other nodes have joined it. Run this on one node, and only if the
lost nodes will not come back soon: commits that only they had are missing from main
until they return, and are merged then. This needs the operator key, so run it on the
machine of the node.`,
		RunE: func(c *cobra.Command, _ []string) error {
			key, err := a.findKey(c, data)
			if err != nil {
				return err
			}
			raw, err := a.call(c.Context(), request{method: http.MethodPost, path: "network/recover", body: map[string]any{}, key: key})
			if err != nil {
				return err
			}
			return a.print(raw, "%s", "git goes on; this node decides about its history now\n")
		},
	})
	a.dataFlag(c, &data)
	return c
}

// onRecover is the operator's call that begins a new quorum.
func (n *node) onRecover(context.Context, []byte) (any, error) {
	if !n.quorum.IsLost() {
		return nil, &refused{errors.New("recover: nothing is lost; enough of the nodes that agree on the history for git can be reached"), "there is nothing to do; erwik doctor lists problems"}
	}
	if err := n.quorum.Recover(n.main.Decisions() + 1); err != nil {
		return nil, err
	}
	return json.RawMessage("{}"), nil
}

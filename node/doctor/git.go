package doctor

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/diskspace/missing"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitmain"
)

// gitFindings reports problems of the branch main.
func (n *Node) gitFindings(peers []cluster.PeerHealth, sites api.Sites) (all []api.Finding) {
	for where, err := range n.Main.MirrorErrors() {
		do := "check its address, name and password in --mirror. After an erasure, its branch main must accept a forced push"
		if strings.HasPrefix(where, "ssh://") {
			do = "SSH needs an agent with the key (SSH_AUTH_SOCK) and the host in ~/.ssh/known_hosts; or use an https:// address with a token"
		}
		if hasRecentBan(n.Store, time.Now()) {
			do += ". If it has followed a banned node, run  git push --force MIRROR main  once in a new clone of this wiki"
		}
		if errors.Is(err, gitmain.ErrPublicMirror) {
			do = "make that repository private, or start the node without its --mirror. It keeps the pages that it has got"
		}
		all = append(all, explained("/-/help/git#mirrors", advise(api.LevelAct, "git", "the mirror "+where+" gets no changes: "+err.Error(), do)))
	}
	all = append(all, rebuiltFindings(n.DataDir)...)
	if n.Member.Topology().Shortage().StopsGit() && !n.Store.DiskFull() { // shortageFindings has it
		return all
	}
	if err := n.Quorum.Suspended(); err != nil {
		all = append(all, advise(api.LevelAct, "git", "this node does not vote about the history: "+err.Error(), "free space or repair the disk; it then votes again by itself"))
	}
	isAway := func(p cluster.PeerHealth) bool { return p.State != mesh.StateAlive }
	if err := n.Main.MergeError(); errors.Is(err, cause.ErrIncomplete) && !slices.ContainsFunc(peers, isAway) { // there is nobody to start
		all = append(all, advise(api.LevelNote, "git", "another history of main is not merged: "+err.Error(),
			"it is merged if they arrive. A clone that has it can bring it back: git pull --no-rebase --allow-unrelated-histories && git push"))
	} else if err != nil {
		all = append(all, advise(api.LevelAct, "git", "another history of main is not merged yet: "+err.Error(),
			"start the nodes that had it; the merge is retried. Or merge it in a clone that has it: git pull --no-rebase --allow-unrelated-histories && git push"))
	}
	s := n.Git
	_, unserved := n.Main.Repo()
	merging := errors.Is(unserved, cause.ErrMerging) // it ends by itself, but only under a leader
	if merging {
		all = append(all, advise(api.LevelNote, "git", "this node does not serve git: "+unserved.Error(), "wait; pages are not affected"))
	}
	switch {
	case unserved != nil && !merging:
		return append(all, advise(api.LevelAct, "git", "this node does not serve git: "+unserved.Error(), "pages are not affected"))
	case s.Carried:
		return append(all, api.Finding{Level: api.LevelOK, About: "git",
			Text: "a site that only a stick reaches decides the history; clones get main as of the last delivery, and pushes are refused"})
	case n.Quorum.Unavailable() != nil && (s.Decisions > 0 || len(s.Voters) > 0 || merging):
		return append(all, explained(helpQuorum, n.leaderlessFinding(peers, sites)))
	case n.isBlocked():
		return append(all, explained(helpLost, n.blockedFinding()))
	case s.Leader != "" && n.Main.Stalled() > stallTolerance && !n.Quorum.Slow():
		return append(all, n.stalledMainFinding())
	}
	short := n.Member.Topology().LackingRoom()
	cannotVote := func(id storage.NodeID) bool { return n.Member.IsCarried(id) || slices.Contains(short, id) }
	eligible := slices.DeleteFunc(n.Member.CountedMembers(), cannotVote)
	return append(all, soleVoterFindings(s.Voters, len(eligible))...)
}

// stalledMainFinding reports a main that stands still under a leader. While the files that it needs are arriving,
// there is nothing to do.
func (n *Node) stalledMainFinding() api.Finding {
	text := "clones have got no new edits for " + words.Duration(n.Main.Stalled())
	if !missing.AnySmall(n.Store) {
		if voters := n.fetchingVoters(); len(voters) > 0 { // if their transfer stalls, their own doctor fails
			return explained(helpMissing, advise(api.LevelNote, "git", text+", and files are missing at these voters: "+listed(voters),
				"wait; git goes on when they have arrived. If this lasts, run  erwik doctor  there"))
		}
		return advise(api.LevelAct, "git", text+", although "+n.Git.Leader+" leads",
			"run  erwik doctor  on "+strings.Join(n.Git.Voters, ", ")+", and look for full disks and missing files")
	}
	text += ", and files are missing at this node"
	if n.isAlone() || n.filesStandStill() {
		return explained(helpMissing, advise(api.LevelAct, "git", text, "see the findings about files"))
	}
	return explained(helpMissing, advise(api.LevelNote, "git", text, "wait; git goes on when they have arrived"))
}

// fetchingVoters names the other voters that can be reached, and are still fetching files.
func (n *Node) fetchingVoters() (names []string) {
	voters := api.Map(n.Quorum.Status().Voters, storage.NodeID.String)
	for _, node := range n.Member.Topology().Nodes() {
		isOtherVoter := slices.Contains(voters, node.ID) && node.ID != n.Store.Node().String()
		if isOtherVoter && node.State == "alive" && node.FileState == api.FilesFetching {
			names = append(names, node.Name)
		}
	}
	return names
}

// soleVoterFindings notes that git stops with one node, although the mesh has enough of them to outlive it.
func soleVoterFindings(voters []string, nodes int) []api.Finding {
	if len(voters) != 1 || nodes < 3 {
		return nil
	}
	return []api.Finding{advise(api.LevelNote, "git",
		fmt.Sprintf("git depends on %s, the only voter of %d nodes: without it, pushes are refused and clones get no new edits", voters[0], nodes),
		"pages do not depend on it. Three running nodes come to vote if each two have a link of their own, with at most 300 ms and at least 256 kbit/s, "+
			"and they state no different sites; see: erwik network links")}
}

// stallTolerance is how long saves may wait for main without slow links.
const stallTolerance = time.Minute

// electionTolerance is how long running voters may take to elect a leader.
const electionTolerance = 30 * time.Second

// lineElectionTolerance is the same if a leader may be behind a slow line.
const lineElectionTolerance = 3 * time.Minute

// leaderlessFinding says why the quorum has no leader.
func (n *Node) leaderlessFinding(peers []cluster.PeerHealth, sites api.Sites) api.Finding {
	voters, reachable := n.Quorum.Status().Voters, n.Member.Reachable()
	e := election{waited: n.Quorum.Leaderless(), voters: len(voters), sites: sites}
	if len(voters) == 0 { // any member could be one
		voters = slices.DeleteFunc(n.Store.Members(), n.Member.IsCarried)
	}
	var away []string
	for _, id := range voters {
		if !slices.Contains(reachable, id) {
			away = append(away, n.NameOf(id))
		} else if !n.Quorum.CanVoteWith(id) {
			e.distant = append(e.distant, n.NameOf(id))
		}
	}
	if len(away) > 0 && n.Quorum.IsLost() {
		return advise(api.LevelAct, "git", "clones get no new edits, because nodes that agree on the history can't be reached: "+strings.Join(away, ", "),
			lostVotersAdvice(peers, n.Store.DiskFull()))
	}
	return e.finding(n.Store.DiskFull())
}

// election is what a node knows while the voters run, but have no leader.
type election struct {
	waited  time.Duration // without a leader
	voters  int           // 0: not known
	distant []string      // the voters that cannot vote with this node
	sites   api.Sites
}

// mayBeWonElsewhere reports whether one other site has a majority of the voters. It may then have a leader whose word
// has yet to cross the line. Voters that slow lines also divide from one another can have none.
func (e election) mayBeWonElsewhere() bool {
	return slices.ContainsFunc(e.distant, func(voter string) bool {
		site := e.sites.Of(voter)
		there := slices.DeleteFunc(slices.Clone(e.distant), func(other string) bool { return !slices.Contains(site.Nodes, other) })
		return e.voters == 0 || 2*len(there) > e.voters
	})
}

func (e election) finding(diskFull bool) api.Finding {
	waited := words.Duration(e.waited)
	switch {
	case e.waited <= electionTolerance:
		return advise(api.LevelNote, "git", "the history has had no leader for "+waited+"; one is being elected", "wait a moment")

	case e.waited < lineElectionTolerance && e.mayBeWonElsewhere():
		return advise(api.LevelNote, "git", "this node has known no leader of the history for "+waited+
			"; one is being elected, or its word has yet to cross a slow line", "wait a few minutes")

	case len(e.distant) > 0:
		return advise(api.LevelAct, "git", "clones get no new edits: the history has had no leader for "+waited+
			", and these voters cannot vote across a slow line: "+strings.Join(e.distant, ", "),
			"if the line is only congested, they elect a leader by themselves afterwards. "+
				"If it stays slow: on one node of the site that is to decide, "+recoverAdvice(diskFull))
	}
	return advise(api.LevelAct, "git", "clones get no new edits: the nodes that agree on the history run, but have had no leader for "+waited,
		"run  erwik doctor  on each of them. If it finds no cause, "+recoverAdvice(diskFull))
}

// lostVotersAdvice is the remedy for voters that cannot be reached. A node that is refused, as after a ban, must not
// begin a quorum of its own: the voters are likely to be running.
func lostVotersAdvice(peers []cluster.PeerHealth, diskFull bool) string {
	for _, p := range peers {
		if p.State != mesh.StateAlive && errors.Is(p.Trouble.Err, cause.ErrTurnedAway) {
			return "see " + p.Name + " below: " + dialAdvice(p.Trouble.Err)
		}
	}
	return "start them again. If they are lost for good, " + recoverAdvice(diskFull)
}

// recoverAdvice says how to begin a new quorum, which a node below its reserve cannot do.
func recoverAdvice(diskFull bool) string {
	const advice = "run  erwik network recover --data DIR"
	if diskFull {
		return advice + "  on another node, or free some space here first"
	}
	return advice
}

// maxOmitted bounds the names that omittedFindings lists.
const maxOmitted = 50

// omittedFindings lists the pages and files that clones lack.
func (n *Node) omittedFindings() []api.Finding {
	var names []string
	total := 0
	err := n.Main.Omitted(func(name string) {
		if total++; total <= maxOmitted {
			names = append(names, name)
		}
	})
	switch {
	case err != nil:
		return []api.Finding{advise(api.LevelNote, "git", "list the pages that clones lack: "+err.Error(), "check the disk")}
	case total == 0:
		return nil
	case total > maxOmitted:
		names = append(names, fmt.Sprintf("and %d more", total-maxOmitted))
	}
	return []api.Finding{advise(api.LevelNote, "git", "clones and mirrors lack these pages and files because of their names: "+strings.Join(names, ", "),
		"to have them in git, move them out of _*, registry and register; exports and backups include them")}
}

package doctor

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// This file has the ways back for what is lost on this disk. Each ends with a way to give up.

// repairCommand names the best scheduled backup, if there is one.
func repairCommand(backup string) string {
	return "erwik repair " + words.Quote(cmp.Or(backup, "BACKUP")) + " --data DIR"
}

func (n *Node) lossFindings() []api.Finding {
	loss := n.Store.Losses().Now()
	if loss.Commits == 0 {
		return nil
	}
	text := "acknowledged saves are missing: up to " + words.Count(loss.Commits, "commit")
	if loss.Access {
		text += ". Accounts, access rules, bans or erasures may be among them, so this node serves only its operator"
	}
	if banned := n.Store.Losses().Bans(); len(banned) > 0 {
		text += ". It keeps out the nodes whose bans are lost: " + listed(api.Map(banned, n.NameOf))
	}
	do := "check the disk, and keep the other nodes running: they send back what they have. Take the rest from a backup:  "
	switch {
	case n.isAlone():
		do = "check the disk. Take them from a backup, which keeps later saves:  "
	case n.Member.HasCarried():
		do = "check the disk, and take a stick to another site and back: the other nodes send back what they have. Take the rest from a backup:  "
	}
	do += repairCommand(n.Backup) + "  If no backup has them"
	if loss.Rules {
		do += ", give up, which closes the wiki to visitors on all nodes"
	}
	do += ":  erwik repair --accept-loss --data DIR"
	return []api.Finding{advise(api.LevelAct, "saves", text, do)}
}

// removedFindings reports a database that lives on only in memory and in open files.
func removedFindings(data string) []api.Finding {
	if _, err := os.Stat(filepath.Join(data, "pebble")); !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return []api.Finding{advise(api.LevelAct, "disk", "pebble/ is gone from the data directory, so the pages may be lost when this node stops",
		"at once, run  erwik backup FILE --data DIR  Then restart the node, and run doctor again")}
}

// blockedFinding reports a main that waits for commits which no node has sent.
func (n *Node) blockedFinding() api.Finding {
	return advise(api.LevelAct, "git", "clones get no new edits, because the history names saves that this node lacks",
		"start a node that has them, or repair this one from a backup. If they are lost for good, "+recoverAdvice(n.Store.DiskFull()))
}

// isBlocked reports whether main waits for commits that will not come by themselves.
func (n *Node) isBlocked() bool {
	_, _, leads := n.Quorum.Leading()
	hasWaited := n.isAlone() || n.Main.Stalled() > stallTolerance && !n.Quorum.Slow()
	return leads && hasWaited && n.Main.Blocked() && len(incompleteNames(n.Store)) == 0
}

func (n *Node) isAlone() bool { return len(n.Member.CountedMembers()) <= 1 }

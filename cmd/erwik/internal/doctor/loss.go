package doctor

import (
	"cmp"
	"fmt"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// This file has the ways back for what is lost on this disk. Each ends with a way to give up.

// repairCommand names the best scheduled backup, if there is one.
func repairCommand(backup string) string {
	return "erwik repair " + words.Quote(cmp.Or(backup, "BACKUP")) + " --data DIR"
}

func lossFindings(loss storage.Loss, alone bool, backup string) []api.Finding {
	if loss.Commits == 0 {
		return nil
	}
	text := "acknowledged saves are missing: up to " + words.Count(loss.Commits, "commit")
	if loss.Access {
		text += ". Accounts, access rules or erasures may be among them, so this node serves only its operator"
	}
	do := "check the disk. Take them from a backup, which keeps later saves:  "
	if !alone {
		do = "check the disk, and keep the other nodes running: they send back what they have. Take the rest from a backup:  "
	}
	do += repairCommand(backup) + "  If no backup has them:  erwik repair --accept-loss --data DIR"
	return []api.Finding{advise(api.LevelAct, "saves", text, do)}
}

// lostFileAdvice is the remedy for an attachment without its content.
func lostFileAdvice(name, backup string) string {
	return fmt.Sprintf("start a node that has them, upload the same content again (erwik file put), or take them from a backup:  %s  "+
		"If one is lost for good, erase all its revisions, and git goes on:  erwik erase file %s --data DIR", repairCommand(backup), words.Quote(name))
}

// incompleteFinding reports attachments that lack chunks. Without other nodes, waiting brings none.
func (n *Node) incompleteFinding(count int) api.Finding {
	names := incompleteNames(n.Store)
	text := fmt.Sprintf("incomplete: %s (%s)", words.Count(count, "file revision"), listed(names))
	switch {
	case len(names) == 0: // the packs of pushes
		return advise(api.LevelNote, "files", text, "wait; if they stay incomplete, start the nodes that have them, or:  "+repairCommand(n.Backup))
	case n.isAlone():
		return advise(api.LevelAct, "files", text+"; git waits for them", lostFileAdvice(names[0], n.Backup))
	}
	if own := n.lostUploads(); len(own) > 0 {
		return advise(api.LevelAct, "files", text+"; uploaded here, and lost since: "+listed(own),
			"take a stick there and back. If that does not bring them, "+lostFileAdvice(own[0], n.Backup))
	}
	do := "wait"
	if n.Member.HasCarried() {
		do += ". Those of a carried member come with the next round trip of a stick"
	}
	return advise(api.LevelNote, "files", text, do+"; if files stay incomplete, "+lostFileAdvice(names[0], n.Backup))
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

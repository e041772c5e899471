package doctor

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
)

func (n *Node) diskFinding() api.Finding {
	d := n.Store.Disk()
	text := fmt.Sprintf("%s of %s free; below %s saves are refused", words.Size(d.Free), words.Size(d.Size), words.Size(d.Reserve))
	readOnly, _ := n.Store.ReadOnly()
	switch {
	case d.Size == 0:
		return api.Finding{Level: api.LevelNote, About: "disk", Text: "free space is unknown"}
	case readOnly:
		return advise(api.LevelAct, "disk", "disk full since the start: "+stuckEffects+"; "+text, "free some space; then the node restarts by itself")
	case n.Store.DiskFull() && n.Store.RefusesCommits():
		return advise(api.LevelAct, "disk", "disk full: "+stuckEffects+"; "+text, "free some space; then saves work again")
	case n.Store.DiskFull():
		return advise(api.LevelAct, "disk", "disk full: saves are refused, reading works; "+text, "free some space; then saves work again")
	case lacksInodes(n.DataDir):
		return advise(api.LevelAct, "disk", "no inodes are left, so uploads and the next start may fail", "delete files on this disk; see: df -i")
	case d.Free < d.Size/diskTight && d.Free < 4*d.Reserve:
		return advise(api.LevelAct, "disk", text, "free some space, or saves will be refused")
	}
	return api.Finding{Level: api.LevelOK, About: "disk", Text: text}
}

func (n *Node) storeFindings() []api.Finding {
	s := n.Store.Stats()
	all := []api.Finding{{Level: api.LevelOK, About: "pages", Text: strings.Join([]string{words.Count(s.Pages, "page"), words.Count(s.Files, "file"), words.Count(s.Commits, "commit")}, ", ")}}
	if err := n.Store.Failed(); err != nil {
		all = append(all, advise(api.LevelAct, "saves", "saves are refused, because a write failed: "+err.Error(), "check the disk, then restart the node"))
	}
	all = append(all, removedFindings(n.DataDir)...)
	all = append(all, secondDiskFindings(n.DataDir)...)
	all = append(all, n.lossFindings()...)
	all = append(all, n.gapFindings()...)
	all = append(all, damageFindings(n.Store.Damage(), n.Store.Losses().Now())...)
	if last, _ := n.Store.Scrubbed(); !last.Ended.IsZero() {
		all = append(all, api.Finding{Level: api.LevelOK, About: "scrub", Text: fmt.Sprintf("last check of the database and attachments %s ago: %s, %s, %d damaged",
			words.Duration(time.Since(last.Ended)), words.Count(last.Commits, "commit"), words.Size(last.Bytes), last.Found)})
	}
	if s.Pending > 0 {
		all = append(all, pendingFinding(s.Pending, storage.PendingFor(n.Store), n.Member.Copying()))
	}
	if shortage := n.Member.Topology().Shortage(); shortage != nil {
		all = append(all, n.shortageFindings(shortage)...)
	} else if s.Incomplete > 0 {
		all = append(all, n.incompleteFinding(s.Incomplete))
	}
	return all
}

// secondDiskFindings notes a disk that is mounted or linked at the folder of attachments. Room is measured only on the
// disk of the data directory.
func secondDiskFindings(data string) []api.Finding {
	chunks := filepath.Join(data, "chunks")
	if same, err := filesys.SameVolume(data, chunks); same || err != nil {
		return nil
	}
	return []api.Finding{advise(api.LevelNote, "disk",
		chunks+" is on another file system than the rest of the data directory; the node does not measure the room there",
		"stop the node, and move the whole data directory to one disk")}
}

// damageFindings reports damage of the database.
func damageFindings(d storage.Damage, loss storage.Loss) (all []api.Finding) {
	if d.What != "" {
		all = append(all, advise(api.LevelAct, "disk", "a database file is damaged: "+d.What,
			"check the disk; the node restarts and repairs the file"))
	}
	if d.Repaired {
		do := "check the disk. This node waits for no lost saves. Keep the copy if saves were lost for good; " +
			"otherwise delete it once all other nodes are in sync"
		if loss.Commits > 0 {
			do = "check the disk, and keep the copy: saves are still missing"
		}
		all = append(all, advise(api.LevelNote, "disk", "the database was damaged and repaired at the last start; the damaged copy is in "+d.Kept, do))
	}
	return all
}

// rebuiltFindings reports the folders of the data directory that were damaged and set aside.
func rebuiltFindings(data string) (all []api.Finding) {
	for _, name := range []string{"git", "quorum", "search"} {
		kept := datadir.Aside(filepath.Join(data, name))
		if _, err := os.Stat(kept); err != nil {
			continue
		}
		text, advice := name+"/ was damaged and has been replaced", "check the disk, then delete "+kept
		if name == "search" { // a sound index is set aside, too, when the database has lost saves
			text = "search/ was damaged, or ahead of the database, and has been replaced"
			advice = "check the disk. Once no saves are missing, delete " + kept
		}
		all = append(all, advise(api.LevelNote, "disk", text, advice))
	}
	aside := datadir.Aside(filepath.Join(data, "git"))
	entries, _ := os.ReadDir(filepath.Dir(aside)) // most nodes have no such folder
	for _, entry := range entries {
		if kept := filepath.Join(filepath.Dir(aside), entry.Name()); strings.HasPrefix(kept, aside+".") {
			all = append(all, advise(api.LevelNote, "disk", "git/ was ahead of the database and has been replaced; it may be the last copy of lost pages",
				"keep it if saves were lost for good. Once all saves are back, delete "+kept))
		}
	}
	return all
}

// OnlyCopyFinding is for a single node without scheduled backups. It is only a note, because the operator may copy the
// wiki in a way that the node cannot see.
func OnlyCopyFinding() api.Finding {
	return advise(api.LevelNote, "copies", "this node has the only copy of the wiki, and no schedule for backups",
		"start it with --backup-dir, or switch on daily backups under Administration; or add a second node")
}

// OnlyWholeCopyFinding is the same for a node whose fellow members all lack room for some files.
func OnlyWholeCopyFinding() api.Finding {
	return advise(api.LevelNote, "copies", "only this node has room for all files, and it has no schedule for backups",
		"start it with --backup-dir, or switch on daily backups under Administration; or add a node with enough room")
}

// OnlyWholeDiskFinding is for such a node whose backups would be lost with its data.
func OnlyWholeDiskFinding() api.Finding {
	return advise(api.LevelNote, "copies", "only this node has room for all files, and its backups are on the same disk",
		"put --backup-dir on another disk, or add a node with enough room")
}

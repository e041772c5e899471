package doctor

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/diskspace/missing"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// This file reports the files that are missing at this node. It alone advises to give one up, and then only the
// revisions that lack bytes: an erasure destroys what it names on all nodes.

const helpMissing = "/-/help/troubleshooting#a-lost-attachment"

const (
	// maxMissing is how many missing revisions are looked at, the newest first.
	maxMissing = 1000
	// One finding gives up at most so many files, and so many revisions of each. The next names the rest.
	maxGivenUp          = 3
	maxGivenUpRevisions = 20
)

// missingRevisions returns revisions of attachments that lack chunks, the newest first. The packs of pushes are none.
func missingRevisions(store *storage.Store) (revisions []storage.Revision) {
	looked := 0
	_ = missing.Each(store, func(file missing.File) (bool, error) { // the count stands without names
		looked++
		number := file[0].Arrival
		path, _, err := file.Lookup(store)
		if _, isFile := page.FileOfPath(path); err != nil || !isFile {
			return looked < maxMissing, err
		}
		found, err := store.History(path, number+1, 1)
		if len(found) == 1 && found[0].Arrival == number && !found[0].Erased {
			revisions = append(revisions, found[0])
		}
		return looked < maxMissing, err
	})
	return revisions
}

// byFile groups revisions by their names. It keeps the order of the revisions, and of each name's first one.
func byFile(revisions []storage.Revision) (files [][]storage.Revision) {
	index := map[string]int{}
	for _, r := range revisions {
		at, known := index[r.Path]
		if !known {
			at, index[r.Path] = len(files), len(files)
			files = append(files, nil)
		}
		files[at] = append(files[at], r)
	}
	return files
}

// incompleteFinding reports that count revisions of files lack chunks. It needs the operator once waiting brings none.
func (n *Node) incompleteFinding(count int) api.Finding {
	revisions := missingRevisions(n.Store)
	text := areMissing(count, api.Map(byFile(revisions), n.label))
	if len(revisions) == 0 { // the packs of pushes
		return advise(api.LevelNote, "files", text, "wait; if they stay missing, start the nodes that have them, or:  "+repairCommand(n.Backup))
	}
	giveUp := func(why, first string, lost []storage.Revision) api.Finding {
		if away := n.awayMembers(); len(away) > 0 { // an erasure would destroy their copies, too
			return explained(helpMissing, advise(api.LevelAct, "files", text+"; they may be on "+listed(away)+", which cannot be reached",
				"start that node. If it is gone for good, forget it, and run doctor again:  erwik network forget "+words.Quote(away[0])+" --data DIR"))
		}
		return explained(helpMissing, advise(api.LevelAct, "files", text+"; "+why, first+recoveryAdvice(n.Backup)+"  "+eraseAdvice(lost)))
	}
	if n.isAlone() {
		return giveUp("there is no other node", "", revisions)
	}
	if !n.Member.HasCarried() {
		if n.filesStandStill() {
			return giveUp("no neighbor sends them", "", revisions)
		}
		return explained(helpMissing, advise(api.LevelNote, "files", text, "wait;  erwik status  shows how the transfer goes"))
	}
	const oneMoreTrip = "take a stick there and back. If that does not bring them, "
	if names := n.lostFiles(); len(names) > 0 {
		return giveUp("whole here once, and lost since: "+listed(names), oneMoreTrip, where(revisions, n.wasWhole))
	}
	overdue := where(revisions, func(r storage.Revision) bool { return time.Since(r.Committer.When()) > carryTolerance })
	if len(overdue) > 0 && allLackFiles(n.Member.Health().Carried) && n.filesStandStill() {
		return giveUp("each carried member lacks files, too", oneMoreTrip, overdue)
	}
	return explained(helpMissing, advise(api.LevelNote, "files", text, "wait. Those of a carried member come with the next round trip of a stick"))
}

// awayMembers names those that the network should reach, and does not.
func (n *Node) awayMembers() []string {
	reachable := n.Member.Reachable()
	away := slices.DeleteFunc(n.Member.CountedMembers(), func(id storage.NodeID) bool {
		return id == n.Store.Node() || slices.Contains(reachable, id) || n.Member.IsCarried(id)
	})
	return slices.Sorted(slices.Values(api.Map(away, n.NameOf)))
}

// namesMissingFiles reports whether the findings about the store name missing files, and say if they stand still.
func (n *Node) namesMissingFiles() bool {
	paths, _ := missing.Paths(n.Store, 1) // those findings stand without names
	return len(paths) > 0 && n.Member.Topology().Shortage() == nil && !n.Member.HasCarried()
}

func where(revisions []storage.Revision, wanted func(storage.Revision) bool) []storage.Revision {
	return slices.DeleteFunc(slices.Clone(revisions), func(r storage.Revision) bool { return !wanted(r) })
}

// wasWhole reports whether this node has had all bytes of r.
func (n *Node) wasWhole(r storage.Revision) bool {
	return r.Log.Node == n.Store.Node() || n.Store.Losses().WasWhole(r.Hash)
}

// allLackFiles reports whether none of some carried members had all files, as of its last stick.
func allLackFiles(carried []api.Node) bool {
	return !slices.ContainsFunc(carried, func(node api.Node) bool { return node.Carried.MissingBytes == 0 })
}

// filesStandStill reports whether no part of a missing file has arrived for longer than a slow line explains.
func (n *Node) filesStandStill() bool {
	h := n.Member.Health()
	if h.FilesStalled < lagTolerance {
		return false
	}
	allowForLines(&h, n.Member.Topology().Sites(context.Background())) // which bounds its own time
	return h.FilesStalled >= lagTolerance
}

// label names a file by its missing revisions. It must not suggest that the current one is missing if it is not.
func (n *Node) label(file []storage.Revision) string {
	name := file[0].Path
	heads, err := n.Store.Heads(name)
	isCurrent := func(r storage.Revision) bool {
		return slices.ContainsFunc(heads, func(h storage.Head) bool { return h.Hash == r.Hash })
	}
	switch {
	case err == nil && !slices.ContainsFunc(file, isCurrent):
		return name + " (" + words.Count(len(file), "earlier revision") + ")"
	case len(file) > 1:
		return name + " (" + words.Count(len(file), "revision") + ")"
	}
	return name
}

// areMissing says that count files are missing, some of which have names.
func areMissing(count int, names []string) string {
	switch {
	case count == 1 && len(names) == 1:
		return names[0] + " is missing at this node"
	case count == 1 && len(names) == 0:
		return "1 file is missing at this node"
	case len(names) == 0:
		return fmt.Sprintf("%d files are missing at this node", count)
	}
	return fmt.Sprintf("%d files are missing at this node: %s", count, listed(names))
}

// recoveryAdvice has the ways to get missing files back.
func recoveryAdvice(backup string) string {
	return "start a node that has them, upload the same content again (erwik file put), or take them from a backup:  " + repairCommand(backup)
}

// eraseAdvice gives up lost revisions, of which the newest comes first. The commands begin with the oldest, because the
// erasure of a current revision goes back to the one before, which may be under an earlier name.
func eraseAdvice(lost []storage.Revision) string {
	files := byFile(lost)
	slices.Reverse(files)
	var commands []string
	named := 0
	for _, file := range files[:min(len(files), maxGivenUp)] {
		oldest := file[max(0, len(file)-maxGivenUpRevisions):]
		hashes := api.Map(oldest, func(r storage.Revision) string { return fmt.Sprintf("%.10s", r.Hash) })
		address := words.Quote("/" + page.FileName(file[0].Path).Shown())
		commands = append(commands, "erwik erase revision "+address+" "+strings.Join(hashes, " ")+" --data DIR")
		named += len(oldest)
	}
	text := "If no node or backup has them, give up the missing revisions, and git goes on. That destroys them on all nodes, also on a " +
		"forgotten or banned one that returns. Unlike erase file, it keeps all others:  " +
		strings.Join(commands, "  and  ")
	if named < len(lost) {
		text += "  Then doctor names the next"
	}
	return text
}

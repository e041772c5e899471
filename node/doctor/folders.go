package doctor

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
)

// folderFindings reports the problems of the folders.
func (n *Node) folderFindings() (all []api.Finding) {
	data, err := filepath.Abs(n.DataDir) // the commands may run in another directory
	if err != nil {
		data = n.DataDir
	}
	for _, s := range n.Folders {
		about := "folder " + s.Dir
		all = append(all, folderFinding(about, s, data))
		if s.Foreign && s.Held == "" {
			all = append(all, advise(api.LevelNote, about, "its files have come from another wiki, without their history", otherWikiAdvice(s, data)))
		}
		if s.Conflicts > 0 {
			all = append(all, advise(api.LevelNote, about, "in conflict: "+words.List(api.Map(s.InConflict, withoutFilesFolder)),
				"of an attachment and its conflicted copy, delete the one that you do not want. Without a copy, save it again or delete it. "+
					"Resolve a page in the browser; see  erwik conflicts"))
		}
		if len(s.Guarded) > 0 {
			all = append(all, advise(api.LevelOK, about, "read-only, because they are open elsewhere: "+words.List(s.Guarded), ""))
		}
		if len(s.Skipped) > 0 {
			all = append(all, advise(api.LevelNote, about, "not synced, because systems keep their own files under such names: "+words.List(s.Skipped),
				"if one of these directories is yours, rename it"))
		}
		if s.Unshared > 0 {
			all = append(all, advise(api.LevelNote, about, "other nodes do not know that these are open: "+words.Count(s.Unshared, "file"),
				"close some, and delete the lock files of programs that have crashed"))
		}
		all = append(all, oneSideFindings(about, s)...)
	}
	return all
}

func folderFinding(about string, s folder.Status, data string) api.Finding {
	restore := "to write the files again:  erwik folder restore --data " + words.Quote(data)
	decide := restore + "  To delete their pages, too:  erwik folder confirm --data " + words.Quote(data)
	held, files := "not synced: "+s.HeldWhy, words.Count(s.Files, "file")
	switch {
	case s.Postponed:
		return advise(api.LevelNote, about, "it is not synced before this node has joined its mesh and has caught up",
			"wait while the node copies the wiki, or gets lost saves back. If this lasts, follow the other findings")
	case s.Held == api.HoldOtherWiki:
		return advise(api.LevelAct, about, held, otherWikiAdvice(s, data))
	case s.Held == api.HoldRules:
		return advise(api.LevelAct, about, held, "start or join a node that has them, and it goes on by itself. If there is none:  "+adoptCommands(s, data))
	case s.Held == api.HoldUnreadable:
		return advise(api.LevelAct, about, held, "put an intact copy of it back. Or, if the folder is this wiki's:  "+adoptCommands(s, data))
	case s.Held == api.HoldUnmarked:
		return advise(api.LevelAct, about, "vanished at once: "+words.Count(s.Gone, "file")+" and the marker; their pages are kept", "mount its disk. Or, "+decide)
	case s.Failure != "":
		return advise(api.LevelAct, about, "syncing fails: "+s.Failure, "check its disk and the node's, and free some space; it is tried again")
	case s.Missing:
		return advise(api.LevelAct, about, "it is not there; its pages are kept", "mount its disk, or start without --folder. Or, "+restore)
	case s.Gone > 0:
		return advise(api.LevelAct, about, "vanished at once: "+words.Count(s.Gone, "file")+"; their pages are kept", decide)
	case s.Conflicts > 0:
		return advise(api.LevelOK, about, files+", in conflict: "+words.Count(s.Conflicts, "file"), "")
	case s.Waiting > 0:
		return advise(api.LevelOK, about, files+", waiting to be compared: "+words.Count(s.Waiting, "file"), "")
	case s.OneSide > 0:
		return advise(api.LevelOK, about, files+", not synced: "+words.Count(s.OneSide, "file"), "")
	}
	return advise(api.LevelOK, about, files+", equal to the wiki", "")
}

func withoutFilesFolder(name string) string { return strings.TrimPrefix(name, page.FilesFolder) }

func otherWikiAdvice(s folder.Status, data string) string {
	return "if the disk of --data is missing, mount it and restart. If another node has that wiki, restart with:  --join HOST:PORT --token TOKEN" +
		"  If a backup has it, stop this node, and:  erwik restore FILE --data " + words.Quote(data+"-restored") +
		"  To begin anew on purpose:  " + adoptCommands(s, data)
}

// adoptCommands first close what may have been closed, so that following them publishes nothing.
func adoptCommands(s folder.Status, data string) (commands string) {
	flag := " --data " + words.Quote(data)
	for _, exposed := range s.Exposed {
		commands += "erwik access set " + words.Quote("/"+exposed) + " --read admins --write admins --yes" + flag + " && "
	}
	return commands + "erwik folder adopt " + words.Quote(s.Dir) + flag
}

func oneSideFindings(about string, s folder.Status) (all []api.Finding) {
	if absent := s.OneSide - len(s.Unfit); absent > 0 {
		all = append(all, advise(api.LevelNote, about, "missing or outdated in the folder, because this node lacks room: "+words.Count(absent, "attachment"),
			"the wiki keeps them, and they come when the node has room"))
	}
	withheld := map[string][]string{} // by reason
	for _, what := range slices.Sorted(maps.Keys(s.Unfit)) {
		if why := s.Unfit[what]; s.Withheld[what] {
			withheld[why] = append(withheld[why], what)
		} else {
			advice := cmp.Or(s.Advice[what], "rename or change it")
			all = append(all, advise(api.LevelNote, about, what+" is not synced: "+why, advice))
		}
	}
	for _, why := range slices.Sorted(maps.Keys(withheld)) {
		all = append(all, advise(api.LevelNote, about, words.List(withheld[why])+": left out, because "+why,
			"move it out of the folder; other programs may copy it from there"))
	}
	return all
}

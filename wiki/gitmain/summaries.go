package gitmain

import (
	"path"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/scoped"
)

// withheldSummary stands for the message of a commit that also changes something with narrower readers.
const withheldSummary = "pushed with git"

// summaries returns the summary of each edit. A message may speak of all that its commit changes, so it goes only
// to names whose readers may read all of that. Main keeps it, because a clone needs the right to read everything.
func summaries(edits []edit, readers *scoped.Readers) ([]string, error) {
	plan, err := readers.Plan()
	if err != nil {
		return nil, err
	}
	moves := make(map[commitPath]string) // the summaries of both halves
	changed := make(map[storage.Hash][]string)
	for _, e := range edits {
		if changed[e.commit] == nil {
			changed[e.commit] = slices.Clone(e.beside)
		}
		changed[e.commit] = append(changed[e.commit], e.path)
		if e.from != "" { // readers get this summary only if they may read both names
			summary := editkind.MoveSummary(shownName(e.from), shownName(e.path))
			moves[commitPath{e.commit, e.from}] = summary
			moves[commitPath{e.commit, e.path}] = summary
		}
	}
	for commit, paths := range changed {
		changed[commit] = narrowest(paths, plan)
	}
	all := make([]string, len(edits))
	for i, e := range edits {
		isNarrower := func(other string) bool { return plan.Widens(shownName(other), shownName(e.path)) }
		move, isMove := moves[commitPath{e.commit, e.path}]
		switch {
		case !slices.ContainsFunc(changed[e.commit], isNarrower):
			all[i] = e.by.Summary
		case isMove:
			all[i] = move
		default:
			all[i] = withheldSummary
		}
	}
	return all, nil
}

// nameMoves replaces the summary of each deletion that renames a page, so that it says whether a folder was renamed.
// The new name keeps the commit's message.
func nameMoves(c *gitrepo.Change, edits []edit, summaries []string) error {
	for i, e := range edits {
		if e.from == "" {
			continue
		}
		summaries[i+1] = editkind.AloneSummary
		for _, folder := range rename.RenamedFolders(rename.Pair{From: shownName(e.from), To: shownName(e.path)}) {
			isRenamed, err := renamesFolder(c, e.commit, folder)
			if err != nil {
				return err
			}
			if isRenamed {
				summaries[i+1] = editkind.MoveSummary(folder.From, folder.To)
				break
			}
		}
	}
	return nil
}

// renamesFolder reports whether a commit ends one folder, and begins the other.
func renamesFolder(c *gitrepo.Change, commit storage.Hash, folder rename.Pair) (bool, error) {
	inGit := func(folder string) string { return path.Dir(page.Name(folder + "/page").File()) }
	stays, err := c.HasFolder(c.TreeOf(commit), inGit(folder.From))
	if stays || err != nil {
		return false, err
	}
	existed, err := c.HasFolder(c.TreeBefore(commit), inGit(folder.To))
	return !existed, err
}

type commitPath struct {
	commit storage.Hash
	path   string
}

// narrowest returns a few of the paths, so that whoever may read those may read all.
func narrowest(paths []string, plan *scoped.Plan) (few []string) {
	for _, path := range paths {
		covers := func(kept string) bool { return !plan.Widens(shownName(path), shownName(kept)) }
		if !slices.ContainsFunc(few, covers) {
			few = append(few, path)
		}
	}
	return few
}

func shownName(path string) string {
	name, _ := page.ShownPath(path)
	return name
}

package folder

import (
	"path"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/wiki/page"
)

// A disk that ignores case keeps the first spelling of a directory, and so does a copy of that disk. Access rules tell
// spellings apart. So the pages in a directory, and not its name, say which folder of the wiki it stands for.

// dirPair is a directory and a folder of the wiki that has files in it.
type dirPair struct{ disk, wiki string }

// directories counts the files below each pair, by the folded path of the directory.
type directories map[string]map[dirPair]int

func (d directories) add(git, file string, change int) {
	for _, dir := range parents(file) {
		git = path.Dir(git)
		key, pair := filesys.Fold(dir), dirPair{dir, git}
		if d[key] == nil {
			d[key] = map[dirPair]int{}
		}
		d[key][pair] += change
		if d[key][pair] == 0 {
			delete(d[key], pair)
		}
		if len(d[key]) == 0 {
			delete(d, key)
		}
	}
}

// readings returns the git paths that a file would have beside its neighbors: one sorted list for each directory above
// it that has any, the innermost first. They differ from git at most in case.
func (n *baselines) readings(git, file string, caseless bool) (levels [][]string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	folder := git
	for _, dir := range parents(file) {
		folder = path.Dir(folder)
		var paths []string
		for pair := range n.spellings.directories[filesys.Fold(dir)] {
			if (caseless || pair.disk == dir) && filesys.SameButForCase(pair.wiki, folder) {
				paths = append(paths, pair.wiki+git[len(folder):])
			}
		}
		if len(paths) > 0 {
			slices.Sort(paths)
			levels = append(levels, paths)
		}
	}
	return levels
}

// besideNeighbors returns the git path for a new file whose own path reads as literal.
func (p *pairing) besideNeighbors(literal, file string) string {
	f := p.folder
	levels := f.baselines.readings(literal, file, p.caseless.Load())
	if len(levels) == 0 || slices.Contains(levels[0], literal) || f.cfg.Pages.Exists(shownName(literal)) {
		return literal
	}
	return levels[0][0]
}

// checkSpelling holds a new file that may be meant for a folder with other capitals and fewer readers.
func (p *pairing) checkSpelling(git, file string) error {
	plan, err := p.folder.cfg.Readers.Plan()
	if err != nil || !plan.HasRules() {
		return err
	}
	others, err := p.possiblePaths(git, file)
	if err != nil {
		return err
	}
	for _, other := range others {
		if other != git && plan.Widens(shownName(other), shownName(git)) {
			return &unfitError{
				why:    "its directory also stands for " + path.Dir(other) + ", which fewer people can read",
				advice: "move the file out of the folder, and add it in the wiki under the name that you mean",
			}
		}
	}
	return nil
}

// possiblePaths returns all git paths for which a file may be meant.
func (p *pairing) possiblePaths(git, file string) ([]string, error) {
	f, caseless := p.folder, p.caseless.Load()
	literal, err := f.names.path(file)
	if err != nil {
		return nil, err
	}
	paths := append(slices.Concat(f.baselines.readings(git, file, caseless)...), literal)
	if !caseless {
		return paths, nil
	}
	rules, err := f.cfg.Rules.Restrictions() // a closed folder may have no page yet
	for _, rule := range rules {
		for folder := range authz.Folders(path.Dir(git)) {
			if f.concerns(rule) && filesys.SameButForCase(folder, rule.Folder) {
				paths = append(paths, rule.Folder+git[len(folder):])
			}
		}
	}
	return paths, err
}

// withCapitalsOf spells the directories of a file like the folders of a git path.
func withCapitalsOf(git, file string) string {
	parts := strings.Split(file, "/")
	for i := len(parts) - 2; i >= 0; i-- {
		git = path.Dir(git)
		folder := path.Base(git)
		if norm.NFC.String(parts[i]) != folder && filesys.SameButForCase(parts[i], folder) {
			parts[i] = folder
		}
	}
	return strings.Join(parts, "/")
}

func shownName(git string) string {
	name, _ := page.ShownPath(git)
	return name
}

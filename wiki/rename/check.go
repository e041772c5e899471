package rename

import (
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

// Pair is an old and a new name. Those of files begin with [page.FilesFolder].
type Pair struct{ From, To string }

// Change is all that one request renames.
type Change struct {
	Pairs []Pair
	// Asked is the page or folder that a person has asked to rename, or nil if the pairs were detected. A person must
	// have the right to write under all names, and is also told if somebody loses the right to read.
	Asked *Pair
	// IsFolder says that all below Asked goes along.
	IsFolder bool
	// LeavesRule says that the rule of the page Asked stays behind. Those of a folder follow, but only to shut people out.
	LeavesRule bool
	// IsVacated, if not nil, reports whether detected pairs leave nothing below a name. They have then renamed a folder.
	IsVacated func(folder string) (bool, error)
	// Texts, if not nil, are compared instead of detected Pairs. Text can reach other readers without a rename.
	Texts []Pair
}

// Checked is what [Finish] needs to know of a detected change, once its commits are saved.
type Checked struct {
	rules   *scoped.Plan
	pairs   []Pair
	folders []Pair
}

// Check plans the rules that follow a change, by whichever way it has come in. It returns a *[scoped.ChangeError] if the
// change needs a confirmation. In any case readers then holds the rules; save them before the first commit.
func Check(readers *scoped.Plan, c Change) (Checked, error) {
	folders, err := planRules(readers, c)
	if err != nil {
		return Checked{}, err
	}
	checked := Checked{rules: readers, pairs: c.Pairs, folders: folders}
	if err := readers.CheckCapitals(api.Map(c.Pairs, func(pair Pair) string { return pair.To })...); err != nil {
		return checked, err
	}
	change := &scoped.ChangeError{KeptOpen: readers.KeptOpen(), IsRename: true}
	if change.OpenedPast, err = readers.OpenedPast(); err != nil {
		return checked, err
	}
	if c.Asked != nil {
		change.Changes = changesOf(readers, c.Pairs)
	} else if err := checkGains(readers, c); err != nil {
		return checked, err
	}
	unguarded := losingRules(readers, c)
	if len(change.Changes)+len(change.KeptOpen.Names)+len(change.OpenedPast.Names)+len(unguarded) == 0 {
		return checked, nil
	}
	change.Writers = writerChangesOf(readers, unguarded)
	change.From, change.To = subjectOf(c, folders, change, unguarded)
	return checked, change
}

// planRules lets the rules follow, and returns the renames of folders that detected pairs amount to.
func planRules(readers *scoped.Plan, c Change) (folders []Pair, err error) {
	if c.Asked != nil {
		for _, pair := range c.Pairs {
			if err := checkWrite(readers, pair); err != nil {
				return nil, err
			}
		}
	}
	if c.IsFolder {
		return nil, readers.Follow(c.Asked.From, c.Asked.To, c.LeavesRule)
	}
	if c.IsVacated != nil {
		if folders, err = followVacated(readers, c); err != nil {
			return nil, err
		}
	}
	for _, pair := range c.Pairs {
		if c.LeavesRule && string(bare(pair.From)) == c.Asked.From {
			readers.Leave(pair.From, pair.To)
		} else if err := readers.Keep(pair.From, pair.To); err != nil {
			return nil, err
		}
	}
	return folders, nil
}

// checkGains returns a *[scoped.ChangeError] for the first text of a detected change that would gain a reader.
func checkGains(readers *scoped.Plan, c Change) error {
	texts := c.Texts
	if texts == nil {
		texts = c.Pairs
	}
	for _, pair := range texts {
		if err := readers.Check(pair.From, pair.To); err != nil {
			return err
		}
	}
	return nil
}

// losingRules returns the pages and files that would gain writers, because their own rules cannot follow.
func losingRules(readers *scoped.Plan, c Change) []Pair {
	if c.LeavesRule {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.Pairs), func(pair Pair) bool {
		return !readers.HasRule(pair.From) || len(readers.CompareWriters(pair.From, pair.To).Gain) == 0
	})
}

// subjectOf returns the rename that somebody must confirm. A detected folder's old name ends with "/", as in a request.
func subjectOf(c Change, folders []Pair, change *scoped.ChangeError, unguarded []Pair) (from, to string) {
	if c.Asked != nil {
		return c.Asked.From, c.Asked.To
	}
	names := slices.Concat(change.KeptOpen.Names, change.OpenedPast.Names)
	if len(names) == 0 {
		return unguarded[0].From, unguarded[0].To
	}
	for _, folder := range folders {
		if authz.Contains(folder.To, names[0]) {
			return folder.From + "/", folder.To
		}
	}
	all := slices.Concat(c.Pairs, c.Texts)
	first := max(0, slices.IndexFunc(all, func(pair Pair) bool { return authz.Contains(names[0], pair.To) }))
	return all[first].From, all[first].To
}

// CheckOne returns a *[scoped.ChangeError] if a text would gain readers by following a rename that the wiki has made.
func CheckOne(readers *scoped.Readers, from, to string) error { return readers.Check(from, to) }

func checkWrite(readers *scoped.Plan, pair Pair) error {
	err := readers.CheckWrite(pair.From)
	if err != nil {
		return err
	}
	return readers.CheckWrite(pair.To)
}

// changesOf returns how readers change, once for each pair of rules.
func changesOf(readers *scoped.Plan, pairs []Pair) (all []authz.ReaderChange) {
	seen := map[Pair]bool{}
	for _, pair := range pairs {
		change := readers.Compare(pair.From, pair.To)
		folders := Pair{change.From, change.To}
		if !seen[folders] && len(change.Gain)+len(change.Lose) > 0 {
			all = append(all, change)
		}
		seen[folders] = true
	}
	return all
}

// writerChangesOf returns how writers change, once for each pair of rules.
func writerChangesOf(readers *scoped.Plan, pairs []Pair) (all []authz.ReaderChange) {
	seen := map[Pair]bool{}
	for _, pair := range pairs {
		rules := readers.Compare(pair.From, pair.To)
		folders := Pair{rules.From, rules.To}
		if seen[folders] {
			continue
		}
		seen[folders] = true
		change := readers.CompareWriters(pair.From, pair.To)
		if len(change.Gain)+len(change.Lose) > 0 {
			all = append(all, change)
		}
	}
	return all
}

// followVacated finds the folders whose renames explain the pairs, and lets their rules follow. A page counts as the
// folder of its name. One whose new name has pages already was not renamed: its last pages have moved out.
func followVacated(readers *scoped.Plan, c Change) (folders []Pair, err error) {
	isRenamed := map[Pair]bool{}
	for i, pair := range slices.Concat(c.Pairs, c.Texts) {
		candidates := RenamedFolders(pair)
		if isRename := i < len(c.Pairs); isRename && !isFile(pair.From) {
			candidates = append(candidates, pair)
		}
		for _, folder := range candidates {
			if _, isKnown := isRenamed[folder]; !isKnown {
				if isRenamed[folder], err = followIfRenamed(readers, c, folder); err != nil {
					return nil, err
				}
				if isRenamed[folder] {
					folders = append(folders, folder)
				}
			}
			if isRenamed[folder] { // it includes the other candidates
				break
			}
		}
	}
	return folders, nil
}

func followIfRenamed(readers *scoped.Plan, c Change, folder Pair) (isRenamed bool, err error) {
	isTaken, err := readers.IsOccupied(folder.To)
	if err != nil || isTaken {
		return false, err
	}
	isVacated, err := c.IsVacated(folder.From)
	if err != nil || !isVacated {
		return false, err
	}
	return true, readers.Follow(folder.From, folder.To, false)
}

// Apply returns the new name of a page or file that lies at or below a renamed folder.
func (folder Pair) Apply(name string) string {
	renamed := folder.To + string(bare(name))[len(folder.From):]
	if isFile(name) {
		return page.FilesFolder + renamed
	}
	return renamed
}

// RenamedFolders returns the renames of folders that would turn one name into the other, the outermost first.
func RenamedFolders(pair Pair) (folders []Pair) {
	from := strings.TrimPrefix(pair.From, page.FilesFolder)
	to := strings.TrimPrefix(pair.To, page.FilesFolder)
	for path.Base(from) == path.Base(to) {
		from, to = page.Name(from).Folder(), page.Name(to).Folder()
		if from == "" || to == "" {
			break
		}
		folders = append(folders, Pair{from, to})
	}
	slices.Reverse(folders)
	return folders
}

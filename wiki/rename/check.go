package rename

import (
	"path"
	"slices"
	"strings"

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
	// IsFolder says that Asked is a folder, so that its rules follow it.
	IsFolder bool
	// WithRule says that the rule of Asked itself goes along as it is.
	WithRule bool
	// IsVacated, if not nil, reports whether detected pairs leave nothing in a folder. Its rules then follow them.
	IsVacated func(folder string) (bool, error)
}

// Check returns a *[scoped.ChangeError] if a change needs a confirmation. In any case readers then holds the rules
// that follow; save them before the first commit.
func Check(readers *scoped.Plan, c Change) error {
	if c.Asked != nil {
		return checkAsked(readers, c)
	}
	if c.IsVacated != nil && readers.HasRules() {
		err := followVacated(readers, c)
		if err != nil {
			return err
		}
	}
	for _, pair := range c.Pairs {
		err := readers.Check(pair.From, pair.To)
		if err != nil {
			return err
		}
	}
	return nil
}

// CheckOne is [Check] for one detected rename, which takes no rules along.
func CheckOne(readers *scoped.Readers, from, to string) error {
	plan, err := readers.Plan()
	if err != nil {
		return err
	}
	return Check(plan, Change{Pairs: []Pair{{from, to}}})
}

func checkAsked(readers *scoped.Plan, c Change) error {
	for _, pair := range c.Pairs {
		err := checkWrite(readers, pair)
		if err != nil {
			return err
		}
	}
	if c.IsFolder {
		err := readers.Follow(c.Asked.From, c.Asked.To)
		if err != nil {
			return err
		}
	}
	if c.WithRule {
		err := readers.Keep(c.Asked.From, c.Asked.To)
		if err != nil {
			return err
		}
	}
	changes := changesOf(readers, c.Pairs)
	if len(changes) == 0 {
		return nil
	}
	return &scoped.ChangeError{From: c.Asked.From, To: c.Asked.To, Changes: changes, IsRename: true}
}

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

// followVacated lets rules follow the folders whose renames explain the pairs.
func followVacated(readers *scoped.Plan, c Change) error {
	tried := map[Pair]bool{}
	for _, pair := range c.Pairs {
		for _, folder := range RenamedFolders(pair) {
			if tried[folder] {
				continue
			}
			tried[folder] = true
			vacated, err := c.IsVacated(folder.From)
			if err == nil && vacated {
				err = readers.Follow(folder.From, folder.To)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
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

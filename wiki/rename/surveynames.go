package rename

import (
	"cmp"
	"slices"

	"github.com/erwik/erwik/internal/authz"
)

// minFolderSize is from how many old names on their emptied folder stands for them. Closing takes one rule for each
// name, but a folder that has only lost its last few pages may be in use again tomorrow.
const minFolderSize = 5

// shorten returns the fewest names whose closing covers some old names, and says which of them can be closed.
func (s *survey) shorten(names []authz.Belonging) ([]authz.Belonging, error) {
	names, err := s.joinFolders(names)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(names, func(a, b authz.Belonging) int { return cmp.Compare(bare(a.Name), bare(b.Name)) })
	var short []authz.Belonging
	closable := map[string]authz.Belonging{}
	for _, old := range names {
		if s.isCovered(old, closable) {
			continue
		}
		occupied, err := s.Wiki.Readers.IsOccupied(string(bare(old.Name)))
		if err != nil {
			return nil, err
		}
		if !occupied {
			old.Fixable = true
			closable[string(bare(old.Name))] = old
		}
		short = append(short, old)
	}
	return short, nil
}

// isCovered reports whether closing one of some names also closes an old name as it should be.
func (s *survey) isCovered(old authz.Belonging, closable map[string]authz.Belonging) bool {
	for folder := range authz.Folders(old.Name) {
		if above, found := closable[folder]; found && s.haveSameRules(old, Pair{From: above.Name, To: above.Of}) {
			return true
		}
	}
	return false
}

// haveSameRules reports whether an old name and its present one stand under the same rules as another such pair.
func (s *survey) haveSameRules(old authz.Belonging, other Pair) bool {
	a, b := s.after.Compare(old.Name, old.Of), s.after.Compare(other.From, other.To)
	return a.From == b.From && a.To == b.To
}

// joinFolders replaces old names by that of their folder, if it was renamed as a whole.
func (s *survey) joinFolders(names []authz.Belonging) ([]authz.Belonging, error) {
	members := map[Pair][]int{}
	var folders []Pair // each before those in it
	for i, old := range names {
		for _, folder := range RenamedFolders(Pair{From: old.Name, To: old.Of}) {
			if !s.haveSameRules(old, folder) {
				continue
			}
			if members[folder] == nil {
				folders = append(folders, folder)
			}
			members[folder] = append(members[folder], i)
		}
	}
	for _, folder := range slices.Backward(folders) {
		if len(members[folder]) < minFolderSize {
			continue
		}
		occupied, err := s.Wiki.Readers.IsOccupied(folder.From)
		if err != nil {
			return nil, err
		}
		if occupied {
			continue
		}
		for _, i := range members[folder] {
			names[i].Name, names[i].Of = folder.From, folder.To
		}
	}
	return names, nil
}

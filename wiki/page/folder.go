package page

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/page/lineage"
)

// A folder has no commits. It is known by its pages, and goes where their renames take it. The deletion of a page's old
// name says whether the page or one of its folders was renamed; see [Step.NameMove]. Older renames say so only in the
// usual summary of the wiki.

// sampledPages is how many former pages of a folder are asked where they went.
const sampledPages = 100

// maxEmptiedFolders is through how many names a folder is followed that none of its first pages has reached.
const maxEmptiedFolders = 16

// FolderMovedTo returns the new name of a folder that has no pages left, or "". Pages that somebody has moved one by one
// take no folder along. If no rename says that it was the folder's, the stored ones that cannot tell take a vote.
func (s *Service) FolderMovedTo(folder Name) (Name, error) {
	for range maxEmptiedFolders {
		renamed, unknown, err := s.departuresFrom(folder)
		if err != nil {
			return "", err
		}
		if len(renamed) == 0 {
			return s.voteOnFolder(folder, unknown), nil
		}
		best, err := s.bestTrail(folder, renamed)
		if err != nil || best.folder == folder {
			return "", err
		}
		folder = best.folder
		if live, all := s.sample(folder); live || !all {
			return folder, nil
		}
	}
	return "", nil
}

// SectionMovedTo returns the new name of a page or folder that was renamed, if the caller finds no page at or below the
// old one. Otherwise, and for an invalid name, it returns "".
func (s *Service) SectionMovedTo(old string) (Name, error) {
	name, err := ParseName(old)
	if err != nil || s.IsLive(name) {
		return "", nil
	}
	for after := ""; ; {
		pages, next, err := s.Pages(string(name)+"/", after, 1)
		if err != nil || len(pages) > 0 {
			return "", err
		}
		if after = next; next == "" {
			break
		}
	}
	to, err := s.FolderMovedTo(name)
	return cmp.Or(to, s.RenamedTo(name)), err
}

// departuresFrom returns the last commits in a folder of some pages that have left it with the folder's rename, and the
// old names of those whose rename does not say what was renamed.
func (s *Service) departuresFrom(folder Name) (renamed []storage.Hash, unknown []Name, err error) {
	former, err := s.store.Paths(string(folder)+"/", "", sampledPages)
	if err != nil {
		return nil, nil, err
	}
	for _, p := range former {
		old, isPage := NameOfPath(p.Path)
		if !isPage || len(p.Heads) == 0 || hasText(p.Heads) {
			continue
		}
		renames, err := s.renamesBy(p.Heads[0].Hash)
		if err != nil {
			return nil, nil, err
		}
		if len(renames) == 0 {
			unknown = append(unknown, old)
			continue
		}
		moved, told := whatMoved(renames[0])
		if _, isPart := below(moved, folder); !told {
			unknown = append(unknown, old)
		} else if !isPart {
			renamed = append(renamed, renames[0].Arrival.From.Commit)
		}
	}
	return renamed, unknown, nil
}

// voteOnFolder returns the folder to which most of those former pages of a folder have gone that were renamed, or "".
func (s *Service) voteOnFolder(folder Name, former []Name) Name {
	votes, moved := map[Name]int{}, 0
	for _, old := range former {
		if to, ok := strings.CutSuffix(string(s.RenamedTo(old)), string(old[len(folder):])); ok {
			votes[Name(to)]++
			moved++
		}
	}
	for to, count := range votes {
		if 2*count > moved {
			return to
		}
	}
	return ""
}

// ResolveFolder returns the present names of a folder, even if another has taken its name since. refs are commits
// of some pages that were in it; without them, the name is followed. A name without pages is left out. The old name
// is among them if those pages may have left on their own, and others are there.
func (s *Service) ResolveFolder(folder Name, refs []storage.Hash) (present []Name, err error) {
	best, err := s.bestTrail(folder, refs)
	if err != nil {
		return nil, err
	}
	if best.guessed && best.folder != folder {
		if live, all := s.sample(folder); live || !all {
			present = append(present, folder)
		}
	}
	if best.pages > 0 {
		return append(present, best.folder), nil
	}
	live, all := s.sample(best.folder)
	if live || !all {
		present = append(present, best.folder)
	}
	if live {
		return present, nil
	}
	to, err := s.FolderMovedTo(best.folder)
	if to != "" {
		present = append(present, to)
	}
	return present, err
}

// HoldsBelow reports whether this node has a revision, live or deleted, of something in a folder.
func (s *Service) HoldsBelow(folder Name) bool {
	paths, err := s.store.Paths(string(folder)+"/", "", 1)
	return err == nil && len(paths) > 0
}

// sample reports whether one of the first names in a folder has a page, and whether those are all of its names.
func (s *Service) sample(folder Name) (live, all bool) {
	paths, err := s.store.Paths(string(folder)+"/", "", sampledPages)
	live = slices.ContainsFunc(paths, func(p storage.PathHeads) bool { return hasText(p.Heads) })
	return live, err == nil && len(paths) < sampledPages
}

// bestTrail lets some pages of a folder vote on where it went.
func (s *Service) bestTrail(folder Name, refs []storage.Hash) (trail, error) {
	votes := map[Name]trail{}
	for _, ref := range refs {
		t, err := s.trailOf(folder, ref)
		if err != nil {
			return trail{}, err
		}
		sum := votes[t.folder]
		votes[t.folder] = trail{t.folder, sum.pages + t.pages, max(sum.moves, t.moves), sum.guessed || t.guessed}
	}
	if len(votes) == 0 {
		return trail{folder: folder}, nil
	}
	best := slices.MaxFunc(slices.Collect(maps.Values(votes)), func(a, b trail) int {
		return cmp.Or(cmp.Compare(a.moves, b.moves), cmp.Compare(a.pages, b.pages), cmp.Compare(b.folder, a.folder))
	})
	return best, nil
}

// trail is where some pages have taken their folder.
type trail struct {
	folder  Name
	pages   int  // how many of them are still in it
	moves   int  // renames whose summaries name the folder
	guessed bool // others had a summary that tells nothing
}

// trailOf follows one page for as long as it stays in its folder.
func (s *Service) trailOf(folder Name, ref storage.Hash) (trail, error) {
	t := trail{folder: folder}
	c, err := s.reference(ref)
	if err != nil || c == nil {
		return t, err
	}
	for range maxMoves {
		from, _ := NameOfPath(c.Path)
		rest, inside := below(from, t.folder)
		if !inside {
			break
		}
		moves, err := s.caches().lineage.RenamesAfter(c)
		if err != nil {
			return t, err
		}
		if len(moves) == 0 {
			if s.IsLive(from) {
				t.pages = 1
			}
			break
		}
		c = moves[0].Arrival
		to, _ := NameOfPath(c.Path)
		next, alike := strings.CutSuffix(string(to), rest)
		moved, told := whatMoved(moves[0])
		if _, deeper := below(moved, t.folder); !alike || deeper {
			continue
		}
		t.folder, t.guessed = Name(next), t.guessed || !told
		if told {
			t.moves++
		}
	}
	return t, nil
}

// below returns what follows a folder in a name, with its slash.
func below(name, folder Name) (rest string, inside bool) {
	rest, inside = strings.CutPrefix(string(name), string(folder))
	return rest, inside && strings.HasPrefix(rest, "/")
}

// NameMove gives a summary to the deletions with which a step renames pages, whatever that of the new names is. It must
// be the [editkind.MoveSummary] of the page or folder that was renamed. Readers get it only if they may read both names.
func (step Step) NameMove(summary string) {
	for i := 1; i < len(step); i++ {
		arrival := step[i-1]
		if step[i].Kind == storage.KindDelete && arrival.Kind == storage.KindPage && arrival.From != nil && arrival.From.Path == step[i].Path {
			step[i].Message = summary
			editkind.MarkNamedMove(&step[i])
		}
	}
}

// whatMoved returns the page, or the folder of it, that somebody has renamed. told is false if the commits do not say.
func whatMoved(r *lineage.Rename) (moved Name, told bool) {
	from, _ := NameOfPath(r.Arrival.From.Path)
	to, _ := NameOfPath(r.Arrival.Path)
	if editkind.MovedAlone(r.Deletion) {
		return from, true
	}
	for _, c := range []*storage.Commit{r.Deletion, r.Arrival} {
		moved, told = namedIn(c, from, to)
		if told && (moved != from || editkind.Of(c) != editkind.Import) { // older pushes name each page of a folder
			return moved, true
		}
	}
	return "", false
}

// namedIn returns the page or folder that the usual summary of a rename names.
func namedIn(c *storage.Commit, from, to Name) (moved Name, told bool) {
	for moved = from; moved != ""; moved = Name(moved.Folder()) {
		target, alike := strings.CutSuffix(string(to), string(from[len(moved):]))
		named, known := editkind.MovedTo(c, string(moved))
		if alike && known && named == target {
			return moved, true
		}
	}
	return "", false
}

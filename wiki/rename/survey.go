// This file finds the files of pages whose readers differ from those of the pages.
//
// Rules go by names. So a rule for a page covers neither a picture nor its original beside it. Whoever changes a rule
// asks a [BelongingsFinder] what the change misses.

package rename

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/original"
	"github.com/erwik/erwik/wiki/page"
)

// maxExamined bounds the pages whose history one survey reads.
const maxExamined = 10_000

// BelongingsFinder implements [authz.Belongings].
type BelongingsFinder struct {
	Wiki Wiki
	// NamesIn returns the pages and files that the caller may read and that a folder contains. The empty folder is the root.
	NamesIn func(folder string) []string
	// Spellings returns the names of such pages and files, and of their folders, that differ from one at most in capitals.
	Spellings func(name string) []string
}

// survey is one run of [Finder.Survey].
type survey struct {
	BelongingsFinder
	folder        string
	before, after authz.Rulebook
	found         authz.Survey
}

// Survey implements [authz.Belongings].
func (f BelongingsFinder) Survey(ctx context.Context, folder string, before, after authz.Rulebook) (authz.Survey, error) {
	if !hasBorders(after) {
		return authz.Survey{}, nil
	}
	if err := f.Wiki.Links.Await(ctx); err != nil {
		return authz.Survey{}, err
	}
	s := &survey{BelongingsFinder: f, folder: folder, before: before, after: after}
	names, err := s.concernedPages()
	if err != nil {
		return authz.Survey{}, err
	}
	s.found.Unexamined = max(0, len(names)-maxExamined)
	for _, name := range names[:len(names)-s.found.Unexamined] {
		if err := ctx.Err(); err != nil {
			return authz.Survey{}, err
		}
		if err := s.examine(name); err != nil {
			return authz.Survey{}, err
		}
	}
	if err := s.examineDeleted(); err != nil {
		return authz.Survey{}, err
	}
	return s.found, nil
}

// hasBorders reports whether two names that the caller may read can have different readers.
func hasBorders(rules authz.Rulebook) bool {
	return slices.ContainsFunc(rules.Folders(), func(folder string) bool { return folder != "" })
}

// concernedPages returns the pages in the folder, and those elsewhere whose belongings a change of its rule may open,
// sorted. Only files in the folder get other readers, so it begins with them, and reads the history of no other page.
func (s *survey) concernedPages() ([]string, error) {
	var inside, files []string
	for _, name := range s.NamesIn(s.folder) {
		if isFile(name) {
			files = append(files, name)
		} else {
			inside = append(inside, name)
		}
	}
	if s.before != s.after && len(files) > 0 {
		owners, err := s.ownersByName(files)
		if err != nil {
			return nil, err
		}
		leadsInside := s.leadsInside()
		for _, name := range s.NamesIn("") {
			if isFile(name) || authz.Contains(s.folder, name) || !hasNew(gainers(s.before, name, s.folder), gainers(s.after, name, s.folder)) {
				continue
			}
			if owners[name] || slices.ContainsFunc(s.Wiki.Links.LinkedFiles(page.Name(name)), leadsInside) {
				inside = append(inside, name)
			}
		}
	}
	slices.Sort(inside)
	return inside, nil
}

// leadsInside returns a test of whether the name of a file lies in the folder, or is an old name of one that does.
func (s *survey) leadsInside() func(file page.Name) bool {
	isInside := func(file page.Name) bool { return authz.Contains(s.folder, string(file)) }
	known := map[page.Name]bool{} // many pages share a picture
	return func(file page.Name) bool {
		leads, isKnown := known[file]
		if !isKnown {
			leads = isInside(file) || isInside(s.Wiki.Pages.RenamedTo(file))
			known[file] = leads
		}
		return leads
	}
}

// ownersByName returns the pages that have, or once had, a name beside or above one of files: all those whose
// [NamedFilesOf] can include one.
func (s *survey) ownersByName(files []string) (map[string]bool, error) {
	places := map[string]bool{}
	for _, file := range files {
		places[bare(file).Folder()] = true
		places[original.PageBeside(string(bare(file)))] = true
	}
	delete(places, "")
	owners := maps.Clone(places)
	for place := range places {
		left, err := s.Wiki.Pages.RenamedFrom(page.Name(place))
		if err != nil {
			return nil, err
		}
		for _, name := range left {
			owners[string(name)] = true
		}
	}
	return owners, nil
}

// gainers names who may read to, but not from.
func gainers(rules authz.Rulebook, from, to string) []string { return rules.Compare(from, to).Gain }

func hasNew(before, after []string) bool {
	return slices.ContainsFunc(after, func(who string) bool { return !slices.Contains(before, who) })
}

// examine notes the belongings of a page.
func (s *survey) examine(name string) error {
	linked := s.filesOf(name)
	for _, file := range linked {
		note := func(list []authz.Belonging, found authz.Belonging) []authz.Belonging {
			if !s.isWorthNaming(name, found) {
				return list
			}
			found.Name, found.Of = file, name
			found.Fixable = s.canMove(s.after, file, name, s.folder)
			found.Opens = len(gainers(s.after, file, name)) > 0
			return append(list, found)
		}
		s.found.OpenFiles = note(s.found.OpenFiles, s.compare(name, file))
		s.found.ClosedFiles = note(s.found.ClosedFiles, s.compare(file, name))
	}
	return s.examineNamedFiles(name, linked)
}

// examineDeleted notes the original of a deleted page with the folder's name, whose history the rule is to close.
func (s *survey) examineDeleted() error {
	if s.folder == "" || s.Wiki.Pages.Leads(s.folder) {
		return nil
	}
	history, err := s.Wiki.Pages.History(page.Name(s.folder), 0, 1)
	if len(history) == 0 {
		return err
	}
	return s.examineNamedFiles(s.folder, nil)
}

// examineNamedFiles notes the open files among the [rename.NamedFilesOf] the page called name, except those in linked.
// No reader misses a file that the page does not show, so none of them is offered to more readers.
func (s *survey) examineNamedFiles(name string, linked []string) error {
	if s.after.Readers(name) == nil {
		return nil
	}
	files, err := NamedFilesOf(s.Wiki, name)
	if err != nil {
		return err
	}
	for _, file := range files {
		found := s.compare(name, file.Name)
		if slices.Contains(linked, file.Name) || authz.Contains(name, file.Name) || !s.isWorthNaming(name, found) {
			continue
		}
		opens := len(gainers(s.after, file.Name, name)) > 0
		found.Name, found.Of = file.Name, name
		found.Fixable = !opens && !file.IsContested && s.canMove(s.after, file.Name, name, s.folder)
		s.found.OpenFiles = append(s.found.OpenFiles, found)
	}
	return nil
}

// compare returns who will read to, but not from.
func (s *survey) compare(from, to string) authz.Belonging {
	people := gainers(s.after, from, to)
	return authz.Belonging{People: people, IsNew: hasNew(gainers(s.before, from, to), people)}
}

// isWorthNaming leaves out what has to do neither with the folder nor with the change.
func (s *survey) isWorthNaming(name string, found authz.Belonging) bool {
	return found.IsNew || len(found.People) > 0 && authz.Contains(s.folder, name)
}

func isFile(name string) bool { return strings.HasPrefix(name, page.FilesFolder) }

// bare returns the name of a page or file as rules write it.
func bare(name string) page.Name { return page.Name(strings.TrimPrefix(name, page.FilesFolder)) }

package rename

import (
	"fmt"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/original"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

// maxFindings is how many pages doctor lists.
const maxFindings = 50

// Findings notes the pages that have fewer readers than their originals, than the files that their renames have left
// behind, or than those that no other page uses. Nothing on such a page shows that these files are open.
func (f BelongingsFinder) Findings() []api.Finding {
	all, err := f.openFileFindings()
	if err != nil {
		all = append(all, finding("the originals of closed pages cannot be checked: "+err.Error(), "follow the other findings, and ask again"))
	}
	return all
}

func finding(text, advice string) api.Finding {
	return api.Finding{Level: api.LevelNote, About: "open files", Text: text, Do: advice}
}

func (f BelongingsFinder) openFileFindings() (all []api.Finding, _ error) {
	readers, err := f.Wiki.Readers.Plan()
	if err != nil || !readers.HasRules() {
		return nil, err
	}
	for _, name := range f.suspects(readers) {
		files, err := NamedFilesOf(f.Wiki, name)
		if err != nil {
			return all, err
		}
		open := slices.DeleteFunc(LiveFilesOf(f.Wiki, page.Name(name)), func(file string) bool { return !f.isOpenForNoPage(readers, file) })
		for _, file := range files {
			if !authz.Contains(name, file.Name) && readers.Widens(name, file.Name) {
				open = append(open, file.Name)
			}
		}
		open = sortedBare(open)
		if len(open) == 0 {
			continue
		}
		if len(all) == maxFindings {
			return append(all, finding("the same holds for more pages", "deal with those above, and ask again")), nil
		}
		text := fmt.Sprintf("more people can read these files than their page %s: %s", name, words.List(open))
		all = append(all, finding(text, "repeat the erwik access set that closed the page; or give each file a rule"))
	}
	return all, nil
}

// isOpenForNoPage reports whether all pages that use a file have fewer readers than it, by the rule of a folder.
func (f BelongingsFinder) isOpenForNoPage(readers *scoped.Plan, file string) bool {
	linkers := f.Wiki.Links.AllLinkers(file)
	needsIt := func(linker string) bool { return !readers.Widens(linker, file) }
	return len(linkers) > 0 && !slices.ContainsFunc(linkers, needsIt) && !readers.HasRule(file)
}

// suspects returns the sorted pages that use an [BelongingsFinder.isOpenForNoPage] file, and those that have, or last
// had, a name beside or above a file with more readers. Beginning with the files spares reading the history of every page.
func (f BelongingsFinder) suspects(readers *scoped.Plan) []string {
	filesAt, pages := map[string][]string{}, map[string]bool{}
	for _, name := range f.NamesIn("") {
		if !isFile(name) {
			continue
		}
		if f.isOpenForNoPage(readers, name) {
			pages[slices.Min(f.Wiki.Links.AllLinkers(name))] = true
		}
		for _, at := range []string{bare(name).Folder(), original.PageBeside(string(bare(name)))} {
			filesAt[at] = append(filesAt[at], name)
		}
	}
	delete(filesAt, "")
	for name, files := range filesAt {
		if !f.Wiki.Pages.Exists(name) {
			name = string(f.Wiki.Pages.RenamedTo(page.Name(name)))
		}
		isOpen := func(file string) bool { return readers.Widens(name, file) }
		if name != "" && slices.ContainsFunc(files, isOpen) {
			pages[name] = true
		}
	}
	return slices.Sorted(maps.Keys(pages))
}

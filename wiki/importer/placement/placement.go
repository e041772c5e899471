// Package placement decides under which names the attachments of an import are stored, for all sources.
//
// Access rules, guest links, renames and erasures reach a page's files only if those lie directly below the page. A
// source has them anywhere, such as in attachments/12/34.csv. That path, as the inventory lists it, is a file's source
// name. [Plan.Decide] applies the first of these rules that fits:
//
//  1. A file that an earlier import has stored keeps its name, so that nothing is doubled, and nothing that was deleted
//     or erased comes back.
//  2. A file keeps its source name unless exactly one page has it, and the import has converted that page.
//  3. A file keeps its source name if it would have more readers below its page.
//  4. The file goes below its page, under its real name: Salaries/Pay 2026.csv.
//
// Sources write their links with source names, and [Plan.Relink] corrects them on their way to the node.
package placement

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/report"
	"github.com/erwik/erwik/wiki/markdown"
)

// Wiki is the wiki that receives the import. No method changes it.
type Wiki interface {
	// Probe predicts what importing each of items would do, without --overwrite.
	Probe(ctx context.Context, items []api.ImportItem) ([]api.ImportResult, error)
	// Widens reports for each of pairs whether somebody may read To who may not read From.
	Widens(ctx context.Context, pairs []api.NamePair) ([]bool, error)
	// Text returns the current text of the page name, or "" if there is none.
	Text(ctx context.Context, name string) (string, error)
	// Files lists the attachments whose names begin with one of prefixes, and maybe others.
	Files(ctx context.Context, prefixes []string) ([]api.File, error)
}

// Plan has the pages and files of one import. Call AddText for all pages, then Decide, and then the other methods. It
// is used by one goroutine.
type Plan struct {
	inv      *inventory.Inventory
	renderer *markdown.Renderer
	pages    map[string]*sourcePage // by name
	files    []*file
	byName   map[string][]*file  // by source name; several only for the copies of an embedded picture
	byEnding map[string][]string // source names, by each of their endings from a folder on, in lower case
	taken    map[string]bool     // names that no further file may get, as [filesys.Fold] returns them
	hasMoves bool
}

// sourcePage is a page of the import.
type sourcePage struct {
	name      string
	converted bool
	uses      map[string]*file // the files that it has or links to, by source name
	exists    bool             // the wiki has or had a page of that name
	present   string           // its name in the wiki, which differs from name after a rename there
	// keepsText says that the import cannot change the page's links: the wiki skips revisions that it knows, and a page
	// without the mark of an import would get a conflict.
	keepsText bool
}

// file is an attachment of the import. Item.Name is its source name.
type file struct {
	inventory.Item
	users []*sourcePage // the page that has it comes first
	// pinned says that the source name must stay, because the source has chosen it, or because a link finds the file
	// by only the end of that name.
	pinned bool
	place  string // its name in the wiki, or "" while that is undecided
}

// New returns the plan for the attachments of inv, which must have been checked. pages has the final name of each
// page, and as its File the key by which inv knows it.
func New(inv *inventory.Inventory, pages []inventory.Item) *Plan {
	p := &Plan{
		inv: inv, renderer: markdown.New(), pages: map[string]*sourcePage{},
		byName: map[string][]*file{}, byEnding: map[string][]string{}, taken: map[string]bool{},
	}
	byKey := map[string]*sourcePage{}
	for _, s := range pages {
		page := &sourcePage{name: s.Name, present: s.Name, converted: inv.IsConverted(s.File), uses: map[string]*file{}}
		p.pages[s.Name], byKey[s.File] = page, page
		p.taken[filesys.Fold(s.Name)] = true
	}
	for _, s := range inv.Files {
		p.addFile(s)
		p.taken[filesys.Fold(s.Name)] = true
		for end, more := strings.ToLower(s.Name), true; more; _, end, more = strings.Cut(end, "/") {
			p.byEnding[end] = append(p.byEnding[end], s.Name)
		}
		if owner := byKey[inv.OwnershipOf(s.File).Page]; owner != nil {
			p.use(owner, s.Name)
		}
	}
	return p
}

func (p *Plan) addFile(s inventory.Item) *file {
	f := &file{Item: s, pinned: p.inv.IsPinned(s.File)}
	p.files = append(p.files, f)
	p.byName[s.Name] = append(p.byName[s.Name], f)
	return f
}

// use records that page has the file with the source name, and returns that file. Two documents that embed the same
// picture do not share it: each gets a copy, under its own rule. The node stores equal bytes only once.
func (p *Plan) use(page *sourcePage, name string) *file {
	if f := page.uses[name]; f != nil {
		return f
	}
	f := p.byName[name][0]
	if len(f.users) > 0 && p.inv.IsEmbedded(f.File) {
		f = p.addFile(f.Item)
	}
	f.users = append(f.users, page)
	page.uses[name] = f
	return f
}

// Decide gives each file its name in wiki, by the rules of the package comment.
func (p *Plan) Decide(ctx context.Context, wiki Wiki) error {
	if err := p.findPages(ctx, wiki); err != nil {
		return err
	}
	if err := p.keepEarlierNames(ctx, wiki); err != nil {
		return err
	}
	if err := p.moveBelowPages(ctx, wiki); err != nil {
		return err
	}
	for _, f := range p.files {
		f.place = cmp.Or(f.place, f.Name)
		p.hasMoves = p.hasMoves || f.place != f.Name
	}
	return nil
}

// mayMove reports whether f is still undecided, and belongs below a page where it is not yet.
func (f *file) mayMove() bool {
	return f.place == "" && !f.pinned && len(f.users) == 1 && f.users[0].converted && path.Dir(f.Name) != f.users[0].name
}

// moveBelowPages names the new files that belong to one converted page, unless they would gain readers by that.
func (p *Plan) moveBelowPages(ctx context.Context, wiki Wiki) error {
	var moving []*file
	var moves []api.NamePair
	for _, f := range p.files {
		if !f.mayMove() {
			continue
		}
		for _, title := range p.titlesOf(f) {
			if name := f.users[0].present + "/" + title; isFileName(name) && p.claim(name) {
				moving = append(moving, f)
				moves = append(moves, api.NamePair{From: f.Name, To: name})
				break
			}
		}
	}
	widens, err := wiki.Widens(ctx, moves)
	if err != nil {
		return err
	}
	var kept []string
	for i, f := range moving {
		if widens[i] {
			kept = append(kept, strconv.Quote(f.Name))
		} else {
			f.place = moves[i].To
		}
	}
	if len(kept) > 0 {
		p.inv.Report.Warn("these files keep their paths, because more people could read them below their pages: " + words.List(kept))
	}
	return nil
}

// claim reserves name for one file, and reports whether it was free. Names that differ only in capitals count as one,
// because they would be one file in a synced folder on Windows or macOS.
func (p *Plan) claim(name string) bool {
	key := filesys.Fold(name)
	wasFree := !p.taken[key]
	p.taken[key] = true
	return wasFree
}

// Files returns the attachments under their names in the wiki, sorted by those.
func (p *Plan) Files() []inventory.Item {
	all := api.Map(p.files, func(f *file) inventory.Item {
		placed := f.Item
		placed.Name = f.place
		return placed
	})
	slices.SortFunc(all, func(a, b inventory.Item) int { return strings.Compare(a.Name, b.Name) })
	return slices.Compact(all) // the copies of a picture that has kept its source name
}

// Moved counts the files that do not have their source names.
func (p *Plan) Moved() report.Group {
	var moved report.Group
	for _, f := range p.files {
		if f.place != f.Name {
			moved.Add(f.place)
		}
	}
	return moved
}

// Exposure is a file that somebody can read who may not read a page that has it.
type Exposure struct {
	File string `json:"file"`
	Page string `json:"page"`
}

// Exposures returns each file that has more readers in wiki than one of its pages, with the first such page.
func (p *Plan) Exposures(ctx context.Context, wiki Wiki) (all []Exposure, err error) {
	var pairs []api.NamePair
	for _, f := range p.files {
		for _, user := range f.users {
			pairs = append(pairs, api.NamePair{From: user.present, To: f.place})
		}
	}
	widens, err := wiki.Widens(ctx, pairs)
	if err != nil {
		return nil, err
	}
	named := map[string]bool{}
	for i, pair := range pairs {
		if widens[i] && !named[pair.To] {
			named[pair.To] = true
			all = append(all, Exposure{File: pair.To, Page: pair.From})
		}
	}
	return all, nil
}

package rename

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/merge/unicode15"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/scoped"
)

// Request asks to give a page or a folder another name.
type Request struct {
	// From is a page, or a folder if it ends with "/" or no page has the name. A folder
	// moves with all pages and files below, and the page of its name.
	From, To string
	// Base holds the heads of the page that the mover saw. If empty, the current heads.
	Base            []storage.Hash
	UpdateLinks     bool // in all pages that link to a moved one
	Retitle         bool // a title that is the old name becomes the new one
	DryRun          bool // save nothing
	Author, Summary string
	// Allow, if not nil, gets the old and new name of all that moves, before anything is saved. Its error refuses the move.
	Allow func(from, to string) error
	// Confirm accepts that the move changes who can read.
	Confirm bool
	// AcceptsFewer is Confirm for a move by which nobody gains the right to read, and no rule is left behind.
	AcceptsFewer bool
	// LeavesPage leaves the page of a folder's name.
	LeavesPage bool
	// LeavesAttachments leaves the files elsewhere that only the moved pages use, even if they keep wider readers.
	LeavesAttachments bool
	// LeavesFiles leaves the files that lie below a page, and its original.
	LeavesFiles bool
	// LeavesRule leaves the rule that a page has of its own. Those of a folder then admit nobody beyond its new parent.
	LeavesRule bool
	// Interactive says that a person can be asked. What is otherwise a warning about readers or writers then needs Confirm.
	Interactive bool
	// Title, if not empty, becomes that of the page From. To may then be the name that the page has.
	Title string
}

// Result describes what a move has changed, or would change.
type Result struct {
	Name    page.Name // new name of the page, or of the folder
	Pages   int       // how many pages got new names
	Files   int
	Updated []page.Name     // pages whose links were changed, by their new names
	Rules   []string        // folders that got a copy of a rule
	Commit  *storage.Commit // of the first moved page; nil for a dry run, and if only empty folders move
	// Accepted are the moved or updated pages that had [page.View.Warnings], by their new names. The move has ended those.
	Accepted []page.Name
	// Left are the files that stay, although they lie below the old name, or have other readers than their page now.
	Left []string
	// Warnings say in English who still gets the text, or gets it now, against the rule of the new name, and in which
	// pages links break.
	Warnings []string
	// Unconfirmed names the nodes that may still show the page to those whom the move has shut out.
	Unconfirmed []string
	// Broken are the pages in which links no longer lead to their target, by their new names.
	Broken []page.Name
}

// Wiki is the wiki as the mover may use it.
type Wiki struct {
	Pages    *page.Service
	Readers  *scoped.Readers
	Markdown *markdown.Renderer
	Links    LinkIndex
}

// plan says which pages and files a request concerns.
type plan struct {
	Request
	wiki     Wiki
	from, to string // without slashes
	isFolder bool
	isFile   bool // one file moves; from and to lack page.FilesFolder, like the names of rules
	readers  *scoped.Plan
	names    map[string]string // old names of pages and files, to new ones
	folders  map[string]string // the same for the folders that last while they are empty
	links    *Relinker
	broken   map[page.Name]bool  // whether links of a page break, by its new name
	updated  map[page.Name]bool  // pages whose links change, by their new names
	accepted []page.Name         // see Result
	ownFiles []string            // that stay below the old name
	isWhole  bool                // no page stays below the old name
	taken    map[string]bool     // the new names of files and of what is deleted; see freeName
	deleted  []Pair              // the deleted pages and files that go along
	change   *scoped.ChangeError // what the move does to readers, also if it needs no confirmation
}

// Run renames a page, file or folder, and changes the links to it. Old addresses lead to the new
// ones. All other links lead to the same pages as before, even if a moved page now has their
// short name. Pages that come into the folder during the move stay where they are.
//
// Its access rules, its own files and what was deleted below it go along. A move that still changes who can read
// needs r.Confirm. No page gets a link with a name that some of its readers may not know.
//
// Errors: *[scoped.ChangeError], *[page.NameError], *[page.EditError], [page.ErrNoPage], [page.ErrPageExists],
// [page.ErrInConflict], [page.ErrBusy] if the page was edited since Base, and those of
// storage.
func Run(ctx context.Context, w Wiki, r Request) (*Result, error) {
	if r.Title != "" && strings.TrimSuffix(r.From, "/") == r.To {
		return retitleInPlace(ctx, w, r)
	}
	p, err := newPlan(ctx, w, r)
	if err != nil {
		return nil, err
	}
	concerned, steps, err := p.planSteps(ctx)
	if err != nil {
		return nil, err
	}
	result := p.count()
	if !r.DryRun {
		result.Commit, err = p.saveWithRules(ctx, concerned, steps)
	}
	if err == nil && !r.DryRun && p.change.Narrows() {
		result.Unconfirmed = p.readers.Unconfirmed(ctx)
	}
	p.reportLinks(result)
	return result, err
}

// saveWithRules saves the rules for the new names, then all commits, and last the rules for the old names.
func (p *plan) saveWithRules(ctx context.Context, concerned []string, steps []page.Step) (first *storage.Commit, err error) {
	defer func() { err = errors.Join(err, p.readers.Vacate(ctx)) }()
	if err := p.readers.Save(ctx); err != nil {
		return nil, err
	}
	if len(p.names) > 0 { // otherwise only empty folders move
		first, err = p.save(ctx, editkind.Move, concerned, steps)
		if err != nil {
			return first, err
		}
	}
	ctx = context.WithoutCancel(ctx)
	return first, errors.Join(p.wiki.Readers.Folders().Move(ctx, p.folders), p.moveDeleted(ctx))
}

// planSteps returns what moves, and the pages whose links change, with a step for each.
func (p *plan) planSteps(ctx context.Context) (concerned []string, steps []page.Step, err error) {
	concerned = slices.SortedFunc(maps.Keys(p.names), pagesFirst)
	p.links = relinkerUnder(p.readers, p.wiki, p.names)
	if p.isFolder {
		p.links.folder = Pair{p.from, p.to}
	}
	if p.Title != "" {
		p.links.retitled = p.from
	}
	p.broken = p.links.endangered()
	if p.UpdateLinks {
		concerned = append(concerned, p.links.LinkingPages()...)
	}
	steps = make([]page.Step, len(concerned))
	for i, name := range concerned {
		steps[i], err = p.planStep(ctx, name)
		if err != nil {
			return nil, nil, err
		}
	}
	return concerned, steps, nil
}

func (p *plan) reportLinks(result *Result) {
	result.Broken = p.brokenPages()
	result.Warnings = append(result.Warnings, linkWarnings(result.Broken)...)
	result.Updated = slices.Sorted(maps.Keys(p.updated))
	result.Accepted = slices.Compact(slices.Sorted(slices.Values(p.accepted)))
}

// pagesFirst orders names so that the first commit of a move is that of a page.
func pagesFirst(a, b string) int {
	isFile := strings.HasPrefix(a, page.FilesFolder)
	switch {
	case isFile == strings.HasPrefix(b, page.FilesFolder):
		return strings.Compare(a, b)
	case isFile:
		return 1
	}
	return -1
}

// newPlan finds all that moves, and checks that it may.
func newPlan(ctx context.Context, w Wiki, r Request) (*plan, error) {
	from, isFile := strings.CutPrefix(unicode15.NFC(r.From), page.FilesFolder)
	to, err := parseTarget(r.To, isFile)
	if err != nil {
		return nil, err
	}
	r.From = unicode15.NFC(r.From)
	err = w.Links.Await(ctx) // before that, links would be missed
	if err != nil {
		return nil, fmt.Errorf("move %q: read all changes: %w", r.From, err)
	}
	if !isFile && strings.Trim(from, "/") == to {
		return nil, &page.EditError{Field: "to", Why: "it is the name that the page has"}
	}
	p := &plan{
		Request: r, wiki: w, from: strings.TrimSuffix(from, "/"), to: to, isFile: isFile,
		names: map[string]string{}, updated: map[page.Name]bool{},
	}
	p.readers, err = w.Readers.Plan()
	if err != nil {
		return nil, err
	}
	err = p.planNames()
	if err != nil {
		return nil, err
	}
	err = p.planReaders()
	if err != nil {
		return nil, err
	}
	return p, p.askCaller()
}

func (p *plan) askCaller() error {
	if p.Allow == nil {
		return nil
	}
	for _, pair := range p.pairs() {
		err := p.Allow(pair.From, pair.To)
		if err != nil {
			return err
		}
	}
	return nil
}

// pairs returns all that moves, sorted by the old names.
func (p *plan) pairs() []Pair {
	pairs := make([]Pair, 0, len(p.names))
	for _, old := range slices.Sorted(maps.Keys(p.names)) {
		pairs = append(pairs, Pair{old, p.names[old]})
	}
	return pairs
}

func (p *plan) count() *Result {
	result := &Result{Name: page.Name(p.to), Rules: p.readers.Copies(), Left: p.change.Left, Warnings: p.change.Warnings()}
	if p.isFile {
		result.Name = page.FilesFolder + result.Name
	}
	for old := range p.names {
		if strings.HasPrefix(old, page.FilesFolder) {
			result.Files++
		} else {
			result.Pages++
		}
	}
	return result
}

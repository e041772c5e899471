package catalog

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/editkind"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// Move is a request to give a page or a folder another name.
type Move struct {
	// From is a page, or a folder if it ends with "/" or no page has the name. A folder
	// moves with all pages and files below, and the page of its name.
	From, To string
	// Base holds the heads of the page that the mover saw. If empty, the current heads.
	Base            []storage.Hash
	UpdateLinks     bool // in all pages that link to a moved one
	Retitle         bool // a first heading that is the old name becomes the new one
	DryRun          bool // save nothing
	Author, Summary string
	// Allow, if not nil, gets the old and new name of all that moves, before anything is saved. Its error refuses the move.
	Allow func(from, to string) error
	// Confirm accepts that the move changes who can read.
	Confirm bool
	// Attachments takes the files along that only the moved pages link to, if they would keep wider readers.
	Attachments bool
	// CloseOld gives the old name the rule of the new one, which hides the old revisions. Only admins may.
	CloseOld bool
}

// Moved describes what a move has changed, or would change.
type Moved struct {
	Name    page.Name // new name of the page, or of the folder
	Pages   int       // how many pages got new names
	Files   int
	Updated []page.Name     // pages whose links were changed, by their new names
	Rules   []string        // folders that got a copy of a rule
	Commit  *storage.Commit // of the first moved page; nil for a dry run
	// Accepted are the moved or updated pages that had [page.View.Warnings], by their new names. The move has ended those.
	Accepted []page.Name
}

// maxMoved is how many pages and files a folder may hold that moves.
const maxMoved = 50_000

// Move renames a page or folder, and changes the links to it. Old addresses lead to the new
// ones. All other links lead to the same pages as before, even if a moved page now has their
// short name. Pages that come into the folder during the move stay where they are.
//
// The access rules of a folder are copied to its new name first. A move that still changes who can read
// needs m.Confirm. No page gets a link with a name that some of its readers may not know.
//
// Errors: *[scoped.ChangeError], *[page.NameError], *[page.EditError], [page.ErrNoPage], [page.ErrPageExists],
// [page.ErrInConflict], [page.ErrBusy] if the page was edited since Base, and those of
// storage.
func (c *Catalog) Move(ctx context.Context, m Move) (*Moved, error) {
	to, err := page.ParseName(strings.TrimSuffix(m.To, "/"))
	if err != nil {
		return nil, err
	}
	m.From = norm.NFC.String(m.From)
	if err := c.await(ctx, c.pages.Position()); err != nil { // before that, links would be missed
		return nil, fmt.Errorf("move %q: read all changes: %w", m.From, err)
	}
	if strings.Trim(m.From, "/") == string(to) {
		return nil, &page.EditError{Field: "to", Why: "it is the name that the page has"}
	}
	p := &movePlan{
		Move: m, from: strings.TrimSuffix(m.From, "/"), to: string(to),
		names: make(map[string]string), updated: make(map[page.Name]bool),
	}
	if m.Summary == "" {
		m.Summary = p.defaultSummary()
	}
	if err := c.planNames(p); err != nil {
		return nil, err
	}
	if err := c.planReaders(p); err != nil {
		return nil, err
	}
	all := slices.Sorted(maps.Keys(p.names))
	if m.Allow != nil {
		for _, old := range all {
			if err := m.Allow(old, p.names[old]); err != nil {
				return nil, err
			}
		}
	}
	if m.UpdateLinks {
		p.before, p.after = c.beforeAndAfter(p.names)
		all = append(all, c.linkingPages(p)...)
	}
	steps := make([]page.Step, len(all))
	for i, name := range all {
		if steps[i], err = c.planStep(ctx, p, name); err != nil {
			return nil, err
		}
	}
	moved := &Moved{Name: to, Rules: p.readers.Copies()}
	for old := range p.names {
		if strings.HasPrefix(old, page.FilesFolder) {
			moved.Files++
		} else {
			moved.Pages++
		}
	}
	if !m.DryRun {
		if err := p.readers.Save(ctx); err != nil {
			return nil, err
		}
		moved.Commit, err = c.pages.Move(ctx, m.Author, m.Summary, steps, func(i int) (page.Step, error) {
			step, err := c.planStep(ctx, p, all[i])
			if errors.Is(err, page.ErrNoPage) && len(p.names) > 1 { // a user deleted it
				return nil, nil
			}
			return step, err
		})
	}
	moved.Updated = slices.Sorted(maps.Keys(p.updated))
	moved.Accepted = slices.Compact(slices.Sorted(slices.Values(p.accepted)))
	return moved, err
}

// movePlan says which pages and files a move concerns.
type movePlan struct {
	Move
	from, to string // without slashes
	isFolder bool
	readers  *scoped.Plan
	names    map[string]string  // old names of pages and files, to new ones
	updated  map[page.Name]bool // pages whose links change, by their new names
	accepted []page.Name        // see Moved
	// before and after know where links lead.
	before, after *moving
	only          func(markdown.Reference) bool // chooses among the links that would change; nil: all
}

func (p *movePlan) defaultSummary() string { return editkind.MoveSummary(p.from, p.to) }

// planNames finds the new names of all pages and files that move.
func (c *Catalog) planNames(p *movePlan) error {
	from, to := p.from, p.to
	name, err := page.ParseName(from)
	if err != nil {
		return err
	}
	live := c.pages.IsLive(name)
	if live {
		p.names[from] = to
	}
	p.isFolder = !live || from != p.From
	if p.isFolder {
		if err := c.movedBelow(p, from+"/", to+"/"); err != nil {
			return err
		}
	}
	if len(p.names) == 0 {
		return fmt.Errorf("move %q: %w", p.From, page.ErrNoPage)
	}
	return nil
}

// movedBelow finds the new names of all pages and files in a folder.
func (c *Catalog) movedBelow(p *movePlan, from, to string) error {
	enter := func(prefix, name string) error {
		p.names[prefix+name] = prefix + to + name[len(from):]
		if len(p.names) > maxMoved {
			return &page.EditError{Field: "from", Why: fmt.Sprintf("the folder holds more than %d pages and files; move its parts", maxMoved)}
		}
		return nil
	}
	for after := ""; ; {
		list, next, err := c.pages.Pages(from, after, page.MaxList)
		if err != nil {
			return err
		}
		for _, found := range list {
			if err := enter("", string(found.Name)); err != nil {
				return err
			}
		}
		if after = next; next == "" {
			break
		}
	}
	for after := ""; ; {
		list, next, err := c.pages.Files(from, after, page.MaxList)
		if err != nil {
			return err
		}
		for _, f := range list {
			if err := enter(page.FilesFolder, string(f.Name)); err != nil {
				return err
			}
		}
		if after = next; next == "" {
			return nil
		}
	}
}

// planStep plans what happens to a page or file. It gets its new name, or only its links
// change.
func (c *Catalog) planStep(ctx context.Context, p *movePlan, name string) (page.Step, error) {
	step, err := c.planDrafts(ctx, p, name)
	p.guardSummary(step, name)
	return step, err
}

func (c *Catalog) planDrafts(ctx context.Context, p *movePlan, name string) (page.Step, error) {
	renamed := p.names[name]
	if file, ok := strings.CutPrefix(name, page.FilesFolder); ok {
		return c.planFile(page.FileName(file), strings.TrimPrefix(renamed, page.FilesFolder))
	}
	from, err := c.pages.Page(ctx, page.Name(name))
	if err != nil {
		return nil, err
	}
	if renamed == "" {
		if !from.Live || from.Conflict || from.Starter { // its links lead on
			return nil, nil
		}
		text, err := c.rewrite(ctx, p, from, from.Name)
		if err != nil || !p.updated[from.Name] {
			return nil, err
		}
		p.noteWarnings(from, from.Name)
		return page.EditStep(from, text), nil
	}
	target, err := page.ParseName(renamed)
	if err != nil {
		return nil, err
	}
	to, err := c.pages.Page(ctx, target)
	if err != nil {
		return nil, err
	}
	if err := page.CheckMove(from, to); err != nil {
		return nil, err
	}
	if len(p.Base) > 0 && name == p.From && !slices.Equal(from.Heads, p.Base) {
		return nil, fmt.Errorf("move %q: it was edited since you read it: %w", name, page.ErrBusy)
	}
	p.noteWarnings(from, target)
	text := from.Text
	if p.UpdateLinks {
		if text, err = c.rewrite(ctx, p, from, target); err != nil {
			return nil, err
		}
	}
	if p.Retitle {
		text = retitle(text, from.Name.Title(), target.Title())
	}
	return page.MoveStep(from, to, text), nil
}

// noteWarnings notes a page that gets a commit under a name, if that ends the warnings of its merge.
func (p *movePlan) noteWarnings(from *page.Page, name page.Name) {
	if len(from.Warnings) > 0 {
		p.accepted = append(p.accepted, name)
	}
}

func retitle(text []byte, old, title string) []byte {
	first, rest, more := bytes.Cut(text, []byte("\n"))
	if string(bytes.TrimSpace(first)) != "# "+old {
		return text
	}
	if title = "# " + title; more {
		title += "\n"
	}
	return append([]byte(title), rest...)
}

func (c *Catalog) planFile(name page.FileName, renamed string) (page.Step, error) {
	target, err := page.ParseFileName(renamed)
	if err != nil {
		return nil, err
	}
	from, err := c.pages.File(name)
	if err != nil {
		return nil, err
	}
	to, err := c.pages.File(target)
	if err != nil {
		return nil, err
	}
	switch {
	case !from.Live:
		return nil, fmt.Errorf("move %q: %w", name, page.ErrNoPage)
	case to.Live || from.Conflict:
		return nil, fmt.Errorf("move %q to %q: %w", name, renamed, page.ErrPageExists)
	}
	return page.MoveFileStep(from, to), nil
}

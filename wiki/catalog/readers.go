package catalog

import (
	"errors"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/internal/editkind"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/internal/stamp"
	"github.com/erwik/erwik/wiki/page"
)

// This file keeps moves and links from taking text to other readers unasked.

// planReaders plans the rules and attachments that go along with a move. Unless the move is confirmed, it returns
// a *[scoped.ChangeError] if readers change.
func (c *Catalog) planReaders(p *movePlan) (err error) {
	if p.readers, err = c.Readers.Plan(); err != nil {
		return err
	}
	for _, old := range slices.Sorted(maps.Keys(p.names)) {
		if err := p.checkWrite(old, p.names[old]); err != nil {
			return err
		}
	}
	if p.isFolder {
		if err := p.readers.Follow(p.from, p.to); err != nil {
			return err
		}
	}
	refusal := &scoped.ChangeError{From: p.from, To: p.to, Changes: p.changes(), IsRename: true}
	attachments := c.attachments(p)
	if p.Attachments {
		maps.Copy(p.names, attachments)
	} else {
		for _, file := range slices.Sorted(maps.Keys(attachments)) {
			refusal.Attachments = append(refusal.Attachments, strings.TrimPrefix(file, page.FilesFolder))
		}
		clear(attachments)
	}
	if p.CloseOld {
		if err := c.hideOld(p, attachments); err != nil {
			return err
		}
	}
	if p.Confirm || len(refusal.Changes) == 0 {
		return nil
	}
	refusal.CanHide = !p.CloseOld && refusal.Narrows() && p.readers.MayHide() && c.checkVacated(p) == nil
	return refusal
}

func (p *movePlan) checkWrite(from, to string) error {
	if err := p.readers.CheckWrite(from); err != nil {
		return err
	}
	return p.readers.CheckWrite(to)
}

// changes returns how readers change, once for each pair of rules.
func (p *movePlan) changes() (all []route.ReaderChange) {
	seen := map[[2]string]bool{}
	for _, old := range slices.Sorted(maps.Keys(p.names)) {
		change := p.readers.Compare(old, p.names[old])
		folders := [2]string{change.From, change.To}
		if !seen[folders] && len(change.Gain)+len(change.Lose) > 0 {
			all = append(all, change)
		}
		seen[folders] = true
	}
	return all
}

// attachments returns new names for the files that only moving pages link to, and that more people may read
// than these pages afterwards.
func (c *Catalog) attachments(p *movePlan) map[string]string {
	names := map[string]string{}
	for _, old := range slices.Sorted(maps.Keys(p.names)) {
		renamed := page.Name(p.names[old])
		if len(p.readers.Compare(old, string(renamed)).Lose) == 0 {
			continue
		}
		for _, linked := range c.LinkedFiles(page.Name(old)) {
			file := string(linked)
			target := page.FilesFolder + path.Join(folderFor(p.readers, renamed), path.Base(file))
			change := p.readers.Compare(file, target)
			switch {
			case p.names[file] != "", names[file] != "", !c.pages.Exists(file), c.isLinkedByOthers(file, p):
			case len(change.Lose) > 0 && len(change.Gain) == 0 && p.checkWrite(file, target) == nil:
				names[file] = target
			}
		}
	}
	return names
}

// folderFor returns where to put something beside a page, so that it has no other readers: into the page's folder,
// or below the page if it has a rule of its own.
func folderFor(readers *scoped.Plan, name page.Name) string {
	if readers.Widens(string(name), name.Folder()) {
		return string(name)
	}
	return name.Folder()
}

// isLinkedByOthers reports whether a page that does not move links to a file, even a hidden page.
func (c *Catalog) isLinkedByOthers(file string, p *movePlan) bool {
	c.readGraph()
	defer c.mu.RUnlock()
	return slices.ContainsFunc(c.linked[file], func(e *entry) bool { return p.names[e.name] == "" })
}

// hideOld plans that the old names get the rules of the new ones.
func (c *Catalog) hideOld(p *movePlan, attachments map[string]string) error {
	if err := c.checkVacated(p); err != nil {
		return err
	}
	err := p.readers.Hide(p.from, p.to)
	for old, renamed := range attachments {
		if err == nil {
			err = p.readers.Hide(old, renamed)
		}
	}
	return err
}

// checkVacated returns an error if a rule for the old name would also hold for pages or files that do not move.
func (c *Catalog) checkVacated(p *movePlan) error {
	refusal := &page.EditError{Field: "close_old", Why: "the rule would also close what stays below " + p.from}
	if strings.HasPrefix(p.to, p.from+"/") {
		return refusal
	}
	below := &movePlan{names: map[string]string{}}
	err := c.movedBelow(below, p.from+"/", p.to+"/")
	if _, tooMany := errors.AsType[*page.EditError](err); tooMany {
		return refusal
	}
	for name := range below.names {
		if p.names[name] == "" {
			return refusal
		}
	}
	return err
}

// guardSummary gives the default summary to the commits of a step that more people may read than its new name.
// Readers get that one only if they may read both names. It also marks all commits that have the default summary.
func (p *movePlan) guardSummary(step page.Step, name string) {
	renamed := p.names[name]
	if renamed == "" {
		renamed = p.to
	}
	for i := range step {
		at, _ := page.ShownPath(step[i].Path)
		isWider := p.readers.Widens(renamed, at)
		if isWider {
			step[i].Message = p.defaultSummary()
		}
		if isWider || p.Summary == "" {
			editkind.MarkNamedMove(&step[i])
		}
	}
}

// PlaceOf returns the name of the page that a link to a missing page creates. That is its target, unless more
// people could read it there than the linking page: then it lies beside that page.
func (c *Catalog) PlaceOf(from, target page.Name) page.Name { return c.placeOf(from, target, nil) }

// placeOf also adds the names on which the answer depends to some inputs.
func (c *Catalog) placeOf(from, target page.Name, inputs *stamp.Inputs) page.Name {
	readers, err := c.Readers.Plan()
	if err != nil || !readers.Widens(string(from), string(target)) {
		return target
	}
	inputs.Add(stamp.Heads, string(target))
	inputs.Add(stamp.Names, topKey(string(target)))
	if c.pages.Holds(target) {
		return target
	}
	if top, _, hasFolder := strings.Cut(string(target), "/"); hasFolder && c.Count(top) > 0 {
		return target // the author has chosen a folder
	}
	beside, err := page.ParseName(path.Join(folderFor(readers, from), string(target)))
	if err != nil {
		return target
	}
	return beside
}

package rename

import (
	"errors"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/internal/editkind"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/page"
)

// planReaders plans the rules and attachments that go along with a move. Unless the move is confirmed, it returns
// a *[scoped.ChangeError] if readers change.
func (p *plan) planReaders() (err error) {
	p.readers, err = p.wiki.Readers.Plan()
	if err != nil {
		return err
	}
	err = Check(p.readers, Change{Pairs: p.pairs(), Asked: &Pair{p.from, p.to}, IsFolder: p.isFolder})
	refusal, changesReaders := errors.AsType[*scoped.ChangeError](err)
	if err != nil && !changesReaders {
		return err
	}
	attachments := p.attachments()
	var left []string
	if p.Attachments {
		maps.Copy(p.names, attachments)
	} else {
		for _, file := range slices.Sorted(maps.Keys(attachments)) {
			left = append(left, strings.TrimPrefix(file, page.FilesFolder))
		}
		clear(attachments)
	}
	if p.CloseOld {
		err = p.hideOld(attachments)
		if err != nil {
			return err
		}
	}
	if p.Confirm || !changesReaders {
		return nil
	}
	refusal.Attachments = left
	refusal.CanHide = !p.CloseOld && refusal.Narrows() && p.readers.MayHide() && p.checkVacated() == nil
	return refusal
}

// isLinkedByOthers reports whether a page that does not move links to a file, even a hidden page.
func (p *plan) isLinkedByOthers(file string) bool {
	return slices.ContainsFunc(p.wiki.Links.AllLinkers(file), func(name string) bool { return p.names[name] == "" })
}

// attachments returns new names for the files that only moving pages link to, and that more people may read
// than these pages afterwards.
func (p *plan) attachments() map[string]string {
	names := map[string]string{}
	for _, old := range slices.Sorted(maps.Keys(p.names)) {
		renamed := page.Name(p.names[old])
		if len(p.readers.Compare(old, string(renamed)).Lose) == 0 {
			continue
		}
		for _, linked := range p.wiki.Links.LinkedFiles(page.Name(old)) {
			file := string(linked)
			target := page.FilesFolder + path.Join(FolderBeside(p.readers, renamed), path.Base(file))
			change := p.readers.Compare(file, target)
			switch {
			case p.names[file] != "", names[file] != "", !p.wiki.Pages.Exists(file), p.isLinkedByOthers(file):
			case len(change.Lose) > 0 && len(change.Gain) == 0 && checkWrite(p.readers, Pair{file, target}) == nil:
				names[file] = target
			}
		}
	}
	return names
}

// FolderBeside returns where to put something beside a page, so that it has no other readers: into the page's folder,
// or below the page if it has a rule of its own.
func FolderBeside(readers *scoped.Plan, name page.Name) string {
	if readers.Widens(string(name), name.Folder()) {
		return string(name)
	}
	return name.Folder()
}

// hideOld plans that the old names get the rules of the new ones.
func (p *plan) hideOld(attachments map[string]string) error {
	if err := p.checkVacated(); err != nil {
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
func (p *plan) checkVacated() error {
	refusal := &page.EditError{Field: "close_old", Why: "the rule would also close what stays below " + p.from}
	if strings.HasPrefix(p.to, p.from+"/") {
		return refusal
	}
	below := &plan{wiki: p.wiki, names: map[string]string{}}
	err := below.movedBelow(p.from+"/", p.to+"/")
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
func (p *plan) guardSummary(step page.Step, name string) {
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

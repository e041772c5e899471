package rename

import (
	"errors"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

// planReaders plans the rules, attachments and deleted pages that go along with a move. Unless the move is confirmed, it
// returns a *[scoped.ChangeError] if readers change, or if writers do and a person can be asked.
func (p *plan) planReaders() error {
	asked := Change{Pairs: p.pairs(), Asked: &Pair{p.from, p.to}, IsFolder: p.isFolder || p.isWhole && !p.LeavesRule, LeavesRule: p.LeavesRule}
	for _, folder := range slices.Sorted(maps.Keys(p.folders)) { // their names may tell something too
		asked.Pairs = append(asked.Pairs, Pair{folder, p.folders[folder]})
	}
	_, err := Check(p.readers, asked)
	change, mustAsk := errors.AsType[*scoped.ChangeError](err)
	if err != nil && !mustAsk {
		return err
	}
	if !mustAsk {
		change = &scoped.ChangeError{From: p.from, To: p.to, IsRename: true}
	}
	leavesRule := len(change.Writers) > 0
	if err := p.planBelongings(change); err != nil {
		return err
	}
	change.Webhooks, err = p.readers.NewWebhooks(maps.All(p.names))
	if err != nil {
		return err
	}
	if err := p.noteGuests(change); err != nil {
		return err
	}
	change.Opened, change.Writers = p.opened(), writerChangesOf(p.readers, p.pairs())
	p.change = change
	hasWarnings := len(change.Webhooks)+len(change.Writers) > 0
	mustAsk = mustAsk || len(change.GuestsReturn) > 0 || p.Interactive && hasWarnings
	if p.Confirm || !mustAsk || p.AcceptsFewer && !leavesRule && !change.Widens() {
		return nil
	}
	return change
}

// opened returns what gains readers besides the page or file that the request names.
func (p *plan) opened() []string {
	var names []string
	for from, to := range p.names {
		if !p.isFile && from != p.from && p.readers.Widens(from, to) {
			names = append(names, from)
		}
	}
	return sortedBare(names)
}

// noteGuests notes the pages whose guest links the move may suspend, or bring back.
func (p *plan) noteGuests(change *scoped.ChangeError) error {
	links, err := p.readers.GuestLinks(p.from)
	var leave, back []string
	for _, link := range links {
		to := p.names[link.Page]
		if to == "" {
			continue
		}
		readers := p.readers.Compare(link.Page, to)
		switch {
		case link.State == api.GuestLinkActive && len(readers.Lose) > 0:
			leave = append(leave, link.Page)
		case link.State == api.GuestLinkSuspended && readers.From != readers.To:
			back = append(back, link.Page)
		}
	}
	change.GuestsLeave, change.GuestsReturn = sortedBare(leave), sortedBare(back)
	return err
}

// planBelongings plans the files from elsewhere and what is deleted, and notes in change what remains.
func (p *plan) planBelongings(change *scoped.ChangeError) error {
	var named []NamedFile
	for _, pair := range p.pairs() {
		isConcerned := pair.From == p.from || p.readers.Narrows(pair.From, pair.To)
		if !isConcerned || isFile(pair.From) {
			continue
		}
		files, err := p.planFilesElsewhere(owner{from: pair.From, to: pair.To, now: pair.From})
		if err != nil {
			return err
		}
		named = append(named, files...)
	}
	if !p.isFile && (p.isFolder || !p.LeavesFiles) {
		if err := p.planDeleted(Pair{p.from, p.to}, p.isWhole); err != nil {
			return err
		}
	}
	if err := p.noteSubpages(change); err != nil {
		return err
	}
	change.Left = p.leftBehind(named)
	for _, pair := range p.narrowed() {
		if isFile(pair.From) && p.isLinkedByOthers(pair.From) && !p.harmsNobody(pair.From, pair.To) {
			change.Shared = append(change.Shared, pair.From)
		}
	}
	change.Shared = sortedBare(change.Shared)
	return nil
}

// narrowed returns the moves by which somebody loses the right to read.
func (p *plan) narrowed() []Pair {
	return slices.DeleteFunc(p.pairs(), func(pair Pair) bool { return len(p.readers.Compare(pair.From, pair.To).Lose) == 0 })
}

// noteSubpages notes whether a page that loses readers leaves subpages to them.
func (p *plan) noteSubpages(change *scoped.ChangeError) error {
	if p.isFolder || p.isFile || !p.readers.Narrows(p.from, p.to) {
		return nil
	}
	return eachBelow(p.wiki.Pages.Pages, p.from+"/", func(below page.Listed) error {
		change.HasOpenSubpages = change.HasOpenSubpages || p.readers.Narrows(string(below.Name), p.to)
		return nil
	})
}

// FolderBeside returns where to put something beside a page, so that it has no other readers: into the page's folder,
// or below the page if it has a rule of its own.
func FolderBeside(readers *scoped.Plan, name page.Name) string {
	if readers.Widens(string(name), name.Folder()) {
		return string(name)
	}
	return name.Folder()
}

package rename

import (
	"errors"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

// planReaders plans the rules and attachments that go along with a move. Unless the move is confirmed, it returns
// a *[scoped.ChangeError] if readers change, or if writers do and a person can be asked.
func (p *plan) planReaders() (err error) {
	p.readers, err = p.wiki.Readers.Plan()
	if err != nil {
		return err
	}
	err = Check(p.readers, Change{Pairs: p.pairs(), Asked: &Pair{p.from, p.to}, IsFolder: p.isFolder, WithRule: p.WithRule})
	change, changesReaders := errors.AsType[*scoped.ChangeError](err)
	if err != nil && !changesReaders {
		return err
	}
	if !changesReaders {
		change = &scoped.ChangeError{From: p.from, To: p.to, IsRename: true}
	}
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
	change.Opened, change.BeyondFolder = p.opened(), p.beyondFolder()
	if !p.isFile {
		change.KeepOldName = p.readers.SharedWith(p.from)
	}
	change.Writers = writerChangesOf(p.readers, p.pairs())
	change.Twins = p.readers.Twins(slices.Sorted(maps.Values(p.names))...)
	p.change = change
	hasWarnings := len(change.Webhooks)+len(change.BeyondFolder)+len(change.Writers)+len(change.Twins) > 0
	mustAsk := changesReaders || len(change.GuestsReturn) > 0 || p.Interactive && hasWarnings
	if p.Confirm || !mustAsk {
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

// beyondFolder names whom a page's own rule lets into a place with another rule. People go by where a page lies.
func (p *plan) beyondFolder() []string {
	above := p.readers.Compare(page.Name(p.from).Folder(), page.Name(p.to).Folder())
	if !p.readers.HasRule(p.from) || above.From == above.To {
		return nil
	}
	return p.readers.BeyondFolder(p.to)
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

// planBelongings plans what the request wants for attachments, and notes in change what remains.
func (p *plan) planBelongings(change *scoped.ChangeError) error {
	named, err := p.namedFiles()
	if err != nil {
		return err
	}
	attachments := p.attachments()
	p.planOriginals(named, attachments)
	if p.Attachments {
		maps.Copy(p.names, attachments)
	}
	for file := range attachments {
		if p.names[file] == "" {
			change.Attachments = append(change.Attachments, file)
		}
	}
	change.Attachments = sortedBare(change.Attachments)
	change.Left = p.leftBehind(named)
	for _, pair := range p.narrowed() {
		if strings.HasPrefix(pair.From, page.FilesFolder) && p.isLinkedByOthers(pair.From) {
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

// isLinkedByOthers reports whether a page that does not move links to a file, even a hidden page.
func (p *plan) isLinkedByOthers(file string) bool {
	return slices.ContainsFunc(p.wiki.Links.AllLinkers(file), func(name string) bool { return p.names[name] == "" })
}

// attachments returns new names for the files that only moving pages link to, and that more people may read
// than these pages afterwards.
func (p *plan) attachments() map[string]string {
	names, taken := map[string]string{}, map[string]bool{}
	for _, target := range p.names {
		taken[target] = true
	}
	for _, pair := range p.narrowed() {
		renamed := page.Name(pair.To)
		folder := FolderBeside(p.readers, renamed)
		if p.WithFiles {
			folder = string(renamed)
		}
		for _, file := range LiveFilesOf(p.wiki, page.Name(pair.From)) {
			target := page.FilesFolder + path.Join(folder, path.Base(file))
			if path.Dir(file) == page.FilesFolder+pair.From { // guests get only the files below a page
				target = page.FilesFolder + path.Join(pair.To, path.Base(file))
			}
			change := p.readers.Compare(file, target)
			switch {
			case p.names[file] != "", names[file] != "", taken[target], p.wiki.Pages.Exists(target), p.isLinkedByOthers(file):
			case len(change.Lose) > 0 && len(change.Gain) == 0 && checkWrite(p.readers, Pair{file, target}) == nil:
				names[file], taken[target] = target, true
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

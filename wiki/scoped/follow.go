package scoped

import (
	"context"
	"slices"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/page"
)

// This file lets rules follow their pages and folders. They are copied before the first commit of a move, and the
// old names are vacated after the last.

// ruleMove is a page, file or folder that moves, with the rules at and below it.
type ruleMove struct {
	from, to string
	sources  []string // the old names with rules
	copies   []string // the new names that get one
}

// Exposure is some names, and who would read them against the expectation of whoever moves a page.
type Exposure struct{ Names, People []string }

func (e *Exposure) add(name string, people []string) {
	if len(people) > 0 && !slices.Contains(e.Names, name) {
		e.Names = append(e.Names, name)
	}
	for _, who := range people {
		if !slices.Contains(e.People, who) {
			e.People = append(e.People, who)
		}
	}
}

// IsOccupied is [Readers.IsOccupied]. A wiki without an authority cannot tell, and says yes.
func (p *Plan) IsOccupied(name string) (bool, error) {
	if p.readers == nil {
		return true, nil
	}
	return p.readers.IsOccupied(name)
}

// Follow lets the rules at and below a folder follow it, as far as the mover may read them. With onlyNarrow, they admit
// nobody beyond the folder that it comes into.
func (p *Plan) Follow(from, to string, onlyNarrow bool) error {
	if p.book == nil {
		return nil
	}
	sources := slices.DeleteFunc(p.book.Folders(), func(folder string) bool { return !authz.Contains(from, folder) })
	return p.follow(ruleMove{from: from, to: to, sources: sources}, onlyNarrow)
}

// Keep lets the rule that a page or file has of its own follow it.
func (p *Plan) Keep(from, to string) error {
	if !p.HasRule(from) {
		return nil
	}
	return p.follow(ruleMove{from: shown(from), to: shown(to), sources: []string{shown(from)}}, false)
}

// Leave notes that a page moves without the rule that it has of its own.
func (p *Plan) Leave(from, to string) {
	if p.HasRule(from) {
		p.moves = append(p.moves, ruleMove{from: shown(from), to: shown(to), sources: []string{shown(from)}})
	}
}

// follow plans the copies of a move. A rule stays behind if it would also hold for what is at the new name already.
func (p *Plan) follow(m ruleMove, onlyNarrow bool) error {
	for _, source := range m.sources {
		target := m.to + source[len(m.from):]
		isNeeded, err := p.needsCopy(source, target)
		if err != nil {
			return err
		}
		if !isNeeded {
			continue
		}
		isPlanned, err := p.book.Follow(source, target, onlyNarrow)
		if err != nil {
			return err
		}
		if isPlanned {
			m.copies = append(m.copies, target)
		}
	}
	if len(m.sources) > 0 {
		p.moves = append(p.moves, m)
	}
	return nil
}

func (p *Plan) needsCopy(source, target string) (bool, error) {
	isTaken, err := p.IsOccupied(target)
	if err != nil || isTaken || slices.Contains(p.Copies(), target) {
		return false, err
	}
	if !p.book.IsVacated(source) {
		return true, nil
	}
	return p.IsOccupied(source) // a node that was cut off may have saved there
}

// Copies returns the names that get a rule by [Plan.Follow] and [Plan.Keep].
func (p *Plan) Copies() (names []string) {
	for _, m := range p.moves {
		names = append(names, m.copies...)
	}
	return names
}

// KeptOpen returns the planned rules that admit people to a closed folder. People go by where a page lies.
func (p *Plan) KeptOpen() (found Exposure) {
	for _, m := range p.moves {
		parent := page.Name(m.to).Folder()
		above := p.Compare(page.Name(m.from).Folder(), parent)
		isCloser := len(above.Lose) > 0 || len(above.Gain) > 0 && authz.IsClosed(p.book, parent)
		if !isCloser {
			continue
		}
		for _, name := range m.copies {
			found.add(name, p.Compare(parent, name).Gain)
		}
	}
	return found
}

// OpenedPast returns the planned rules that would show more people the revisions which lie under those names already.
func (p *Plan) OpenedPast() (found Exposure, err error) {
	for _, m := range p.moves {
		for _, name := range m.copies {
			people := p.book.NewReaders(name)
			if len(people) == 0 {
				continue
			}
			hasPast, err := p.readers.EverHeld(name)
			if err != nil {
				return Exposure{}, err
			}
			if hasPast {
				found.add(name, people)
			}
		}
	}
	return found, nil
}

// Vacate marks the rules of the names that the move has left empty; see [authz.Rulebook]. Call it after [Plan.Save]
// also if the move has failed: then the new names are the empty ones, and must not stay shared.
func (p *Plan) Vacate(ctx context.Context) error {
	var vacated []string
	for _, m := range p.moves {
		names, err := p.emptied(m)
		if err != nil {
			return err
		}
		vacated = append(vacated, names...)
	}
	if len(vacated) == 0 {
		return nil
	}
	return p.book.Vacate(context.WithoutCancel(ctx), vacated)
}

func (p *Plan) emptied(m ruleMove) (names []string, err error) {
	hasArrived, err := p.IsOccupied(m.to)
	if err != nil {
		return nil, err
	}
	hasStayed, err := p.IsOccupied(m.from)
	if err != nil {
		return nil, err
	}
	if hasStayed && !hasArrived {
		return m.copies, nil
	}
	for _, source := range m.sources {
		isOccupied, err := p.IsOccupied(source)
		if err != nil {
			return nil, err
		}
		if !isOccupied {
			names = append(names, source)
		}
	}
	return names, nil
}

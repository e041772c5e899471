package page

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
)

// A save on all heads ends a conflict. A program may do that unawares: it reads the text, which is only one version,
// and saves it with the heads as its base. Such saves cannot be refused, so they are told what they drop.

// maxDroppedNamed is how many versions of one conflict are compared with a save.
const maxDroppedNamed = 8

// droppedBy returns a warning for each version of a conflict that a commit ends without all of its changes.
func (s *Service) droppedBy(p *plannedCommit) (warnings []string, err error) {
	if !p.on.Conflict || p.draft.Kind != storage.KindPage || !p.joinsAll() {
		return nil, nil
	}
	saved := lineSet(p.draft.Content)
	versions := p.on.Versions[:min(len(p.on.Versions), maxDroppedNamed)]
	for _, v := range versions {
		if v.Deleted || v.Commit.Erased {
			continue
		}
		base, err := s.baseLines(v, p.on.Heads)
		if err != nil {
			return nil, err
		}
		if dropsChanges(base, lineSet(v.Text), saved) {
			const warning = "this save has ended a conflict, and lacks changes of version %.10s by %s, which stays in the history"
			warnings = append(warnings, fmt.Sprintf(warning, v.Commit.Hash.String(), v.Commit.Author.Name))
		}
	}
	if more := p.on.Distinct - len(versions); more > 0 {
		const warning = "this save has ended a conflict of %d versions, and was compared with only %d; all stay in the history"
		warnings = append(warnings, fmt.Sprintf(warning, p.on.Distinct, len(versions)))
	}
	return warnings, nil
}

// baseLines returns the lines of the revisions at which a version has parted from the other heads.
func (s *Service) baseLines(v Version, heads []storage.Hash) (map[string]bool, error) {
	others := slices.DeleteFunc(slices.Clone(heads), func(h storage.Hash) bool { return slices.Contains(v.Heads, h) })
	bases, err := ancestry.BestCommon(s.byName.store, v.Heads, others)
	if err != nil && !errors.Is(err, storage.ErrNotFound) { // without a base, each line counts as a change
		return nil, err
	}
	var texts [][]byte
	for _, c := range bases[:min(len(bases), maxBases)] {
		text, err := textOf(s.byName.store, c)
		if err != nil {
			return nil, err
		}
		if !c.Erased {
			texts = append(texts, text)
		}
	}
	return lineSet(texts...), nil
}

// dropsChanges reports whether a saved text lacks a line that a version has written, or has one that it has removed.
func dropsChanges(base, version, saved map[string]bool) bool {
	for line := range version {
		if !base[line] && !saved[line] {
			return true
		}
	}
	for line := range base {
		if !version[line] && saved[line] {
			return true
		}
	}
	return false
}

// lineSet returns the lines of some texts that are not blank, without the space around them.
func lineSet(texts ...[]byte) map[string]bool {
	set := map[string]bool{}
	for _, text := range texts {
		for line := range strings.Lines(string(text)) {
			set[strings.TrimSpace(line)] = true
		}
	}
	delete(set, "")
	return set
}

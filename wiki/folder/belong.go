package folder

import (
	"bytes"
	"cmp"
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
)

// A wiki has no ID, and two can merge. So a folder belongs to the wikis that hold what its marker names.

// maxFirstCommits bounds how many commits stand for the wiki in a marker.
const maxFirstCommits = 8

// holdError says why no file of the folder is read or written.
type holdError struct {
	reason api.FolderHold
	why    string
	// exposed are the folders of the wiki in which the files may get wider readers than they had.
	exposed []string
}

func (e *holdError) Error() string { return e.why }

// recognise reads the marker, which may be nil. It returns a *holdError unless this wiki may take the files in.
// foreign is whether they come from another, open wiki.
func (f *Folder) recognise(root *os.Root) (m *marker, foreign bool, err error) {
	whole := []string{string(f.cfg.Prefix)}
	if m, err = readMarker(root); err != nil {
		if f.memory.get().ID != "" && !f.memory.restored() { // its rules have covered the folder so far
			whole = nil
		}
		return nil, false, &holdError{api.HoldUnreadable, err.Error(), whole}
	}
	if m == nil {
		return nil, false, f.checkNearby(root)
	}
	if foreign, err = f.lacksAll(m.Origins); err != nil {
		return nil, false, err
	}
	if foreign && m.Closed {
		return nil, false, &holdError{api.HoldOtherWiki, "it belongs to a wiki with closed pages, and this node does not have that wiki", whole}
	}
	// A node that joins syncs the folder of another, open wiki only once its own wiki has pages.
	if foreign && f.cfg.Joins && f.cfg.Store.Stats().Pages == 0 {
		return nil, false, &holdError{api.HoldOtherWiki, "it belongs to a wiki that this node does not have, and it has joined only empty nodes", nil}
	}
	return m, foreign, f.checkRules(m.Rules)
}

// lacksAll reports whether there are commits, of which none is here.
func (f *Folder) lacksAll(commits []storage.Hash) (bool, error) {
	for _, h := range commits {
		if _, err := f.cfg.Store.Locate(h); !errors.Is(err, storage.ErrNotFound) {
			return false, err
		}
	}
	return len(commits) > 0, nil
}

// checkRules returns a *holdError if some rules have not reached this node.
func (f *Folder) checkRules(rules []authz.Restriction) error {
	var exposed []string
	for _, r := range rules {
		held, err := f.cfg.Rules.HoldsRestriction(r)
		if err != nil {
			return err
		}
		if !held {
			exposed = append(exposed, r.Folder)
		}
	}
	if len(exposed) == 0 {
		return nil
	}
	return &holdError{api.HoldRules, "its pages were closed by access rules that this node does not have", slices.Compact(exposed)}
}

// describe brings a marker up to date. It names no closed folder of the wiki that lies outside this one.
func (f *Folder) describe(m marker, rules []authz.Restriction) (marker, error) {
	m.Closed = len(rules) > 0
	m.Rules = slices.DeleteFunc(slices.Clone(m.Rules), f.concerns) // the rest is from a node with another prefix
	for _, r := range rules {
		if f.concerns(r) {
			m.Rules = append(m.Rules, r)
		}
	}
	slices.SortFunc(m.Rules, func(a, b authz.Restriction) int {
		return cmp.Or(cmp.Compare(a.Folder, b.Folder), cmp.Compare(a.Version, b.Version))
	})
	var err error
	if len(m.Origins) == 0 {
		m.Origins, err = f.firstCommits()
	}
	return m, err
}

// concerns reports whether a rule is for the folder, or one above or inside it.
func (f *Folder) concerns(r authz.Restriction) bool {
	return r.Folder == "" || strings.HasPrefix(f.names.prefix, r.Folder+"/") || strings.HasPrefix(r.Folder, f.names.prefix)
}

// firstCommits returns those of the oldest logs, which even an old backup has.
func (f *Folder) firstCommits() ([]storage.Hash, error) {
	var first []*storage.Commit
	for log := range f.cfg.Store.Vector() {
		h, err := f.cfg.Store.TipAt(storage.LogPlace{Log: log, Sequence: 1})
		if errors.Is(err, storage.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		c, err := f.cfg.Store.Commit(h)
		if err != nil {
			return nil, err
		}
		first = append(first, c)
	}
	slices.SortFunc(first, func(a, b *storage.Commit) int {
		return cmp.Or(cmp.Compare(a.Committer.Time, b.Committer.Time), bytes.Compare(a.Hash[:], b.Hash[:]))
	})
	first = first[:min(len(first), maxFirstCommits)]
	return api.Map(first, func(c *storage.Commit) storage.Hash { return c.Hash }), nil
}

// noRules stands for a wiki that cannot have any.
type noRules struct{}

func (noRules) Restrictions() ([]authz.Restriction, error)       { return nil, nil }
func (noRules) HoldsRestriction(authz.Restriction) (bool, error) { return false, nil }
func (noRules) Changed() <-chan struct{}                         { return nil }

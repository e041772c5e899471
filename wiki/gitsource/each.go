package gitsource

import (
	"fmt"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"

	"github.com/erwik/erwik/wiki/page"
)

// Revision is a revision of a page.
type Revision struct {
	Name    page.Name
	Text    []byte // read only
	Delete  bool
	Author  string // "name <address>"
	Time    time.Time
	Summary string
	Source  string   // hash of the git commit
	Parents []string // the Source of each parent; empty for the first revision
	From    *Origin  // set after a rename
}

// Origin is the revision from which a renamed page was made.
type Origin struct {
	Name   page.Name
	Source string
}

// Each calls fn with every revision, parents first.
func (p *Plan) Each(fn func(Revision) error) error { return p.each(func(int) bool { return true }, fn) }

// Ends is like Each, but reads only the first and the last revision of each page.
func (p *Plan) Ends(fn func(Revision) error) error {
	first, last := map[page.Name]int{}, map[page.Name]int{}
	name := func(i int) page.Name { return p.files.all[p.revisions[i].file].name }
	for i := range p.revisions {
		if _, ok := first[name(i)]; !ok {
			first[name(i)] = i
		}
		last[name(i)] = i
	}
	return p.each(func(i int) bool { return first[name(i)] == i || last[name(i)] == i }, fn)
}

func (p *Plan) each(wanted func(i int) bool, fn func(Revision) error) error {
	var at int32 = -1
	var out Revision
	for i := range p.revisions {
		if !wanted(i) {
			continue
		}
		r := &p.revisions[i]
		if r.commit != at {
			at = r.commit
			if err := p.commitOf(&out, at); err != nil {
				return fmt.Errorf("commit %s: %w", p.commits[at].hash, err)
			}
		}
		out.Name, out.Text, out.Delete = p.files.all[r.file].name, nil, r.now == gone
		if !out.Delete {
			var err error
			if out.Text, err = p.source.db.read(plumbing.BlobObject, r.now.blob); err != nil {
				return fmt.Errorf("commit %s: %q: %w", p.commits[at].hash, out.Name, err)
			}
		}
		parents := p.parentsOf(r)
		out.Parents = make([]string, len(parents))
		for k, n := range parents {
			out.Parents[k] = p.commits[p.last(n).commit].hash.String()
		}
		out.From = nil
		if r.from != 0 {
			old := p.last(r.from)
			out.From = &Origin{p.files.all[old.file].name, p.commits[old.commit].hash.String()}
		}
		if err := fn(out); err != nil {
			return err
		}
	}
	return nil
}

// commitOf sets the fields that all revisions of a commit share.
func (p *Plan) commitOf(out *Revision, i int32) error {
	c, err := object.GetCommit(&p.source.db, p.commits[i].hash)
	if err != nil {
		return err
	}
	d := describe(c)
	if c.Author.When.IsZero() {
		d.Time = time.Unix(p.commits[i].date, 0).UTC()
	}
	out.Author, out.Time, out.Summary, out.Source = d.Author, d.Time, d.Summary, c.Hash.String()
	return nil
}

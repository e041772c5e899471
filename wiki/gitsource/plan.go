package gitsource

import (
	"context"
	"crypto/sha1"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/erwik/erwik/storage"

	"github.com/erwik/erwik/wiki/page"
)

const maxText = storage.MaxContent

// maxRevisions bounds the revisions of one import.
const maxRevisions = 1 << 26

// maxWorkers bounds the goroutines that read a source.
const maxWorkers = 4

// Plan lists the revisions of an import.
type Plan struct {
	source    *Source
	commits   []commit
	files     *files
	changes   []change
	height    int     // height of the tries
	tries     []*trie // by commit: the newest revision of each file; nil if no longer needed
	children  []int32 // by commit: how many users its trie still has
	revisions []revision
	joins     [][]int32 // the parents of each revision that has more than one
	renames   int
	lost      int // see Report.Lost
	others    []File
}

// File is a file of the newest commit that is no Markdown file, or lies in a hidden folder.
type File struct {
	Path string
	blob plumbing.Hash
}

// Files returns the files of the newest commit that are no Markdown files.
func (p *Plan) Files() []File { return p.others }

// PathOf returns the path in the repository of a page that has revisions.
func (p *Plan) PathOf(name page.Name) string { return p.files.all[p.files.pages[name]].path }

// Read returns the content of a file.
func (p *Plan) Read(f File) ([]byte, error) {
	content, err := p.source.db.read(plumbing.BlobObject, f.blob)
	if len(content) <= maxCached/4 { // the cache may share it
		content = slices.Clone(content)
	}
	return content, err
}

// revision is a planned revision of a page.
type revision struct {
	commit     int32 // index in Plan.commits
	file       int32 // index in Plan.files
	now        content
	generation int32
	parent     int32 // number of the parent: its index in Plan.revisions, plus 1; 0 means none
	join       int32 // if not 0, joins[join-1] has all parents
	from       int32 // after a rename: number of the original revision
}

// Report summarises a plan.
type Report struct {
	Branch    string    `json:"branch"`
	Tip       string    `json:"tip"`
	Commits   int       `json:"commits"`
	Merges    int       `json:"merges"` // number of merge commits
	Revisions int       `json:"revisions"`
	Deletes   int       `json:"deletes"`    // revisions that delete a page
	Joins     int       `json:"joins"`      // revisions with several parents
	Pages     int       `json:"pages"`      // pages of the newest commit
	PagesEver int       `json:"pages_ever"` // pages in the whole history
	Renames   int       `json:"renames"`
	First     time.Time `json:"first"`
	Last      time.Time `json:"last"`
	Skipped   []Skip    `json:"skipped"`
	Lost      int       `json:"lost"` // Markdown files of the newest commit that cannot be pages
	Shallow   bool      `json:"shallow"`
}

// Plan reads the source and plans all revisions. It calls step with the progress of
// each stage.
func (s *Source) Plan(ctx context.Context, step func(stage string, done, total int)) (*Plan, error) {
	if s.db.cache != nil {
		return nil, errors.New("gitsource: a source is planned once")
	}
	x := indexer{
		newHash: sha1.New, // the hashes only find objects in the operator's own source, so collisions need no detection
		workers: min(runtime.GOMAXPROCS(0), maxWorkers),
		step:    func(done, total int) { step("indexing", done, total) },
	}
	if err := s.db.index(ctx, x); err != nil {
		return nil, err
	}
	p := &Plan{source: s, files: newFiles()}
	var err error
	if p.commits, err = s.readGraph(ctx); err != nil {
		return nil, err
	}
	if err := p.findChanges(ctx, func(done, total int) { step("comparing", done, total) }); err != nil {
		return nil, err
	}
	p.height = trieHeight(len(p.files.all))
	p.tries, p.children = make([]*trie, len(p.commits)), make([]int32, len(p.commits))
	for i := range p.commits {
		for _, parent := range p.commits[i].parents {
			p.children[parent]++
		}
	}
	p.children[len(p.commits)-1]++ // the report needs the last one
	if err := p.readTip(); err != nil {
		return nil, err
	}
	for i := range p.commits {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if err := p.revise(int32(i)); err != nil {
			return nil, fmt.Errorf("commit %s: %w", p.commits[i].hash, err)
		}
		if len(p.revisions) > maxRevisions {
			return nil, fmt.Errorf("over %d revisions", maxRevisions)
		}
	}
	return p, nil
}

// last returns the revision with a number.
func (p *Plan) last(number int32) *revision { return &p.revisions[number-1] }

// contentAt returns the content of a revision, or gone.
func (p *Plan) contentAt(number int32) content {
	if number == 0 {
		return gone
	}
	return p.last(number).now
}

// revise plans the revisions of commit i.
func (p *Plan) revise(i int32) error {
	c := &p.commits[i]
	before := len(p.revisions)
	var t *trie
	if len(c.parents) > 0 {
		t = p.tries[c.parents[0]]
	}
	if len(c.parents) < 2 {
		for _, x := range p.changesOf(i) {
			old := t.get(p.height, x.file)
			// A text that cannot be a page leaves the older text.
			if x.now == unfit || x.now == gone && p.contentAt(old) == gone {
				continue
			}
			var parents []int32
			if old != 0 {
				parents = []int32{old}
			}
			t = t.set(p.height, x.file, p.add(i, x.file, x.now, parents))
		}
		if err := p.findRenames(before); err != nil {
			return err
		}
	} else {
		t = p.merge(i, t)
	}
	p.tries[i] = t
	p.children[i]++ // so that release(i) below frees the trie of a commit without children
	for _, parent := range c.parents {
		p.release(parent)
	}
	p.release(i)
	return nil
}

func (p *Plan) release(commit int32) {
	if p.children[commit]--; p.children[commit] == 0 {
		p.tries[commit] = nil
	}
}

// add adds a revision, and returns its number.
func (p *Plan) add(commit, file int32, now content, parents []int32) int32 {
	r := revision{commit: commit, file: file, now: now, generation: 1}
	for _, n := range parents {
		r.generation = max(r.generation, p.last(n).generation+1)
	}
	switch len(parents) {
	case 0:
	case 1:
		r.parent = parents[0]
	default:
		r.parent = parents[0]
		p.joins = append(p.joins, parents)
		r.join = int32(len(p.joins))
	}
	p.revisions = append(p.revisions, r)
	return int32(len(p.revisions))
}

func (p *Plan) parentsOf(r *revision) []int32 {
	switch {
	case r.join != 0:
		return p.joins[r.join-1]
	case r.parent != 0:
		return []int32{r.parent}
	}
	return nil
}

// merge plans the revisions of merge commit i. t is the trie of its first parent. The result
// is the trie of the merge.
func (p *Plan) merge(i int32, t *trie) *trie {
	c := &p.commits[i]
	changed := make(map[int32]content)
	for _, x := range p.changesOf(i) {
		changed[x.file] = x.now
	}
	for _, n := range p.touched(c, changed) {
		first := t.get(p.height, n)
		now, own := changed[n] // own: the merge itself changed the file
		if !own || now == unfit {
			now = p.contentAt(first)
		}
		var all []int32
		for _, parent := range c.parents {
			if r := p.tries[parent].get(p.height, n); r != 0 && !slices.Contains(all, r) {
				all = append(all, r)
			}
		}
		parents := p.independent(all)
		var r int32
		switch {
		case len(parents) == 0 && now == gone:
			continue
		case len(parents) == 1 && p.contentAt(parents[0]) == now:
			r = parents[0]
		default:
			r = p.add(i, n, now, parents)
		}
		if r != first {
			t = t.set(p.height, n, r)
		}
	}
	return t
}

// independent removes revisions that are ancestors of others.
func (p *Plan) independent(all []int32) (kept []int32) {
	for _, r := range all {
		if !slices.ContainsFunc(all, func(other int32) bool { return other != r && p.follows(other, r) }) {
			kept = append(kept, r)
		}
	}
	return kept
}

// follows reports whether old is an ancestor of r.
func (p *Plan) follows(r, old int32) bool {
	least := p.last(old).generation
	seen := map[int32]bool{r: true}
	for queue := []int32{r}; len(queue) > 0; queue = queue[1:] {
		x := p.last(queue[0])
		if queue[0] == old {
			return true
		}
		if x.generation <= least {
			continue
		}
		for _, parent := range p.parentsOf(x) {
			if !seen[parent] {
				seen[parent] = true
				queue = append(queue, parent)
			}
		}
	}
	return false
}

// Report returns the summary of the plan.
func (p *Plan) Report() Report {
	tip := len(p.commits) - 1
	r := Report{
		Branch: p.source.branch, Tip: p.commits[tip].hash.String(), Commits: len(p.commits), Revisions: len(p.revisions),
		Renames: p.renames, Skipped: p.files.report(), Lost: p.lost, Shallow: len(p.source.shallow) > 0, Joins: len(p.joins),
	}
	for i := range p.commits {
		c := &p.commits[i]
		if len(c.parents) > 1 {
			r.Merges++
		}
		at := time.Unix(c.date, 0).UTC()
		if r.First.IsZero() || at.Before(r.First) {
			r.First = at
		}
		if at.After(r.Last) {
			r.Last = at
		}
	}
	ever := make(map[int32]bool)
	for i := range p.revisions {
		ever[p.revisions[i].file] = true
		if p.revisions[i].now == gone {
			r.Deletes++
		}
	}
	r.PagesEver = len(ever)
	for n := range ever {
		if p.contentAt(p.tries[tip].get(p.height, n)) != gone {
			r.Pages++
		}
	}
	return r
}

package gitsource

import (
	"fmt"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/erwik/erwik/wiki/rename/match"
)

// maxPairs bounds the comparisons of similar texts in one commit, since a history has many.
const maxPairs = 2500

// findRenames finds pages that a commit renamed. Its revisions begin at the given
// index.
func (p *Plan) findRenames(first int) error {
	revisions := make(map[string]*revision) // by path
	var deleted, created []match.File
	for i := first; i < len(p.revisions); i++ {
		r := &p.revisions[i]
		path := p.files.all[r.file].path
		revisions[path] = r
		switch before := p.contentAt(r.parent); {
		case r.now == gone && before != gone:
			deleted = append(deleted, p.matchFile(path, before.blob))
		case r.now != gone && before == gone:
			created = append(created, p.matchFile(path, r.now.blob))
		}
	}
	if len(deleted) == 0 || len(created) == 0 {
		return nil
	}
	if len(deleted) > maxPairs/len(created) {
		for i := range deleted {
			deleted[i].Text = nil
		}
	}
	origins, err := new(match.Matcher).Pair(deleted, created)
	if err != nil {
		return fmt.Errorf("find renames: %w", err)
	}
	for to, from := range origins {
		revisions[to].from = revisions[from].parent
	}
	p.renames += len(origins)
	return nil
}

// matchFile describes a blob to the matcher.
func (p *Plan) matchFile(path string, blob plumbing.Hash) match.File {
	text := func() ([]byte, error) { return p.source.db.read(plumbing.BlobObject, blob) }
	return match.File{Path: path, Sum: string(blob[:]), Text: text}
}

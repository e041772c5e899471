package gitsource

import (
	"bytes"
	"context"
	"crypto"
	"fmt"
	"hash"
	"io"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	githash "github.com/go-git/go-git/v5/plumbing/hash"
	"github.com/go-git/go-git/v5/plumbing/object"

	"github.com/erwik/erwik/storage"
)

// Pack reads the objects of a pack that needs no others.
type Pack struct{ db database }

// OpenPack checks a pack and indexes it. Sizes have the limits of the package comment. The pack may come from
// anybody, so its SHA-1 detects collisions.
func OpenPack(ctx context.Context, data []byte) (*Pack, error) {
	p := &Pack{}
	p.db.files = []packPart{{"the pack", io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data)))}}
	x := indexer{newHash: newDetectingHash, workers: 1, step: func(int, int) {}}
	if err := p.db.index(ctx, x); err != nil {
		return nil, err
	}
	return p, nil
}

// newDetectingHash returns git's SHA-1, which gives the texts of a known attack different hashes.
func newDetectingHash() hash.Hash { return githash.New(crypto.SHA1) }

// Object returns the kind of an object, by its number in packs, and its content.
func (p *Pack) Object(h storage.Hash) (kind byte, content []byte, err error) {
	o, err := p.db.find(plumbing.Hash(h))
	if err != nil {
		return 0, nil, err
	}
	return byte(o.kind), append([]byte{}, o.content...), nil
}

// Hashes lists all objects, in no order.
func (p *Pack) Hashes() (all []storage.Hash) {
	for h := range p.db.packs[0].byHash {
		all = append(all, storage.Hash(h))
	}
	return all
}

// Commit describes a commit in the words of the wiki.
type Commit struct {
	Author  string // "name <address>"
	Time    time.Time
	Summary string
}

// ParseCommit reads a git commit.
func ParseCommit(text []byte) (c Commit, err error) {
	o := &plumbing.MemoryObject{}
	o.SetType(plumbing.CommitObject)
	if _, err := o.Write(text); err != nil {
		return c, err
	}
	var parsed object.Commit
	if err := parsed.Decode(o); err != nil {
		return c, fmt.Errorf("%w: %w", errObject, err)
	}
	return describe(&parsed), nil
}

func describe(c *object.Commit) Commit {
	return Commit{
		Author: cleanAuthor(decode(c.Author.Name, c.Encoding), decode(c.Author.Email, c.Encoding)),
		Time:   clamp(c.Author.When), Summary: cleanMessage(decode(c.Message, c.Encoding)),
	}
}

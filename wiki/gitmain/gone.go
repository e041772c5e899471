package gitmain

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/gitrepo"
)

// maxRehashed bounds the bytes that are hashed to find erased contents under other names in one push. A stub's hash
// covers its path, so each blob has to be tried with each path.
const maxRehashed = 1 << 30

// gone is what erasures have taken from main, and old clones still have. A node that has never seen it knows it from
// decisions and stubs.
type gone struct {
	goneKey
	commits map[storage.Hash]bool // main may have got some of them since
	sums    map[[sha256.Size]byte]bool
	paths   map[string]storage.Kind // of those contents
}

// goneKey is what gone was computed from.
type goneKey struct {
	repo   *gitrepo.Repo
	set    *storage.ErasedSet
	strays uint64
}

func (e *eraser) findGone(ctx context.Context, repo *gitrepo.Repo) (*gone, error) {
	e.mu.Lock()
	db, served, key := e.builder.db, e.served, goneKey{repo, e.cfg.Store.Erased(), e.main.strays}
	e.mu.Unlock()
	if g := e.gone.Load(); g != nil && g.goneKey == key {
		return g, nil
	}
	g := &gone{key, make(map[storage.Hash]bool), make(map[[sha256.Size]byte]bool), make(map[string]storage.Kind)}
	own := fingerprintOf(key.set)
	if own == 0 && !mayHave(db, []byte(fingerprintKey)) {
		return g, nil
	}
	g.addCommits(served...)
	err := e.decisions.each(ctx, func(d *format.Decision, stated fingerprint) {
		if stated != own {
			g.addCommits(d.After, d.Result)
		}
	})
	if err != nil {
		return nil, err
	}
	for h := range key.set.All() {
		r, err := e.cfg.Store.Record(h)
		if errors.Is(err, storage.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if source, err := storage.ParseHash(r.Import); err == nil {
			g.addCommits(source)
		}
		if r.Kind == storage.KindPage || r.Kind == storage.KindFile {
			g.sums[r.SHA256], g.paths[r.Path] = true, r.Kind
		}
	}
	e.gone.Store(g)
	return g, nil
}

func (g *gone) addCommits(commits ...storage.Hash) {
	for _, h := range commits {
		if !h.IsZero() && !g.repo.Has(h) {
			g.commits[h] = true
		}
	}
}

// below returns the newest dropped commits among some commits and their ancestors.
func (g *gone) below(object func(storage.Hash) gitrepo.Object, open ...storage.Hash) (dropped []storage.Hash) {
	seen := make(map[storage.Hash]bool)
	for ; len(open) > 0 && len(g.commits) > 0; open = open[1:] {
		h := open[0]
		switch {
		case seen[h] || g.repo.Has(h):
		case g.commits[h]:
			dropped = append(dropped, h)
		default:
			open = append(open, linksOf(object(h), "parent")...)
		}
		seen[h] = true
	}
	return dropped
}

// checkCommits refuses a push that has a dropped commit.
func (g *gone) checkCommits(c *gitrepo.Change, tip storage.Hash, report func(string)) error {
	object := func(h storage.Hash) gitrepo.Object {
		o, _ := c.Object(h) // the change has read it before
		return o
	}
	dropped := g.below(object, tip)
	if len(dropped) == 0 {
		return nil
	}
	pick := fmt.Sprintf("git cherry-pick --no-merges %.12s --not origin/main", tip)
	for _, h := range dropped {
		pick += fmt.Sprintf(" %.12s", h)
	}
	report("Something was erased from the wiki, so main has a new history. Move your own commits onto it:")
	report("  git fetch origin")
	report("  git reset --keep origin/main")
	if dropped[0] != tip {
		report("  " + pick)
		report("  git push origin HEAD:main")
	}
	return fmt.Errorf("it has commit %.12s, which an erasure has dropped from main", dropped[0])
}

// checkContents refuses a push in which any commit has an erased content, unless main has that too.
func (g *gone) checkContents(c *gitrepo.Change, base storage.Hash, report func(string)) error {
	if len(g.sums) == 0 {
		return nil
	}
	budget := maxRehashed
	return c.Edits(base, func(e gitrepo.Edit) error {
		if e.Blob.IsZero() || e.Mode == gitrepo.ModeSubmodule {
			return nil
		}
		if _, err := g.repo.Object(e.Blob); !errors.Is(err, gitrepo.ErrNoObject) {
			return err
		}
		data, err := c.Content(e.Blob)
		if err != nil || len(data) == 0 || !g.hasContent(e.Path, data, &budget) {
			return err
		}
		report("Take what was erased out of " + quoted(e.Path) + ", if it is still there. Then make one commit of your work:")
		if base.IsZero() {
			report("  git update-ref -d HEAD")
		} else {
			report(fmt.Sprintf("  git reset --soft %.12s", base))
		}
		report(`  git commit -a -m "My changes"`)
		report("  git push origin HEAD:main")
		return fmt.Errorf("%s in commit %.12s has a content that was erased from the wiki", e.Path, e.Commit)
	})
}

// hasContent reports whether data was erased at the path of a file, or, while the budget lasts, at another one.
func (g *gone) hasContent(file string, data []byte, budget *int) bool {
	manifest := storage.Manifest{Size: int64(len(data)), SHA256: sha256.Sum256(data)}
	for chunk := range slices.Chunk(data, format.MaxChunk) {
		manifest.Chunks = append(manifest.Chunks, sha256.Sum256(chunk))
	}
	contents := map[storage.Kind][]byte{storage.KindPage: data, storage.KindFile: manifest.Encode()}
	wasAt := func(path string) bool {
		kind := g.paths[path]
		*budget -= len(contents[kind]) + len(path) + sha256.BlockSize
		return g.sums[storage.ContentSum(kind, path, contents[kind])]
	}
	if own, _, inWiki := wikiPath(file); inWiki && wasAt(own) {
		return true
	}
	for path := range g.paths {
		if *budget < 0 {
			break
		}
		if wasAt(path) {
			return true
		}
	}
	return false
}

// mayOverwrite reports whether an erasure has dropped a mirror's tip. Only a node that agrees with the leader on what is
// erased can tell: another one would force the old history on the mirror.
func (e *eraser) mayOverwrite(ctx context.Context, repo *gitrepo.Repo, tip storage.Hash) (bool, error) {
	g, err := e.findGone(ctx, repo)
	if err != nil || !g.commits[tip] {
		return false, err
	}
	quorum, number, err := e.cfg.Store.LastDecision()
	if err != nil {
		return false, err
	}
	current, err := e.decisions.isCurrent(quorum, number)
	if err != nil {
		return false, err
	}
	at := e.main.awaitPosition(ctx)
	if !current || at == nil || at.repo != repo || at.quorum != quorum || at.number < number || e.isRewriting() {
		return false, errRewriting
	}
	return true, nil
}

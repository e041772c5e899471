package gitmain

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/githttp"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/gitsource"
)

const (
	// mergeTries is how often a merge is repeated at once because main has moved.
	mergeTries = 5
	// holdTime bounds how long saves wait for one merge commit to enter main.
	holdTime = time.Minute
	// stepSize is the size of a pack, in bytes, above which a history is transferred in several steps.
	stepSize = 16 << 20
	// clashFolder takes files of a merged history whose place on main has another content.
	clashFolder = ".merge-conflicts/"
)

// mergeSide makes the tip of another branch an ancestor of main. A merge commit enters main like any push, so nodes
// of all versions compute the same.
func (m *Main) mergeSide(repo *gitrepo.Repo, side *Main) error {
	tip, _ := side.builder.repo.Tip()
	if tip.IsZero() || repo.Has(tip) {
		return nil
	}
	if err := side.ctx.Err(); err != nil {
		return err
	}
	if _, err := side.leader.savePushed(); err != nil { // its leader may have stopped right after a push
		return err
	}
	m.awaitSaves(side.ctx)
	for moved := 0; !repo.Has(tip); {
		err := m.mergeStep(side.ctx, repo, side.builder.repo)
		if errors.Is(err, githttp.ErrFetchFirst) && moved < mergeTries {
			moved++
		} else if err != nil {
			return err
		}
	}
	m.log.Info("another history is merged into the git branch main", "commit", tip.String())
	return nil
}

// awaitSaves gives the pages of the other history a moment to reach main, so that the merge commit has them.
func (m *Main) awaitSaves(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, firstTime)
	defer cancel()
	defer m.cfg.Quorum.Request(storage.Hash{})()
	m.await(ctx, m.upToDate)
}

// mergeStep merges as much of another repository as fits into one pack.
func (m *Main) mergeStep(ctx context.Context, repo, other *gitrepo.Repo) error {
	if now, _ := m.Repo(); now != repo {
		return errors.New("main was made again meanwhile")
	}
	m.holdUntil(m.cfg.Clock().Add(holdTime))
	defer m.holdUntil(time.Time{})
	tip, _ := other.Tip()
	missing, _ := other.Missing(tip, repo)
	for ; len(missing) > 0; missing = missing[:len(missing)/2] {
		pack := &boundedBuffer{limit: m.maxStep}
		if len(missing) == 1 {
			pack.limit = storage.MaxFile
		}
		base, merge, err := m.writeMerge(pack, repo, other, missing[len(missing)-1])
		if err == nil { // the leader bounds how far a pack expands, too
			_, err = gitsource.OpenPack(ctx, pack.data)
		}
		if err == nil {
			return m.pushMerge(ctx, base, merge, pack.data)
		}
		if len(missing) == 1 {
			return fmt.Errorf("commit %s: %w", missing[0], err)
		}
	}
	return nil
}

func (m *Main) holdUntil(t time.Time) {
	m.mu.Lock()
	m.merge.hold = t
	m.mu.Unlock()
	m.wakeUp()
}

// isHeld reports whether decisions about saves wait for a merge commit, which they would outdate.
func (m *Main) isHeld() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.cfg.Clock().Before(m.merge.hold)
}

func (m *Main) pushMerge(ctx context.Context, base, merge storage.Hash, pack []byte) error {
	upload, err := m.cfg.Store.Upload(ctx, bytes.NewReader(pack), storage.MaxFile)
	if err != nil {
		return err
	}
	return errors.Join(m.submit(ctx, nil, base, merge, upload.Manifest(), func(string) {}), upload.Release())
}

// writeMerge writes a pack with a merge of base, the tip of main, and a commit of another repository.
func (m *Main) writeMerge(to *boundedBuffer, repo, other *gitrepo.Repo, theirs storage.Hash) (base, merge storage.Hash, err error) {
	c := repo.Begin(other)
	defer c.Drop()
	view := other.Begin(nil)
	defer view.Drop()
	_, common := other.Missing(theirs, repo)
	ancestor := gitrepo.EmptyTree
	if len(common) > 0 {
		ancestor = view.TreeOf(common[0])
	}
	base, ours := c.Tip()
	tree, err := mergeTrees(c, ancestor, ours, view.TreeOf(theirs), fmt.Sprintf("%s%.10s/", clashFolder, theirs))
	if err != nil {
		return base, merge, err
	}
	text := fmt.Appendf(nil, "tree %s\n", tree)
	if !base.IsZero() {
		text = fmt.Appendf(text, "parent %s\n", base)
	}
	ident := fmt.Sprintf("erwik <> %d +0000", m.cfg.Clock().Unix())
	merge = c.Put(gitrepo.Commit, fmt.Appendf(text, "parent %s\nauthor %s\ncommitter %s\n\nMerge another history of this wiki\n", theirs, ident, ident))
	pack, err := other.Select(&gitrepo.Fetch{Wants: []storage.Hash{theirs}, Haves: common}, gitrepo.Cut{})
	if err == nil {
		err = c.Complete(pack)
	}
	if err == nil {
		err = pack.Write(to, true)
	}
	return base, merge, err
}

// mergeTrees is a three-way merge of the files that only git has. Pages and attachments stay ours, because they reach
// main through the logs. A change wins over a deletion. If both sides changed a file, theirs goes into the folder aside.
func mergeTrees(c *gitrepo.Change, ancestor, ours, theirs storage.Hash, aside string) (tree storage.Hash, err error) {
	var taken, displaced []gitrepo.File
	err = c.Differences(ancestor, theirs, func(e gitrepo.Edit) error {
		if _, _, inWiki := wikiPath(e.Path); inWiki || strings.HasPrefix(e.Path, ".erwik/") {
			return nil
		}
		old, oldErr := c.BlobAt(ancestor, e.Path)
		own, ownErr := c.BlobAt(ours, e.Path)
		blocked, err := hasFileAbove(c, ours, e.Path)
		switch f := (gitrepo.File{Path: e.Path, Blob: e.Blob, Mode: e.Mode}); {
		case !blocked && (own == old || own == e.Blob || own.IsZero()):
			taken = append(taken, f)
		case !e.Blob.IsZero():
			displaced = append(displaced, f)
		}
		return errors.Join(oldErr, ownErr, err)
	})
	if err != nil {
		return tree, err
	}
	if tree, _, err = c.ChangeFiles(ours, taken); err != nil {
		return tree, err
	}
	for _, f := range taken {
		if blob, err := c.BlobAt(tree, f.Path); err != nil {
			return tree, err
		} else if blob != f.Blob { // a folder has its name
			displaced = append(displaced, f)
		}
	}
	for i := range displaced {
		displaced[i].Path = aside + displaced[i].Path
	}
	tree, _, err = c.ChangeFiles(tree, displaced)
	return tree, err
}

// hasFileAbove reports whether a tree has a file where a path needs a folder.
func hasFileAbove(c *gitrepo.Change, tree storage.Hash, file string) (bool, error) {
	for folder := path.Dir(file); folder != path.Dir(folder); folder = path.Dir(folder) {
		if blob, err := c.BlobAt(tree, folder); err != nil || !blob.IsZero() {
			return err == nil, err
		}
	}
	return false, nil
}

// boundedBuffer collects a pack up to a limit.
type boundedBuffer struct {
	data  []byte
	limit int
}

// Write implements io.Writer.
func (b *boundedBuffer) Write(p []byte) (int, error) {
	if len(b.data)+len(p) > b.limit {
		return 0, fmt.Errorf("%w: its pack has more than %d MiB", storage.ErrTooLarge, b.limit>>20)
	}
	b.data = append(b.data, p...)
	return len(p), nil
}

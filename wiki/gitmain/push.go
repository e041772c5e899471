package gitmain

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/diskspace/missing"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/githttp"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/gitsource"
	"github.com/erwik/erwik/wiki/merge/mergecheck"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/scoped"
)

// packObjects finds objects in a pack.
type packObjects struct{ pack *gitsource.Pack }

func (p packObjects) Object(h storage.Hash) (gitrepo.Object, error) {
	kind, data, err := p.pack.Object(h)
	if err != nil {
		return gitrepo.Object{}, fmt.Errorf("%w: %s", gitrepo.ErrNoObject, h)
	}
	return gitrepo.Object{Kind: gitrepo.Kind(kind), Data: data}, nil
}

const (
	// lookEvery is how often a waiting push looks whether there still is a leader, and pushTime the
	// longest time that it waits.
	lookEvery = 5 * time.Second
	pushTime  = 10 * time.Minute
	// Without slow links, a push waits decisionTime for its decision, and a second more for each minPackRate bytes.
	decisionTime = time.Minute
	minPackRate  = 4 << 10
	// editsTime is how long an accepted push waits for its edits of pages.
	editsTime = time.Minute
)

// Pusher has the rights of whoever pushes.
type Pusher struct {
	// CheckWrite gets each page and file that the push would change, by its shown name. One error refuses the whole push.
	CheckWrite func(name string) error
	// Readers judges the moves in the push, and names its sender. It is nil in a wiki without an authority.
	Readers *scoped.Readers
	// Finish is [rename.Finish] with these rights. If it is nil, nothing follows the pages that the push moves.
	Finish func(context.Context, rename.Arrived) (files []string, err error)
}

// Push makes a commit the newest one of main. pack has the objects that main lacks. It returns when
// the changed pages can be read here. report gets lines for the person who pushes.
func (m *Main) Push(ctx context.Context, by Pusher, tip storage.Hash, pack io.Reader, report func(line string)) (err error) {
	ctx, cancel := context.WithTimeout(ctx, pushTime)
	defer cancel()
	upload, err := m.cfg.Store.Upload(ctx, pack, storage.MaxFile)
	if errors.Is(err, storage.ErrTooLarge) {
		return fmt.Errorf("it has more than %d MiB, which is also the limit of a file in git. Bring it with 'erwik import', or push some of your commits first: git push origin HEAD~1:refs/heads/main", storage.MaxFile>>20)
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, upload.Release()) }()
	base, edits, moves, err := m.check(ctx, by, tip, upload.Manifest(), report)
	if err != nil {
		return err
	}
	if err := m.submit(ctx, by.Readers, base, tip, upload.Manifest(), report); err != nil {
		if errors.Is(err, githttp.ErrFetchFirst) {
			m.finishPush(m.ctx, by, moves, nil, report)
		} else { // the leader may still accept it
			m.finishPushLater(by, moves, edits)
		}
		return err
	}
	if err := m.awaitLeader(ctx, editsTime, "the leader to save your changes as pages", report, m.haveSaved(edits)); err != nil {
		m.finishPushLater(by, moves, edits)
		report("Your commits are accepted. The pages follow soon.")
		return nil
	}
	if err := m.notePushed(edits); err != nil {
		m.log.Warn("a ban of the leader could hide the edits of this push", "err", err)
	}
	m.reportConflicts(ctx, edits, report)
	m.finishPush(m.ctx, by, moves, edits, report)
	return nil
}

// submit asks the leader to move main from base to tip, whose objects are in a stored pack, and waits for the decision.
// readers is nil for a push of the node itself.
func (m *Main) submit(ctx context.Context, readers *scoped.Readers, base, tip storage.Hash, pack *storage.Manifest, report func(string)) error {
	if _, err := m.Repo(); errors.Is(err, errRewriting) { // the pack was checked before that erasure
		return err
	}
	if err := readers.NoteSent(ctx, tip.String(), i18n.Format("sent a git push that ends in %.10s", tip)); err != nil {
		return err
	}
	_, err := scoped.SentBy(m.cfg.Store, readers.Mover()).Save(ctx, storage.Draft{
		Kind: storage.KindPush, Path: format.PushPath(tip), Content: pack.Encode(), Author: storage.Ident{Name: "git"}, Message: "git push\n",
	})
	if err != nil {
		return err
	}
	defer m.cfg.Quorum.Request(tip)()
	limit := pushTime
	if !m.cfg.Quorum.Slow() {
		limit = min(limit, decisionTime+time.Duration(pack.Size/minPackRate)*time.Second)
	}
	accepted := false
	err = m.awaitLeader(ctx, limit, "the leader and most voters to store your commits", report, func() bool {
		repo, _ := m.Repo()
		now, _ := repo.Tip() // before Has, because main can move in between
		accepted = repo.Has(tip)
		return accepted || now != base
	})
	if err == nil && !accepted {
		return githttp.ErrFetchFirst
	}
	return err
}

// reportConflicts names the pages and files that are in conflict after a push, and the doubtful merges.
func (m *Main) reportConflicts(ctx context.Context, edits []edit, report func(string)) {
	var names, warnings []string
	for _, e := range edits {
		if name, ok := page.FileOfPath(e.path); ok {
			if f, err := m.cfg.Pages.File(name); err == nil && f.Conflict {
				names = append(names, string(name))
			}
		} else if name, ok := page.NameOfPath(e.path); ok {
			_, _ = m.cfg.Pages.MergeHeads(ctx, name) // if that fails, the pusher hears what readers get
			p, err := m.cfg.Pages.Page(ctx, name)
			if err != nil {
				continue
			}
			if p.Conflict {
				names = append(names, string(name))
			}
			for _, warning := range p.Warnings {
				warnings = mergecheck.Add(warnings, "warning: check the merge of "+string(name)+": "+warning)
			}
		}
	}
	for _, warning := range warnings {
		report(warning)
	}
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > 0 {
		report("Somebody else changed the same lines. Choose a version in the browser: " + strings.Join(names[:min(len(names), 5)], ", "))
	}
}

// awaitLeader waits until done returns true, and keeps reporting what for. It gives up after limit, or as soon as it
// knows why the wait is in vain.
func (m *Main) awaitLeader(ctx context.Context, limit time.Duration, what string, report func(string), done func() bool) error {
	for began := m.cfg.Clock(); ctx.Err() == nil && m.ctx.Err() == nil && m.cfg.Clock().Sub(began) < limit; {
		look, cancel := context.WithTimeout(ctx, lookEvery)
		ready := m.await(look, done)
		cancel()
		if ready {
			return nil
		}
		if err := m.cfg.Quorum.Unavailable(); err != nil {
			return fmt.Errorf("%w. Pages can still be edited in the browser", err)
		}
		if _, err := m.Repo(); err != nil && !errors.Is(err, errMerging) {
			return err
		}
		if m.cfg.Store.DiskFull() {
			return fmt.Errorf("%w; pull from another node to see whether it has your commits", storage.ErrDiskFull)
		}
		report("Waiting for " + what + " …")
		if missing.AnySmall(m.cfg.Store) {
			report("Files are missing at this node, and main may need them first. 'erwik status' says how long that takes.")
		}
	}
	return fmt.Errorf("gave up waiting for %s. Run 'git pull' to see whether the wiki has them; "+
		"'erwik doctor' on the voters shows full disks and broken links", what)
}

// check reads a pushed pack, and returns why it can't be on main. base is the tip of main that
// it follows.
func (m *Main) check(
	ctx context.Context, by Pusher, tip storage.Hash, manifest *storage.Manifest, report func(string),
) (base storage.Hash, edits []edit, moves rename.Checked, err error) {
	if err := m.cfg.Quorum.Unavailable(); errors.Is(err, cause.ErrDecidedElsewhere) {
		return base, nil, moves, fmt.Errorf("%w. Pages can still be edited in the browser", err)
	}
	if err := m.awaitLeader(ctx, decisionTime, "a leader to take your commits", report, func() bool { return m.cfg.Quorum.Unavailable() == nil }); err != nil {
		return base, nil, moves, err
	}
	if len(m.checking) > 0 {
		report("Waiting for the check of another push …")
	}
	select {
	case m.checking <- struct{}{}:
		defer func() { <-m.checking }()
	case <-ctx.Done():
		return base, nil, moves, ctx.Err()
	}
	repo, err := m.Repo()
	if err != nil {
		return base, nil, moves, err
	}
	c, err := m.prepare(ctx, repo, tip, manifest)
	if err != nil {
		return base, nil, moves, err
	}
	defer func() {
		if err == nil {
			m.keep(tip, c)
		} else {
			c.Drop()
		}
	}()
	gone, err := m.eraser.findGone(ctx, repo)
	if err != nil {
		return base, nil, moves, err
	}
	if err := gone.checkCommits(c, tip, report); err != nil {
		return base, nil, moves, err
	}
	base, old := repo.Tip()
	now, tree := c.Tip()
	if now != tip || !base.IsZero() && !c.Follows(tip, base) {
		return base, nil, moves, githttp.ErrNotFastForward
	}
	j := judge{c: c, old: old, report: report}
	if err := c.Edits(base, j.name); err != nil {
		return base, nil, moves, err
	}
	if err := gone.checkContents(c, base, report); err != nil {
		return base, nil, moves, err
	}
	if err := c.Differences(old, tree, j.content); err != nil {
		return base, nil, moves, err
	}
	j.summarize()
	if edits, err = planEdits(c, base); err != nil {
		return base, nil, moves, err
	}
	if err := checkWrites(by.CheckWrite, c, old, edits); err != nil {
		return base, nil, moves, err
	}
	if err := m.checkLarge(edits); err != nil {
		return base, nil, moves, err
	}
	if err := m.reportLeftLarge(edits, report); err != nil {
		return base, nil, moves, err
	}
	if moves, err = m.checkReaders(ctx, by.Readers, c, old, edits, report); err != nil {
		return base, nil, moves, err
	}
	if err := m.checkCapitals(by.Readers, edits); err != nil { // after rules have followed their folders
		m.finishPush(ctx, by, moves, nil, report)
		return base, nil, moves, err
	}
	reportUnpaired(edits, report)
	return base, edits, moves, nil
}

// prepared is a push that was read, and may become part of main.
type prepared struct {
	tip    storage.Hash
	change *gitrepo.Change
}

// prepare reads the commits of a push. It takes those that keep has kept, if main has not moved since.
func (m *Main) prepare(ctx context.Context, repo *gitrepo.Repo, tip storage.Hash, manifest *storage.Manifest) (*gitrepo.Change, error) {
	m.mu.Lock()
	p := m.prepared
	m.prepared = prepared{}
	m.mu.Unlock()
	if p.change != nil {
		if p.tip == tip && p.change.Current(repo) {
			return p.change, nil
		}
		p.change.Drop()
	}
	var objects gitrepo.Objects
	if manifest.Size > 0 {
		file := m.cfg.Store.OpenFile(manifest)
		defer file.Close()
		data, err := io.ReadAll(file)
		if err != nil {
			return nil, err
		}
		pack, err := gitsource.OpenPack(ctx, data)
		if err != nil {
			return nil, err
		}
		objects = packObjects{pack}
	}
	c := repo.Begin(objects)
	if err := c.Add(tip); err != nil {
		c.Drop()
		return nil, err
	}
	return c, nil
}

func (m *Main) keep(tip storage.Hash, c *gitrepo.Change) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.prepared.change != nil {
		m.prepared.change.Drop()
	}
	m.prepared = prepared{tip, c}
}

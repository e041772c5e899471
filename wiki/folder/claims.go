package folder

import (
	"context"
	"errors"
	"maps"
	"os"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/wiki/page"
)

// A lock file in this folder becomes a claim, and a claim from elsewhere makes the file read-only here. This has a
// goroutine of its own, so that a long queue of files delays neither.

// Claims connects a folder with the claims of the mesh.
type Claims interface {
	// Set replaces the claims of this folder. refused counts those beyond the limit.
	Set(open []api.Claim) (refused int, err error)
	// Others returns all other claims, each under the present name of its file.
	Others() []api.Claim
	// Changed returns a channel that is closed when Others may have another result.
	Changed() <-chan struct{}
}

const (
	// handOverTime is how long a claim, and then a guard, outlasts its cause while the last save is on its way.
	// Otherwise the next person would open the version before it.
	handOverTime = time.Minute
	// Lock files are looked at every lockEvery, since not all are watched, and every handOverEvery during a handover.
	lockEvery     = 3 * time.Second
	handOverEvery = 200 * time.Millisecond
)

// claimer keeps the claims and guards of a folder up to date.
type claimer struct {
	folder  *Folder
	noticed task.Signal

	// Only the goroutine of run uses these. Their keys are git paths.
	own       map[string]ownClaim
	claimedAt map[string]time.Time // when others last had a claim on a guarded file

	mu      sync.Mutex      // guards all below
	locks   map[string]bool // the paths of lock files that may be there
	open    map[string]bool // the git paths that this folder claims
	refused int
}

// ownClaim is a claim of this folder.
type ownClaim struct {
	api.Claim
	lockedAt time.Time // when its lock file was last seen
}

func newClaimer(f *Folder) *claimer {
	return &claimer{folder: f, own: map[string]ownClaim{}, claimedAt: map[string]time.Time{}, locks: map[string]bool{}}
}

// notice has the lock file at a path looked at.
func (c *claimer) notice(lock string) {
	c.mu.Lock()
	c.locks[lock] = true
	c.mu.Unlock()
	c.noticed.Notify()
}

// isOpen reports whether a program has the file at a git path open in this folder.
func (c *claimer) isOpen(git string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.open[git]
}

// hasOpenIn reports whether a program has a file open beside the one at a git path.
func (c *claimer) hasOpenIn(git string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for other := range c.open {
		if path.Dir(other) == path.Dir(git) {
			return true
		}
	}
	return false
}

// unshared returns how many open files the other nodes are not told of.
func (c *claimer) unshared() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.refused
}

// run works until ctx ends. It sleeps while no file is open anywhere.
func (c *claimer) run(ctx context.Context) {
	attempts := task.NewAttempts("share which files are open", c.folder.cfg.Logger)
	for ctx.Err() == nil {
		noticed, changed := c.noticed.Changed(), c.folder.cfg.Claims.Changed()
		pause, err := c.step()
		attempts.Note(err)
		task.Wait(ctx, pause, noticed, changed)
		task.Sleep(ctx, quiet) // a program writes its lock file in several steps
	}
}

// step returns the time until the next one, or 0 if only a change calls for that.
func (c *claimer) step() (pause time.Duration, err error) {
	f := c.folder
	root, err := os.OpenRoot(f.cfg.Dir)
	if err != nil { // the scan reports it
		return lockEvery, c.share(nil)
	}
	defer root.Close()
	var open map[string]api.Claim
	var others []api.Claim
	if !f.suspended() {
		open = c.readLocks(root)
		others = slices.Concat(f.cfg.Claims.Others(), f.underNewNames(open))
	}
	isClosing := c.updateOwn(root, open)
	err = c.share(slices.Collect(maps.Values(c.own)))
	isOpening, guardErr := c.updateGuards(root, others, open)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch err = errors.Join(err, guardErr); {
	case isClosing || isOpening:
		return handOverEvery, err
	case err != nil || len(c.locks)+len(c.claimedAt)+len(f.cfg.Claims.Others()) > 0:
		return lockEvery, err
	}
	return 0, nil
}

// readLocks returns a claim for each synced file that a program has open, by its git path. It forgets the lock files that
// count no more, and lifts the guards that are not stored.
func (c *claimer) readLocks(root *os.Root) map[string]api.Claim {
	f := c.folder
	c.mu.Lock()
	locks := c.locks
	c.locks = map[string]bool{}
	c.mu.Unlock()
	open := map[string]api.Claim{}
	for _, lock := range slices.Sorted(maps.Keys(locks)) {
		l, found := readLock(root, lock)
		if l.writtenBy != "" {
			_ = f.guards.liftStray(root, lock) // the next scan finds it again
		}
		if !found || l.isExpired || l.writtenBy != "" {
			continue
		}
		c.mu.Lock()
		c.locks[lock] = true
		c.mu.Unlock()
		for _, file := range lockedBy(root, lock) {
			git := f.pairing.ownerOf(file)
			if n := f.baselines.get(git); n != nil && n.known() && open[git].Holder == "" {
				open[git] = api.Claim{File: shownName(git), Commit: n.Heads[0], Holder: l.holder}
			}
		}
	}
	return open
}

// underNewNames returns the claims of open whose files have been renamed in the wiki, under their new names. Until its program
// closes it, such a file is in the folder twice.
func (f *Folder) underNewNames(open map[string]api.Claim) (renamed []api.Claim) {
	for _, claim := range open {
		if to := f.cfg.Pages.RenamedTo(page.Name(claim.File)); to != "" {
			claim.File, claim.Node = string(to), f.cfg.Store.Name()
			renamed = append(renamed, claim)
		}
	}
	return renamed
}

// updateOwn makes the claims of this folder those of open. It reports whether a claim stays for now, because its file has
// been closed, but its last save is not in the wiki yet.
func (c *claimer) updateOwn(root *os.Root, open map[string]api.Claim) (isClosing bool) {
	for git, claim := range open {
		if old, found := c.own[git]; found {
			claim.Commit = old.Commit // it leads to the same file, so a save need not send the claim again
		}
		c.own[git] = ownClaim{claim, time.Now()}
	}
	for git, claim := range c.own {
		if _, isOpen := open[git]; isOpen {
			continue
		}
		if time.Since(claim.lockedAt) < handOverTime && c.folder.awaitsSave(root, git) {
			isClosing = true
			continue
		}
		delete(c.own, git)
	}
	paths := map[string]bool{}
	for git := range open {
		paths[git] = true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.open = paths
	return isClosing
}

// awaitsSave reports whether the file at a git path has a change that is about to enter the wiki.
func (f *Folder) awaitsSave(root *os.Root, git string) bool {
	n := f.baselines.get(git)
	if n == nil || f.suspended() {
		return false
	}
	d, err := look(root, n.File)
	return err == nil && d.there && (d.size != n.Size || d.time != n.Time)
}

func (c *claimer) share(own []ownClaim) error {
	refused, err := c.folder.cfg.Claims.Set(api.Map(own, func(claim ownClaim) api.Claim { return claim.Claim }))
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refused = refused
	return err
}

// updateGuards guards the files that others claim, except those that are open here too. It reports whether a guard
// stays for now, because the last save of its file is still being fetched or written.
func (c *claimer) updateGuards(root *os.Root, others []api.Claim, open map[string]api.Claim) (isOpening bool, err error) {
	f := c.folder
	claimed := map[string]bool{}
	for _, claim := range others {
		git := page.PathOf(claim.File)
		n := f.baselines.get(git)
		if _, isOpen := open[git]; isOpen || claimed[git] || n == nil || !n.known() {
			continue
		}
		claimed[git], c.claimedAt[git] = true, time.Now()
		err = errors.Join(err, f.guards.set(root, git, n.File, claim))
	}
	for _, git := range f.guards.paths() {
		_, isOpen := open[git]
		isComing := f.jobs.has(git) || f.unfetched.has(git)
		switch {
		case claimed[git]:
		case !isOpen && isComing && time.Since(c.claimedAt[git]) < handOverTime:
			isOpening = true
		default:
			c.claimedAt[git] = time.Time{}
			err = errors.Join(err, f.guards.lift(root, git, f.baselines.get(git) != nil))
		}
	}
	maps.DeleteFunc(c.claimedAt, func(git string, _ time.Time) bool { return !f.guards.has(git) })
	return isOpening, err
}

// end takes back all claims and guards. The goroutine of run must have returned.
func (c *claimer) end() error {
	err := c.share(nil)
	root, openErr := os.OpenRoot(c.folder.cfg.Dir)
	if openErr != nil {
		return err // the next start lifts the guards
	}
	defer root.Close()
	for _, git := range c.folder.guards.paths() {
		err = errors.Join(err, c.folder.guards.lift(root, git, true))
	}
	return err
}

// noClaims stands for a node without a mesh.
type noClaims struct{}

func (noClaims) Set([]api.Claim) (int, error) { return 0, nil }
func (noClaims) Others() []api.Claim          { return nil }
func (noClaims) Changed() <-chan struct{}     { return nil }

package dav

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/server"
)

// StatePrefix begins the names of all that a drive keeps among the states of the store.
const StatePrefix = "drive/"

const (
	// expireEvery is how often locks and held files are looked at, while there are any.
	expireEvery = 2 * time.Second
	// claimPause lets a lock pass without a claim if it only lasts for an upload.
	claimPause = 200 * time.Millisecond
)

// Claims connects the locks with the claims of the mesh.
type Claims interface {
	// Set replaces the claims of the drive.
	Set(open []api.Claim) (refused int, err error)
	// Others returns all other claims, each under the present name of its file.
	Others() []api.Claim
}

// Config configures a Drive. All fields are required.
type Config struct {
	Wiki   *server.Server
	Store  *storage.Store
	Dir    string // for the files under temporary names; it is made when the first comes
	Claims Claims
}

// Drive serves one wiki. It is safe for concurrent use. Its owner calls [Drive.Run].
type Drive struct {
	cfg        Config
	locks      *lockTable
	held       *heldTable
	bases      baseTable
	forms      *formTable
	properties deadProperties
	outlines   outlines

	seed  maphash.Seed
	turns [64]sync.Mutex // see takeTurn
}

// Open returns the drive with the locks and held files that it had when its node stopped.
func Open(cfg Config) (*Drive, error) {
	locks, locksErr := openLocks(cfg.Store)
	held, heldErr := openHeld(cfg.Store, cfg.Dir)
	forms, formsErr := openForms(cfg.Store)
	if err := errors.Join(locksErr, heldErr, formsErr); err != nil {
		return nil, fmt.Errorf("open the drive: %w", err)
	}
	return &Drive{
		cfg: cfg, locks: locks, held: held, bases: baseTable{cfg.Store}, forms: forms,
		properties: newDeadProperties(), outlines: newOutlines(cfg.Store), seed: maphash.MakeSeed(),
	}, nil
}

// takeTurn lets one goroutine at a time change the held files of a token.
func (d *Drive) takeTurn(token string) (end func()) {
	turn := &d.turns[maphash.String(d.seed, token)%uint64(len(d.turns))]
	turn.Lock()
	return turn.Unlock
}

// Run shares the locks as claims, and ends what has had its time, until ctx ends. It sleeps while nothing is locked or held.
func (d *Drive) Run(ctx context.Context) {
	log := d.cfg.Wiki.Log
	var loops sync.WaitGroup
	defer loops.Wait()
	loops.Go(func() {
		task.Loop{What: "share which files are locked", Logger: log, Every: expireEvery, Wake: task.On(d.locks.changed.Changed)}.Run(ctx, d.shareLocks)
	})
	loops.Go(func() {
		loop := task.Loop{What: "save the files under temporary names", Logger: log, Every: expireEvery, Retry: time.Minute, Wake: task.On(d.held.changed.Changed)}
		loop.Run(ctx, func(ctx context.Context) error {
			if !task.Sleep(ctx, expireEvery) || d.held.isEmpty() {
				return task.ErrIdle
			}
			return d.KeepDue(ctx, time.Now())
		})
	})
	task.Loop{What: "forget what was fetched long ago", Logger: log, Every: 24 * time.Hour}.Run(ctx, d.bases.sweep)
}

func (d *Drive) shareLocks(ctx context.Context) error {
	task.Sleep(ctx, claimPause)
	claims, left, err := d.locks.expire(time.Now())
	if _, setErr := d.cfg.Claims.Set(claims); err != nil || setErr != nil || left > 0 {
		return errors.Join(err, setErr)
	}
	return task.ErrIdle
}

// Forget returns when the drive has no copy of what is erased. Held files that may stem from an erased revision are
// dropped. The others enter the wiki at once, so that an erasure can search them.
func (d *Drive) Forget(ctx context.Context) error {
	d.forms.sent.Clear()
	d.properties.byFile.Clear()
	return d.KeepDue(ctx, time.Now().Add(heldTime))
}

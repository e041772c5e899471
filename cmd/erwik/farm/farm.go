// Package farm hosts many wikis behind one port. Each is a node in a child process that shares nothing with the
// others, starts with its first request, and ends when it is idle or the farm dies.
package farm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage/datadir"
)

// Config configures a farm.
type Config struct {
	Dir     Dir
	Program string // its main must serve [Argument]
	Idle    time.Duration
	Awake   int // wikis that run at once, besides those with a mesh
	Proxies []netip.Addr
	Billing Billing
	Logger  *slog.Logger
	Log     io.Writer // of the wikis

	Common
}

// Common are the settings of erwik serve that hold for all wikis of a farm.
type Common struct {
	SearchDocuments bool
	Open            bool
	Federates       bool // --private=false
}

// Farm is an [http.Handler].
type Farm struct {
	cfg       Config
	lock      io.Closer
	transport *http.Transport
	biller    *biller
	running   *task.Group
	meshed    meshedWikis // only tend uses it

	mu        sync.Mutex
	processes map[string]*process // by host
	failed    map[string]time.Time
}

const (
	tendEvery    = time.Second
	restartAfter = 2 * time.Second
)

var (
	errBusy   = errors.New("too many wikis are busy")
	errFailed = errors.New("the wiki is not running; the farm's log says why")
)

// Open starts a farm, which runs until Close.
func Open(cfg Config) (*Farm, error) {
	f, err := newFarm(cfg)
	if err != nil {
		return nil, err
	}
	task.Loop{What: "read the wikis", Logger: cfg.Logger, Every: tendEvery}.Start(f.running, f.tend)
	if cfg.Billing.Ledger != nil {
		task.Loop{What: "bill the wikis", Logger: cfg.Logger, Every: cfg.Billing.Every}.Start(f.running, f.biller.billAll)
	}
	return f, nil
}

// newFarm returns a farm that serves requests, and does no periodic work.
func newFarm(cfg Config) (*Farm, error) {
	lock, err := datadir.Lock(string(cfg.Dir))
	if err != nil {
		return nil, fmt.Errorf("lock %s: %w; is another erwik using it?", cfg.Dir, err)
	}
	f := &Farm{
		cfg: cfg, lock: lock, biller: newBiller(cfg), processes: map[string]*process{}, failed: map[string]time.Time{},
		transport: &http.Transport{
			MaxIdleConnsPerHost: 64, IdleConnTimeout: time.Minute, ExpectContinueTimeout: time.Second, DisableCompression: true,
		},
	}
	f.running, f.meshed = task.NewGroup(context.Background()), meshedWikis{dir: cfg.Dir}
	return f, nil
}

// Close stops all wikis, and saves what they owe.
func (f *Farm) Close() (err error) {
	f.transport.CloseIdleConnections()
	f.running.Stop(nil)
	if f.cfg.Billing.Ledger != nil {
		err = f.biller.billAll(f.running.Context())
	}
	return errors.Join(err, f.lock.Close())
}

// tend starts the wikis that have a mesh, and stops idle, changed and removed ones. It reads no sleeping wiki.
func (f *Farm) tend(context.Context) error {
	hosts, failure := f.meshed.list(time.Now())
	f.mu.Lock()
	defer f.mu.Unlock()
	maps.DeleteFunc(f.failed, func(_ string, at time.Time) bool { return time.Since(at) >= restartAfter })
	for _, host := range hosts {
		if f.processes[host] != nil || !f.failed[host].IsZero() {
			continue
		}
		s, err := f.cfg.Dir.settings(host)
		if err == nil && s.meshed() {
			f.start(s)
		}
	}
	for _, host := range slices.Sorted(maps.Keys(f.processes)) {
		failure = cmp.Or(failure, f.review(f.processes[host]))
	}
	return failure
}

// review stops a wiki that is idle, changed or removed. One whose settings cannot be read runs on as it is.
func (f *Farm) review(p *process) error {
	s, err := f.cfg.Dir.settings(p.Host)
	removed := errors.Is(err, fs.ErrNotExist)
	changed := err == nil && s != p.Settings
	unused := p.idle() && time.Since(p.used) >= f.cfg.Idle
	if removed || changed || unused {
		p.stop()
		return nil
	}
	return err
}

func (p *process) idle() bool { return p.busy == 0 && !p.meshed() }

// acquire returns the listening process of a wiki, which does not stop for idleness before its release.
func (f *Farm) acquire(ctx context.Context, s Settings) (*process, error) {
	ctx, cancel := context.WithTimeout(ctx, startTime)
	defer cancel()
	p, obstacle, err := f.claim(s)
	for ; obstacle != nil; p, obstacle, err = f.claim(s) {
		select {
		case <-obstacle.done:
		case <-ctx.Done():
			return nil, errBusy
		}
	}
	if err != nil {
		return nil, err
	}
	select {
	case <-p.ready:
		return p, nil
	case <-p.done:
	case <-ctx.Done():
	}
	f.release(p)
	return nil, errFailed
}

// claim returns the process of a wiki, or one that has to end first.
func (f *Farm) claim(s Settings) (p, obstacle *process, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch p = f.processes[s.Host]; {
	case p != nil && (p.ctx.Err() != nil || p.Settings != s):
		p.stop()
		return nil, p, nil
	case p != nil:
	case f.running.Context().Err() != nil || !f.failed[s.Host].IsZero():
		return nil, nil, errFailed
	default:
		if obstacle, err = f.makeRoom(); obstacle != nil || err != nil {
			return nil, obstacle, err
		}
		p = f.start(s)
	}
	p.busy++
	return p, nil, nil
}

// makeRoom stops and returns the least recently used wiki if too many run.
func (f *Farm) makeRoom() (oldest *process, err error) {
	awake := 0
	for _, p := range f.processes {
		if !p.meshed() {
			awake++
		}
		if p.idle() && (oldest == nil || p.used.Before(oldest.used)) {
			oldest = p
		}
	}
	switch {
	case awake < f.cfg.Awake:
		return nil, nil
	case oldest == nil:
		return nil, errBusy
	}
	oldest.stop()
	return oldest, nil
}

func (f *Farm) release(p *process) {
	f.mu.Lock()
	defer f.mu.Unlock()
	p.busy, p.used = p.busy-1, time.Now()
}

// Package farm hosts many wikis behind one port. Each is a node in a child process that shares nothing with the
// others, starts with its first request, and ends when it is idle or the farm dies.
package farm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/netip"
	"sync"
	"time"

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
}

// Farm is an [http.Handler].
type Farm struct {
	cfg       Config
	lock      io.Closer
	transport *http.Transport
	biller    *biller
	ctx       context.Context
	cancel    context.CancelFunc
	running   sync.WaitGroup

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
	f.ctx, f.cancel = context.WithCancel(context.Background())
	f.repeat(tendEvery, "read the wikis", f.tend)
	if cfg.Billing.Ledger != nil {
		f.repeat(cfg.Billing.Every, "bill the wikis", func() error { return f.biller.billAll(f.ctx) })
	}
	return f, nil
}

// Close stops all wikis, and saves what they owe.
func (f *Farm) Close() (err error) {
	f.mu.Lock()
	f.cancel()
	f.mu.Unlock()
	f.transport.CloseIdleConnections()
	f.running.Wait()
	if f.cfg.Billing.Ledger != nil {
		err = f.biller.billAll(f.ctx)
	}
	return errors.Join(err, f.lock.Close())
}

func (f *Farm) repeat(every time.Duration, what string, step func() error) {
	f.running.Go(func() {
		for tick, last := time.Tick(every), ""; f.ctx.Err() == nil; {
			err := step()
			if err != nil && err.Error() != last {
				f.cfg.Logger.Error(what, "err", err)
			}
			last = fmt.Sprint(err)
			select {
			case <-tick:
			case <-f.ctx.Done():
			}
		}
	})
}

// tend starts the wikis that have a mesh, and stops idle, changed and removed ones.
func (f *Farm) tend() error {
	all, err := f.cfg.Dir.all()
	f.mu.Lock()
	defer f.mu.Unlock()
	maps.DeleteFunc(f.failed, func(_ string, at time.Time) bool { return time.Since(at) >= restartAfter })
	for _, s := range all {
		if s.meshed() && f.processes[s.Host] == nil && f.mayStart(s) {
			f.start(s)
		}
	}
	for host, p := range f.processes {
		if s, _ := f.cfg.Dir.settings(host); s != p.Settings || p.idle() && time.Since(p.used) >= f.cfg.Idle {
			p.stop()
		}
	}
	return err
}

func (f *Farm) mayStart(s Settings) bool { return f.ctx.Err() == nil && f.failed[s.Host].IsZero() }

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
	case !f.mayStart(s):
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

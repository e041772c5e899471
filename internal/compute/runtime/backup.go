package runtime

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/compute/runtime/child"
	"github.com/erwik/erwik/internal/compute/runtime/driver"
	"github.com/erwik/erwik/internal/compute/runtime/scratch"
	"github.com/erwik/erwik/internal/compute/runtime/volume"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// pauses remembers when a backup has last held an instance.
type pauses struct {
	mu     sync.Mutex
	paused bool
	ended  time.Time
}

func (p *pauses) set(paused bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.paused, p.ended = paused, time.Now()
}

func (p *pauses) since(when time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.paused || p.ended.After(when)
}

// volumeUse is the use of one directory. Its lock is held while a guest starts or stops, and during a copy.
type volumeUse struct {
	sync.Mutex
	by *instance // whose guest runs; may be nil
}

func (r *Runtime) useOf(service string) *volumeUse {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.uses[service] == nil {
		r.uses[service] = new(volumeUse)
	}
	return r.uses[service]
}

func (i *instance) hasVolume() bool { return i.v.Spec.Volume && !i.onTrial }

func (i *instance) startGuest(d driver.Driver, p *driver.Program) (err error) {
	if !i.hasVolume() {
		i.guest, err = driver.Start(i.ctx, d, p)
		return err
	}
	use := i.r.useOf(i.v.Spec.Name)
	use.Lock()
	defer use.Unlock()
	if err := child.AwaitUnlocked(i.ctx, p.Lock); err != nil {
		return err
	}
	if i.guest, err = driver.Start(i.ctx, d, p); err == nil {
		use.by = i
	}
	return err
}

func (i *instance) stopGuest() {
	handover, due := i.handover()
	if due || i.hasVolume() {
		use := i.r.useOf(i.v.Spec.Name)
		use.Lock()
		defer use.Unlock()
		if use.by == i {
			use.by = nil
		}
	}
	i.handOver(handover)
}

// hold keeps everything from changing the directory of a service, until release.
func (r *Runtime) hold(ctx context.Context, service string) (release func() error, err error) {
	use := r.useOf(service)
	for {
		use.Lock()
		i := use.by
		if i == nil {
			if err := child.AwaitUnlocked(ctx, r.volumes.LockPath(service)); err != nil {
				use.Unlock()
				return nil, err
			}
			return func() error { use.Unlock(); return nil }, nil
		}
		if i.hasServed() { // before, it may not have started all its processes, and a pause would count against its start
			return i.pause(ctx, use.Unlock)
		}
		use.Unlock()
		if !task.Sleep(ctx, 50*time.Millisecond) {
			return nil, context.Cause(ctx)
		}
	}
}

// pause holds the guest and its health checks. It calls unlock when that has ended, or has failed.
func (i *instance) pause(ctx context.Context, unlock func()) (resume func() error, err error) {
	begun := time.Now()
	i.pauses.set(true)
	resume = func() error {
		defer unlock()
		defer i.pauses.set(false)
		i.log.note("a backup has paused it for %s", time.Since(begun).Round(time.Millisecond))
		return i.guest.Resume()
	}
	if err := i.guest.Pause(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("pause the service: %w", err), resume())
	}
	return resume, nil
}

// VolumeCopies adds the volumes of a node to one backup.
type VolumeCopies struct {
	DataDir string
	Store   *storage.Store
	Runtime *Runtime // nil if the node is stopped

	scratch string
}

// Supplement copies each volume to scratch space, so that a slow backup does not prolong the pause of its service.
// The caller must Close the copies when the backup is written.
func (c *VolumeCopies) Supplement(ctx context.Context, to *storage.Supplement) error {
	services, err := volume.In(c.DataDir).List()
	if err != nil {
		return err
	}
	held := storage.BackupItem{Kind: "volume"}
	for _, service := range services {
		if file, err := c.copy(ctx, service); err != nil {
			to.Lacks = append(to.Lacks, storage.BackupItem{Kind: "volume", Count: 1, Names: []string{service}, Why: err.Error()})
		} else {
			to.Volumes, held.Names, held.Count = append(to.Volumes, file), append(held.Names, service), held.Count+1
		}
		if c.Runtime == nil {
			continue
		}
		if item, found := c.Runtime.host.strayItem(ctx, service); found {
			to.Lacks = append(to.Lacks, item)
		}
	}
	if held.Count > 0 {
		to.Holds = append(to.Holds, held)
	}
	return c.nameOthers(to, services)
}

// nameOthers adds the volumes that services are bound to, and that this node does not have.
func (c *VolumeCopies) nameOthers(to *storage.Supplement, here []string) error {
	table := record.Open[deployment](c.Store, recordType)
	defer table.Close()
	records, err := table.All()
	for _, r := range records {
		lacking := storage.BackupItem{Kind: "volume", Count: 1, Names: []string{r.Key}}
		switch home := r.Value.Home; {
		case home == nil:
			continue
		case home.Node != c.Store.Node():
			lacking.Why, lacking.Expected = "only a backup of "+home.Name+" has the one in use", true
		case !slices.Contains(here, r.Key):
			lacking.Why = "its directory is missing"
		default:
			continue
		}
		to.Lacks = append(to.Lacks, lacking)
	}
	return err
}

func (c *VolumeCopies) copy(ctx context.Context, service string) (name string, err error) {
	if c.scratch == "" {
		work := scratch.WorkRoot(c.DataDir)
		if err := os.MkdirAll(work, 0o700); err != nil {
			return "", err
		}
		if c.scratch, err = os.MkdirTemp(work, ""); err != nil {
			return "", err
		}
	}
	file, err := os.Create(filepath.Join(c.scratch, service))
	if err != nil {
		return "", err
	}
	if err := errors.Join(c.pack(ctx, service, file), file.Close()); err != nil {
		return "", errors.Join(err, os.Remove(file.Name()))
	}
	return file.Name(), nil
}

func (c *VolumeCopies) pack(ctx context.Context, service string, file *os.File) (err error) {
	volumes := volume.In(c.DataDir)
	release := func() error { return nil }
	if c.Runtime != nil {
		release, err = c.Runtime.hold(ctx, service)
	} else {
		err = child.AwaitUnlocked(ctx, volumes.LockPath(service))
	}
	if err != nil {
		return err
	}
	out := bufio.NewWriterSize(sparingWriter{ctx, file, c.Store}, 1<<20)
	return errors.Join(cmp.Or(volumes.Pack(ctx, service, out), out.Flush()), release())
}

// Close removes the copies.
func (c *VolumeCopies) Close() error { return os.RemoveAll(c.scratch) }

// sparingWriter leaves the disk's reserve to the wiki.
type sparingWriter struct {
	ctx   context.Context
	to    io.Writer
	store *storage.Store
}

func (w sparingWriter) Write(p []byte) (int, error) {
	if w.store.DiskFull() {
		return 0, fmt.Errorf("there is no room for its copy: %w", scratch.ErrDiskFull)
	}
	if err := w.ctx.Err(); err != nil {
		return 0, err
	}
	return w.to.Write(p)
}

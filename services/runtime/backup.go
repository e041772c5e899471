package runtime

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/engine"
	"github.com/erwik/erwik/services/runtime/volume"
	"github.com/erwik/erwik/storage"
)

// BackupKind is that of volumes in the inventory of a backup.
const BackupKind = "volume"

// VolumeCopies adds volumes to one backup.
type VolumeCopies struct {
	DataDir string
	Store   *storage.Store
	Runtime *Runtime // nil if the node is stopped
	Fetch   bool     // it also takes those of other hosts

	scratch string
	fetched []string
	// onDoubt is told of a volume that is copied although a container may write to it. Without it, the copy fails.
	onDoubt func(service string, doubt error)
}

// Supplement copies each volume to scratch space, so that a slow backup does not prolong the pause of its service.
// The caller must Close the copies when the backup is written.
func (c *VolumeCopies) Supplement(ctx context.Context, to *storage.Supplement) error {
	here, err := volume.In(c.DataDir).List()
	if err != nil {
		return err
	}
	c.onDoubt = func(service string, doubt error) { // a backup must not depend on the engine
		why := "the volume may have changed during its copy: " + doubt.Error()
		to.Lacks = append(to.Lacks, storage.BackupItem{Kind: "consistent snapshot", Count: 1, Names: []string{service}, Why: why, Expected: true})
	}
	err = c.addOthers(ctx, to, here)
	held := slices.Clone(c.fetched)
	for _, service := range here {
		if slices.Contains(c.fetched, service) {
			const why = "it holds the volume in use instead"
			to.Lacks = append(to.Lacks, storage.BackupItem{Kind: "spare", Count: 1, Names: []string{service}, Why: why, Expected: true})
			continue
		}
		if file, err := c.copy(ctx, service); err != nil {
			to.Lacks = append(to.Lacks, storage.BackupItem{Kind: BackupKind, Count: 1, Names: []string{service}, Why: err.Error()})
		} else {
			to.Volumes, held = append(to.Volumes, file), append(held, service)
		}
		if c.Runtime == nil {
			continue
		}
		if item, found := c.Runtime.host.strayItem(ctx, service); found {
			to.Lacks = append(to.Lacks, item)
		}
	}
	if len(held) > 0 {
		to.Holds = append(to.Holds, storage.BackupItem{Kind: BackupKind, Count: len(held), Names: held})
	}
	return err
}

// addOthers fetches or names the volumes that services are bound to, and that this node does not have.
func (c *VolumeCopies) addOthers(ctx context.Context, to *storage.Supplement, here []string) error {
	table := openDeployments(c.Store)
	defer table.Close()
	records, err := table.All()
	for _, r := range records {
		lacking := storage.BackupItem{Kind: BackupKind, Count: 1, Names: []string{r.Key}}
		switch home := r.Value.Home; {
		case home == nil, home.Node == c.Store.Node() && slices.Contains(here, r.Key), !validService(r.Key):
			continue
		case home.Node == c.Store.Node():
			lacking.Why = "its directory is missing"
		case !c.Fetch:
			lacking.Why = "only a backup of " + home.Name + " has the one in use, or one with --volumes or --backup-volumes"
			lacking.Expected = true
		default:
			file, err := c.fetch(ctx, r.Key, home)
			if err == nil {
				to.Volumes, c.fetched = append(to.Volumes, file), append(c.fetched, r.Key)
				continue
			}
			lacking.Why = fmt.Sprintf("it has not come from %s: %v", home.Name, err)
		}
		to.Lacks = append(to.Lacks, lacking)
	}
	return err
}

func (c *VolumeCopies) fetch(ctx context.Context, service string, from *home) (name string, err error) {
	r := c.Runtime
	if r == nil {
		return "", errors.New("this node is stopped")
	}
	// A scheduled backup may begin with the node, before its links.
	_, found := r.awaitHosts(ctx, func(hosts hostViews) bool { return hosts[from.Node.String()] != nil })
	if !found {
		return "", errors.New("it is away or hosts no services")
	}
	return c.inScratch(ctx, service, func(file io.Writer) error {
		return r.host.fetchVolume(ctx, from.Node, request{Service: service}, func(archive io.Reader) error {
			_, err := io.Copy(file, archive)
			return err
		})
	})
}

func (c *VolumeCopies) copy(ctx context.Context, service string) (name string, err error) {
	return c.inScratch(ctx, service, func(file io.Writer) error { return c.pack(ctx, service, file) })
}

// inScratch returns the name of a file that write has filled.
func (c *VolumeCopies) inScratch(ctx context.Context, service string, write func(io.Writer) error) (name string, err error) {
	if c.scratch == "" {
		work := WorkRoot(c.DataDir)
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
	out := bufio.NewWriterSize(sparingWriter{ctx, file, c.Store}, 1<<20)
	if err := cmp.Or(write(out), out.Flush(), file.Close()); err != nil {
		return "", errors.Join(err, os.Remove(file.Name()))
	}
	return file.Name(), nil
}

func (c *VolumeCopies) pack(ctx context.Context, service string, to io.Writer) (err error) {
	volumes := volume.In(c.DataDir)
	release := func() error { return nil }
	goesOn := func(err error) bool {
		if c.onDoubt == nil || !errors.Is(err, engine.ErrInDoubt) {
			return false
		}
		c.onDoubt(service, err)
		return true
	}
	if c.Runtime != nil {
		release, err = c.Runtime.holdDespite(ctx, service, goesOn)
	} else if err = c.freeAtStoppedNode(ctx, service); goesOn(err) {
		err = nil
	}
	if err != nil {
		return err
	}
	return errors.Join(volumes.Pack(ctx, service, to), release())
}

// freeAtStoppedNode returns when nothing that a killed node has left uses the volume of service.
func (c *VolumeCopies) freeAtStoppedNode(ctx context.Context, service string) error {
	containers := newContainerOwner(c.Store, c.DataDir, slog.Default())
	if err := child.AwaitUnlocked(ctx, volume.In(c.DataDir).LockPath(service)); err != nil || !containers.IsMarked(service) {
		return err
	}
	return containers.FreeVolume(ctx, service)
}

// LackingVolumes returns the volumes that the backup in r should have, and that are bound to the node with store.
func LackingVolumes(store *storage.Store, r io.Reader) (own []storage.BackupItem, err error) {
	inventory, err := storage.ReadInventory(r)
	if err != nil {
		return nil, err
	}
	table := openDeployments(store)
	defer table.Close()
	records, err := table.All()
	for _, r := range records {
		for _, item := range inventory.Lacks {
			if item.Kind == BackupKind && !item.Expected && slices.Contains(item.Names, r.Key) && r.Value.isBoundTo(store.Node()) {
				own = append(own, item)
			}
		}
	}
	return own, err
}

// fetchState names the stored time of the last backup that has fetched a volume. No such name begins another.
func fetchState(service string) string { return "runtime/fetched/" + service + "/" }

// NoteWritten says that the backup is whole.
func (c *VolumeCopies) NoteWritten() error {
	if len(c.fetched) == 0 || c.Store.DiskFull() {
		return nil
	}
	now := []byte(time.Now().UTC().Format(time.RFC3339))
	return c.Store.PutState(api.Map(c.fetched, func(service string) storage.State {
		return storage.State{Name: fetchState(service), Value: now}
	})...)
}

// lastFetch is zero in doubt.
func lastFetch(store *storage.Store, service string) (last time.Time) {
	if stored, _ := store.ReadState(fetchState(service)); len(stored) > 0 {
		last, _ = time.Parse(time.RFC3339, string(stored[0].Value))
	}
	return last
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
		return 0, fmt.Errorf("there is no room for its copy: %w", ErrDiskFull)
	}
	if err := w.ctx.Err(); err != nil {
		return 0, err
	}
	return w.to.Write(p)
}

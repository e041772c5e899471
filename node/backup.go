package node

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/services/credit"
	"github.com/erwik/erwik/services/kv"
	"github.com/erwik/erwik/services/runtime"
	"github.com/erwik/erwik/services/runtime/volume"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/server"
)

// This file makes one backup from all parts, and restores it. backups.go has the schedule.

// nameState names the stored name of the node, for the backups that are made while it is stopped.
const nameState = "node/name"

// backupPlan is what the parts fill in.
type backupPlan struct {
	storage.Supplement
	messages    bool // kept messages are wanted
	volumes     runtime.VolumeCopies
	earlierPins []blob.Pin // from before the moment of the backup
}

// newBackupPlan returns an empty plan for a backup with the options o. The caller closes its volumes.
func (n *Node) newBackupPlan(o server.BackupOptions) *backupPlan {
	plan := &backupPlan{messages: o.Messages}
	plan.volumes = runtime.VolumeCopies{DataDir: n.cfg.Data, Store: n.store, Runtime: n.runtime, Fetch: o.Volumes}
	return plan
}

func (n *Node) writeBackup(ctx context.Context, w io.Writer, o server.BackupOptions) error {
	plan := n.newBackupPlan(o)
	defer plan.volumes.Close()
	if err := n.streamBackup(ctx, w, plan); err != nil {
		return err
	}
	if err := plan.volumes.NoteWritten(); err != nil {
		n.log.Warn("note the backup of volumes", "err", err)
	}
	return nil
}

// byteCounter is a writer that keeps only the number of bytes.
type byteCounter int64

// Write implements io.Writer.
func (c *byteCounter) Write(b []byte) (int, error) {
	*c += byteCounter(len(b))
	return len(b), nil
}

// measureBackup returns the size of a backup with the options o. Nothing counts as backed up by that.
func (n *Node) measureBackup(ctx context.Context, o server.BackupOptions) (int64, error) {
	plan := n.newBackupPlan(o)
	defer plan.volumes.Close()
	var size byteCounter
	err := n.streamBackup(ctx, &size, plan)
	return int64(size), err
}

// streamBackup has all parts fill in plan, and writes the backup to w.
func (n *Node) streamBackup(ctx context.Context, w io.Writer, plan *backupPlan) error {
	plan.Name = n.cfg.Name
	plan.earlierPins, _ = n.blobs.Pins() // the part meets an error again
	if n.toll != nil {
		if err := n.toll.Flush(); err != nil {
			n.log.Warn("the backup lacks the latest charges", "err", err)
		}
	}
	if n.member != nil && n.member.Copying() != nil {
		why := "this node is still copying the wiki"
		plan.Lacks = append(plan.Lacks, storage.BackupItem{Kind: "part", Count: 1, Names: []string{"later edits"}, Why: why})
	}
	if loss := n.store.Losses().Now(); loss.Commits > 0 {
		plan.Lacks = append(plan.Lacks, storage.BackupItem{Kind: "part", Count: 1, Names: []string{"lost saves"}, Why: "the node is damaged; see erwik doctor"})
	}
	if n.member != nil {
		shortage := n.member.Topology().Shortage()
		plan.DeclinesFiles = shortage != nil && shortage.ByChoice
	}
	return n.store.BackupWith(ctx, w, func(ctx context.Context) (storage.Supplement, error) {
		for _, p := range n.parts() {
			if p.backup == nil {
				continue
			}
			if err := p.backup(ctx, plan); err != nil { // pages are worth a backup all the same
				plan.Lacks = append(plan.Lacks, storage.BackupItem{Kind: "part", Count: 1, Names: []string{p.name}, Why: err.Error()})
			}
		}
		return plan.Supplement, ctx.Err()
	})
}

func storedName(store *storage.Store) (string, error) {
	stored, err := store.ReadState(nameState)
	if len(stored) == 0 {
		return "", err
	}
	return string(stored[0].Value), err
}

func (n *Node) noteName() error {
	name, err := storedName(n.store)
	if err == nil && name != n.cfg.Name && !n.store.DiskFull() {
		err = n.store.PutState(storage.State{Name: nameState, Value: []byte(n.cfg.Name)})
	}
	return err
}

// BackupStopped writes the backup of a node that does not run. store is that of the data directory dir.
func BackupStopped(ctx context.Context, store *storage.Store, dir string, w io.Writer, o server.BackupOptions) (err error) {
	n := &Node{cfg: Config{Data: dir}, store: store}
	if n.cfg.Name, err = storedName(n.store); err != nil {
		return err
	}
	versions := func() ([]blob.Pin, error) { return runtime.ReadPins(store) }
	if n.blobs, err = blob.Open(n.blobConfig(noMesh{})); err != nil {
		return err
	}
	n.buckets = kv.Open(store, n.blobs, nil)
	n.blobs.PinnedBy(versions, n.buckets.PinChanges)
	err = n.writeBackup(ctx, w, o)
	return errors.Join(err, n.buckets.Close())
}

// RestoreOptions are those of erwik restore.
type RestoreOptions struct {
	AsNew     bool // see [storage.Restore]
	EndLogins bool // the node ends all logins and tokens of its mesh when it starts
}

// Restore makes the data directory dir from a backup.
func Restore(ctx context.Context, dir string, from io.Reader, o RestoreOptions) (storage.Backup, error) {
	// A copy with a new key keeps the credit charges, but leaves unsent notifications to the original.
	options := storage.RestoreOptions{AsNew: o.AsNew, Keep: []string{credit.SharedState}}
	options.Set = append(options.Set, folder.Restored(), storage.State{Name: restoredState, Value: []byte{1}}, storage.State{Name: backupDirState})
	if o.EndLogins {
		options.Set = append(options.Set, directory.EndLogins())
	}
	about, err := storage.RestoreWith(ctx, storage.Config{Dir: dir}, from, options)
	if err != nil {
		return about, err
	}
	return about, volume.In(dir).FinishRestore()
}

// MayHaveUsers is false only if a backup says that it has none.
func MayHaveUsers(b storage.Backup) bool { return b.Inventory == nil || lists(b, directory.BackupKind) }

// VolumesIn returns the services whose volumes a backup holds.
func VolumesIn(b storage.Backup) (services []string) {
	if b.Inventory == nil {
		return nil
	}
	for _, item := range b.Inventory.Holds {
		if item.Kind == runtime.BackupKind {
			services = append(services, item.Names...)
		}
	}
	return services
}

func lists(b storage.Backup, kind string) bool {
	return b.Inventory != nil && slices.ContainsFunc(b.Inventory.Holds, func(item storage.BackupItem) bool { return item.Kind == kind })
}

func (n *Node) endLogins() error { return n.access.Directory.EndLoginsIfAsked(context.Background()) }

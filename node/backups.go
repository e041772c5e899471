package node

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/node/doctor"
	"github.com/erwik/erwik/operate/backup"
	"github.com/erwik/erwik/services/runtime"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/server"
)

const maxBackups = 10_000

func (s *Config) checkBackups() error {
	switch plan := s.Backups; {
	case plan.Dir == "":
	case plan.Every < time.Second:
		return fmt.Errorf("--backup-every %s: want at least 1s", plan.Every)
	case plan.Keep < 1 || plan.Keep > maxBackups:
		return fmt.Errorf("--backup-keep %d: want 1 to %d", plan.Keep, maxBackups)
	}
	return nil
}

// backupsName is the folder of the data directory for the backups that an admin switches on.
const backupsName = "backups"

// dailyBackupState names whether an admin has switched them on at this node.
const dailyBackupState = "node/backup-daily"

// backupPlan returns the plan of the operator, or else the one that admins can switch on.
func (s *Config) backupPlan() backup.Plan {
	if s.Backups.Dir != "" {
		return s.Backups
	}
	return backup.Plan{Dir: fullPath(filepath.Join(s.Data, backupsName)), Every: 24 * time.Hour, Keep: 7}
}

// hasBackupSwitch reports whether admins decide about backups. In a farm, those would use up the wiki's quota.
func (s *Config) hasBackupSwitch() bool { return s.Backups.Dir == "" && !s.hosted() }

func (n *Node) wantsBackups() bool {
	if !n.cfg.hasBackupSwitch() {
		return n.cfg.Backups.Dir != ""
	}
	return string(backupMemory{n.store}.read(dailyBackupState)) == "true"
}

// switchBackups turns the daily backups on or off, also for later starts.
func (n *Node) switchBackups(on bool) error {
	n.backupSwitch.Lock()
	defer n.backupSwitch.Unlock()
	err := backupMemory{n.store}.write(dailyBackupState, strconv.AppendBool(nil, on))
	if err != nil {
		return err
	}
	n.backups.Switch(on)
	n.log.Info("an admin has switched the daily backups", "on", on)
	return nil
}

// backupFindings describes the schedule, or notes that a node which no other could replace has none.
func (n *Node) backupFindings() []api.Finding {
	status := n.backups.Status()
	isAlone := len(n.member.CountedMembers()) == 1
	if status.Off && isAlone {
		return []api.Finding{doctor.OnlyCopyFinding()}
	}
	all := append(n.backups.Findings(), n.leftBackupFindings()...)
	switch {
	case isAlone || !n.hasOnlyWholeCopy():
	case status.Off:
		all = append(all, doctor.OnlyWholeCopyFinding())
	case status.SharesDisk:
		all = append(all, doctor.OnlyWholeDiskFinding())
	}
	return all
}

// backupsOnDisk implements that of [server.Features].
func (n *Node) backupsOnDisk() (count int, bytes int64) {
	if n.backups == nil { // in a dry run
		return 0, 0
	}
	status := n.backups.Status()
	if !status.SharesDisk {
		return 0, 0
	}
	return len(status.All), status.Bytes
}

// hasOnlyWholeCopy reports whether this node is the one member that has not announced a lack of room for files.
func (n *Node) hasOnlyWholeCopy() bool {
	small := n.member.Topology().LackingRoom()
	whole := slices.DeleteFunc(n.member.CountedMembers(), func(id storage.NodeID) bool { return slices.Contains(small, id) })
	return slices.Equal(whole, []storage.NodeID{n.store.Node()})
}

// leftBackupFindings notes the backups that admins had switched on before the operator chose another folder.
func (n *Node) leftBackupFindings() []api.Finding {
	dir := fullPath(filepath.Join(n.cfg.Data, backupsName))
	left, _ := os.ReadDir(dir) // most nodes never had that folder
	if len(left) == 0 || strings.HasPrefix(fullPath(n.cfg.backupPlan().Dir), dir) {
		return nil
	}
	return []api.Finding{{
		Level: api.LevelNote, About: "backups",
		Text: dir + " has backups from before --backup-dir. They never expire, and keep whatever is erased",
		Do:   "move them to " + n.cfg.Backups.Dir + ", or delete them",
	}}
}

func (n *Node) startBackups() error {
	data, err := filepath.Abs(n.cfg.Data)
	if err != nil {
		return err
	}
	options := server.BackupOptions{Messages: n.cfg.Backups.Messages, Volumes: n.cfg.Backups.Volumes}
	n.backups = backup.Start(backup.Config{
		Plan: n.cfg.backupPlan(), Off: !n.wantsBackups(),
		Node: n.store.Node().Short(), Logger: n.log, Data: data, Outdated: n.erasures.outdates,
		Known:   func() map[string]bool { return knownNodes(n.store) },
		Copying: func() bool { return n.member.Copying() != nil || n.access.Directory.Waiting() || n.restore.lasts() },
		Lost:    func() bool { return n.store.Stats().Regressed }, Memory: backupMemory{n.store},
		Empty:       func() bool { return n.store.Stats().Commits == 0 },
		SetupMemory: backupMemory{n.store}, BoundsFiles: n.cfg.boundsFiles(), ErasedAt: n.erasures.ledger.OutdatedSince,
		Write: func(ctx context.Context, w io.Writer) error {
			if err := n.awaitStart(ctx); err != nil {
				return err
			}
			return n.writeBackup(ctx, w, options)
		},
		Measure: func(ctx context.Context) (int64, error) {
			if err := n.awaitStart(ctx); err != nil {
				return 0, err
			}
			return n.measureBackup(ctx, options)
		},
		LackingVolumes: func(r io.Reader) ([]storage.BackupItem, error) { return runtime.LackingVolumes(n.store, r) },
		Verify: func(r io.Reader) (int, error) {
			about, err := storage.CheckBackup(r)
			return about.Incomplete, err
		},
	})
	n.onClose(n.backups.Close)
	if !n.cfg.hosted() { // in a farm, files wait for the wiki's quota, which backups do not use
		n.backups.YieldTo(n.member.Topology().RoomClaim())
	}
	unwatch := n.store.Watch(n.noteSetup)
	n.onClose(func() error {
		unwatch()
		return nil
	})
	return nil
}

// awaitStart holds a scheduled backup back until the node has started, since a backup reads all parts, and the start
// still sets some. After a failed start, it waits until Close ends ctx.
func (n *Node) awaitStart(ctx context.Context) error {
	<-n.opened
	if !n.running {
		<-ctx.Done()
	}
	return ctx.Err()
}

// ruleRecords begins the paths of access rules.
const ruleRecords = directory.RecordPrefix + "rule/"

// noteSetup tells the schedule of the rules and imports among commits. It runs inside the store's saves.
func (n *Node) noteSetup(commits []storage.Committed) {
	for i := range commits {
		switch c := &commits[i]; {
		case c.Import != "":
			n.backups.NoteSetup(backup.FirstImport)
		case strings.HasPrefix(c.Path, ruleRecords):
			n.backups.NoteSetup(backup.FirstRule)
		}
	}
}

// knownNodes returns the short IDs of all nodes that have had a part in this wiki.
func knownNodes(store *storage.Store) map[string]bool {
	known := map[string]bool{}
	for _, node := range slices.Concat(store.Members(), store.FormerMembers()) {
		known[node.Short()] = true
	}
	for log := range store.Vector() {
		known[log.Node.Short()] = true
	}
	return known
}

// backupDirState names the stored directory of the last scheduled backup. A restore clears it: the machine may be another.
const backupDirState = "node/backup-dir"

// backupSetupState names what the schedule has stored about the wiki's first rule and first import.
const backupSetupState = "node/backup-setup"

// backupMemory implements [backup.Memory] and [backup.SetupMemory].
type backupMemory struct{ store *storage.Store }

func (m backupMemory) LastDir() string { return string(m.read(backupDirState)) }

func (m backupMemory) SetLastDir(dir string) error { return m.write(backupDirState, []byte(dir)) }

func (m backupMemory) Setup() []byte { return m.read(backupSetupState) }

func (m backupMemory) SetSetup(value []byte) error { return m.write(backupSetupState, value) }

func (m backupMemory) read(name string) []byte {
	stored, _ := m.store.ReadState(name) // the store reports its own failures
	if len(stored) == 0 {
		return nil
	}
	return stored[0].Value
}

func (m backupMemory) write(name string, value []byte) error {
	if m.store.DiskFull() {
		return storage.ErrDiskFull
	}
	return m.store.PutState(storage.State{Name: name, Value: value})
}

// bestBackup returns the scheduled backup to repair from, or "".
func bestBackup(backups *backup.Schedule) string {
	if backups == nil || backups.Best() == "" {
		return ""
	}
	file, _ := filepath.Abs(backups.Best()) // doctor can do without
	return file
}

func earlierBackups(backups *backup.Schedule) ([]string, error) {
	if backups == nil {
		return nil, nil
	}
	return backups.Earlier()
}

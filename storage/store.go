package storage

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sync/semaphore"

	"github.com/erwik/erwik/storage/chunk"
	"github.com/erwik/erwik/storage/datadir"
)

// Config holds the settings of a store. Only Dir is required.
type Config struct {
	Dir    string           // the data directory; Open makes it if it is missing
	FS     vfs.FS           // default: the file system of the machine
	Name   string           // name of the committer; default: the first characters of the node id
	Host   string           // the committer's address is Name@Host; default: "localhost"
	Logger *slog.Logger     // default: no log
	Clock  func() time.Time // default: time.Now
	Random io.Reader        // source of keys and log ids; default: crypto/rand
	Fatal  func(error)      // called when a failed write has ended all writing; default: panic
	Quota  uint64           // bytes in Dir beyond which writes get ErrDiskFull; default: no limit
	// Urgent are the prefixes of paths whose commits may use half of the disk's reserve, as bans, admissions
	// and received commits do.
	Urgent []string
	// MaySave, if not nil, can refuse the saves that are neither urgent nor decisions, which git needs to show the others.
	MaySave func() error
	// OthersHaveFiles reports whether a node with room for all files can be reached. Only then may a save name chunks that
	// this node has yet to fetch, as a rename does. Nil: never.
	OthersHaveFiles func() bool
	// Bulk allows [Store.ReceiveBulk]. Watchers and the gate get the pages that it stores without their Content.
	Bulk bool
	// Damaged is called once, in its own goroutine, when a file of the database turns
	// out to be damaged. The next Open repairs the database.
	Damaged func(what string)
	// ScrubRest replaces the timer between steps of the scrub, the regular check of all
	// data. It returns when ctx ends.
	ScrubRest func(ctx context.Context, d time.Duration)
}

// Store keeps the commits of one node. All methods are safe for concurrent use.
type Store struct {
	cfg    Config
	fs     vfs.FS
	log    *slog.Logger
	key    ed25519.PrivateKey
	self   NodeID
	lock   io.Closer
	gate   atomic.Pointer[Gate]
	erased erasedState

	// The parts; the package comment has a map.
	dir      *directory
	db       *database
	logs     *logTable
	files    *fileStore
	members  *membership
	recovery *recoverer

	// mu is the lock of the write path. It is held while commits get their sequence and
	// signature and are applied to Pebble, never during a sync. Lock order: mu, pub.mu.
	mu struct {
		writeLock
		counters    counters
		own         LogID // the log of this process; zero until the first save
		pending     pendingCommits
		forkedBytes map[LogID]int // log with a fork → bytes received since Open
	}
	bulk    bulkState
	sweeps  atomic.Int32 // calls of Sweep with a large window
	saves   saveGroup    // combines concurrent saves into one batch
	pub     publisher
	reserve reserveUse
	bylines bylineTable
}

// Open opens the store in cfg.Dir, or makes one. It repairs a damaged database, and
// keeps the damaged files in "damaged". It returns ErrCorrupt if the key is damaged,
// and ErrFormat if the format is too new. On a full disk the store is [Store.ReadOnly]; if it would
// have to write first, the error is ErrDiskFull.
func Open(cfg Config) (*Store, error) {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Clock == nil {
		cfg.Clock = time.Now
	}
	if cfg.Host == "" {
		cfg.Host = "localhost"
	}
	s := &Store{cfg: cfg, fs: cfg.FS, log: cfg.Logger, dir: newDirectory(cfg)}
	if err := s.open(); err != nil {
		if s.lock != nil {
			err = errors.Join(err, s.lock.Close())
		}
		if !errors.Is(err, ErrDiskFull) {
			err = datadir.WrapFull(err)
		}
		return nil, fmt.Errorf("open data directory %s: %w", cfg.Dir, err)
	}
	return s, nil
}

func (s *Store) open() (err error) {
	dir := s.cfg.Dir
	if err := datadir.MakePrivateDir(s.fs, dir); err != nil {
		return err
	}
	// The lock comes first, because two processes could otherwise make two keys.
	if s.lock, err = s.fs.Lock(filepath.Join(dir, lockName)); err != nil {
		return fmt.Errorf("%w: %w", ErrLocked, err)
	}
	fresh, err := datadir.CheckFormat(s.fs, dir)
	if errors.Is(err, ErrCorrupt) && s.dir.repairFormat() == nil {
		fresh, err = true, nil
	}
	if err != nil {
		return err
	}
	s.dir.space = datadir.NewSpace(s.fs, dir)
	s.dir.space.SetQuota(s.cfg.Quota)
	s.dir.readOnly = s.dir.shortage() > 0
	if s.dir.readOnly && fresh {
		return s.dir.needsSpace("a new wiki")
	}
	if s.key, err = datadir.LoadKey(s.fs, dir, fresh, s.cfg.Random); err != nil {
		return err
	}
	copy(s.self[:], s.key.Public().(ed25519.PublicKey))
	if s.cfg.Name == "" {
		s.cfg.Name = "node-" + s.self.Short()
	}
	if err := (Ident{Name: s.cfg.Name, Email: s.cfg.Name + "@" + s.cfg.Host}).Check(); err != nil {
		return fmt.Errorf("node name %q: %w", s.cfg.Name, err)
	}
	s.assemble(s.dir.newChunkDir())
	// The repair comes first, because create removes "pebble.new".
	if err := s.recovery.finishRepair(); err != nil {
		return err
	}
	if fresh {
		if err := s.db.create(); err != nil {
			return err
		}
	}
	if err := s.openDatabase(); err != nil {
		if !isDamage(err) {
			return err
		}
		if err := s.recovery.repairDatabase(err.Error()); err != nil {
			return err
		}
		if err := s.openDatabase(); err != nil {
			return err
		}
	}
	s.recovery.start()
	return nil
}

// assemble makes the parts of s and connects them, without touching the disk. chunks is the folder of file chunks.
// s.dir and s.self must be set. Losses follows in load, because it starts afresh after a repair.
func (s *Store) assemble(chunks *chunk.Dir) {
	write := &s.mu.writeLock
	write.log = s.log
	s.db = newDatabase(s.cfg, s.dir, write)
	s.logs = &logTable{db: s.db}
	s.files = &fileStore{dir: s.dir, db: s.db, write: write, erased: &s.erased, chunks: chunks, writers: semaphore.NewWeighted(maxChunkWriters)}
	s.members = &membership{self: s.self, db: s.db, logs: s.logs}

	pool := &membersCopy{dir: s.dir, db: s.db, write: write, members: s.members, log: s.log}
	scrub := &scrubber{
		dir: s.dir, db: s.db, write: write, files: s.files, erased: &s.erased, pool: pool, log: s.log,
		key:  &keyKeeper{dir: s.dir, key: s.key, log: s.log},
		rest: s.cfg.ScrubRest, lastArrival: func() uint64 { return s.Stats().Arrival },
	}
	s.recovery = &recoverer{
		dir: s.dir, log: s.log, damage: &s.db.damage, rebuild: s.rebuildDatabase,
		pool: pool, scrub: scrub, reissues: &reissues{db: s.db, members: s.members},
	}
}

func (s *Store) openDatabase() error {
	if _, err := s.fs.Stat(filepath.Join(s.cfg.Dir, databaseName)); err != nil {
		return fmt.Errorf("stat database: %w", err)
	}
	s.dir.removeIncoming()
	if err := s.fs.RemoveAll(filepath.Join(s.cfg.Dir, sortName)); err != nil { // it may hold erased contents
		return fmt.Errorf("remove the rest of a backup: %w", err)
	}
	if err := s.db.open(databaseName); err != nil {
		return err
	}
	if err := s.load(); err != nil {
		return errors.Join(err, s.db.Close())
	}
	err := s.readmit()
	if err == nil {
		err = s.vouch()
	}
	if err != nil {
		// Both may have saved commits, which a repair can lose. A new log makes sure that
		// their sequences are not used again.
		s.mu.own = LogID{}
		return errors.Join(err, s.db.Close(), s.recovery.losses.close())
	}
	return nil
}

// load reads the state that the store keeps in memory, and looks for lost commits.
func (s *Store) load() error {
	if err := s.loadState(); err != nil {
		return err
	}
	if err := s.files.open(); err != nil {
		return err
	}
	s.pub.init(s.mu.counters, s.logs)
	s.recovery.losses = &Losses{
		dir: s.dir, db: s.db, write: &s.mu.writeLock, pub: &s.pub, logs: s.logs, members: s.members,
		pool: s.recovery.pool, log: s.log, saveBan: s.repeatBan,
	}
	return s.recovery.losses.open(s.recovery.repaired)
}

func (s *Store) loadState() error {
	s.mu.forkedBytes = make(map[LogID]int)
	s.mu.pending.init()
	value, err := s.db.get([]byte{keyMeta, 'c'})
	if err == nil {
		s.mu.counters, err = parseCounters(value)
	}
	if err != nil && !errors.Is(err, ErrNotFound) {
		return err
	}
	if err := s.logs.load(); err != nil {
		return err
	}
	if err := s.db.checkArrivals(s.mu.counters.arrival); err != nil {
		return err
	}
	if err := s.erased.loadStubs(s.db); err != nil {
		return err
	}
	if err := s.logs.loadDetached(); err != nil {
		return err
	}
	s.recovery.reissues.hasDetached.Store(s.logs.detached.count > 0)
	if err := s.loadReissues(); err != nil {
		return err
	}
	if err := s.members.load(); err != nil {
		return err
	}
	if err := s.loadRevocations(); err != nil {
		return err
	}
	return s.dir.raiseFormat()
}

// Close waits for running calls and closes the database. Later calls return ErrClosed.
func (s *Store) Close() error {
	s.db.calls.mu.Lock()
	defer s.db.calls.mu.Unlock()
	if s.db.calls.calls.Load() >= callsClosed {
		return nil
	}
	s.recovery.scrub.close()
	s.db.calls.closeAndWait()
	s.pub.stop()
	s.db.damage.callbacks.Wait()
	s.recovery.pool.save()
	s.recovery.scrub.key.mend() // the last chance; it logs a failure
	return errors.Join(s.db.Close(), s.recovery.losses.close(), s.lock.Close())
}

// Node returns the id of this node.
func (s *Store) Node() NodeID { return s.self }

// Name returns the name of the committer.
func (s *Store) Name() string { return s.cfg.Name }

// Key returns the private key of this node. It also signs events and proves the node's
// identity on links.
func (s *Store) Key() ed25519.PrivateKey { return s.key }

// ReadNodeID returns the id of the node that owns a data directory. The directory may
// be in use.
func ReadNodeID(dir string) (id NodeID, err error) {
	if _, err := vfs.Default.Stat(filepath.Join(dir, datadir.KeyName)); err != nil {
		return id, fmt.Errorf("no node in data directory %s: %w", dir, err)
	}
	key, err := datadir.LoadKey(vfs.Default, dir, false, nil)
	if err != nil {
		return id, err
	}
	copy(id[:], key.Public().(ed25519.PublicKey))
	return id, nil
}

// Failed returns the error that ended all writing, or nil.
func (s *Store) Failed() error { return s.mu.failure() }

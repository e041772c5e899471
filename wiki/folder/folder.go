package folder

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fsnotify/fsnotify"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/scoped"
)

// Config configures a Folder. All fields are required, except Prefix, Ready, Secrets, Readers, Finish, Rules, Joins, Heard and Claims.
type Config struct {
	Dir    string    // is created, unless it was in sync before
	Prefix page.Name // the folder holds the pages below it; "" for all pages
	Pages  *page.Service
	Store  *storage.Store
	Author string // of edits that are made in files
	// Ready reports whether this node has the pages of its neighbors. Until then, nothing is
	// compared, because a file that others have, too, would look new. Nil: always.
	Ready  func() bool
	Logger *slog.Logger
	// Secrets are the paths of files that are neither read nor written, like backups and node keys.
	Secrets []string
	// Readers keeps a file that moves from giving its page wider readers. Nil: there are no access rules.
	Readers *scoped.Readers
	// Finish is [rename.Finish]. Nil: nothing follows the pages that move, and pasted files stay where they are.
	Finish func(context.Context, rename.Arrived) (files []string, err error)
	// Rules are noted in the folder's marker. Nil: there are no access rules.
	Rules authz.Restrictions
	// Joins says that this node expects to get its wiki from others.
	Joins bool
	// Heard reports whether this node knows what some other has, or is the only one. Nil: always.
	Heard func() bool
	// LacksRoom reports whether the node has no room for all attachments, so that some may never come. Nil: it has.
	LacksRoom func() bool
	// CheckSize returns why an attachment of size bytes may not enter the wiki, or nil. Nil: it may have 64 MiB.
	CheckSize func(size int64) error
	// Claims tells other folders which files are open here, and this one which are open elsewhere. Nil: nobody is told.
	Claims Claims
}

// workers is how many files are compared at once. Their saves share syncs of the disk.
const workers = 32

// Folder keeps a folder and the wiki equal until Close. Its methods may be called
// concurrently.
type Folder struct {
	cfg       Config
	opened    time.Time
	names     names
	baselines *baselines
	pairing   pairing
	memory    *memory
	jobs      *queue
	round     atomic.Uint64 // the last arrival before jobs was last empty
	large     largeWork
	watcher   *fsnotify.Watcher
	platform  platform
	preview   bool // nothing may be written
	events    chan fsnotify.Event
	lost      chan struct{} // events were dropped

	// Only the goroutine that scans uses these.
	polling     bool            // some directories are not watched
	descriptors map[string]int  // held for each watched directory
	walked      map[string]bool // the directories that a walk has met

	writes    writes
	created   created
	unfetched unfetched
	made      *madeDirs
	empty     *emptyDirs
	copies    *copies
	guards    *guards
	claims    *claimer

	unfinished *unfinished
	takenAway  *lru.Cache[string, takenAway] // by git path

	comparing sync.RWMutex // held for reading by each comparison
	moving    sync.Mutex   // see checkReaders
	counting  sync.Mutex   // see isDropped

	marking sync.Mutex // guards marked and the marker; it is locked before mu
	marked  marked

	ctx  context.Context
	stop context.CancelFunc
	done sync.WaitGroup

	mu       sync.Mutex  // guards all below
	dir      fs.FileInfo // of the folder; nil while it is not there, or held
	hold     *holdError
	trouble  string // why dir is nil, as it was logged
	total    int    // of the files when the first of gone vanished
	gone     map[string]time.Time
	departed map[string]map[string]bool // git paths whose files may have moved, by last segment
	recased  map[string]bool            // files that were renamed in case only
	asking   bool                       // many files vanished
	allowed  map[string]bool            // pages that may be deleted
	unfit    map[string]string
	withheld map[string]bool   // those of them that hold secrets
	advice   map[string]string // for some of them
	skipped  map[string]bool   // see noteSkipped
	last     time.Time
	started  bool
	listing  bool             // the first scan of the folder has yet to queue its files
	failures map[string]error // by git path; "" stands for the folder
	retries  map[string]int   // by git path: the comparisons in a row that have ended in errChanged
}

// Status describes a folder. Everybody may see its JSON, so that has no paths.
type Status api.Folder

// Open begins to keep the folder and the wiki equal.
func Open(cfg Config) (*Folder, error) { return openOn(cfg, platformOf(runtime.GOOS)) }

func openOn(cfg Config, p platform) (*Folder, error) {
	f, err := open(cfg)
	if err != nil {
		return nil, fmt.Errorf("open folder %s: %w", cfg.Dir, err)
	}
	if f.baselines.count() == 0 || f.memory.restored() { // otherwise a disk may be missing
		if err := os.MkdirAll(f.cfg.Dir, 0o777); err != nil {
			return nil, errors.Join(err, f.watcher.Close())
		}
	}
	f.platform = p
	f.jobs = newQueue(workers, f.settle)
	f.jobs.begin = func() { f.round.Store(f.cfg.Store.LastArrival()) }
	f.done.Go(func() { f.drain(f.watcher.Events, f.watcher.Errors) })
	f.done.Go(f.saveBaselines)
	f.done.Go(func() { f.claims.run(f.ctx) })
	f.done.Go(f.keepFinishing)
	f.done.Go(f.start)
	return f, nil
}

// start compares everything once, and then what changes.
func (f *Folder) start() {
	for f.cfg.Ready != nil && !f.cfg.Ready() {
		if !task.Sleep(f.ctx, 100*time.Millisecond) {
			return
		}
	}
	f.baselines.dropLost()
	position := f.cfg.Store.LastArrival()
	rules := f.cfg.Rules.Changed()
	defer f.cfg.Pages.Erasures().Watch(f.addErased)()
	defer f.cfg.Store.WatchChunks(f.chunkArrived)()
	f.scan(true)
	f.done.Go(func() { f.follow(position) })
	f.watch(rules)
}

// open returns a folder of which nothing runs yet.
func open(cfg Config) (*Folder, error) {
	dir, err := filepath.Abs(cfg.Dir)
	if err != nil {
		return nil, err
	}
	cfg.Dir = dir
	sum := sha256.Sum256([]byte(dir + "=" + string(cfg.Prefix)))
	id := hex.EncodeToString(sum[:8])
	known, knownErr := openBaselines(cfg.Store, "folder/"+id+"/")
	remembered, memoryErr := openMemory(cfg.Store, "folder-state/"+id)
	made, madeErr := openMadeDirs(cfg.Store, "folder-dirs/"+id+"/")
	copies, copiesErr := openCopies(cfg.Store, "folder-copies/"+id+"/")
	guards, guardsErr := openGuards(cfg.Store, "folder-guards/"+id+"/")
	empty, emptyErr := openEmptyDirs(cfg.Store, "folder-empty/"+id+"/")
	if err := errors.Join(knownErr, memoryErr, madeErr, copiesErr, guardsErr, emptyErr); err != nil {
		return nil, err
	}
	if cfg.Claims == nil {
		cfg.Claims = noClaims{}
	}
	if cfg.Rules == nil {
		cfg.Rules = noRules{}
	}
	watcher, err := fsnotify.NewWatcher()
	if err != nil {
		return nil, err
	}
	f := &Folder{
		cfg: cfg, opened: time.Now(), names: newNames(cfg.Prefix), baselines: known, memory: remembered, watcher: watcher,
		platform: platformOf(runtime.GOOS), events: make(chan fsnotify.Event, maxEvents), lost: make(chan struct{}, 1),
		descriptors: map[string]int{}, departed: map[string]map[string]bool{}, recased: map[string]bool{},
		gone: map[string]time.Time{}, allowed: map[string]bool{}, unfit: map[string]string{}, withheld: map[string]bool{},
		failures: map[string]error{}, advice: map[string]string{}, retries: map[string]int{},
		walked: map[string]bool{}, skipped: map[string]bool{}, made: made, copies: copies, guards: guards, empty: empty,
	}
	f.pairing.folder, f.unfinished, f.claims = f, newUnfinished(), newClaimer(f)
	empty.folder = f
	f.takenAway = lru.New[string, takenAway](maxTakenAway, nil)
	f.ctx, f.stop = context.WithCancel(context.Background())
	return f, nil
}

// Close ends all work on the folder.
func (f *Folder) Close() error {
	f.stop()
	err := f.watcher.Close()
	f.jobs.Close()
	f.done.Wait()
	return errors.Join(err, f.claims.end(), f.finishLast(), f.baselines.save())
}

// Status returns the state of the folder.
func (f *Folder) Status() Status {
	f.mu.Lock()
	mayQueueMore := f.listing || !f.started // asked first, since the scan may end meanwhile
	f.mu.Unlock()
	s := Status{Name: filepath.Base(f.cfg.Dir), Dir: f.cfg.Dir, Prefix: string(f.cfg.Prefix), Files: f.baselines.count(), Waiting: f.jobs.Len()}
	s.Waiting = max(s.Waiting-f.large.refused(), 0)
	soon, absent := f.unfetched.count()
	if f.lacksRoom() {
		soon, absent = 0, soon+absent
	}
	s.Waiting += soon
	s.InConflict, s.Unshared = api.Map(f.copies.inConflict(), shownName), f.claims.unshared()
	s.Conflicts, s.Guarded = len(s.InConflict), f.guards.paths()
	if f.cfg.Finish != nil {
		s.Waiting = max(s.Waiting, f.unfinished.len())
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.failures) > 0 {
		first := slices.Min(slices.Collect(maps.Keys(f.failures)))
		s.Failure = strings.TrimPrefix(first+": "+f.failures[first].Error(), ": ")
	}
	s.Postponed = !f.started
	s.Missing = f.trouble != "" && f.hold == nil
	if f.started && f.dir == nil && f.trouble == "" { // the next scan finds out more
		s.Waiting = max(s.Waiting, s.Files, 1)
	}
	if mayQueueMore && f.dir != nil {
		s.Waiting = max(s.Waiting, 1)
	}
	s.Foreign = f.memory.get().Foreign
	if f.hold != nil {
		s.Held, s.HeldWhy, s.Exposed = f.hold.reason, f.hold.why, f.hold.exposed
	}
	if f.asking {
		s.Gone = len(f.gone)
	}
	s.Changed, s.Unfit, s.OneSide = f.last, maps.Clone(f.unfit), len(f.unfit)+absent
	s.Withheld, s.Advice = maps.Clone(f.withheld), maps.Clone(f.advice)
	s.Skipped = slices.Sorted(maps.Keys(f.skipped))
	return s
}

// follow adds every page that changes.
func (f *Folder) follow(position uint64) {
	attempts := task.NewAttempts("follow changes for the folder", f.cfg.Logger)
	for f.ctx.Err() == nil {
		for change, err := range f.cfg.Pages.Changes(f.ctx, position) {
			if f.ctx.Err() == nil {
				attempts.Note(err)
			}
			if err != nil {
				break
			}
			position = change.Position
			if change.Page != nil && strings.HasPrefix(change.Path(), f.names.prefix) {
				f.jobs.Add(change.Path(), 0)
			}
		}
		task.Sleep(f.ctx, time.Second)
	}
}

func (f *Folder) saveBaselines() {
	attempts := task.NewAttempts("save the baselines of the folder", f.cfg.Logger)
	for {
		task.Wait(f.ctx, 0, f.baselines.news)
		if !task.Sleep(f.ctx, saveEvery) {
			return
		}
		attempts.Note(f.baselines.save())
	}
}

// setUnfit lists why a file or page cannot be on the other side; nil takes it off the list.
func (f *Folder) setUnfit(what string, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.failures, what)
	delete(f.withheld, what)
	delete(f.advice, what)
	refused, isRefusal := errors.AsType[*unfitError](err)
	if isRefusal && refused.advice != "" {
		f.advice[what] = refused.advice
	}
	if isSecret(err) {
		f.withheld[what] = true
	}
	if err == nil {
		delete(f.unfit, what)
		delete(f.retries, what)
		return
	}
	isRoutine := isRefusal && refused.isRoutine
	if _, known := f.unfit[what]; !known && !isRoutine {
		f.cfg.Logger.Warn("a file and its page differ", "file", what, "err", err)
	}
	f.unfit[what] = err.Error()
}

// countRetry reports a file with which the sync gets nowhere.
func (f *Folder) countRetry(git string) {
	f.mu.Lock()
	f.retries[git]++
	lasts := f.retries[git] >= f.platform.maxRetries
	f.mu.Unlock()
	if lasts {
		f.setUnfit(git, errRestless)
	}
}

// setFailure notes an error that is no fault of a file; nil removes it.
func (f *Folder) setFailure(what string, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err == nil {
		delete(f.failures, what)
	} else {
		f.failures[what] = err
	}
}

func (f *Folder) changed() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.last = time.Now()
}

// pagesBelow returns the git paths of all pages and files that belong into the folder.
func (f *Folder) pagesBelow() (paths []string, err error) {
	for after := ""; ; {
		list, next, err := f.cfg.Pages.Pages(f.names.prefix, after, page.MaxList)
		if err != nil {
			return nil, err
		}
		for _, p := range list {
			paths = append(paths, p.Name.Path())
		}
		if after = next; next == "" {
			break
		}
	}
	for after := ""; ; {
		list, next, err := f.cfg.Pages.FileNames(f.names.prefix, after, page.MaxList)
		if err != nil {
			return nil, err
		}
		for _, name := range list {
			paths = append(paths, name.Path())
		}
		if after = next; next == "" {
			return slices.Compact(paths), nil
		}
	}
}

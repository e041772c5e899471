// Package access holds a wiki's users, groups, tokens and access rules, and decides what each caller may do.
//
// All of these are records, so every node decides alone, also during a partition. Users and groups have
// random IDs that are never reused, and rights refer only to those. Concurrent versions of a record combine
// to the narrower right. A version that a ban has revoked grants nothing, but still takes away.
//
// A node never serves content without its rule: see gate.go for later writes, and join.go for a new node.
// doubt.go withholds rights while a node cannot know the present rules.
package access

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/team/access/journal"
	"github.com/erwik/erwik/storage"
)

// Config configures a [Directory].
type Config struct {
	Store        *storage.Store
	Capabilities Capabilities
	// Require makes this node refuse nodes without a capability.
	Require func(capability string) error
	// PageName returns the name of the page or file at a commit's path, or "".
	PageName func(path string) string
	// ParseFolder returns a valid name of a folder in its normal form.
	ParseFolder func(string) (string, error)
	// EverHeld reports whether a page or file has ever had a name, or lain below it. Nil means always.
	EverHeld func(folder string) (bool, error)
	SSO      SingleSignOn
	// Audited begin the paths of other features' records, whose notes the audit log lists too.
	Audited []string
	// Journals list logins and used codes.
	Journals journal.Survey
	// MergeAccounts allows a join although both wikis have accounts.
	MergeAccounts bool
	// Joining reports whether this node is empty and still has to join a wiki, whose rules it cannot know.
	// Stuck reports whether it cannot store commits that it has learned of, which may take rights away.
	// Both run for each request. Nil means never.
	Joining, Stuck func() bool
	Logger         *slog.Logger
	Clock          func() time.Time
}

// Directory implements [route.Authority]. It is safe for concurrent use.
type Directory struct {
	cfg Config
	tables
	hasher   *hasher
	attempts *attempts
	sessions *lru.Cache[string, ticket] // cookies whose signatures were verified
	uses     *lru.Cache[string, ticket] // the same for the cookies of the idle timeout
	audit    auditLog
	noted    *lru.Cache[string, time.Time] // see NoteActivity and noteLock
	stop     func()
	closed   <-chan struct{}

	setup     atomic.Pointer[setupLink]
	firstPage atomic.Pointer[firstPage]
	created   time.Time // of the data directory; zero if an older release has made it

	writing sync.Mutex // makes the checks and writes of each change atomic on this node

	// Commits are readable before their sync, but records are folded after it. In between, applied is ahead.
	applied, synced atomic.Uint64
	changed         atomic.Pointer[chan struct{}]
	folding         sync.Mutex
	views           *views // folding guards it
	folded          atomic.Pointer[state]
}

// Open follows the records of a store until Close.
func Open(cfg Config) *Directory {
	d := &Directory{
		cfg: cfg, tables: openTables(cfg.Store), hasher: newHasher(), attempts: newAttempts(),
		sessions: lru.New[string, ticket](cachedLogins, nil), noted: lru.New[string, time.Time](cachedLogins, nil),
		uses: lru.New[string, ticket](cachedLogins, nil),
	}
	if err := d.noteCreation(); err != nil {
		cfg.Logger.Warn("note the age of the data directory", "err", err)
	}
	d.audit.prefixes = append([]string{RecordPrefix}, cfg.Audited...)
	d.changed.Store(new(make(chan struct{})))
	unwatch := cfg.Store.Watch(func(commits []storage.Committed) { // after the tables
		d.audit.note(commits)
		d.advance(&d.synced, commits)
	})
	cfg.Store.SetGate(gate{d})
	ctx, cancel := context.WithCancel(context.Background())
	d.closed = ctx.Done()
	var running sync.WaitGroup
	running.Go(func() { d.maintain(ctx) })
	running.Go(func() { d.announceDoubts(ctx) })
	d.stop = func() {
		cancel()
		running.Wait()
		unwatch()
	}
	return d
}

// Close must be called after the last save of a page, and before the store is closed.
func (d *Directory) Close() error {
	d.stop()
	return d.tables.close()
}

// Findings returns what an admin should settle after a partition, a ban or a join.
func (d *Directory) Findings() (all []api.Finding) {
	add := func(level, text, remedy string) {
		all = append(all, api.Finding{Level: level, About: "access", Text: text, Do: remedy})
	}
	s, err := d.current()
	rules, rulesErr := d.Rules()
	if err := cmp.Or(err, rulesErr); err != nil {
		add(api.LevelAct, err.Error(), "restart the node")
		return all
	}
	if len(s.awaited) > 0 {
		add(api.LevelAct, "this node serves nothing until it has the access rules",
			"wait; if the node that it joined is lost, join another with a new token. If an older release has restored that node with --as-new, upgrade it")
	}
	for _, name := range slices.Sorted(maps.Keys(s.userNames)) {
		if ids := s.userNames.matching(name); len(ids) > 1 {
			add(api.LevelNote, "several users are called "+name, "rename one: erwik user set "+s.userName(ids[0])+" --name NAME")
		}
	}
	for _, r := range rules {
		for _, warning := range r.Warnings {
			add(api.LevelNote, warning, "see: erwik access ls")
		}
	}
	all = slices.Concat(all, d.loginFindings(s), d.cfg.Journals.Own.Findings())
	all = append(all, d.signUpFindings(s)...)
	unused, err := d.unusedRules(s)
	if err != nil {
		add(api.LevelAct, "look for pages under the rules: "+err.Error(), "restart the node")
	}
	if len(unused) > 0 {
		add(api.LevelNote, "no page has ever stood under the rule for "+words.List(unused),
			"check the name and its capitals; to remove a rule: erwik access rm "+words.Quote(unused[0]))
	}
	return all
}

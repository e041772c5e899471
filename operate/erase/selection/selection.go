// Package selection finds the commits that an erasure takes, and saves what readers get in their place. It reads
// hidden commits too.
package selection

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// MaxCommits bounds one selection.
const MaxCommits = 100_000

// ErrTooMany means that more than [MaxCommits] would go.
var ErrTooMany = errors.New("too many revisions for one erasure")

// View is a page as readers see it at some heads.
type View struct {
	Live, Merged, Conflict bool
	Text                   []byte
}

// Wiki is what a selection needs of pages and comments. Mentions in pages count as comments.
type Wiki interface {
	View(ctx context.Context, g Graph, heads []storage.Hash) (View, error)
	// Anchor returns the revision on which a comment was written, and the names whose access rules govern it.
	Anchor(value []byte) (ref pageref.Ref, names []string)
	// Rewrite passes each text of a comment to change, in a fixed order, and returns the changed value, or the same
	// bytes. An excerpt is copied from the page.
	Rewrite(path string, value []byte, change func(text string, excerpt bool) string) []byte
	// CarryRules makes the access rules of pages precede this node's next record.
	CarryRules(ctx context.Context, pages ...string) error
	// Widens reports whether a text would gain readers at another path.
	Widens(from, to string) bool
	// Search returns a set with the paths of all pages that have a phrase, unless they have changed after an arrival.
	Search(ctx context.Context, phrase string) (paths map[string]bool, indexed uint64)
	// HasPhrase reports whether search finds a phrase in a page with some text.
	HasPhrase(ctx context.Context, text []byte, phrase string) bool
}

// Graph reads commits as they are stored, so that a merge can use a base that is hidden.
type Graph struct{ store *storage.Store }

// Commit returns a commit, which counts as erased only if it is a stub.
func (g Graph) Commit(h storage.Hash) (*storage.Commit, error) {
	r, err := g.store.Record(h)
	return r.Commit, err
}

// Content fails for a stub.
func (g Graph) Content(h storage.Hash) ([]byte, error) {
	r, err := g.store.Record(h)
	if err == nil && r.Erased {
		return nil, storage.ErrErased
	}
	return r.Content, err
}

// Selector makes selections.
type Selector struct {
	Store  *storage.Store
	Ledger *ledger.Ledger
	Wiki   Wiki
}

// Selection is not safe for concurrent use.
type Selection struct {
	ledger.Value
	// Pattern is nil unless a text is erased.
	Pattern *pattern.Pattern
	// Counts has the number of targets of each kind, without those that were destroyed before.
	Counts map[storage.Kind]int
	// Remains says where the content stays.
	Remains Remains
	// Survey says what has matched.
	Survey Survey
	// Frees is how many bytes of files this node loses. Only [Selector.DeletedFiles] counts them.
	Frees int64
	// UnseenPushes are those that the writer of an earlier record could not judge.
	UnseenPushes []storage.Hash

	store   *storage.Store
	ledger  *ledger.Ledger
	wiki    Wiki
	phrase  string // the text as the admin has given it
	except  Exceptions
	matches map[storage.Hash]pattern.Match // of all targets
	byPath  map[string][]storage.Hash      // the same; also the paths of earlier, without commits
	pushes  []storage.Hash                 // those of them that are git pushes
	earlier *ledger.Record                 // whose late copies these are, or nil
	listed  map[storage.Hash]bool          // the targets of earlier
	since   uint64                         // the arrival after which copies of those can have been made

	doubtful map[storage.Hash]pattern.Match // commits with the content that may be later work
}

func (f Selector) begin(kind string) *Selection {
	return &Selection{
		Value:   ledger.Value{Kind: kind, Seen: ledger.SeenOf(f.Store.Vector())},
		Counts:  map[storage.Kind]int{},
		Remains: newRemains(), Survey: newSurvey(),
		store: f.Store, ledger: f.Ledger, wiki: f.Wiki,
		matches: map[storage.Hash]pattern.Match{}, byPath: map[string][]storage.Hash{},
	}
}

// add makes a commit a target. An admin's erasure also takes those of others: a ban may undo these, and late edits and
// comments may stand on them.
func (s *Selection) add(c *storage.Commit, m pattern.Match) {
	isNamed, isStub := s.ledger.Names(c.Hash), s.store.Erased().IsStub(c.Hash)
	if s.has(c.Hash) || s.earlier != nil && (isNamed || isStub) {
		return
	}
	s.matches[c.Hash] = m
	s.byPath[c.Path] = append(s.byPath[c.Path], c.Hash)
	s.Targets = append(s.Targets, ledger.Target{Commit: c.Hash, Match: m})
	if c.Kind == storage.KindPush {
		s.pushes = append(s.pushes, c.Hash)
	}
	if !isNamed || !isStub {
		s.Counts[c.Kind]++
	}
}

// Add makes commits targets.
func (s *Selection) Add(commits ...storage.Hash) error {
	for _, h := range commits {
		c, err := s.store.Commit(h)
		if err != nil {
			return err
		}
		s.add(c, pattern.Match{})
	}
	return nil
}

func (s *Selection) has(h storage.Hash) bool {
	_, found := s.matches[h]
	return found
}

// takes reports whether this erasure takes a commit, now or by its earlier record.
func (s *Selection) takes(h storage.Hash) bool { return s.has(h) || s.listed[h] }

// Cost returns how many targets have content to lose.
func (s *Selection) Cost() int {
	return s.Counts[storage.KindPage] + s.Counts[storage.KindFile] + s.Counts[storage.KindRecord] + s.Counts[storage.KindPush]
}

// Paths returns those of the pages and files that are affected, sorted.
func (s *Selection) Paths() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.byPath)), func(path string) bool { return !format.ListedPath(path) })
}

// At returns the targets at some paths.
func (s *Selection) At(paths ...string) (commits []storage.Hash) {
	for _, path := range paths {
		commits = append(commits, s.byPath[path]...)
	}
	return commits
}

// Pushes returns the targets that are git pushes.
func (s *Selection) Pushes() []storage.Hash { return s.pushes }

// LeaveUnseen makes the record say that commits were not searched, so that every node that gets it judges them.
func (s *Selection) LeaveUnseen(commits []storage.Hash) error {
	for _, h := range commits {
		c, err := s.store.Commit(h)
		if err != nil {
			return err
		}
		if s.Seen.Has(c) {
			s.Seen[c.Log.Nonce] = c.Sequence - 1
		}
	}
	return nil
}

// scan visits the erasable commits that are no stubs. A search for late copies gets only those that were not searched.
func (s *Selection) scan(ctx context.Context, want func(storage.Kind) bool, visit func(storage.Revision, []byte) error) error {
	return s.scanPaths(ctx, nil, want, visit)
}

// scanPaths is scan for the paths that wantPath accepts.
func (s *Selection) scanPaths(ctx context.Context, wantPath func(string) bool, want func(storage.Kind) bool, visit func(storage.Revision, []byte) error) error {
	wanted := func(c *storage.Commit) bool {
		return want(c.Kind) && c.Erasable() && !c.Erased && (s.earlier == nil || !s.earlier.Seen.Has(c))
	}
	return s.store.Scan(ctx, wantPath, wanted, func(r storage.Revision, content []byte) error {
		if len(s.Targets) > MaxCommits {
			return ErrTooMany
		}
		return visit(r, content)
	})
}

func only(kind storage.Kind) func(storage.Kind) bool {
	return func(k storage.Kind) bool { return k == kind }
}

package comment

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/comment/mention"
)

// This file handles mentions in the text of pages. The node that has taken an edit stores whom it mentions, so that
// no inbox compares texts, and a group means its members of that moment.

const (
	maxWaitingEdits = 10_000           // further ones notify nobody
	maxExcerpt      = 500              // characters
	lastEdits       = 100              // commits that a start looks at again, in case of a crash
	lastEditsAge    = 10 * time.Minute // if they are this young
)

// Texts is what mentions in pages need of the wiki.
type Texts interface {
	// WriterOf returns the ID of the user who has written what a commit adds. It is empty for visitors, and for
	// imports, renames, duplicates and reverts.
	WriterOf(*storage.Commit) string
	// Prose returns the words of a page, without code and links, a line for each block.
	Prose(ctx context.Context, text []byte) (string, error)
	CarryRules(ctx context.Context, pages ...string) error
}

// pageMention is stored under the hash of its commit.
type pageMention struct {
	pageref.Ref
	Author    string    `json:"author"`
	User      string    `json:"user"`
	Time      time.Time `json:"time"`
	Text      string    `json:"text"` // the lines with the mentions
	Mentioned []string  `json:"mentioned"`

	arrival uint64 // of its record; only set in PageMentions.byUser
}

func (m *pageMention) activity() api.Activity {
	return api.Activity{
		Kind: api.PageMentioned, ID: m.Commit.String(), Page: m.Page, Author: m.Author, User: m.User, Time: m.Time,
		Text: m.Text, Mentioned: m.Mentioned, Arrival: m.arrival,
	}
}

func byMoment(a, b *pageMention) int {
	return cmp.Or(cmp.Compare(a.arrival, b.arrival), bytes.Compare(a.Commit[:], b.Commit[:]))
}

// PageMentions is safe for concurrent use. Its owner calls [PageMentions.Run].
type PageMentions struct {
	store   *storage.Store
	texts   Texts
	people  mention.Directory
	records *record.Table[pageMention]
	unwatch func()
	// Added gets each edit of this node that mentions somebody. Set it before Run.
	Added func(api.Activity)

	noting  sync.Mutex // so that no edit notifies twice
	arrived task.Signal

	queueing sync.Mutex // taken inside the store's saves
	waiting  []storage.Hash

	mu     sync.Mutex // guards the rest
	feed   *record.Feed[pageMention]
	byUser map[string][]*pageMention // in the order of byMoment
}

// OpenPageMentions returns the mentions in a store. Close them before the store.
func OpenPageMentions(store *storage.Store, texts Texts, people mention.Directory) *PageMentions {
	records := record.Open[pageMention](store, "mention")
	m := &PageMentions{
		store: store, texts: texts, people: people, records: records, feed: records.Follow(), Added: func(api.Activity) {},
	}
	m.unwatch = store.Watch(func(commits []storage.Committed) {
		for _, c := range commits {
			if c.Own && c.Kind == storage.KindPage && bytes.IndexByte(c.Content, '@') >= 0 {
				m.enqueue(c.Commit)
			}
		}
	})
	return m
}

// Close stops following the store.
func (m *PageMentions) Close() error {
	m.unwatch()
	return m.records.Close()
}

func (m *PageMentions) enqueue(c *storage.Commit) {
	m.queueing.Lock()
	defer m.queueing.Unlock()
	if len(m.waiting) < maxWaitingEdits && m.userOf(c) != "" {
		m.waiting = append(m.waiting, c.Hash)
		m.arrived.Notify()
	}
}

// userOf returns the ID of the first of a commit's writers who has a login, or "".
func (m *PageMentions) userOf(c *storage.Commit) string {
	user := m.texts.WriterOf(c)
	for _, w := range coAuthorsOf(c) {
		user = cmp.Or(user, w.User)
	}
	return user
}

// coAuthorsOf returns none for a commit that only repeats others under a new name.
func coAuthorsOf(c *storage.Commit) []coedit.Writer {
	if mark := coedit.MarkOf(c); !mark.Copy {
		return mark.CoAuthors
	}
	return nil
}

// Run stores the mentions of this node's edits, until ctx ends.
func (m *PageMentions) Run(ctx context.Context, logger *slog.Logger) {
	if err := m.enqueueLast(); err != nil {
		logger.Warn("look for mentions in the last edits", "err", err)
	}
	loop := task.Loop{What: "notify of mentions", Logger: logger, Retry: 5 * time.Second, Wake: task.On(m.arrived.Changed)}
	loop.Run(ctx, func(ctx context.Context) (err error) {
		m.queueing.Lock()
		edits := m.waiting
		m.waiting = nil
		m.queueing.Unlock()
		var failed []storage.Hash
		for _, hash := range edits {
			if failure := m.noteEdit(ctx, hash); failure != nil {
				failed, err = append(failed, hash), failure
			}
		}
		m.queueing.Lock()
		defer m.queueing.Unlock()
		m.waiting = append(failed, m.waiting...)
		return err
	})
}

func (m *PageMentions) enqueueLast() error {
	last := m.store.LastArrival()
	arrivals, _, err := m.store.Arrivals(last-min(last, lastEdits), lastEdits)
	if err != nil || len(arrivals) == 0 {
		return err
	}
	revisions, err := m.store.Recent(0, len(arrivals)) // asked for more, it would search all older records
	for _, r := range revisions {
		if r.Log.Node == m.store.Node() && time.Since(r.Committer.When()) < lastEditsAge {
			m.enqueue(r.Commit)
		}
	}
	return err
}

func (m *PageMentions) noteEdit(ctx context.Context, hash storage.Hash) error {
	c, err := m.store.Commit(hash)
	if err != nil {
		return err
	}
	writer := authz.Principal{Identity: authz.Identity{User: m.userOf(c)}}
	_, err = m.note(ctx, writer, c)
	return err
}

// note stores the mentions of a writer's edit, unless that is done or up to another node.
func (m *PageMentions) note(ctx context.Context, writer authz.Principal, c *storage.Commit) (api.Notified, error) {
	page := strings.TrimSuffix(c.Path, storage.PageSuffix)
	roster, names, excerpt, err := m.added(ctx, page, c)
	if errors.Is(err, storage.ErrErased) { // the edit or its base, so nobody can tell what is new
		return api.Notified{}, nil
	}
	if err != nil || len(names) == 0 {
		return api.Notified{}, err
	}
	if writer.User == "" {
		return api.Notified{Nobody: names[:min(len(names), maxMentions)], NeedsLogin: true}, nil
	}
	resolve := func(by authz.Principal) (mention.Reach, error) {
		seen, err := roster.SeenBy(by.User)
		if err != nil {
			return mention.Reach{}, err
		}
		return seen.Resolve(by, names[:min(len(names), maxMentions)], nil), nil
	}
	reach, err := resolve(writer)
	if err != nil {
		return api.Notified{}, err
	}
	isWriter := func(name string) bool { return mention.Fold(name) == mention.Fold(writer.Name) }
	reach.Report.Nobody = slices.DeleteFunc(reach.Report.Nobody, isWriter) // that is how people give themselves a task
	reach.Report.Omitted += max(0, len(names)-maxMentions)
	// Nobody knows which of several writers has typed a mention. So it comes from all, and reaches each of them too.
	author, user := c.Author.Name, writer.User
	for _, w := range coAuthorsOf(c) {
		author, user = author+", "+w.Name, ""
		if w.User == "" {
			continue
		}
		theirs, err := resolve(authz.Principal{Identity: authz.Identity{User: w.User}})
		if err != nil {
			return api.Notified{}, err
		}
		reach.Users = append(reach.Users, theirs.Users...)
	}
	m.noting.Lock()
	defer m.noting.Unlock()
	stored, err := m.records.Get(c.Hash.String())
	if err != nil || !stored.Deleted || len(reach.Users) == 0 || c.Log.Node != m.store.Node() {
		return reach.Report, err
	}
	news := pageMention{
		Ref: pageref.Ref{Page: page, Commit: c.Hash}, Author: author, User: user,
		Time: c.Committer.When().UTC(), Text: excerpt, Mentioned: distinct(reach.Users),
	}
	if err := m.texts.CarryRules(ctx, page); err != nil {
		return api.Notified{}, err
	}
	if err := m.records.Put(ctx, c.Hash.String(), news); err != nil {
		return api.Notified{}, err
	}
	m.Added(news.activity())
	return reach.Report, nil
}

// added returns the names that a commit mentions more often than each of its parents, and the new lines with them.
func (m *PageMentions) added(ctx context.Context, page string, c *storage.Commit) (
	roster *mention.Roster, names []string, excerpt string, err error,
) {
	now, err := m.prose(ctx, c.Hash)
	if err != nil || !strings.Contains(now, "@") {
		return nil, nil, "", err
	}
	if roster, err = mention.Load(m.people, now, page); err != nil {
		return nil, nil, "", err
	}
	before, oldLines := map[string]int{}, map[string]bool{}
	for _, parent := range c.Parents {
		then, err := m.prose(ctx, parent)
		if err != nil {
			return nil, nil, "", err
		}
		for name, count := range countNames(roster, then) {
			before[name] = max(before[name], count)
		}
		for line := range strings.Lines(then) {
			oldLines[line] = true
		}
	}
	counts, listed := countNames(roster, now), map[string]bool{}
	var lines strings.Builder
	for line := range strings.Lines(now) {
		first := -1
		for found := range roster.Scan(line) {
			name := mention.Fold(found.Name)
			if counts[name] <= before[name] {
				continue
			}
			if first < 0 {
				first = found.Start
			}
			if !listed[name] {
				listed[name], names = true, append(names, found.Name)
			}
		}
		if first >= 0 && !oldLines[line] {
			lines.WriteString(near(line, first))
		}
	}
	return roster, names, fmt.Sprintf("%.*s", maxExcerpt, strings.TrimSpace(lines.String())), nil
}

// near returns a line from shortly before a place on.
func near(line string, at int) string {
	const lead = 120 // bytes
	if at <= lead {
		return line
	}
	return "…" + strings.ToValidUTF8(line[at-lead:], "")
}

func countNames(roster *mention.Roster, text string) map[string]int {
	counts := map[string]int{}
	for found := range roster.Scan(text) {
		counts[mention.Fold(found.Name)]++
	}
	return counts
}

// prose is empty for a text that can mention nobody.
func (m *PageMentions) prose(ctx context.Context, commit storage.Hash) (string, error) {
	text, err := m.store.Content(commit)
	if errors.Is(err, storage.ErrNotFound) {
		return "", nil
	}
	if err != nil || bytes.IndexByte(text, '@') < 0 {
		return "", err
	}
	return m.texts.Prose(ctx, text)
}

// Report tells the writer of an edit whom it has just notified. For anybody else, and for older commits, it is empty.
func (m *PageMentions) Report(ctx context.Context, by authz.Principal, page string, commit storage.Hash) (api.Notified, error) {
	if err := by.CheckWrite(page); err != nil {
		return api.Notified{}, err
	}
	c, err := m.store.Commit(commit)
	if errors.Is(err, storage.ErrNotFound) {
		return api.Notified{}, nil
	}
	if err != nil {
		return api.Notified{}, err
	}
	isEdit := c.Kind == storage.KindPage && c.Path == page+storage.PageSuffix && c.From == nil
	isFresh := time.Since(c.Committer.When()) < lastEditsAge // asking must not make an old edit notify
	if !isEdit || !isFresh || !by.Accounts || !by.CanRead(page) || m.texts.WriterOf(c) != by.User {
		return api.Notified{}, nil
	}
	return m.note(ctx, by, c)
}

// Activities returns the newest mentions of a user that a query wants, under the names that their pages had. It
// checks no rights.
func (m *PageMentions) Activities(q api.ActivityQuery) (found []api.Activity, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	changes, err := m.feed.Next()
	if err != nil {
		return nil, err
	}
	m.file(changes)
	own := m.byUser[q.User]
	for _, news := range slices.Backward(own[max(0, len(own)-maxSearched):]) {
		if len(found) == q.Most {
			break
		}
		if a := news.activity(); q.Wanted(a) {
			found = append(found, a)
		}
	}
	return found, nil
}

// file keeps byUser up to date. The caller holds mu.
func (m *PageMentions) file(changes record.Changes[pageMention]) {
	if changes.All {
		m.byUser = map[string][]*pageMention{}
	}
	var fresh []*pageMention
	for old, now := range changes.Records() {
		arrival := m.records.Arrived(now.Key).First
		old.Value.arrival, now.Value.arrival = arrival, arrival
		for _, user := range old.Value.Mentioned {
			if at, found := slices.BinarySearchFunc(m.byUser[user], &old.Value, byMoment); found {
				m.byUser[user] = slices.Delete(m.byUser[user], at, at+1)
			}
		}
		if !now.Deleted {
			fresh = append(fresh, &now.Value)
		}
	}
	slices.SortFunc(fresh, byMoment) // so that most go to the ends of their lists
	for _, news := range fresh {
		for _, user := range news.Mentioned {
			at, _ := slices.BinarySearchFunc(m.byUser[user], news, byMoment)
			m.byUser[user] = slices.Insert(m.byUser[user], at, news)
		}
	}
}

// Package comment keeps threads of comments on pages. Each comment is a record of its own, so comments never
// conflict. It names the revision that it was written on, and belongs to whatever that page is called now.
// Whoever may read that page, and the name that it had then, sees the comment. Whoever may write it can comment.
package comment

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// docs/LIMITS.md lists these limits.
const (
	maxText, maxQuote, maxContext = 10_000, 2000, 200 // bytes
	maxOfPage                     = 1000              // without deleted comments
	maxOfThread, maxOfWiki        = 1000, 100_000     // with them
	maxMentions                   = 50
)

// Wiki is what comments need of pages and users.
type Wiki interface {
	// Revision returns the newest commit of a page, which is zero for a starter page.
	Revision(ctx context.Context, page string) (commit storage.Hash, exists bool, err error)
	pageref.Locator
	// UserID returns "" if no user has the name.
	UserID(name string) string
	ParseAuthor(name string) (string, error)
	// CarryRules makes the access rules of pages precede this node's next record.
	CarryRules(ctx context.Context, pages ...string) error
}

// comment is stored under its ID.
type comment struct {
	api.Comment
	api.Passage
	pageref.Ref
	Thread    string   `json:"thread"`
	Depth     int      `json:"depth"` // how many comments of the thread its author saw; it orders them better than clocks
	Mentioned []string `json:"mentioned,omitempty"`
	Answered  []string `json:"answered,omitempty"`
}

// Board holds all comments. It starts no goroutine, and is safe for concurrent use.
type Board struct {
	store    *storage.Store
	wiki     Wiki
	comments *record.Table[comment]
	resolved *record.Table[[]string] // by thread: the comments that were resolved, so a concurrent reply reopens it
	// Added gets each comment that this node accepts. Set it before the first request.
	Added func(api.Activity)

	mu      sync.Mutex // guards the rest
	feed    *record.Feed[comment]
	places  *pageref.Tracker
	index   index
	changed map[string]bool // pages with new comments, until TakeChanged
}

// Open returns the comments in a store. Close it before the store.
func Open(store *storage.Store, wiki Wiki) *Board {
	comments := record.Open[comment](store, "comment")
	return &Board{
		store: store, wiki: wiki, comments: comments, resolved: record.Open[[]string](store, "comment-resolved"),
		Added: func(api.Activity) {}, feed: comments.Follow(), places: pageref.Track(store, wiki),
		changed: map[string]bool{},
	}
}

// Close stops following the store.
func (b *Board) Close() error {
	b.places.Close()
	return errors.Join(b.comments.Close(), b.resolved.Close())
}

// Threads returns the threads of a page, the oldest first.
func (b *Board) Threads(ctx context.Context, by route.Principal, page string) ([]api.Thread, error) {
	if _, err := b.find(ctx, by, page); err != nil {
		return nil, err
	}
	var shown [][]*filed
	err := b.read(func(x index) {
		p := x.page(page)
		for id := range p.shown {
			if comments := readable(by, p.threads[id]); comments != nil {
				shown = append(shown, comments)
			}
		}
	})
	if err != nil {
		return nil, err
	}
	slices.SortFunc(shown, func(a, b []*filed) int { return byDepth(a[0], b[0]) })
	var threads []api.Thread
	for _, comments := range shown {
		t, err := b.describe(comments)
		if err != nil {
			return nil, err
		}
		threads = append(threads, t)
	}
	return threads, nil
}

// readable returns the comments of a thread that were written under names that a principal may read, or nil if
// all of those are deleted. The quote belongs to the first comment, and is hidden with it.
func readable(by route.Principal, thread []*filed) []*filed {
	comments := slices.DeleteFunc(slices.Clone(thread), func(c *filed) bool { return !by.CanRead(c.Page) })
	if !slices.ContainsFunc(comments, func(c *filed) bool { return c.Text != "" }) {
		return nil
	}
	return comments
}

// describe takes the comments of a thread. A reply may have arrived before the first.
func (b *Board) describe(comments []*filed) (api.Thread, error) {
	t := api.Thread{ID: comments[0].Thread, Passage: comments[0].Passage, Resolved: true}
	resolved, err := b.resolved.Get(t.ID)
	ids := slices.Sorted(slices.Values(resolved.Value))
	for _, c := range comments {
		_, found := slices.BinarySearch(ids, c.ID)
		t.Comments, t.Resolved = append(t.Comments, c.Comment), t.Resolved && found
	}
	return t, err
}

func (b *Board) find(ctx context.Context, by route.Principal, page string) (pageref.Ref, error) {
	commit, exists, err := b.wiki.Revision(ctx, page)
	if err == nil && (!exists || !by.CanRead(page)) {
		err = route.ErrNoPage
	}
	return pageref.Ref{Page: page, Commit: commit}, err
}

var errNoComment = route.Refuse(http.StatusNotFound, "no_comment", "list its comments again",
	"the page has no such comment")

// thread returns the thread that has a comment, as a principal sees it who wants to change it. length also counts
// the comments that are hidden from them.
func (b *Board) thread(ctx context.Context, by route.Principal, page, id string) (t api.Thread, length int, err error) {
	if err := by.CheckWrite(page); err != nil {
		return t, 0, err
	}
	if _, err := b.find(ctx, by, page); err != nil {
		return t, 0, err
	}
	var comments []*filed
	err = b.read(func(x index) {
		thread := id
		if c := x.byKey[id]; c != nil && by.CanRead(c.Page) {
			thread = c.Thread
		}
		all := x.page(page).threads[thread]
		comments, length = readable(by, all), len(all)
	})
	if err != nil {
		return t, 0, err
	}
	if comments == nil {
		return t, 0, errNoComment
	}
	t, err = b.describe(comments)
	return t, length, err
}

// Add saves a comment.
func (b *Board) Add(ctx context.Context, by route.Principal, page string, request api.CommentRequest) (api.Comment, error) {
	id, text := strings.ToLower(rand.Text()[:16]), strings.TrimSpace(strings.ReplaceAll(request.Text, "\r\n", "\n"))
	at, findErr := b.find(ctx, by, page)
	author, authorErr := b.wiki.ParseAuthor(cmp.Or(by.Name, request.Author))
	if err := cmp.Or(by.CheckWrite(page), findErr, authorErr, b.check(page, text, request.Passage)); err != nil {
		return api.Comment{}, err
	}
	c := comment{
		Comment: api.Comment{ID: id, Author: author, User: by.User, Time: time.Now().UTC(), Text: text},
		Passage: request.Passage, Ref: at, Thread: id, Mentioned: b.mentioned(text),
	}
	if request.ReplyTo != "" {
		t, length, err := b.thread(ctx, by, page, request.ReplyTo)
		if err != nil {
			return api.Comment{}, err
		}
		if length >= maxOfThread {
			return api.Comment{}, errLimit("begin a new thread",
				"a thread holds %d comments, deleted ones included", maxOfThread)
		}
		c.Thread, c.Depth, c.Passage = t.ID, length, api.Passage{}
		c.Answered = distinct(api.Map(t.Comments, func(c api.Comment) string { return c.User }))
	}
	if err := b.wiki.CarryRules(ctx, page); err != nil {
		return api.Comment{}, err
	}
	if err := b.comments.Put(ctx, id, c); err != nil {
		return api.Comment{}, err
	}
	b.Added(c.activity(page))
	return c.Comment, nil
}

func (b *Board) check(page, text string, p api.Passage) error {
	var ofPage, ofWiki int
	err := b.read(func(x index) { ofPage, ofWiki = x.page(page).live, len(x.byKey) })
	switch {
	case text == "" || len(text) > maxText || !utf8.ValidString(text):
		return route.BadRequest("text", "a comment has 1 to %d bytes of UTF-8, not %d", maxText, len(text))
	case len(mention.FindAllString(text, maxMentions+1)) > maxMentions:
		return route.BadRequest("text", "a comment mentions at most %d names", maxMentions)
	case len(p.Quote) > maxQuote || max(len(p.Before), len(p.After)) > maxContext:
		return route.BadRequest("quote", "it has at most %d bytes, and the text around it %d", maxQuote, maxContext)
	case ofPage >= maxOfPage:
		return errLimit("delete some, or write it on a page instead", "a page holds %d comments", maxOfPage)
	case ofWiki >= maxOfWiki:
		return errLimit("write it on a page instead", "a wiki holds %d comments, deleted ones included", maxOfWiki)
	}
	return err
}

func errLimit(next, format string, limit int) error {
	return route.Refuse(http.StatusConflict, "limit", next, format, limit)
}

// mention matches @name, but neither an e-mail address nor the full stop after a name.
var mention = regexp.MustCompile(`(?:^|[^\pL\pN])@([\pL\pN](?:[\pL\pN\pM._+@~-]*[\pL\pN\pM_])?)`)

func (b *Board) mentioned(text string) []string {
	return distinct(api.Map(mention.FindAllStringSubmatch(text, -1), func(match []string) string { return b.wiki.UserID(match[1]) }))
}

func distinct(ids []string) []string {
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return id == "" })
}

// Resolve closes a thread, or opens it again.
func (b *Board) Resolve(ctx context.Context, by route.Principal, page string, request api.ResolveRequest) (api.Thread, error) {
	t, _, err := b.thread(ctx, by, page, request.ID)
	if err != nil || t.Resolved == request.Resolved {
		return t, err
	}
	if t.Resolved = request.Resolved; !t.Resolved {
		return t, b.resolved.Delete(ctx, t.ID)
	}
	before, err := b.resolved.Get(t.ID) // it may name comments that are hidden from this principal
	if err != nil {
		return t, err
	}
	ids := api.Map(t.Comments, func(c api.Comment) string { return c.ID })
	return t, b.resolved.Put(ctx, t.ID, distinct(append(ids, before.Value...)))
}

// Delete hides the text of a comment. That of a user needs this user or an admin.
func (b *Board) Delete(ctx context.Context, by route.Principal, page, id string) error {
	t, _, err := b.thread(ctx, by, page, id)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(t.Comments, func(c api.Comment) bool { return c.ID == id && mayDelete(by, c) }) {
		return by.Deny("delete the comments of others")
	}
	stored, err := b.comments.Get(id)
	if err != nil {
		return err
	}
	stored.Value.Text = ""
	return b.comments.Put(ctx, id, stored.Value)
}

func mayDelete(by route.Principal, c api.Comment) bool {
	return c.User == "" || c.User == by.User || by.Can(route.Admin)
}

func (c comment) activity(page string) api.Activity {
	return api.Activity{
		Kind: api.CommentAdded, ID: c.ID, Page: page, Author: c.Author, User: c.User, Time: c.Time, Text: c.Text,
		Mentioned: c.Mentioned, Answered: c.Answered, WrittenAt: c.Page,
	}
}

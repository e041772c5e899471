// Package comment keeps threads of comments on pages. Each comment is a record of its own, so comments never
// conflict. It names the revision that it was written on, and belongs to whatever that page is called now.
// Whoever may read that page, and each name under which the comment was written or edited, sees the comment.
// Whoever may write it can comment, and its readers if the wiki lets them. [PageMentions] notifies those who are
// mentioned in the text of a page.
package comment

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/comment/mention"
)

// docs/reference/limits.md lists these limits.
const (
	maxText, maxQuote, maxContext = 10_000, 2000, 200 // bytes
	maxOfPage                     = 1000              // without deleted comments
	maxOfThread, maxOfWiki        = 1000, 100_000     // with them
	maxMentions                   = 50
	maxNames                      = 20 // of its page, under which one comment is written and edited
)

// Wiki is what comments need of pages.
type Wiki interface {
	// Revision returns the newest commit of a page, which is zero for a starter page.
	Revision(ctx context.Context, page string) (commit storage.Hash, exists bool, err error)
	pageref.Locator
	// AuthorsOf returns the IDs of the users who hear of comments on a page.
	AuthorsOf(page string) ([]string, error)
	LinksOf(reader authz.Principal, page string) Links
	// ReadersComment reports whether users can comment on pages that they may only read.
	ReadersComment() bool
	// Byline returns the display name of a user, with the login if another user has a similar one.
	Byline(id string) string
	ParseAuthor(name string) (string, error)
	// Widens reports whether somebody may read to who may not read from, or the rules are unknown.
	Widens(from, to string) bool
	// CarryRules makes the access rules of pages precede this node's next record.
	CarryRules(ctx context.Context, pages ...string) error
}

// comment is stored under its ID.
type comment struct {
	api.Comment
	api.Passage
	pageref.Ref
	Thread    string            `json:"thread"`
	Depth     int               `json:"depth"` // how many comments of the thread its author saw; it orders them better than clocks
	Mentioned []string          `json:"mentioned,omitempty"`
	Answered  []string          `json:"answered,omitempty"`
	Authors   []string          `json:"authors,omitempty"` // of the page
	Worked    map[string]string `json:"worked,omitempty"`  // see [mention.Reach]
	AlsoAt    []string          `json:"also_at,omitempty"` // see [comment.names]

	arrival uint64 // of its first version; only the index sets it
}

// Board holds all comments. It starts no goroutine, and is safe for concurrent use.
type Board struct {
	store    *storage.Store
	wiki     Wiki
	people   mention.Directory
	comments *record.Table[comment]
	resolved *record.Table[[]string] // by thread: the comments that were resolved, so a concurrent reply reopens it
	// Added gets each comment that this node accepts, and each edit with new mentions. Set it before the first request.
	Added func(api.Activity)

	changing sync.Mutex // so that the edits and deletions of this node follow one another

	mu   sync.Mutex // guards the rest
	feed *record.Feed[comment]
	// resolutions is only for TakeChanged.
	resolutions *record.Feed[[]string]
	places      *pageref.Tracker
	index       index
	changed     map[string]bool // pages with new, edited or resolved comments, until TakeChanged
}

// Open returns the comments in a store. Close it before the store.
func Open(store *storage.Store, wiki Wiki, people mention.Directory) *Board {
	comments, resolved := record.Open[comment](store, "comment"), record.Open[[]string](store, "comment-resolved")
	return &Board{
		store: store, wiki: wiki, people: people, comments: comments, resolved: resolved, resolutions: resolved.Follow(),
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
func (b *Board) Threads(ctx context.Context, by authz.Principal, page string) ([]api.Thread, error) {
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
func readable(by authz.Principal, thread []*filed) []*filed {
	comments := slices.DeleteFunc(slices.Clone(thread), func(c *filed) bool { return !c.isReadableBy(by) })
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
		t.Comments, t.Resolved = append(t.Comments, b.shown(c.Comment)), t.Resolved && found
	}
	return t, err
}

func (b *Board) find(ctx context.Context, by authz.Principal, page string) (pageref.Ref, error) {
	commit, exists, err := b.wiki.Revision(ctx, page)
	if err == nil && (!exists || !by.CanRead(page)) {
		err = route.ErrNoPage
	}
	return pageref.Ref{Page: page, Commit: commit}, err
}

var errNoComment = api.Refuse(http.StatusNotFound, "no_comment", "list its comments again",
	"the page has no such comment")

// thread returns the thread that has a comment, as a principal sees it who wants to change it. length also counts
// the comments that are hidden from them.
func (b *Board) thread(ctx context.Context, by authz.Principal, page, id string) (t api.Thread, length int, err error) {
	if err := b.checkComment(by, page); err != nil {
		return t, 0, err
	}
	if _, err := b.find(ctx, by, page); err != nil {
		return t, 0, err
	}
	var comments []*filed
	err = b.read(func(x index) {
		thread := id
		if c := x.byKey[id]; c != nil && c.isReadableBy(by) {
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

// checkComment returns an error unless a principal may comment on a page. A reader must be logged in, since a
// token that only reads must never write.
func (b *Board) checkComment(by authz.Principal, page string) error {
	mayAct := by.User != "" && by.Refusal == nil && (by.Token == "" || by.Can(authz.EditSome))
	if by.CanWrite(page) || mayAct && b.wiki.ReadersComment() {
		return nil
	}
	return by.CheckWrite(page)
}

// Add saves a comment. It notifies those whom it mentions, the others of its thread, and the authors of the page.
func (b *Board) Add(ctx context.Context, by authz.Principal, page string, request api.CommentRequest) (api.SavedComment, error) {
	return b.add(ctx, by, page, request, strings.ToLower(rand.Text()[:idLength]))
}

// idLength is that of a comment's ID, in digits of base 32.
const idLength = 16

// addOnce is [Board.Add] for a form whose answer may have been lost. The same request with the same key, which the
// browser has chosen, gives the same comment.
func (b *Board) addOnce(ctx context.Context, by authz.Principal, page string, request api.CommentRequest, key string) (api.SavedComment, error) {
	if key == "" {
		return b.Add(ctx, by, page, request)
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", []string{key, by.User, page, request.ReplyTo, request.Quote, tidy(request.Text)}))
	id := strings.ToLower(base32.StdEncoding.EncodeToString(sum[:])[:idLength])
	stored, err := b.comments.Get(id)
	if err != nil {
		return api.SavedComment{}, err
	}
	if !stored.Deleted {
		return api.SavedComment{Comment: api.Comment{ID: id}}, b.checkComment(by, page)
	}
	return b.add(ctx, by, page, request, id)
}

func (b *Board) add(ctx context.Context, by authz.Principal, page string, request api.CommentRequest, id string) (api.SavedComment, error) {
	text := tidy(request.Text)
	at, findErr := b.find(ctx, by, page)
	author, authorErr := b.wiki.ParseAuthor(cmp.Or(by.Name, request.Author))
	if err := cmp.Or(b.checkComment(by, page), findErr, authorErr, checkText(text), b.checkRoom(page, request.Passage)); err != nil {
		return api.SavedComment{}, err
	}
	authors, err := b.wiki.AuthorsOf(page)
	if err != nil {
		return api.SavedComment{}, err
	}
	c := comment{
		Comment: api.Comment{ID: id, Author: author, User: by.User, Time: time.Now().UTC(), Text: text},
		Passage: request.Passage, Ref: at, Thread: id, Authors: distinct(authors),
	}
	if request.ReplyTo != "" {
		t, length, err := b.thread(ctx, by, page, request.ReplyTo)
		if err != nil {
			return api.SavedComment{}, err
		}
		if length >= maxOfThread {
			return api.SavedComment{}, errLimit("begin a new thread",
				"a thread holds %d comments, deleted ones included", maxOfThread)
		}
		c.Thread, c.Depth, c.Passage = t.ID, length, api.Passage{}
		c.Answered = distinct(api.Map(t.Comments, func(c api.Comment) string { return c.User }))
	}
	reach, err := b.reach(by, text, slices.Concat(c.Answered, c.Authors), page)
	if err != nil {
		return api.SavedComment{}, err
	}
	c.Mentioned, c.Worked = distinct(reach.Users), reach.Worked
	if err := b.wiki.CarryRules(ctx, page); err != nil {
		return api.SavedComment{}, err
	}
	if err := b.comments.Put(ctx, id, c); err != nil {
		return api.SavedComment{}, err
	}
	b.Added(c.activity(page))
	return api.SavedComment{Comment: b.shown(c.Comment), Notified: reach.Report}, nil
}

func tidy(text string) string { return strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n")) }

func checkText(text string) error {
	if text == "" || len(text) > maxText || !utf8.ValidString(text) {
		return api.BadRequest("text", "a comment has 1 to %d bytes of UTF-8, not %d", maxText, len(text))
	}
	return nil
}

func (b *Board) checkRoom(page string, p api.Passage) error {
	var ofPage, ofWiki int
	err := b.read(func(x index) { ofPage, ofWiki = x.page(page).live, len(x.byKey) })
	switch {
	case len(p.Quote) > maxQuote || max(len(p.Before), len(p.After)) > maxContext:
		return api.BadRequest("quote", "it has at most %d bytes, and the text around it %d", maxQuote, maxContext)
	case ofPage >= maxOfPage:
		return errLimit("delete some, or write it on a page instead", "a page holds %d comments", maxOfPage)
	case ofWiki >= maxOfWiki:
		return errLimit("write it on a page instead", "a wiki holds %d comments, deleted ones included", maxOfWiki)
	}
	return err
}

func errLimit(next, format string, limit int) error {
	return api.Refuse(http.StatusConflict, "limit", next, format, limit)
}

// roster is [mention.Load] for a caller.
func (b *Board) roster(by authz.Principal, text string, pageNames ...string) (*mention.Roster, error) {
	all, err := mention.Load(b.people, text, pageNames...)
	if err != nil {
		return nil, err
	}
	return all.SeenBy(by.User)
}

// reach returns whom a text notifies. Its readers need the right to read each of some names of its page.
func (b *Board) reach(by authz.Principal, text string, others []string, pageNames ...string) (mention.Reach, error) {
	roster, err := b.roster(by, text, pageNames...)
	if err != nil {
		return mention.Reach{}, err
	}
	var names []string
	for found := range roster.Scan(text) {
		names = append(names, found.Name)
	}
	if len(names) > maxMentions {
		return mention.Reach{}, api.BadRequest("text", "a comment mentions at most %d names", maxMentions)
	}
	return roster.Resolve(by, names, others), nil
}

// Suggest returns whom a user who comments on a page, or writes it, may mean by some words behind an "@".
func (b *Board) Suggest(by authz.Principal, page, words string) ([]api.Mentionable, error) {
	if err := b.checkComment(by, page); err != nil {
		return nil, err
	}
	if !by.CanRead(page) {
		return nil, route.ErrNoPage
	}
	roster, err := b.roster(by, "@", page)
	if err != nil {
		return nil, err
	}
	return roster.Suggest(by, words), nil
}

// Mentioned returns the readers of a page whom a text mentions, so that the page can show their names.
func (b *Board) Mentioned(by authz.Principal, page, text string) ([]api.Mentionable, error) {
	if !by.CanRead(page) {
		return nil, route.ErrNoPage
	}
	roster, err := b.roster(by, text, page)
	if err != nil {
		return nil, err
	}
	return roster.Mentioned(text), nil
}

// Named returns words of a page as the page shows them to a reader, with names for logins. After an error, the logins stay.
func (b *Board) Named(by authz.Principal, page, text string) string {
	if by.User == "" || !strings.Contains(text, "@") {
		return text
	}
	roster, err := b.roster(by, text, page)
	if err != nil {
		return text
	}
	return roster.Named(text)
}

// person returns the present names of a user. Without one, it has only the other name.
func (b *Board) person(id, otherwise string) api.Person {
	if id == "" {
		return api.Person{Name: otherwise}
	}
	user, err := b.people.UserByID(id)
	if err != nil {
		return api.Person{Name: otherwise}
	}
	return user.Person()
}

// mentioned is person for a mention or a byline, which shows only one name, and must still tell namesakes apart.
func (b *Board) mentioned(id, otherwise string) api.Person {
	return api.Person{Name: b.person(id, otherwise).Name, DisplayName: b.wiki.Byline(id)}
}

// shown adds what is not stored.
func (b *Board) shown(c api.Comment) api.Comment {
	c.DisplayName, c.Version = b.person(c.User, c.Author).DisplayName, versionOf(c)
	return c
}

func distinct(ids []string) []string {
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return id == "" })
}

// Resolve closes a thread, or opens it again.
func (b *Board) Resolve(ctx context.Context, by authz.Principal, page string, request api.ResolveRequest) (api.Thread, error) {
	t, _, err := b.thread(ctx, by, page, request.ID)
	if err != nil || t.Resolved == request.Resolved {
		return t, err
	}
	if !mayResolve(by, page, t) {
		return api.Thread{}, by.Deny("resolve the threads of others")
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

// mayResolve is true for those who may write the page, and for the reader who has begun the thread.
func mayResolve(by authz.Principal, page string, t api.Thread) bool {
	return by.CanWrite(page) || by.User != "" && t.Comments[0].User == by.User
}

func (c comment) activity(page string) api.Activity {
	return api.Activity{
		Kind: api.CommentAdded, ID: c.ID, Page: page, Author: c.Author, User: c.User, Time: c.Time, Text: c.Text,
		Mentioned: c.Mentioned, Answered: c.Answered, Authors: c.Authors, WrittenAt: c.names(), Arrival: c.arrival,
	}
}

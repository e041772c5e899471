package api

import (
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/i18n"
)

// Passage identifies a part of a page's rendered text, even after small edits.
type Passage struct {
	Quote  string `json:"quote,omitempty"`
	Before string `json:"before,omitempty"` // the text just before it
	After  string `json:"after,omitempty"`
}

// CommentRequest begins a thread, or replies to one.
type CommentRequest struct {
	Text    string `json:"text" jsonschema:"required"` // plain; @name mentions a user or a group
	ReplyTo string `json:"reply_to,omitempty"`
	Author  string `json:"author,omitempty"` // ignored for users
	Passage
}

// ResolveRequest resolves a thread, or opens it again.
type ResolveRequest struct {
	ID       string `json:"id" jsonschema:"required"`
	Resolved bool   `json:"resolved"`
}

// Comment is one message.
type Comment struct {
	ID     string    `json:"id"`
	Author string    `json:"author"`
	User   string    `json:"user,omitempty"` // the ID of the author, if logged in
	Time   time.Time `json:"time"`
	Text   string    `json:"text"` // empty if it was deleted
	Edited time.Time `json:"edited,omitzero"`
	// The rest is not stored.
	DisplayName string `json:"display_name,omitempty"`
	// Concurrent holds other texts that were saved for it on other nodes at the same time, until the next edit.
	Concurrent []string `json:"concurrent,omitempty"`
	Version    string   `json:"version,omitempty"` // for a [CommentEdit]
}

// CommentEdit replaces the text of a comment.
type CommentEdit struct {
	ID      string `json:"id" jsonschema:"required"`
	Version string `json:"version" jsonschema:"required"` // that the writer has seen
	Text    string `json:"text" jsonschema:"required"`
}

// SavedComment is a comment that was just written.
type SavedComment struct {
	Comment
	Notified Notified `json:"notified,omitzero"`
}

// Person names a user.
type Person struct {
	Name        string `json:"name"` // the login
	DisplayName string `json:"display_name,omitempty"`
}

// Person returns the names of a user.
func (u User) Person() Person { return Person{u.Name, u.DisplayName} }

// String returns the display name with the login, or only the login.
func (p Person) String() string {
	if p.DisplayName == "" || p.DisplayName == p.Name {
		return p.Name
	}
	return p.DisplayName + " (" + p.Name + ")"
}

// Mentionable is a user or a group that a text can mention.
type Mentionable struct {
	Person
	Group bool `json:"group,omitempty"`
}

// Notified tells a writer who hears of a text, apart from those who watch the page.
type Notified struct {
	Told       []Person `json:"told,omitempty"`
	CannotRead []Person `json:"cannot_read,omitempty"`
	// MembersWhoCannotRead counts those of the mentioned groups whom CannotRead does not name.
	MembersWhoCannotRead int      `json:"members_who_cannot_read,omitempty"`
	Omitted              int      `json:"omitted,omitempty"`     // people or names beyond the limit
	Nobody               []string `json:"nobody,omitempty"`      // the mentions that have notified nobody
	NeedsLogin           bool     `json:"needs_login,omitempty"` // that is because the writer of a page was a visitor
}

// Thread is a comment with its replies, the oldest first.
type Thread struct {
	ID string `json:"id"`
	Passage
	Resolved bool      `json:"resolved"`
	Comments []Comment `json:"comments"`
}

// The kinds of an [Activity].
const (
	PageChanged  = "page.changed"
	PageDeleted  = "page.deleted"
	CommentAdded = "comment.added"
	WebhookTest  = "webhook.test"
	// These concern only those whom an edit newly mentions. No webhook gets them.
	PageMentioned    = "page.mentioned"
	CommentMentioned = "comment.mentioned"
)

// Activity is a change or a comment.
type Activity struct {
	Kind   string    `json:"type"`
	ID     string    `json:"id"` // of the commit or comment
	Page   string    `json:"page"`
	Author string    `json:"author"`
	User   string    `json:"user,omitempty"`
	Time   time.Time `json:"time"`
	Text   string    `json:"text,omitempty"` // the summary or comment
	// Mentioned and Answered are the IDs of the users that a comment names, and that wrote earlier in its thread.
	Mentioned []string `json:"mentioned,omitempty"`
	Answered  []string `json:"answered,omitempty"`
	// Authors are the IDs of the users who had written the page of a comment.
	Authors []string `json:"-"`
	// DisplayName is the author's. It is looked up when the activity is shown.
	DisplayName string `json:"display_name,omitempty"`
	// WrittenAt has the names under which a comment was written or edited. Readers need the right to read these, too.
	WrittenAt []string `json:"-"`
	// Arrival is the number of its commit on this node, or 0. Unlike Time, it depends on no clock.
	Arrival uint64 `json:"-"`
	// CoAuthors have written a change together with its author.
	CoAuthors []Writer `json:"-"`
	// Quiet marks a save between the first and the last of people who write together. Nobody is notified of it.
	Quiet bool `json:"-"`
	// Relinked marks a change that only rewrites links to a renamed page. Webhooks get it, but watchers do not.
	Relinked bool `json:"-"`
	// Move is set for both commits of a rename that changes no words. It is equal for all that go from one folder to
	// one other. It has names that a reader may not know.
	Move string `json:"-"`
	// MovedPages is set if the change stands for the renames of so many pages. Page is one of them.
	MovedPages int `json:"-"`
	// Log names the log of a change. All nodes get the changes of one log in the same order.
	Log string `json:"-"`
	// Fork is 0 if a change descends from all changes of its page that came to this node before it. Otherwise, that is
	// sure only for those whose Arrival is below Fork.
	Fork uint64 `json:"-"`
}

// Moment is when something happened, by its writer's clock and by the order in which commits have come to this node.
type Moment struct {
	Time    time.Time
	Arrival uint64
}

// IsSince reports whether an activity follows a moment by either measure. A clock may be behind, and a watch may arrive late.
func (a Activity) IsSince(m Moment) bool { return !a.Time.Before(m.Time) || a.Arrival > m.Arrival }

// ActivityQuery asks for the activities that may concern a user. It is not sent anywhere.
type ActivityQuery struct {
	// Only those that mention, answer or comment on the work of User can be wanted, and those below one of Folders since its time.
	User    string
	Folders map[string]Moment
	// MayBeWatched is a quick test that passes the pages of all wanted changes.
	MayBeWatched func(page string) bool
	Wanted       func(Activity) bool
	Most         int // comments
}

// IsComment reports whether ID is that of a comment.
func (a Activity) IsComment() bool { return a.Kind == CommentAdded || a.Kind == CommentMentioned }

// IsMention reports whether the activity concerns only those whom it mentions.
func (a Activity) IsMention() bool { return a.Kind == PageMentioned || a.Kind == CommentMentioned }

// Excerpt returns the beginning of the text, for a list.
func (a Activity) Excerpt() string {
	const most = 200
	if runes := []rune(a.Text); len(runes) > most {
		return string(runes[:most]) + "…"
	}
	return a.Text
}

// Path returns the address that shows an activity.
func (a Activity) Path() string {
	switch page := (&url.URL{Path: "/" + a.Page}).EscapedPath(); {
	case a.IsComment():
		return page + "#ui:" + a.ID
	case a.Kind == PageMentioned:
		return page
	case strings.HasPrefix(a.Page, "-/files/"):
		return page + "?history"
	default:
		return page + "?diff=.." + a.ID
	}
}

// Headline describes an activity in English for a user, who is given by ID.
func (a Activity) Headline(user string) string { return a.HeadlineIn(i18n.English, user) }

// HeadlineIn is Headline in a language.
func (a Activity) HeadlineIn(lang i18n.Language, user string) string {
	who, page := Person{a.Author, a.DisplayName}.String(), strings.TrimPrefix(a.Page, "-/files/")
	switch {
	case slices.Contains(a.Mentioned, user):
		return lang.T("%s mentioned you on %s", who, page)
	case slices.Contains(a.Answered, user):
		return lang.T("%s replied on %s", who, page)
	case a.IsComment():
		return lang.T("%s commented on %s", who, page)
	case a.MovedPages > 0:
		return lang.T("%s moved %d pages, including %s", who, a.MovedPages, page)
	case a.Kind == PageDeleted:
		return lang.T("%s deleted %s", who, page)
	}
	return lang.T("%s changed %s", who, page)
}

// ReadRequest marks items of the inbox as read.
type ReadRequest struct {
	IDs []string `json:"ids" jsonschema:"required"` // each is the ID of items, or [InboxItem.Key]
}

// Watches lists the pages and folders that a user watches, and counts the unread items of the inbox.
type Watches struct {
	Items  []string `json:"items"`
	Unread int      `json:"unread"`
}

// Editor is an open editor of a page.
type Editor struct {
	Tab         string `json:"tab"` // chosen by the browser
	Name        string `json:"name"`
	User        string `json:"user,omitempty"` // the ID, if logged in
	DisplayName string `json:"display_name,omitempty"`
}

// Settings hold for all nodes of a wiki.
type Settings struct {
	LineBreaks     bool `json:"line_breaks"`     // a single line break in a paragraph is shown as one
	ReadersComment bool `json:"readers_comment"` // users can comment on pages that they may only read
}

// UndoRequest takes back the edits of one author.
type UndoRequest struct {
	By      string    `json:"by" jsonschema:"required"`
	Since   time.Time `json:"since" jsonschema:"required"`
	Author  string    `json:"author,omitempty"`
	DryRun  bool      `json:"dry_run,omitempty"`
	Confirm bool      `json:"confirm,omitempty"` // text may get wider readers
}

// Undone is what an [UndoRequest] did, or would do, to a page or file.
type Undone struct {
	Path    string `json:"path"`
	Edits   int    `json:"edits"`
	Outcome string `json:"outcome"`          // reverted, deleted, restored, unchanged or failed
	Detail  string `json:"detail,omitempty"` // why it failed; then it was left alone
	To      string `json:"to,omitempty"`     // the name that the page was renamed back to; then this one is deleted
	// NeedsConfirm says that it failed because text would get wider readers, which a confirmation allows.
	NeedsConfirm bool `json:"needs_confirm,omitempty"`
	// Warnings say why the merge with later edits may have changed the meaning.
	Warnings []string `json:"warnings,omitempty"`
}

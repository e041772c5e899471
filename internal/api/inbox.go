package api

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/textfragment"
)

// InboxItem is an activity that concerns a user. The last change of a page also stands for the earlier ones, back to
// the last that the user has read.
type InboxItem struct {
	Activity
	Read bool `json:"read"`
	// Reader is the login of the user whose inbox has the item.
	Reader string `json:"-"`
	// The rest is set only for changes.
	Since        string   `json:"since,omitempty"`         // the ID of the first change that the item stands for
	Writers      []Writer `json:"writers,omitempty"`       // of all those changes, the last one first
	OtherWriters int      `json:"other_writers,omitempty"` // beyond the limit
	Moved        int      `json:"moved,omitempty"`         // how many pages were moved, if the item stands for all their renames
}

// Writer is somebody who has written in a page.
type Writer struct {
	Name string `json:"name"`
	User string `json:"user,omitempty"` // the ID, if logged in
}

// Path returns the address that shows all that an item stands for.
func (i InboxItem) Path() string {
	path := i.Activity.Path()
	if at := i.mentionAt(); at >= 0 {
		return textfragment.Append(path, i.Text, at, at+1)
	}
	if i.MovedPages > 0 && i.Kind == PageChanged { // no text has changed
		path, _, _ = strings.Cut(path, "?")
	}
	if i.Since == "" || strings.HasPrefix(i.Page, "-/files/") { // a file's history has all of its changes
		return path
	}
	return path + "&since=" + i.Since
}

// mentionAt returns where the excerpt of a page names the reader, or else anybody, such as their group; or -1.
func (i InboxItem) mentionAt() int {
	if i.Kind != PageMentioned {
		return -1
	}
	own := regexp.MustCompile(`(?i)@` + regexp.QuoteMeta(i.Reader) + `($|[^\pL\pN])`)
	if found := own.FindStringIndex(i.Text); found != nil {
		return found[0]
	}
	return strings.IndexByte(i.Text, '@')
}

// Key tells the item from all others. Its ID does not: a change and a mention in it have that of one commit.
func (i InboxItem) Key() string { return i.Kind + ":" + i.ID }

// Names says what lists call pages and users.
type Names interface {
	Title(page string) string
	// Byline returns "" unless the user with this ID has a display name.
	Byline(user string) string
}

// Says describes an item in a list, by the title of its page and one name for each writer. user is the reader's ID.
func (i InboxItem) Says(lang i18n.Language, user string, names Names) string {
	titled := i.Activity
	if i.Kind != PageDeleted { // another page may have its name by now
		titled.Page = names.Title(i.Page)
	}
	if i.MovedPages > 0 || i.Kind != PageChanged || len(i.Writers) < 2 {
		titled.Author, titled.DisplayName = cmp.Or(names.Byline(i.User), i.Author), ""
		return titled.HeadlineIn(lang, user)
	}
	writers := Map(i.Writers, func(w Writer) string { return cmp.Or(names.Byline(w.User), w.Name) })
	if i.OtherWriters > 0 {
		writers = append(writers, lang.T("%d others", i.OtherWriters))
	}
	return lang.T("%s changed %s (several people)", lang.List(writers), strings.TrimPrefix(titled.Page, "-/files/"))
}

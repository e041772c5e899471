package comment

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/record"
)

// An edit replaces the text in the comment's own record, so that its deletion leaves no text behind.

// merged returns a comment with what its concurrent versions add. A deletion prevails; other texts are all kept.
func merged(r record.Record[comment]) comment {
	c := r.Value
	for _, other := range r.Concurrent {
		if other.Deleted || other.Err != nil {
			continue
		}
		c.addNames(other.Value.names()...)
		text := other.Value.Text
		if text == "" || c.Text == "" {
			c.Text, c.Concurrent = "", nil
			break
		}
		if text != c.Text && !slices.Contains(c.Concurrent, text) {
			c.Concurrent = append(c.Concurrent, text)
		}
		c.Mentioned = distinct(slices.Concat(c.Mentioned, other.Value.Mentioned))
		c.Worked = united(other.Value.Worked, c.Worked)
	}
	return c
}

func united(older, newer map[string]string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, older)
	maps.Copy(all, newer)
	return all
}

// versionOf identifies the texts of a comment.
func versionOf(c api.Comment) string {
	return fmt.Sprintf("%.6x", sha256.Sum256(fmt.Appendf(nil, "%q %q", c.Text, c.Concurrent)))
}

// mayEdit is true for the author. Without accounts, nobody is known to be that, and all writers may.
func mayEdit(by authz.Principal, c api.Comment) bool {
	return c.Text != "" && c.User == by.User && (c.User != "" || !by.Accounts)
}

var errEditedMeanwhile = api.Refuse(http.StatusConflict, "conflict", "read it again, then repeat the edit",
	"this comment was edited elsewhere in the meantime")

// Edit replaces the text of a comment, and all that were concurrent with it. It notifies only those who were not
// mentioned in it before.
func (b *Board) Edit(ctx context.Context, by authz.Principal, page string, request api.CommentEdit) (api.SavedComment, error) {
	t, _, err := b.thread(ctx, by, page, request.ID)
	if err != nil {
		return api.SavedComment{}, err
	}
	if !slices.ContainsFunc(t.Comments, func(c api.Comment) bool { return c.ID == request.ID && mayEdit(by, c) }) {
		return api.SavedComment{}, by.Deny("edit the comments of others")
	}
	text := tidy(request.Text)
	if err := checkText(text); err != nil {
		return api.SavedComment{}, err
	}
	b.changing.Lock()
	defer b.changing.Unlock()
	seen, err := b.comments.Get(request.ID)
	if err != nil {
		return api.SavedComment{}, err
	}
	before := merged(seen)
	if before.Text == "" || request.Version != versionOf(before.Comment) {
		return api.SavedComment{}, errEditedMeanwhile
	}
	if text == before.Text && len(before.Concurrent) == 0 {
		return api.SavedComment{Comment: b.shown(before.Comment)}, nil
	}
	at, err := b.find(ctx, by, page)
	if err != nil {
		return api.SavedComment{}, err
	}
	c := before
	if err := b.noteEdit(&c, at); err != nil {
		return api.SavedComment{}, err
	}
	reach, err := b.reach(by, text, nil, c.names()...)
	if err != nil {
		return api.SavedComment{}, err
	}
	c.Text, c.Concurrent, c.Edited = text, nil, time.Now().UTC()
	c.Mentioned, c.Worked = distinct(reach.Users), reach.Worked
	if err := b.wiki.CarryRules(ctx, c.names()...); err != nil {
		return api.SavedComment{}, err
	}
	if err := b.comments.Replace(ctx, seen, c, record.Note{}); err != nil {
		return api.SavedComment{}, err
	}
	news := c.activity(c.Page)
	news.Kind, news.Time, news.Answered, news.Authors = api.CommentMentioned, c.Edited, nil, nil
	news.Mentioned = slices.DeleteFunc(slices.Clone(c.Mentioned), func(id string) bool {
		// The queue of mail keeps only one of the names.
		return slices.Contains(before.Mentioned, id) || !c.isReadableBy(b.people.PrincipalOf(id))
	})
	if len(news.Mentioned) > 0 {
		b.Added(news)
	}
	return api.SavedComment{Comment: b.shown(c.Comment), Notified: reach.Report}, nil
}

// Delete hides the text of a comment. That of a user needs this user or an admin.
func (b *Board) Delete(ctx context.Context, by authz.Principal, page, id string) error {
	t, _, err := b.thread(ctx, by, page, id)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(t.Comments, func(c api.Comment) bool { return c.ID == id && mayDelete(by, page, c) }) {
		return by.Deny("delete the comments of others")
	}
	b.changing.Lock()
	defer b.changing.Unlock()
	stored, err := b.comments.Get(id)
	if err != nil {
		return err
	}
	stored.Value.Text = ""
	return b.comments.Put(ctx, id, stored.Value)
}

func mayDelete(by authz.Principal, page string, c api.Comment) bool {
	if c.User == "" {
		return by.CanWrite(page)
	}
	return c.User == by.User || by.Can(authz.Admin)
}

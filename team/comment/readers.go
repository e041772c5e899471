package comment

import (
	"slices"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/pageref"
)

// names returns the names that the page had when the comment was written or edited. An edit may keep earlier words,
// so a reader needs the right to read all of them.
func (c *comment) names() []string { return append([]string{c.Page}, c.AlsoAt...) }

func (c *comment) isReadableBy(by authz.Principal) bool {
	isHidden := func(name string) bool { return !by.CanRead(name) }
	return !isHidden(c.Page) && !slices.ContainsFunc(c.AlsoAt, isHidden)
}

// addNames adds to [comment.names].
func (c *comment) addNames(names ...string) {
	all := distinct(slices.Concat(c.AlsoAt, names))
	c.AlsoAt = slices.DeleteFunc(all, func(name string) bool { return name == c.Page })
}

// noteEdit records where a comment is being edited. Page becomes the name with fewer readers.
func (b *Board) noteEdit(c *comment, at pageref.Ref) error {
	names := c.names()
	if len(names) >= maxNames && !slices.Contains(names, at.Page) {
		return errLimit("write a new comment instead", "a comment can be edited under %d names of its page", maxNames)
	}
	if b.wiki.Widens(at.Page, c.Page) && !b.wiki.Widens(c.Page, at.Page) {
		c.Page = at.Page
		if c.Commit.IsZero() { // only the name has led to the page so far
			c.Commit = at.Commit
		}
	}
	c.addNames(append(names, at.Page)...)
	return nil
}

// Commenters returns the IDs of the users whose comments on a page a principal can read, perhaps with repeats.
func (b *Board) Commenters(by authz.Principal, page string) (users []string, err error) {
	err = b.read(func(x index) {
		for _, thread := range x.page(page).threads {
			for _, c := range readable(by, thread) {
				users = append(users, c.User)
			}
		}
	})
	return users, err
}

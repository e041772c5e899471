package session

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together/changeset"
)

// Saving says how a commit comes about.
type Saving struct {
	// By is the author if no unsaved change has one. It may be zero if some change is unsaved.
	By      coedit.Writer
	Summary string
	// Last is set when a writer is done, or all have left. Watchers hear of such a commit.
	Last bool
}

// Writers returns those who have made the unsaved changes. Whoever has added most comes first.
func (l *Log) Writers() []coedit.Writer {
	added := map[coedit.Writer]int{}
	for _, tab := range l.tabs {
		if tab.Seq > tab.Saved {
			added[tab.By] += tab.Added
		}
	}
	return slices.SortedFunc(maps.Keys(added), func(a, b coedit.Writer) int {
		return cmp.Or(cmp.Compare(added[b], added[a]), cmp.Compare(a.Name, b.Name), cmp.Compare(a.User, b.User))
	})
}

// IsFinished reports whether the base has all changes, and watchers have been told of the last commit.
func (l *Log) IsFinished() bool { return len(l.Unsaved()) == 0 && l.lastCommit != Quiet }

// Save commits the text as it is, beside any newer commits, and makes that the base. It commits nothing if the page
// has all changes, unless watchers have yet to hear of the session's end, or a writer leaves with a summary.
func (l *Log) Save(ctx context.Context, pages coedit.Pages, how Saving) error {
	c := coedit.Commit{Draft: l.Draft(), Summary: how.Summary, Quiet: l.lastCommit != "" && !how.Last}
	held, err := pages.Holds(c.Draft)
	if err != nil {
		return err
	}
	heads, err := pages.Heads(l.page)
	if err != nil {
		return err
	}
	// Beside other heads, a commit without a change could bring a deleted page back.
	hasNews := l.lastCommit == Quiet || l.lastCommit != "" && how.Summary != ""
	announcesEnd := how.Last && hasNews && len(c.Unsaved) == 0 && slices.Equal(heads, l.base)
	if held && !announcesEnd {
		return nil
	}
	c.Author, c.CoAuthors = credit(l.Writers(), how.By)
	hash, err := pages.Save(ctx, c)
	if err != nil {
		return err
	}
	base := &NewBase{Page: l.page, Heads: []storage.Hash{hash}, Saved: c.Unsaved, Commit: Announced}
	if c.Quiet {
		base.Commit = Quiet
	}
	return l.Append(Entry{Base: base})
}

func credit(writers []coedit.Writer, fallback coedit.Writer) (author coedit.Writer, coAuthors []coedit.Writer) {
	if len(writers) == 0 {
		return fallback, nil
	}
	return writers[0], writers[1:min(len(writers), 1+coedit.MaxCoAuthors)]
}

// CatchUp takes the page's newer commits into the text, in one entry. If that is impossible, the base stays, and the
// error is one of the reasons of package coedit. After [coedit.ErrOverlap], the caller saves, which makes a conflict.
func (l *Log) CatchUp(ctx context.Context, pages coedit.Pages) error {
	return l.update(ctx, pages, l.Draft())
}

// Follow is CatchUp, also to a name that has other readers. A writer must have asked for that.
func (l *Log) Follow(ctx context.Context, pages coedit.Pages) error {
	d := l.Draft()
	d.MayWiden = true
	return l.update(ctx, pages, d)
}

func (l *Log) update(ctx context.Context, pages coedit.Pages, d coedit.Draft) error {
	update, err := pages.Update(ctx, d)
	if errors.Is(err, coedit.ErrUpToDate) {
		return nil
	}
	if err != nil {
		return err
	}
	changes, err := pages.Diff(ctx, d.Text, update.Text)
	if err != nil {
		return err
	}
	base := &NewBase{Page: update.Page, Heads: update.Base, Saved: update.Saved}
	return l.Append(Entry{Changes: changeset.Set(changes).Joined(), Base: base})
}

// Release saves what would be lost if next replaced the log.
func (l *Log) Release(ctx context.Context, pages coedit.Pages, next *Log) error {
	if next.Holds(l.Unsaved()) {
		return nil
	}
	return l.Save(ctx, pages, Saving{})
}

// Stranded is the whole text of a tab that its session does not continue.
type Stranded struct {
	// Commit has the text, and of its changes those that a host has confirmed.
	coedit.Commit
	// Own are the changes of the tab that follow those.
	Own coedit.Changes
	// Confirmed is the text without Own, if it is known.
	Confirmed *string
}

// Rescue saves the text of a stranded tab, unless the page or the log, which may be nil, has all its changes.
//
// The confirmed text is no base for a merge: the log that has confirmed it may be lost. It becomes a commit of its own,
// which shows what the tab shares with the other writers if their version turns out to have its changes.
func Rescue(ctx context.Context, pages coedit.Pages, l *Log, s Stranded) error {
	c := s.Commit
	c.Unsaved = coedit.Changes{}
	c.Unsaved.Add(s.Unsaved)
	c.Unsaved.Add(s.Own)
	if l != nil && l.Holds(c.Unsaved) {
		return nil
	}
	held, err := pages.Holds(c.Draft)
	if err != nil || held {
		return err
	}
	if s.Confirmed != nil && len(s.Unsaved) > 0 && len(s.Own) > 0 {
		shared := s.Commit
		shared.Text, shared.Summary, shared.Quiet = *s.Confirmed, "", true
		hash, err := pages.Save(ctx, shared)
		if err != nil {
			return err
		}
		c.Base, c.Unsaved = []storage.Hash{hash}, s.Own
	}
	_, err = pages.Save(ctx, c)
	return err
}

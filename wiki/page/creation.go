package page

import (
	"context"
	"strings"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// This file is what precedes the first save of a page or file: its name is checked, and the links that it would take
// from another page are written in full.

// Creation is pages and files that are about to be saved under new names.
type Creation struct {
	// Texts has the text of each new page, and nil for each new file, whose name begins with [FilesFolder].
	Texts map[string][]byte
	// Leaving has the names that the same change deletes or renames. Links to those are not kept.
	Leaving map[string]bool
	// Along, if not nil, reports whether the revision of a page has come from the same source as the new names. Its links
	// mean what they mean there.
	Along func(storage.Revision) bool
	// InBulk says that this is one of many batches, so that it is not worth a wait for the links of the one before.
	InBulk bool
}

// CheckNamesWith replaces [Config.CheckName] in a result of [Service.Through], before its first use.
func (s *Service) CheckNamesWith(check func(name string) error) {
	s.checkName, s.byName.checkName = check, check
}

// IsNewName reports whether a save under a name needs [Config.CheckName]. A file of an existing page needs none.
func (s *Service) IsNewName(name string) bool {
	file, isFile := strings.CutPrefix(name, FilesFolder)
	return !s.Exists(name) && !(isFile && s.IsLive(Name(Name(file).Folder())))
}

// CheckNewName returns an error if the name of a page or file is new, and refused.
func (s *Service) CheckNewName(name string) error {
	if s.checkName == nil || !s.IsNewName(name) {
		return nil
	}
	return s.checkName(name)
}

// Note adds a name to a creation, unless it has a page or file, or a deleted one: links may have meant that. A name
// whose save will be refused changes no link either.
func (s *Service) Note(c *Creation, name string, text []byte) {
	if s.checkWrite(name) != nil || s.Exists(name) || s.Holds(Name(name)) && s.RenamedTo(Name(name)) == "" {
		return
	}
	if c.Texts == nil {
		c.Texts = map[string][]byte{}
	}
	c.Texts[name] = text
}

// CreationOf returns what some drafts create.
func (s *Service) CreationOf(drafts []storage.Draft) Creation {
	c := Creation{Leaving: map[string]bool{}}
	for _, d := range drafts {
		name, _ := ShownPath(d.Path)
		c.Leaving[name] = d.Kind == storage.KindDelete
		switch d.Kind {
		case storage.KindPage:
			s.Note(&c, name, d.Content)
		case storage.KindFile:
			s.Note(&c, name, nil)
		case storage.KindDelete:
			delete(c.Texts, name)
		}
	}
	return c
}

// KeepLinks rewrites the links that a creation would take from other pages and files. Call it before the save.
func (s *Service) KeepLinks(ctx context.Context, c Creation) error {
	if s.keepLinks == nil || len(c.Texts) == 0 {
		return nil
	}
	return s.keepLinks(ctx, c)
}

// admit checks the name that the draft of an edit begins, and keeps the links. What takes a change back is not new.
func (s *Service) admit(ctx context.Context, d storage.Draft, along func(storage.Revision) bool) error {
	kind := editkind.Kind(d.CommitterEmail)
	if kind == editkind.Revert || kind == editkind.Takeback || d.Kind == storage.KindDelete {
		return nil
	}
	name, _ := ShownPath(d.Path)
	if err := s.CheckNewName(name); err != nil {
		return err
	}
	c := s.CreationOf([]storage.Draft{d})
	c.Along, c.InBulk = along, along != nil
	return s.KeepLinks(ctx, c)
}

// importTime is how long an imported revision counts as a part of the import that is running. The revisions of a
// history do not name their import.
const importTime = time.Hour

// IsJustImported reports whether a revision may belong to an import that is still running.
func IsJustImported(r storage.Revision) bool {
	return r.Import != "" && time.Since(r.Committer.When()) < importTime
}

// StoredRevision returns a commit with its place in this node's store, for [Creation.Along].
func (s *Service) StoredRevision(h storage.Hash) (storage.Revision, error) {
	return s.store.Revision(h)
}

package gitmain

import (
	"errors"
	"fmt"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

// checkCapitals refuses a push with a new name that misses a closed one by its capitals. Earlier commits count too,
// since their pages are saved.
func (m *Main) checkCapitals(readers *scoped.Readers, edits []edit) error {
	plan, err := readers.Plan()
	if err != nil || !plan.HasRules() {
		return err
	}
	var names []string
	for _, e := range edits {
		if name := shownName(e.path); !e.blob.IsZero() && e.before.IsZero() && m.cfg.Pages.IsNewName(name) {
			names = append(names, name)
		}
	}
	err = plan.CheckCapitals(names...)
	if refusal, ok := errors.AsType[*api.Error](err); ok && refusal.Code == scoped.CodeCapitals {
		return fmt.Errorf("%w. Use that spelling, also in the commit that adds the file", err)
	}
	return err
}

// creationOf returns the new names of a push. Links in the pages that it changes mean what they mean in the clone.
func creationOf(pages *page.Service, c *gitrepo.Change, edits []edit) (page.Creation, error) {
	changed := map[string]bool{}
	created := page.Creation{Leaving: map[string]bool{}, Along: func(r storage.Revision) bool { return changed[r.Path] }}
	for _, e := range edits {
		name := shownName(e.path)
		changed[e.path], created.Leaving[name] = true, e.blob.IsZero()
		if e.blob.IsZero() || e.passing || pages.Exists(name) {
			continue
		}
		var text []byte
		if e.isPage {
			var err error
			if text, err = c.Content(e.blob); err != nil {
				return created, err
			}
		}
		pages.Note(&created, name, text)
	}
	return created, nil
}

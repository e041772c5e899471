package erase

import (
	"context"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/erase/selection"
	"github.com/erwik/erwik/storage"
)

// listItems says of each page and file what goes, and what has matched.
func (s *Service) listItems(ctx context.Context, p *api.ErasePlan, selected *selection.Selection) error {
	survey := &selected.Survey
	for _, path := range selected.Paths() {
		item, err := s.revisionsAt(ctx, path, selected)
		if err != nil {
			return err
		}
		p.Items = append(p.Items, item)
	}
	for _, path := range slices.Sorted(maps.Keys(survey.Commented)) {
		item, err := s.itemOf(path, survey.Commented[path], survey.Comments[path])
		if err != nil {
			return err
		}
		item.Current = selection.Cleaned
		if selected.Kind == api.ErasePage {
			item.Current = selection.Deleted
		}
		p.Commented = append(p.Commented, item)
	}
	p.LongerWords, _ = survey.LongerWords.List()
	p.BinaryFiles, p.LeftOut = s.namesOf(survey.Binary), s.namesOf(survey.LeftOut)
	return nil
}

func (s *Service) revisionsAt(ctx context.Context, path string, selected *selection.Selection) (api.ErasedItem, error) {
	item, err := s.itemOf(path, selected.At(path), selected.Survey.Revisions[path])
	if err != nil {
		return item, err
	}
	all, err := s.cfg.Store.Revisions(path)
	if err != nil {
		return item, err
	}
	outcome, err := selected.Outcome(ctx, path)
	item.Of, item.Binary = len(all), selected.Survey.Binary[path]
	item.Current, item.Absent, item.Restorable = outcome.Current, outcome.Absent, outcome.Restorable
	return item, err
}

func (s *Service) itemOf(path string, commits []storage.Hash, matches *selection.Tally) (api.ErasedItem, error) {
	item := api.ErasedItem{Path: s.cfg.Wiki.NameOf(path), Revisions: commits}
	item.Matches, item.MoreMatches = matches.List()
	for i, h := range commits {
		c, err := s.cfg.Store.Commit(h)
		if err != nil {
			return item, err
		}
		written := c.Author.When()
		if i == 0 || written.Before(item.First) {
			item.First = written
		}
		if written.After(item.Last) {
			item.Last = written
		}
	}
	return item, nil
}

func (s *Service) namesOf(paths map[string]bool) []string {
	return api.Map(slices.Sorted(maps.Keys(paths)), s.cfg.Wiki.NameOf)
}

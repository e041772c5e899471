// This file finds the page or file of an item by the version that an export has written, since its name may be that of
// another one by now.

package ingest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

const detailLost = "skipped, because what had this name at the export was deleted, or has moved to where you may not change it"

// exported is a commit that the request names by its whole hash.
type exported struct {
	*storage.Commit
	isBase bool // otherwise it only locates its item
}

// readExported returns those commits among the request's bases that the caller can read here, by their paths.
func (b *Batch) readExported() (map[string][]exported, error) {
	byPath := map[string][]exported{}
	for _, entry := range b.Options.Base {
		digits, onlyLocates := strings.CutPrefix(entry, api.LocatingBase)
		hash, err := storage.ParseHash(digits)
		if err != nil { // it has only the first digits
			continue
		}
		r, err := b.Store.Revision(hash)
		if errors.Is(err, storage.ErrNotFound) { // such as one of another wiki
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("import: read revision %s: %w", hash, err)
		}
		byPath[r.Path] = append(byPath[r.Path], exported{Commit: r.Commit, isBase: !onlyLocates})
	}
	return byPath, nil
}

// isStated reports whether the request names r as a version from which in is derived. An item with commits of its own
// ignores the others, since after renames its history may also have those of other items.
func (b *Batch) isStated(in *incoming, r *revision) bool {
	if len(in.exported) > 0 {
		return slices.ContainsFunc(in.exported, func(e exported) bool { return e.isBase && e.Hash == r.Hash })
	}
	hash := r.Hash.String()
	return slices.ContainsFunc(b.Options.Base, func(digits string) bool { return digits != "" && strings.HasPrefix(hash, digits) })
}

// exportedTarget returns the page or file from which in was exported, or nil if the item cannot go there.
func (b *Batch) exportedTarget(ctx context.Context, in *incoming) (*target, error) {
	version := in.exported[0]
	from, _ := page.ShownPath(version.Path)
	to, err := b.Pages.Whereabouts(version.Commit)
	switch {
	case err != nil:
		return nil, err
	case to == "" && version.Erased && !b.Pages.Leads(from): // planErased decides whether it may come back
		return b.namedTarget(ctx, in)
	case to == "":
		return nil, nil
	case in.isFile():
		return b.fileAt(page.FileName(strings.TrimPrefix(to, page.FilesFolder)))
	}
	p, err := b.Pages.Page(ctx, page.Name(to))
	if err != nil {
		return nil, err
	}
	return targetOf(p, false), nil
}

// planLost skips an item whose page or file is out of reach. It fails if that loses an edit.
func (b *Batch) planLost(in *incoming) (*plan, error) {
	skip := &plan{ImportResult: api.ImportResult{Path: in.Path, Outcome: api.ImportKeptDeleted}}
	version := in.exported[0]
	if version.Erased {
		skip.Detail = detailPageErased
		return skip, nil
	}
	content, err := b.content(version.Commit)
	if err != nil {
		return nil, err
	}
	if content == in.content {
		return skip, nil
	}
	return failure(in.ImportItem, errors.New(detailLost)), nil
}

// checkExported returns why the caller may not save in at t, to which its exported version has led.
func (b *Batch) checkExported(in *incoming, t *target) error {
	from, _ := page.ShownPath(in.draft.Path)
	to, _ := page.ShownPath(t.path)
	if !b.Readers.MayWrite(to) {
		return fmt.Errorf("skipped, because you may not change %q", t.name)
	}
	if from != to && b.Readers.Widens(from, to) {
		return fmt.Errorf("skipped, because it has moved to %q, which has further readers", t.name)
	}
	return nil
}

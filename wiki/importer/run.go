package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/page"
)

// entry is a page or file on its way to the node.
type entry struct {
	inventory.Item
	tip        *api.ImportItem      // set for a page that is not read from a file
	read       *api.ImportItem      // set for a page that need not be read again
	reader     inventory.PageReader // set for a page that is not read as the source gives it today
	former     *entry               // see compareFormer; may be nil
	result     api.ImportResult
	telling    bool // see isTelling
	isReworded bool // see [api.ImportItem.Reworded]
	streamed   bool // its history was sent instead
}

func (e *entry) writes() bool {
	return !slices.Contains([]api.ImportOutcome{api.ImportUnchanged, api.ImportKeptDeleted, api.ImportFailed}, e.result.Outcome)
}

func filter(entries []*entry, keep func(*entry) bool) []*entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e *entry) bool { return !keep(e) })
}

// Run imports the source, after a successful Predict.
func (im *Import) Run(ctx context.Context, node Node) (*Result, error) {
	r := im.newResult()
	if err := im.sendRevisions(ctx, node, r); err != nil {
		return nil, err
	}
	// After an interruption, the new pages would make another source look like the earlier one.
	first := func(e *entry) bool { return im.request.Unrelated && e.result.Outcome == api.ImportConflict }
	rest := filter(im.entries, func(e *entry) bool { return !first(e) })
	for _, entries := range [][]*entry{filter(im.entries, first), rest} {
		if err := im.save(ctx, node, entries); err != nil {
			return nil, err
		}
	}
	for _, e := range im.entries {
		r.add(e)
	}
	im.noteExposures(r)
	if err := im.showStartPage(ctx, node, r, false); err != nil {
		return nil, err
	}
	if err := im.arrange(ctx, node, r); err != nil {
		return nil, err
	}
	last, err := node.Submit(ctx, api.ImportRequest{ImportOptions: im.request})
	if err != nil {
		return nil, err
	}
	r.Digest = last.Digest
	return r, im.warnCollisions(ctx, node, r)
}

// save sends the pages and files that the wiki lacks.
func (im *Import) save(ctx context.Context, node Node, entries []*entry) error {
	pages := filter(entries, func(e *entry) bool { return e.Sum == "" && !e.streamed && e.writes() })
	if err := im.submit(ctx, node, pages, false); err != nil {
		return err
	}
	files := filter(entries, func(e *entry) bool { return e.Sum != "" && (e.writes() || e.result.Incomplete) })
	return im.uploadAll(ctx, node, files)
}

// item reads what the node needs to know about an entry.
func (im *Import) item(ctx context.Context, e *entry) (item api.ImportItem, err error) {
	switch {
	case e.read != nil:
		return *e.read, nil
	case e.tip != nil:
		item = *e.tip
		if resumable, ok := im.source.(Resumable); ok {
			item.Text, err = resumable.Text(item.Path)
		}
		e.telling = isTelling(item.Text)
		return item, err
	case e.Sum != "":
		item = api.ImportItem{Path: e.Name, SHA256: e.Sum}
		im.source.Credit(&item, e.Item)
	case e.reader != nil:
		item, err = e.reader(ctx, e.Item)
	default:
		item, err = im.source.ReadPage(ctx, e.Item)
		e.telling = isTelling(item.Text)
	}
	item.Author = cmp.Or(item.Author, im.options.Author)
	item.Summary = strings.TrimSpace(im.options.Summary + "\n\n" + item.Summary)
	return item, err
}

// submit sends entries in batches of about one page's maximum size, and stores their results.
func (im *Import) submit(ctx context.Context, node Node, entries []*entry, dryRun bool) error {
	request := api.ImportRequest{ImportOptions: im.request}
	request.DryRun = dryRun
	stage, done, size := "importing", 0, 0
	if dryRun {
		stage = "checking"
	}
	flush := func() error {
		if len(request.Items) == 0 {
			return nil
		}
		response, err := node.Submit(ctx, request)
		if err == nil {
			err = setResults(entries[done:done+len(request.Items)], response)
		}
		if err == nil && response.FileLimit != nil {
			failTooLarge(entries[done:done+len(request.Items)], response.FileLimit)
		}
		request.Base = im.request.Base
		request.Items, done, size = nil, done+len(request.Items), 0
		im.options.Progress(stage, done, len(entries))
		return err
	}
	for _, e := range entries {
		item, err := im.item(ctx, e)
		if err != nil {
			return err
		}
		if item.Text, err = im.placement.Relink(ctx, item.Path, item.Text); err != nil {
			return err
		}
		item.Reworded = e.isReworded
		n := len(item.Text) + len(item.Path) + len(item.Author) + len(item.Summary)
		if max(len(request.Items), len(request.Base)) == api.MaxImportItems || size+n > page.MaxText {
			if err := flush(); err != nil {
				return err
			}
		}
		request.ImportOptions = e.withBase(request.ImportOptions)
		request.Items, size = append(request.Items, item), size+n
	}
	return flush()
}

// withBase returns o with the commit from which e is derived, if the source names one.
func (e *entry) withBase(o api.ImportOptions) api.ImportOptions {
	if e.Base != "" {
		o.Base = append(slices.Clip(o.Base), e.Base)
	}
	return o
}

func setResults(entries []*entry, response api.ImportResponse) error {
	if len(response.Items) != len(entries) {
		return errResults(len(response.Items), len(entries))
	}
	for i, e := range entries {
		e.result = response.Items[i]
	}
	return nil
}

// failTooLarge corrects the predictions for those entries that exceed limit.
func failTooLarge(entries []*entry, limit *api.FileLimit) {
	for _, e := range entries {
		if e.Size > limit.MaxBytes && e.writes() {
			e.result = api.ImportResult{Path: e.result.Path, Outcome: api.ImportFailed, Detail: limit.Refusal}
		}
	}
}

func errResults(got, want int) error {
	return fmt.Errorf("import: the node sent %d results for %d items", got, want)
}

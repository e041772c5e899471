package importer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/page"
)

// maxRelated is how many earlier imports a source can be recognized as.
const maxRelated = 16

// maxCollisionsNamed is how many names warnCollisions lists. It counts the rest.
const maxCollisionsNamed = 10

// Predict asks the node what the import would do, and changes nothing. Call it once. The error is a
// *[ClosedError] if the import would open closed pages.
func (im *Import) Predict(ctx context.Context, node Node) (*Result, error) {
	if err := im.leaveOutClosed(ctx, node); err != nil {
		return nil, err
	}
	if err := im.keepFlatNames(ctx, node); err != nil {
		return nil, err
	}
	if err := im.keepNames(ctx, node); err != nil {
		return nil, err
	}
	if err := im.listEntries(ctx, node); err != nil {
		return nil, err
	}
	if err := im.submit(ctx, node, im.entries, true); err != nil {
		return nil, err
	}
	if err := im.compareFormer(ctx, node, im.entries); err != nil {
		return nil, err
	}
	if err := im.continueHistories(ctx, node); err != nil {
		return nil, err
	}
	if err := im.spareOtherSource(ctx, node); err != nil {
		return nil, err
	}
	if im.request.Related = relatedOrigins(im.entries); len(im.request.Related) > 0 {
		conflicts := filter(im.entries, func(e *entry) bool { return e.result.Outcome == api.ImportConflict })
		if err := im.predictRelated(ctx, node, conflicts); err != nil {
			return nil, err
		}
	}
	if err := im.refuseClosed(ctx, node); err != nil {
		return nil, err
	}
	if err := im.warnDiffering(ctx, node); err != nil {
		return nil, err
	}
	r := im.newResult()
	for _, e := range im.entries {
		r.add(e)
	}
	im.noteExposures(r)
	if err := im.showStartPage(ctx, node, r, true); err != nil {
		return nil, err
	}
	return r, im.warnCollisions(ctx, node, r)
}

// listEntries sets the entries: all pages, and the attachments in the places that they get.
func (im *Import) listEntries(ctx context.Context, node Node) error {
	entryOf := func(s inventory.Item) *entry { return &entry{Item: s} }
	pages := api.Map(im.inventory.Pages, entryOf)
	tips := api.Map(im.inventory.History.Tips, func(tip *api.ImportItem) *entry {
		return &entry{Item: inventory.Item{Name: tip.Path, File: tip.Path}, tip: tip}
	})
	files, err := im.placeFiles(ctx, node, slices.Concat(pages, tips))
	im.entries = slices.Concat(pages, api.Map(files, entryOf), tips)
	return err
}

// spareOtherSource predicts again if the earlier imports from this path were of another source.
func (im *Import) spareOtherSource(ctx context.Context, node Node) error {
	resumable, ok := im.source.(Resumable)
	knowsOrigin := im.inventory.History.Each != nil || ok && resumable.HasLineages()
	if knowsOrigin || len(im.request.Base) > 0 || !isAnotherSource(im.entries) {
		return nil
	}
	if !slices.ContainsFunc(im.entries, (*entry).replaces) {
		return nil
	}
	im.request.Unrelated = true
	im.inventory.Report.Warn("another source was imported from this path before, so nothing of it " +
		"is replaced. To keep the two apart, add --into; to replace its pages, add --overwrite")
	changed := filter(im.entries, func(e *entry) bool { return e.wasImported() && e.writes() })
	return im.submit(ctx, node, changed, true)
}

// relatedOrigins recognizes a source that has moved, or that an earlier release imported: of the
// names that it shares with an origin, most have the same content. A tie suffices unless the origin
// is known to be another directory.
func relatedOrigins(entries []*entry) (related []string) {
	lead, needed := map[string]int{}, map[string]int{}
	for _, e := range entries {
		if e.result.OtherSource {
			needed[e.result.Origin] = 1
		}
		switch result := e.likeness(); result.Outcome {
		case api.ImportUnchanged:
			lead[result.Origin]++
		case api.ImportConflict:
			lead[result.Origin]--
		}
	}
	for origin, n := range lead {
		if origin != "" && n >= needed[origin] {
			related = append(related, origin)
		}
	}
	slices.SortFunc(related, func(a, b string) int { return cmp.Or(lead[b]-lead[a], cmp.Compare(a, b)) })
	return related[:min(len(related), maxRelated)]
}

// keepFlatNames gives up Confluence's page tree if the wiki has most of its pages under the flat
// names of earlier releases, so that they are not imported twice.
func (im *Import) keepFlatNames(ctx context.Context, node Node) error {
	arranged, ok := im.source.(Arranged)
	if !ok {
		return nil
	}
	var flat, nested []*entry
	for _, s := range im.inventory.Pages {
		if name, ok := arranged.FlatName(s.File); ok {
			flat = append(flat, &entry{tip: &api.ImportItem{Path: name}})
			nested = append(nested, &entry{tip: &api.ImportItem{Path: s.Name}})
		}
	}
	if err := im.submit(ctx, node, slices.Concat(flat, nested), true); err != nil {
		return err
	}
	taken := func(e *entry) bool { return e.result.Outcome != api.ImportCreated }
	if n := len(filter(flat, taken)); 2*n <= len(flat) || n <= len(filter(nested, taken)) {
		return nil
	}
	arranged.Flatten()
	return nil
}

// warnCollisions names what the wiki has under the original name of something that the import puts
// into a folder.
func (im *Import) warnCollisions(ctx context.Context, node Node, r *Result) error {
	folder, begin := im.inventory.Prefix, ""
	if folder == "" {
		folder, begin = page.ImportedFolder, "_"
	}
	moved := map[string]bool{} // by the original names
	for _, e := range im.entries {
		if strings.HasPrefix(e.Name, folder+begin) {
			moved[e.Name[len(folder):]] = true
		}
	}
	if len(moved) == 0 {
		return nil
	}
	names, err := node.Names(ctx, slices.Collect(maps.Keys(moved)))
	names = slices.DeleteFunc(names, func(name string) bool { return !moved[name] })
	for _, name := range names[:min(len(names), maxCollisionsNamed)] {
		r.Warnings = append(r.Warnings, fmt.Sprintf("the wiki already has %q; it is unchanged, and the imported one is %q", name, folder+name))
	}
	if more := len(names) - maxCollisionsNamed; more > 0 {
		r.Warnings = append(r.Warnings, fmt.Sprintf("the same holds for %d more", more))
	}
	return err
}

package importer

import (
	"context"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/importer/docx"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/placement"
)

// Exposure is a file that has more readers than its page.
type Exposure = placement.Exposure

// placeFiles decides where the attachments go, and returns them under those names. pages must have their final names.
// From then on, the texts of all pages link to the files there.
func (im *Import) placeFiles(ctx context.Context, node Node, pages []*entry) ([]inventory.Item, error) {
	inv := im.inventory
	if len(inv.Files)+len(inv.Withheld) == 0 {
		return nil, nil
	}
	converts := slices.ContainsFunc(pages, func(e *entry) bool { return inv.IsConverted(e.File) })
	wiki := destination{node, im.request.Source}
	if !converts { // then only a warning can come of reading all pages once more
		if hasRules, err := wiki.hasRules(ctx); err != nil || !hasRules {
			return inv.Files, err
		}
	}
	if err := im.nameDocuments(ctx, wiki, pages); err != nil {
		return nil, err
	}
	plan := placement.New(inv, api.Map(pages, func(e *entry) inventory.Item { return e.Item }))
	if err := im.readLinks(ctx, plan, pages); err != nil {
		return nil, err
	}
	if converts && inv.History.Each != nil { // a picture that only an old revision shows is the page's too
		addText := func(r api.ImportRevision) error { return plan.AddText(ctx, r.Path, r.Text) }
		if err := inv.History.Each(addText); err != nil {
			return nil, err
		}
	}
	if err := plan.Decide(ctx, wiki); err != nil {
		return nil, err
	}
	exposures, err := plan.Exposures(ctx, wiki)
	if err != nil {
		return nil, err
	}
	im.placement, im.exposures = plan, exposures
	return plan.Files(), nil
}

// maxKeptText is how many bytes of converted pages stay in memory. Further pages are converted again for each request.
const maxKeptText = 16 << 20

// readLinks gives plan the current text of each of pages. All names are final by now, so it keeps those texts.
func (im *Import) readLinks(ctx context.Context, plan *placement.Plan, pages []*entry) error {
	size := 0
	for i, e := range pages {
		item, err := im.item(ctx, e)
		if err != nil {
			return err
		}
		if err := plan.AddText(ctx, e.Name, item.Text); err != nil {
			return err
		}
		if size += len(item.Text); size <= maxKeptText && e.tip == nil {
			e.read = &item
		}
		im.options.Progress("finding files", i+1, len(pages))
	}
	return nil
}

// nameDocuments lets the page of a Word document follow that document, if the source has renamed it after the
// conversion. Notion's "Staff 0123…/Offer.docx" becomes "Staff/Offer.docx", and its text must lie under the rule of
// Staff too. A page that wiki has under its first name keeps that name.
func (im *Import) nameDocuments(ctx context.Context, wiki destination, pages []*entry) error {
	byName := map[string]*entry{}
	for _, e := range pages {
		byName[e.Name] = e
	}
	for _, file := range slices.Concat(im.inventory.Files, im.inventory.Withheld) {
		owner := im.inventory.OwnershipOf(file.File)
		name, err := docx.PageName(file.Name)
		if !owner.Original || err != nil || string(name) == owner.Page {
			continue
		}
		results, err := wiki.Probe(ctx, []api.ImportItem{{Path: owner.Page, Text: "?"}})
		if err != nil {
			return err
		}
		if earlier := results[0]; earlier.Outcome != api.ImportCreated {
			if earlier.Path == owner.Page && earlier.Outcome != api.ImportKeptDeleted {
				im.inventory.Report.Warn(fmt.Sprintf("the page %q has the text of %q, but lies outside that file's access rules; "+
					"move it to %q", owner.Page, file.Name, name))
			}
			continue
		}
		for byName[string(name)] != nil {
			name += " (Word)"
		}
		e := byName[owner.Page]
		e.Name, e.tip.Path = string(name), string(name)
		byName[e.Name] = e
	}
	return nil
}

// noteExposures adds to r the files that have more readers than their pages, without those that the wiki has deleted,
// refused or renamed.
func (im *Import) noteExposures(r *Result) {
	absent := map[string]bool{}
	for _, e := range im.entries {
		if e.Sum != "" {
			absent[e.Name] = e.result.Outcome == api.ImportKeptDeleted || e.result.Outcome == api.ImportFailed || e.result.Path != e.Name
		}
	}
	r.Exposures = slices.DeleteFunc(slices.Clone(im.exposures), func(x Exposure) bool { return absent[x.File] })
	if len(r.Exposures) == 0 {
		return
	}
	named := api.Map(r.Exposures, func(x Exposure) string { return fmt.Sprintf("%q of %q", x.File, x.Page) })
	r.Warnings = append(r.Warnings, "these files have more readers than their pages: "+words.List(named)+
		". Give their folders a rule, or repeat the erwik access set that closed each page")
}

// destination implements [placement.Wiki] for the import of source into a node.
type destination struct {
	Node
	source string
}

func (d destination) Probe(ctx context.Context, items []api.ImportItem) (results []api.ImportResult, err error) {
	options := api.ImportOptions{Source: d.source, DryRun: true}
	for batch := range slices.Chunk(items, api.MaxImportItems) {
		response, err := d.Submit(ctx, api.ImportRequest{ImportOptions: options, Items: batch})
		if err != nil {
			return nil, err
		}
		if len(response.Items) != len(batch) {
			return nil, errResults(len(response.Items), len(batch))
		}
		results = append(results, response.Items...)
	}
	return results, nil
}

func (d destination) Widens(ctx context.Context, pairs []api.NamePair) (widens []bool, err error) {
	for batch := range slices.Chunk(pairs, api.MaxImportItems) {
		response, err := d.CompareReaders(ctx, batch)
		switch {
		case err != nil:
			return nil, err
		case !response.HasRules:
			return make([]bool, len(pairs)), nil
		case len(response.Widens) != len(batch):
			return nil, errResults(len(response.Widens), len(batch))
		}
		widens = append(widens, response.Widens...)
	}
	return widens, nil
}

// hasRules reports whether the node has access rules.
func (d destination) hasRules(ctx context.Context) (bool, error) {
	response, err := d.CompareReaders(ctx, nil)
	return response.HasRules, err
}

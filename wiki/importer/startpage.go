package importer

import (
	"context"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/starter"
)

// showStartPage makes the wiki's start page embed that of the source, which keeps its name and its links. It leaves
// a start page alone that anybody has written or deleted.
func (im *Import) showStartPage(ctx context.Context, node Node, r *Result, dryRun bool) error {
	start := im.inventory.StartPage
	if im.inventory.Prefix != "" || !im.hasPage(start) || im.hasPage(string(starter.Home)) {
		return nil
	}
	request := api.ImportRequest{
		ImportOptions: api.ImportOptions{Source: im.request.Source, DryRun: true},
		Items: []api.ImportItem{{
			Path: string(starter.Home), Text: "![[" + markdown.WikiTarget(start) + "]]\n",
			Author: im.options.Author, Summary: im.options.Summary,
		}},
	}
	created, err := creates(ctx, node, request)
	if created && !dryRun {
		request.DryRun = false
		created, err = creates(ctx, node, request)
	}
	if created {
		r.StartPage = start
	}
	return err
}

func (im *Import) hasPage(name string) bool {
	return slices.ContainsFunc(im.entries, func(e *entry) bool { return e.Sum == "" && e.Name == name })
}

// creates submits one item, and reports whether it is new. The user need not have the right to write it.
func creates(ctx context.Context, node Node, request api.ImportRequest) (bool, error) {
	response, err := node.Submit(ctx, request)
	if refusesItem(err) {
		return false, nil
	}
	return len(response.Items) == 1 && response.Items[0].Outcome == api.ImportCreated, err
}

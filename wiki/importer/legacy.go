package importer

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/wiki/page"
)

// A node of release 0.2.0 cannot merge an import with later edits. The client therefore saves only what
// is new, and reports what differs.

func (n *Remote) submitLegacy(ctx context.Context, request api.ImportRequest) (response api.ImportResponse, err error) {
	for _, item := range request.Items {
		outcome, err := n.predictLegacy(ctx, request.ImportOptions, item)
		if err == nil && !request.DryRun && item.SHA256 == "" && (outcome == api.ImportCreated || outcome == api.ImportOverwritten) {
			_, _, err = apiclient.Send[struct{}](ctx, n.Operator, http.MethodPut, "pages/"+url.PathEscape(item.Path),
				api.SaveRequest{Text: &item.Text, Author: item.Author, Summary: item.Summary, Base: legacyBase(request.ImportOptions)})
		}
		result, err := legacyResult(item, outcome, err)
		if err != nil {
			return response, err
		}
		response.Items = append(response.Items, result)
	}
	status, _, err := apiclient.Get[struct{ Digest string }](ctx, n.Editor, "status", nil)
	response.Digest = status.Digest
	return response, err
}

func (n *Remote) uploadLegacy(ctx context.Context, o api.ImportOptions, item api.ImportItem, content io.Reader, size int64) (api.ImportResponse, error) {
	outcome, err := n.predictLegacy(ctx, o, item)
	if err == nil {
		_, _, err = apiclient.Do[struct{}](ctx, n.Operator, apiclient.Request{
			Method: http.MethodPut, Path: "/" + page.FilesFolder + url.PathEscape(item.Path), Body: content, Length: size,
			Query: url.Values{"base": legacyBase(o), "author": {item.Author}, "summary": {item.Summary}},
		})
	}
	result, err := legacyResult(item, outcome, err)
	return api.ImportResponse{Items: []api.ImportResult{result}}, err
}

func legacyBase(o api.ImportOptions) []string {
	if o.Overwrite {
		return []string{"current"}
	}
	return nil
}

var errCannotMerge = errors.New("the wiki has another version, and this node's release cannot merge an import; upgrade it, or add --overwrite")

func legacyResult(item api.ImportItem, outcome api.ImportOutcome, err error) (api.ImportResult, error) {
	if refusesItem(err) || errors.Is(err, errCannotMerge) {
		return api.ImportResult{Path: item.Path, Outcome: api.ImportFailed, Detail: err.Error()}, nil
	}
	return api.ImportResult{Path: item.Path, Outcome: outcome}, err
}

func (n *Remote) predictLegacy(ctx context.Context, o api.ImportOptions, item api.ImportItem) (api.ImportOutcome, error) {
	name := item.Path
	if item.SHA256 != "" {
		name = page.FilesFolder + name
	}
	history, _, err := apiclient.Get[api.List[struct{}]](ctx, n.Editor, "history/"+url.PathEscape(name), url.Values{"limit": {"1"}})
	if apiclient.Status(err) == http.StatusNotFound || err == nil && len(history.Items) == 0 {
		return api.ImportCreated, nil
	}
	if err != nil {
		return "", err
	}
	switch live, same, err := n.compareLegacy(ctx, item); {
	case err != nil:
		return "", err
	case same || item.Deleted && !live:
		return api.ImportUnchanged, nil
	case o.Overwrite:
		return api.ImportOverwritten, nil
	case !live:
		return api.ImportKeptDeleted, nil
	}
	return "", errCannotMerge
}

func (n *Remote) compareLegacy(ctx context.Context, item api.ImportItem) (live, same bool, err error) {
	if item.SHA256 != "" {
		files, _, err := apiclient.Get[api.List[struct{ Path, SHA256 string }]](ctx, n.Editor, "files", url.Values{"prefix": {item.Path}, "limit": {"1"}})
		live = len(files.Items) > 0 && files.Items[0].Path == item.Path
		return live, live && files.Items[0].SHA256 == item.SHA256, err
	}
	p, _, err := apiclient.Get[api.Page](ctx, n.Editor, "pages/"+url.PathEscape(item.Path), nil)
	if apiclient.Status(err) == http.StatusNotFound {
		return false, false, nil
	}
	return true, p.Text == item.Text, err
}

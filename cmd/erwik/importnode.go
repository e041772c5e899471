package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

// importNode implements importer.Node over HTTP.
type importNode struct {
	app *app
	key string // the operator key, if one was found
}

func (n *importNode) Submit(ctx context.Context, body api.ImportRequest) (response api.ImportResponse, err error) {
	raw, err := n.app.call(ctx, request{method: http.MethodPost, path: "import/items", body: body, key: n.key})
	if p, ok := errors.AsType[*api.Problem](err); ok {
		switch {
		case n.key != "" && (p.Status == http.StatusUnauthorized || p.Status == http.StatusForbidden):
			n.key = "" // it is another node's; the edit token may do
			return n.Submit(ctx, body)
		case p.Status == http.StatusNotFound:
			err = fmt.Errorf("import: %s runs an older release, whose import overwrites later edits\n  Upgrade it, or import at an upgraded node", n.app.node)
		}
	}
	if err == nil {
		err = n.app.decode(raw, &response)
	}
	return response, err
}

func (n *importNode) Upload(ctx context.Context, o api.ImportOptions, item api.ImportItem, content io.Reader, size int64) (response api.ImportResponse, err error) {
	query := url.Values{
		"source": {o.Source}, "related": o.Related, "base": o.Base, "overwrite": {strconv.FormatBool(o.Overwrite)},
		"sha256": {item.SHA256}, "author": {item.Author}, "summary": {item.Summary},
	}
	response, _, err = apiclient.Do[api.ImportResponse](ctx, n.app.api(n.key), apiclient.Request{
		Method: http.MethodPut, Path: apiclient.Prefix + "import/files/" + pagePath(item.Path), Query: query, Body: content, Length: size, ContentType: "application/octet-stream",
	})
	if p, ok := errors.AsType[*api.Problem](err); ok && p.Status/100 == 4 && p.Status != http.StatusUnauthorized {
		return api.ImportResponse{Items: []api.ImportResult{{Path: item.Path, Outcome: api.ImportFailed, Detail: p.Error()}}}, nil
	}
	return response, err
}

func (n *importNode) Stream(ctx context.Context, revisions io.Reader) (io.ReadCloser, error) {
	response, err := n.app.api(n.key).Open(ctx, apiclient.Request{Method: http.MethodPost, Path: apiclient.Prefix + "import", Body: revisions, ContentType: "application/x-ndjson"})
	if err != nil {
		return nil, err
	}
	return response.Body, nil
}

func (n *importNode) Names(ctx context.Context, prefix string) (names []string, err error) {
	add := func(item struct{ Path string }, _ json.RawMessage) error {
		names = append(names, item.Path)
		return nil
	}
	if err = apiclient.Each(ctx, n.app.api(""), "pages", url.Values{"prefix": {prefix}, "order": {"name"}}, add); err == nil {
		err = apiclient.Each(ctx, n.app.api(""), "files", url.Values{"prefix": {prefix}}, add)
	}
	return names, err
}

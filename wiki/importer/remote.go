package importer

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/manifest"
)

// Remote is a [Node] that is reached over HTTP.
type Remote struct {
	// Operator may have the key of another node, or none; Editor is used then.
	Operator, Editor *apiclient.Client
}

// Submit implements Node.
func (n *Remote) Submit(ctx context.Context, request api.ImportRequest) (api.ImportResponse, error) {
	response, _, err := apiclient.Send[api.ImportResponse](ctx, n.Operator, http.MethodPost, "import/items", request)
	if n.fallsBack(err) {
		return n.Submit(ctx, request)
	}
	return response, err
}

// fallsBack reports whether err has refused the operator key. All further requests then go through Editor.
func (n *Remote) fallsBack(err error) bool {
	status := apiclient.Status(err)
	if n.Operator == n.Editor || status != http.StatusUnauthorized && status != http.StatusForbidden {
		return false
	}
	n.Operator = n.Editor
	return true
}

// CompareReaders implements Node.
func (n *Remote) CompareReaders(ctx context.Context, pairs []api.NamePair) (api.ReadersResponse, error) {
	response, _, err := apiclient.Send[api.ReadersResponse](ctx, n.Operator, http.MethodPost, "import/readers", api.ReadersRequest{Pairs: pairs})
	if n.fallsBack(err) {
		return n.CompareReaders(ctx, pairs)
	}
	return response, err
}

// Rules implements Node.
func (n *Remote) Rules(ctx context.Context) (manifest.Rules, error) {
	list, _, err := apiclient.Get[api.List[api.ReadRule]](ctx, n.Operator, "import/rules", nil)
	switch {
	case n.fallsBack(err):
		return n.Rules(ctx)
	case apiclient.Status(err) == http.StatusNotFound: // a node of 0.8.0
		return nil, nil
	case err != nil:
		return nil, err
	}
	return manifest.NewRules(list.Items), nil
}

// HasCommit implements Node.
func (n *Remote) HasCommit(ctx context.Context, hash string) (bool, error) {
	story, _, err := apiclient.Get[api.Story](ctx, n.Operator, "commits/"+url.PathEscape(hash), nil)
	if apiclient.Status(err) == http.StatusNotFound {
		return false, nil
	}
	return story.Sequence != 0, err // with 0, it has only heard of it
}

// Text implements Node.
func (n *Remote) Text(ctx context.Context, name string) (string, error) {
	p, _, err := apiclient.Get[api.Page](ctx, n.Operator, "pages/"+url.PathEscape(name), nil)
	if refusesItem(err) && apiclient.Status(err) != http.StatusTooManyRequests {
		return "", nil
	}
	return p.Text, err
}

// Files implements Node.
func (n *Remote) Files(ctx context.Context, prefixes []string) (files []api.File, err error) {
	add := func(f api.File, _ json.RawMessage) error {
		files = append(files, f)
		return nil
	}
	for _, prefix := range fewPrefixes(prefixes) {
		if err := apiclient.Each(ctx, n.Operator, "files", url.Values{"prefix": {prefix}}, add); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// refusesItem reports whether the import can go on with the next item.
func refusesItem(err error) bool {
	return apiclient.Status(err)/100 == 4 && apiclient.Status(err) != http.StatusUnauthorized
}

// Upload implements Node.
func (n *Remote) Upload(ctx context.Context, o api.ImportOptions, item api.ImportItem, content io.Reader, size int64) (response api.ImportResponse, err error) {
	query := url.Values{
		"source": {o.Source}, "related": o.Related, "base": o.Base, "overwrite": {strconv.FormatBool(o.Overwrite)},
		"sha256": {item.SHA256}, "author": {item.Author}, "summary": {item.Summary},
	}
	if o.Unrelated {
		query.Set("unrelated", "true")
	}
	if !item.Time.IsZero() {
		query.Set("time", item.Time.Format(time.RFC3339))
	}
	response, _, err = apiclient.Do[api.ImportResponse](ctx, n.Operator, apiclient.Request{
		Method: http.MethodPut, Path: apiclient.Prefix + "import/files/" + url.PathEscape(item.Path), Query: query, Body: content, Length: size, ContentType: "application/octet-stream",
	})
	othersMayFit := apiclient.Status(err) == http.StatusInsufficientStorage && filesize.IsLarge(size)
	if refusesItem(err) || othersMayFit {
		return api.ImportResponse{Items: []api.ImportResult{{Path: item.Path, Outcome: api.ImportFailed, Detail: err.Error()}}}, nil
	}
	return response, err
}

// Arrange implements Node.
func (n *Remote) Arrange(ctx context.Context, request api.ArrangeRequest) (api.ArrangeResponse, error) {
	response, _, err := apiclient.Send[api.ArrangeResponse](ctx, n.Operator, http.MethodPut, "order", request)
	return response, err
}

// Stream implements Node.
func (n *Remote) Stream(ctx context.Context, revisions io.Reader) (io.ReadCloser, error) {
	response, err := n.Operator.Open(ctx, apiclient.Request{Method: http.MethodPost, Path: apiclient.Prefix + "import", Body: revisions, ContentType: "application/x-ndjson"})
	if err != nil {
		return nil, err
	}
	return response.Body, nil
}

// Names implements Node.
func (n *Remote) Names(ctx context.Context, prefixes []string) (names []string, err error) {
	add := func(item struct{ Path string }, _ json.RawMessage) error {
		names = append(names, item.Path)
		return nil
	}
	for _, prefix := range fewPrefixes(prefixes) {
		if err := apiclient.Each(ctx, n.Operator, "pages", url.Values{"prefix": {prefix}, "order": {"name"}}, add); err != nil {
			return nil, err
		}
	}
	files, err := n.Files(ctx, prefixes)
	for _, f := range files {
		names = append(names, f.Path)
	}
	return names, err
}

// Secrets asks the node which files must stay out. One that will refuse the import names none.
func (n *Remote) Secrets(ctx context.Context) (secret.Digests, error) {
	for _, client := range []*apiclient.Client{n.Operator, n.Editor} {
		response, _, err := apiclient.Get[api.ImportSecrets](ctx, client, "import/secrets", nil)
		refused := []int{http.StatusUnauthorized, http.StatusForbidden}
		if !slices.Contains(refused, apiclient.Status(err)) {
			return response.Paths, err
		}
	}
	return nil, nil
}

var errFound = errors.New("found")

// LastSource implements Node.
func (n *Remote) LastSource(ctx context.Context, name, prefix string) (source string, err error) {
	path := "history/" + url.PathEscape(name)
	err = apiclient.Each(ctx, n.Operator, path, url.Values{}, func(r struct{ Source string }, _ json.RawMessage) error {
		if !strings.HasPrefix(r.Source, prefix) {
			return nil
		}
		source = r.Source
		return errFound
	})
	if errors.Is(err, errFound) || apiclient.Status(err) == http.StatusNotFound {
		return source, nil
	}
	return "", err
}

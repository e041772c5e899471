package apiclient

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/erwik/erwik/internal/api"
)

// The functions of this file also return the response as it was sent, with the fields of newer nodes.

// Get reads a path below [Prefix].
func Get[Response any](ctx context.Context, c *Client, path string, query url.Values) (Response, json.RawMessage, error) {
	return Do[Response](ctx, c, Request{Path: Prefix + path, Query: query})
}

// Send sends a JSON body to a path below [Prefix].
func Send[Response, Body any](ctx context.Context, c *Client, method, path string, body Body) (v Response, raw json.RawMessage, err error) {
	text, err := json.Marshal(body)
	if err != nil {
		return v, nil, fmt.Errorf("encode request: %w", err)
	}
	return Do[Response](ctx, c, Request{Method: method, Path: Prefix + path, Body: bytes.NewReader(text), ContentType: "application/json"})
}

// Do sends a request, and decodes its response.
func Do[Response any](ctx context.Context, c *Client, request Request) (v Response, raw json.RawMessage, err error) {
	response, err := c.Open(ctx, request)
	if err != nil {
		return v, nil, err
	}
	return Decode[Response](c, response)
}

// Decode reads and closes the body of a response.
func Decode[Response any](c *Client, response *http.Response) (v Response, raw json.RawMessage, err error) {
	defer response.Body.Close()
	if raw, err = io.ReadAll(io.LimitReader(response.Body, maxResponse)); err == nil && response.StatusCode != http.StatusNoContent {
		err = json.Unmarshal(raw, &v)
	}
	return v, raw, c.unreadable(err)
}

func (c *Client) unreadable(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("read the answer of %s: %w", c.URL, err)
}

// Each calls fn with each item of a list, following its cursors. It changes query.
func Each[Item any](ctx context.Context, c *Client, path string, query url.Values, fn func(Item, json.RawMessage) error) error {
	if !query.Has("limit") {
		query.Set("limit", "1000")
	}
	for {
		list, _, err := Get[api.List[json.RawMessage]](ctx, c, path, query)
		if err != nil {
			return err
		}
		for _, raw := range list.Items {
			var item Item
			if err := json.Unmarshal(raw, &item); err != nil {
				return c.unreadable(err)
			}
			if err := fn(item, raw); err != nil {
				return err
			}
		}
		if list.Next == nil {
			return nil
		}
		query.Set("cursor", *list.Next)
	}
}

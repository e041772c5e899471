package client

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/erwik/erwik/internal/lib/subject"
)

// ErrNoKey means that a key was never stored, is deleted, or has left the cache.
var ErrNoKey = errors.New("client: no such key")

// Bucket is the name of a set of keys.
type Bucket string

func (b Bucket) path(key string) (string, error) {
	return "kv/" + string(b) + "/" + url.PathEscape(key), subject.CheckBucket(string(b))
}

// Put stores a value, and returns its URI for [Open]. With a ttl of 0 it is durable, and may be large.
// Otherwise it is only cached.
func (b Bucket) Put(ctx context.Context, key string, value io.Reader, ttl time.Duration) (uri string, err error) {
	path, err := b.path(key)
	if err != nil {
		return "", err
	}
	if ttl != 0 {
		path += "?ttl=" + url.QueryEscape(ttl.String())
	}
	stored, err := fetchJSON[struct{ URI string }](ctx, http.MethodPut, path, value)
	return stored.URI, err
}

// Get returns a value, or [ErrNoKey].
func (b Bucket) Get(ctx context.Context, key string) ([]byte, error) {
	path, err := b.path(key)
	if err != nil {
		return nil, err
	}
	return fetch(ctx, http.MethodGet, path, nil)
}

// Delete removes a key, or returns [ErrNoKey].
func (b Bucket) Delete(ctx context.Context, key string) error {
	path, err := b.path(key)
	if err == nil {
		_, err = fetch(ctx, http.MethodDelete, path, nil)
	}
	return err
}

// Keys returns all keys, in order.
func (b Bucket) Keys(ctx context.Context) (keys []string, err error) {
	type page struct {
		Items []struct{ Key string }
		Next  string
	}
	var p page
	for err = subject.CheckBucket(string(b)); err == nil; {
		p, err = fetchJSON[page](ctx, http.MethodGet, "kv/"+string(b)+"?cursor="+url.QueryEscape(p.Next), nil)
		for _, item := range p.Items {
			keys = append(keys, item.Key)
		}
		if p.Next == "" {
			break
		}
	}
	return keys, err
}

// Open streams the value that a URI names, or returns [ErrNoKey].
func Open(ctx context.Context, uri string) (io.ReadCloser, error) {
	response, err := send(ctx, http.MethodGet, apiPrefix+"objects?uri="+url.QueryEscape(uri), nil)
	if err != nil {
		return nil, err
	}
	return response.Body, nil
}

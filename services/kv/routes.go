package kv

import (
	"bytes"
	"cmp"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/blob"
)

const maxPage = 500

var errCachedSize = api.Refuse(http.StatusRequestEntityTooLarge, "too_large", "store it without a TTL",
	"the value is too large: the cache takes at most %d MiB", maxCached>>20)

// Routes returns the HTTP API of buckets.
func (s *Store) Routes() []route.Route {
	const key = route.V1 + "kv/{bucket}/{key:.+}"
	octets := route.Media("application/octet-stream")
	rows := []route.Route{
		{Method: "GET", Path: route.V1 + "kv", Summary: "Lists the buckets.", Limit: route.Costly, Handler: route.Returns(s.serveBuckets)},
		{Method: "GET", Path: route.V1 + "kv/{bucket}", Summary: "Lists the keys of a bucket.", Limit: route.Costly,
			Query:   []route.Param{route.Int("limit", "The most items."), route.String("cursor", "Continues after this key.")},
			Handler: route.Returns(s.serveKeys)},
		{Method: "GET", Path: key, Summary: "Sends a value.", Limit: route.Unlimited,
			Handler: route.Handler{Response: octets, Serve: func(c route.Call) error { return s.serveValue(c, nameOf(c)) }}},
		{Method: "GET", Path: route.V1 + "objects", Summary: "Sends the value that a URI names.", Limit: route.Unlimited,
			Query: []route.Param{route.String("uri", "erwik://BUCKET/KEY")}, Handler: route.Handler{Response: octets, Serve: s.serveURI}},
		{Method: "PUT", Path: key, Summary: "Stores the body as a value.",
			Query:   []route.Param{route.String("ttl", "Keeps it only in the cache, for a time such as 10s.")},
			Handler: route.Returns(s.servePut).Accepts([]route.Body{{MediaType: "*/*", Optional: true}})},
		{Method: "DELETE", Path: key, Summary: "Deletes a key.", Handler: route.NoContent(s.serveDelete)},
	}
	for i := range rows {
		rows[i].Permission = authz.Edit
	}
	return append(rows, route.Route{
		Method: "PUT", Path: route.V1 + "quotas/{bucket}", Summary: "Sets the quota of a bucket.",
		Permission: authz.Admin, Handler: route.JSON(s.serveQuota),
	})
}

// nameOf copies the variables, so that the cache holds on to no request.
func nameOf(c route.Call) name {
	return name{strings.Clone(c.Var("bucket")), strings.Clone(c.Var("key"))}
}

func (s *Store) serveBuckets(c route.Call) (list api.List[api.Bucket], err error) {
	names, err := s.names.All()
	for _, r := range names {
		b, findErr := s.find(r.Key)
		if err = cmp.Or(err, findErr); b != nil && c.Principal().CheckBucket(r.Key) == nil {
			u, usageErr := b.usage()
			list.Items, err = append(list.Items, u), cmp.Or(err, usageErr)
		}
	}
	return api.ListOf(list.Items, ""), err
}

func (s *Store) serveKeys(c route.Call) (list api.List[api.Key], err error) {
	if err := c.Principal().CheckBucket(c.Var("bucket")); err != nil {
		return list, err
	}
	limit, err := strconv.Atoi(cmp.Or(c.Query("limit"), strconv.Itoa(maxPage)))
	if limit = min(limit, maxPage); err != nil || limit < 1 {
		return list, api.BadRequest("limit", "want a number from 1")
	}
	keys, err := s.list(c.Context(), name{c.Var("bucket"), c.Query("cursor")}, limit+1)
	if len(keys) > limit {
		return api.ListOf(keys[:limit], keys[limit-1].Key), err
	}
	return api.ListOf(keys, ""), err
}

func (s *Store) serveURI(c route.Call) error {
	uri, err := url.Parse(c.Query("uri"))
	if err != nil || uri.Scheme != "erwik" || strings.ContainsAny(c.Query("uri"), "?#") {
		return api.BadRequest("uri", "want erwik://BUCKET/KEY")
	}
	return s.serveValue(c, name{uri.Host, strings.TrimPrefix(uri.Path, "/")})
}

func (s *Store) serveValue(c route.Call, n name) error {
	if err := n.check(c.Principal()); err != nil {
		return err
	}
	v, err := s.get(c.Context(), n)
	if err != nil {
		return err
	}
	if v.Blob == "" {
		send(c, bytes.NewReader(v.Data))
		return nil
	}
	object, err := s.blobs.Read(c.Context(), v.Blob)
	if err != nil {
		return explainBlob(err)
	}
	defer object.Close()
	c.W.Header().Set("Etag", `"`+string(v.Blob)+`"`)
	send(c, io.NewSectionReader(object, 0, object.Size()))
	if object.Err() != nil { // the status is out, so only a broken response can say it
		panic(http.ErrAbortHandler)
	}
	return nil
}

// send responds with content, or with one range of it. A request for several ranges gets all.
func send(c route.Call, content io.ReadSeeker) {
	r := c.R
	if strings.Contains(r.Header.Get("Range"), ",") {
		r = r.Clone(c.Context())
		r.Header.Del("Range")
	}
	c.Download()
	http.ServeContent(c.W, r, "", time.Time{}, content)
}

func (s *Store) servePut(c route.Call) (api.Key, error) {
	n := nameOf(c)
	switch err := n.check(c.Principal()); {
	case err != nil:
		return api.Key{}, err
	case c.R.ContentLength > blob.MaxSize:
		return api.Key{}, explainBlob(blob.ErrTooLarge)
	case c.Query("ttl") == "":
		return s.put(c.Context(), n, c.R.Body, c.R.ContentLength)
	}
	ttl, err := time.ParseDuration(c.Query("ttl"))
	if err != nil || ttl <= 0 || ttl > maxTTL {
		return api.Key{}, api.BadRequest("ttl", "want a time such as 10s, above 0 and up to %.0fh", maxTTL.Hours())
	}
	data, err := c.BodyOr(maxCached, errCachedSize)
	if err != nil {
		return api.Key{}, err
	}
	return s.putCached(c.Context(), n, data, ttl)
}

func (s *Store) serveDelete(c route.Call) error {
	if err := nameOf(c).check(c.Principal()); err != nil {
		return err
	}
	return s.delete(c.Context(), nameOf(c))
}

package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	instanceHeader    = "Erwik-Instance-Id"
	transactionHeader = "Erwik-Transaction"
	watchTime         = 30 * time.Second
)

// Service is an [http.RoundTripper] that sends each request to one service, whatever the host in its URL.
// Make one with [Gateway], [Fixed] or [Balance].
type Service struct {
	name, instance string

	direct    *http.Transport // nil unless it balances
	addresses atomic.Pointer[[]string]
	turn      atomic.Uint64
	stop      context.CancelFunc
	watching  sync.WaitGroup
}

// Gateway lets the node choose an instance for each request.
func Gateway(service string) *Service { return &Service{name: service} }

// Fixed sends all requests to the instance with an ID, through the node. They get status 503 once it is gone.
func Fixed(service, id string) *Service { return &Service{name: service, instance: id} }

// Balance sends requests straight to the healthy instances, in turn and by their weights, and watches the node for
// changes until Close. While the node is away, the last list stays in use. Requests with an Erwik-Transaction header,
// and those that no instance takes, go through the gateway. Only the node gets the token, so the gateway also serves
// instances with a price, and deployed ones if ERWIK_EDIT_TOKEN is set.
func Balance(ctx context.Context, service string) (*Service, error) {
	s := &Service{name: service, direct: &http.Transport{
		DialContext: (&net.Dialer{Timeout: 2 * time.Second}).DialContext, MaxIdleConnsPerHost: 64, IdleConnTimeout: watchTime,
	}}
	index, err := s.update(ctx, 0, 0)
	if err != nil {
		return nil, fmt.Errorf("resolve %s: %w", service, err)
	}
	ctx, s.stop = context.WithCancel(context.WithoutCancel(ctx))
	s.watching.Go(func() {
		for ctx.Err() == nil {
			if index, err = s.update(ctx, index, watchTime); err != nil {
				select {
				case <-time.After(time.Second):
				case <-ctx.Done():
				}
			}
		}
	})
	return s, nil
}

// update reads the instances once they have changed after an index. It returns the new index, or 0 after an error.
func (s *Service) update(ctx context.Context, index uint64, wait time.Duration) (uint64, error) {
	list, err := watch(ctx, s.name, index, wait)
	if err != nil {
		return 0, err
	}
	var addresses []string
	for _, i := range list.Items {
		if i.State == "passing" && !i.needsGateway() {
			addresses = append(addresses, slices.Repeat([]string{i.Address}, min(max(1, i.Weight), 100))...)
		}
	}
	s.addresses.Store(&addresses)
	return list.Index, nil
}

// Close ends the watch of [Balance].
func (s *Service) Close() error {
	if s.direct != nil {
		s.stop()
		s.watching.Wait()
		s.direct.CloseIdleConnections()
	}
	return nil
}

// Call sends a request for a path. The caller closes the body of the response.
func (s *Service) Call(ctx context.Context, method, path string, body io.Reader) (*http.Response, error) {
	r, err := http.NewRequestWithContext(ctx, method, "/"+strings.TrimPrefix(path, "/"), body)
	if err != nil {
		return nil, err
	}
	return s.RoundTrip(r)
}

// RoundTrip implements [http.RoundTripper]. After a failed connection, a request goes to the next instance if its
// body can be read again, and it is idempotent or was not sent.
func (s *Service) RoundTrip(r *http.Request) (*http.Response, error) {
	body := r.Body
	for _, address := range s.order(r) {
		out := r.Clone(r.Context())
		out.URL.Scheme, out.URL.Host, out.Host, out.Body = "http", address, "", body
		response, err := s.direct.RoundTrip(out)
		if err == nil || !mayRepeat(r, err) {
			return response, err
		}
		if r.GetBody != nil {
			if body, err = r.GetBody(); err != nil {
				return nil, err
			}
		}
	}
	out, err := newRequest(r.Context(), r.Method, "/-/call/"+url.PathEscape(s.name)+r.URL.RequestURI(), body)
	if err != nil {
		return nil, err
	}
	maps.Copy(out.Header, r.Header)
	if out.ContentLength, out.GetBody = r.ContentLength, r.GetBody; s.instance != "" {
		out.Header.Set(instanceHeader, s.instance)
	}
	return http.DefaultTransport.RoundTrip(out)
}

// order returns the addresses to try before the gateway.
func (s *Service) order(r *http.Request) []string {
	all := s.addresses.Load()
	if all == nil || len(*all) == 0 || r.Header.Get(transactionHeader) != "" {
		return nil
	}
	at := s.turn.Add(1) % uint64(len(*all))
	return slices.Compact(slices.Concat((*all)[at:], (*all)[:at]))
}

func mayRepeat(r *http.Request, err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	harmless := ok && op.Op == "dial" || slices.Contains([]string{"", "GET", "HEAD", "OPTIONS", "PUT", "DELETE"}, r.Method)
	return harmless && r.Context().Err() == nil && (r.Body == nil || r.Body == http.NoBody || r.GetBody != nil)
}

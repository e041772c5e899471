package services

import (
	"io"
	"net/http"
)

// nodeTransport serves the calls of other nodes. A gateway cannot send a streamed body twice. So if a deployed instance
// has got nothing of one, its node passes it to the instance's successor.
type nodeTransport struct{ g *gateway }

// RoundTrip implements http.RoundTripper.
func (t nodeTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	service := r.Header.Get(streamedHeader)
	r.Header.Del(streamedHeader) // so the next node does not pass it on again
	if _, deployed := t.g.s.reservation(service); !deployed || r.Body == nil {
		return innerTransport(t).RoundTrip(r)
	}
	first := r.Clone(r.Context())
	first.Body = io.NopCloser(r.Body)
	response, err := innerTransport(t).RoundTrip(first)
	if !isUnsent(err) {
		return response, err
	}
	tried := &Status{Instance: Instance{Service: service}, key: r.Header.Get(keyHeader), deployed: true}
	successors, _ := t.g.lastResort(r, []*Status{tried}) // without one, the first error stands
	if len(successors) == 0 {
		return nil, err
	}
	return t.g.send(r, successors[0])
}

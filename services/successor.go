package services

import (
	"io"
	"net/http"
	"strings"
)

// A gateway cannot send a streamed body twice. So it tells the instance's node which tries would follow, and if the
// instance has got nothing of the call, that node makes them. The gateway has checked rights and prices for all.

// offerMark follows the key of an instance in nextHeader if the try is an offer.
const offerMark = "?"

// delegateTries prepares a streamed call to the instance st of another node.
func delegateTries(h http.Header, st *Status, next []*Status) {
	if st.deployed {
		h.Set(streamedHeader, st.Service)
	}
	for _, other := range next[:min(len(next), maxTries-1)] {
		if other.unlessFull {
			h.Add(nextHeader, other.key+offerMark)
		} else {
			h.Add(nextHeader, other.key)
		}
	}
}

// delegatedTries reads the values of nextHeader. It leaves out instances that this node does not know.
func (g *gateway) delegatedTries(values []string) (tries []*Status) {
	for _, value := range values[:min(len(values), maxTries)] {
		key, isOffer := strings.CutSuffix(value, offerMark)
		switch st := g.s.view.withKey(key); {
		case st == nil || st.State != Passing:
		case isOffer:
			tries = append(tries, st.asOffer())
		default:
			tries = append(tries, st)
		}
	}
	return tries
}

// nodeTransport serves the calls of other nodes.
type nodeTransport struct{ g *gateway }

// RoundTrip implements http.RoundTripper.
func (t nodeTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	service, next := r.Header.Get(streamedHeader), r.Header.Values(nextHeader)
	r.Header.Del(streamedHeader) // so the next node does not pass it on again
	r.Header.Del(nextHeader)
	_, deployed := t.g.s.reservation(service)
	if !deployed && len(next) == 0 || r.Body == nil {
		return innerTransport(t).RoundTrip(r)
	}
	first := r.Clone(r.Context())
	first.Body = io.NopCloser(r.Body)
	response, err := innerTransport(t).RoundTrip(first)
	if !isUnsent(err) {
		return response, err
	}
	r.Header.Del(offerHeader)
	r.Header.Del(othersHeader)
	if tries := t.g.delegatedTries(next); len(tries) > 0 {
		return t.g.tryAll(r, tries, 0)
	}
	tried := &Status{Instance: Instance{Service: service}, key: r.Header.Get(keyHeader), deployed: deployed}
	successors, _ := t.g.lastResort(r, []*Status{tried}) // without one, the first error stands
	if len(successors) == 0 {
		return nil, err
	}
	return t.g.send(r, successors[0])
}

package services

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
)

// A call overflows to a far instance when the near ones are full. Only its host knows whether a deployed instance is
// full, since many gateways call it. So a gateway offers the call, and the host may decline.

var errFull = fmt.Errorf("%w: it is full", errNoInstance)

// withOverflow returns the tries of a call to a deployed service: first offers, from near to far, and then tries that
// cannot be declined. These begin anywhere, so that the queues of an overloaded service grow evenly.
func withOverflow(nearestFirst []*Status) []*Status {
	ejected, working := partition(nearestFirst, (*Status).isEjected)
	var offers []*Status
	for _, st := range working[:min(len(working), maxOffers)] {
		offers = append(offers, st.asOffer())
	}
	return slices.Concat(offers, rotated(working, rand.Uint64()), ejected)
}

// asOffer returns a try that the instance's host may decline.
func (st *Status) asOffer() *Status {
	offer := *st
	offer.unlessFull = true
	return &offer
}

// declines reports whether a call is an offer for which the instance has no room.
func (h *hosted) declines(r *http.Request) bool {
	if r.Header.Get(offerHeader) == "" {
		return false
	}
	r.Header.Del(offerHeader)
	return h.transport.IsFull()
}

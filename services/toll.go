package services

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/grpcwire"
	"github.com/erwik/erwik/internal/route"
)

// SetToll makes all calls that enter this node's gateway pass a toll. Those that other nodes forward have passed theirs.
func (h Hosting) SetToll(toll api.Toll) { h.gateway.toll.Store(&toll) }

// passToll makes a call that the toll admits. Its retries are one call to the toll.
func (g *gateway) passToll(toll api.Toll, r *http.Request, to call) (response *http.Response, err error) {
	terms, all, err := g.termsOf(r, to)
	if err != nil {
		return nil, err
	}
	isFree := terms.Price > 0 && isPreflight(r)
	if isFree {
		terms.Price, r = 0, withoutQuery(r)
	}
	settle, err := toll.Admit(r, terms)
	if err != nil {
		return nil, err
	}
	begun := time.Now()
	if all == nil {
		all, err = g.choose(r, to)
	}
	if err == nil {
		response, err = g.deliver(r, all, to)
	}
	switch took := time.Since(begun); {
	case err != nil && r.Context().Err() != nil:
		settle(0, took)
	case err != nil:
		settle(http.StatusBadGateway, took)
	case isFree:
		settle(response.StatusCode, took)
		keepPreflight(response)
	case terms.Price > 0 && repeatsCall(r, response):
		settle(0, took)
	case terms.Price == 0 || response.StatusCode == http.StatusSwitchingProtocols:
		settle(grpcwire.Outcome(response), took)
	default:
		response.Body = &paidBody{ReadCloser: response.Body, request: r, response: response, took: took, settle: settle}
	}
	return response, err
}

// termsOf returns what a call costs, and the instances that ask this price. For a deployed service it returns none,
// because choosing could start one.
func (g *gateway) termsOf(r *http.Request, to call) (terms api.Call, all []*Status, err error) {
	terms = api.Call{Service: to.service, Inside: to.inside, Guest: to.guest}
	if deployment, deployed := g.s.reservation(to.service); deployed {
		if !to.inside && !deployment.External {
			return terms, nil, errOutside
		}
		guest, _ := g.s.reservation(terms.Guest) // its owner may have no cap, and so pays only prices that admins have set
		terms.Price, terms.Payee, terms.Sponsor = deployment.Price, deployment.Account, guest.Account
		terms.Spend, terms.Capped = guest.Spend, guest.Capped
		return terms, nil, nil
	}
	if all, err = g.choose(r, to); err != nil {
		return terms, nil, err
	}
	terms.Price, terms.Payee = all[0].Price, api.Party(all[0].Account)
	differs := func(st *Status) bool { return st.Price != terms.Price || st.Account != string(terms.Payee) }
	return terms, slices.DeleteFunc(all, differs), nil
}

// noteForwarded tells the toll whether another node has responded.
func (g *gateway) noteForwarded(r *http.Request, st *Status, err error) {
	if toll := g.toll.Load(); toll != nil && st.owner != g.s.self && r.Context().Err() == nil {
		(*toll).Forwarded(st.owner, err == nil)
	}
}

// paidBody settles a call when its response ends. One that breaks off has failed, unless the client has left.
type paidBody struct {
	io.ReadCloser
	request  *http.Request
	response *http.Response
	size     int64
	took     time.Duration
	settle   func(int, time.Duration)
	once     sync.Once
}

func (b *paidBody) end(status int) { b.once.Do(func() { b.settle(status, b.took) }) }

func (b *paidBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.size += int64(n)
	switch {
	case route.ExceedsResponseLimit(b.request.Context(), b.size):
		b.end(0) // the caller gets nothing, through no fault of the service
	case b.size > 0 && grpcwire.Is(b.response.Header): // a caller could make any stream fail in the end, by its deadline
		b.end(b.response.StatusCode)
	case err == io.EOF:
		b.end(grpcwire.Outcome(b.response))
	case err != nil && b.request.Context().Err() == nil:
		b.end(http.StatusBadGateway)
	}
	return n, err
}

func (b *paidBody) Close() error {
	b.end(grpcwire.Outcome(b.response))
	return b.ReadCloser.Close()
}

// writeRefusal responds if err comes from the toll, or from the gate of an app.
func writeRefusal(w http.ResponseWriter, err error) (written bool) {
	if unpaid, ok := errors.AsType[*api.PaymentRequired](err); ok {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(unpaid.Status)
		json.NewEncoder(w).Encode(unpaid) // it fails only if the client has left
		return true
	}
	refusal, ok := errors.AsType[*api.Error](err)
	if ok {
		if refusal.Status == http.StatusTooManyRequests {
			w.Header().Set("Retry-After", "1")
		}
		http.Error(w, refusal.Detail.String()+"\n"+refusal.Next.String(), refusal.Status)
	}
	return ok
}

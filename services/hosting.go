package services

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/upstream"
	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/storage"
)

// Hosting is the registry as the node's runtime uses it. The runtime checks its instances itself, and their calls
// reach it without a network.
type Hosting struct{ *Services }

// reservations are the deployed names.
type reservations struct {
	names map[string]api.Reservation
	wake  func(ctx context.Context, service string) (node storage.NodeID, id string, err error)
}

// hosted is an instance of this node's runtime.
type hosted struct {
	service, address string
	transport        registry.Guest
	calls            *quota
	transactions     transactions
}

// announced is the fact about an instance.
type announced struct {
	Instance
	Deployed bool `json:"deployed,omitempty"`
}

// Reserve replaces the names that only the runtimes serve. If a call finds no instance of one, wake names one.
func (h Hosting) Reserve(names map[string]api.Reservation, wake func(context.Context, string) (storage.NodeID, string, error)) {
	h.reserved.Store(&reservations{names, wake})
	h.mu.Lock()
	h.listed++
	h.mu.Unlock()
	h.refresh()
}

func (s *Services) reservation(service string) (r api.Reservation, reserved bool) {
	r, reserved = s.reserved.Load().names[service]
	return r, reserved
}

// refuseReserved returns an error for a deployed name.
func (s *Services) refuseReserved(service string) error {
	if _, reserved := s.reservation(service); reserved {
		return &Refusal{http.StatusConflict, "deployed", service + " is a deployed service, and accepts no other instances", "choose another name"}
	}
	return nil
}

// Host adds a healthy instance.
func (h Hosting) Host(in api.Instance, transport registry.Guest) error {
	fact := announced{Deployed: true, Instance: Instance{
		Service: in.Service, ID: in.ID, Address: in.Address, Version: in.Version, Doc: in.Doc, Source: in.Source, External: in.External,
		Price: in.Price, Account: in.Account, Protocol: in.Protocol,
		Endpoints: api.Map(in.Endpoints, func(e api.Endpoint) Endpoint { return Endpoint(e) }),
		Check:     Check{TTL: Duration(maxInterval)}, // other nodes leave such a check to the owner
	}}
	if err := fact.normalize(); err != nil {
		return err
	}
	text, err := json.Marshal(fact)
	if err != nil {
		return err
	}
	key := keyOf(h.self, in.Service, in.ID)
	h.mu.Lock()
	h.hosted[key] = &hosted{service: in.Service, address: fact.Address, transport: transport, calls: newQuota(maxCalls, maxCallsOfClient)}
	h.mu.Unlock()
	return errors.Join(h.cfg.Mesh.Set(Instances, key, text), h.Mark(in.Service, in.ID, string(Passing), ""))
}

// Mark sets the [State] of a hosted instance. In any state, it gets the calls of its transactions.
func (h Hosting) Mark(service, id, state, reason string) error {
	key := keyOf(h.self, service, id)
	instance := h.hostedAt(key)
	if instance == nil {
		return fmt.Errorf("%s/%s is not hosted here", service, id)
	}
	text, err := json.Marshal(result{Address: instance.address, State: State(state), Reason: reason, At: time.Now().Unix()})
	if err != nil {
		return err
	}
	defer h.refresh()
	return h.cfg.Mesh.Set(Checks, key, text)
}

// Unhost removes a hosted instance.
func (h Hosting) Unhost(service, id string) error {
	key := keyOf(h.self, service, id)
	h.mu.Lock()
	delete(h.hosted, key)
	h.mu.Unlock()
	defer h.refresh()
	return errors.Join(h.cfg.Mesh.Set(Instances, key, nil), h.cfg.Mesh.Set(Checks, key, nil))
}

// InTransaction reports whether a transaction may still call a hosted instance.
func (h Hosting) InTransaction(service, id string) bool {
	instance := h.hostedAt(keyOf(h.self, service, id))
	_, reserved := h.reservation(service)
	return reserved && instance != nil && instance.transactions.open()
}

// CallFrom passes on a request of a guest of the service caller. depth counts the calls that wait for it.
func (h Hosting) CallFrom(w http.ResponseWriter, r *http.Request, caller, service string, depth int) {
	r = r.WithContext(context.WithValue(r.Context(), callKey{}, call{service: service, inside: true, guest: caller, depth: depth}))
	r.Host, r.RemoteAddr = service+"."+serviceZone, "" // a guest has no address, least of all a local one
	dropInnerHeaders(r.Header)
	r.Header.Del("Connection") // it could name the following headers
	r.Header.Set(callerHeader, caller)
	r.Header.Set(api.DepthHeader, strconv.Itoa(depth))
	h.gateway.proxy.ServeHTTP(w, r)
}

// Deliver passes on a request that the node has made from a message. If no instance has got it, the header of w has
// [api.UnreachedHeader] in the end.
func (h Hosting) Deliver(w http.ResponseWriter, r *http.Request, service string) {
	var reached bool
	r = r.WithContext(context.WithValue(r.Context(), callKey{}, call{service: service, inside: true, byNode: true, reached: &reached}))
	r.Host = service + "." + serviceZone
	h.gateway.proxy.ServeHTTP(w, r)
	if w.Header().Del(api.UnreachedHeader); !reached {
		w.Header().Set(api.UnreachedHeader, "1")
	}
}

func (s *Services) hostedAt(key string) *hosted {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hosted[key]
}

// callHosted passes a call to an instance of this node's runtime.
func (s *Services) callHosted(h *hosted, r *http.Request) (*http.Response, error) {
	if id := r.Header.Get(holdsHeader); id != "" {
		return h.transactions.respond(id), nil
	}
	if err := s.checkAdmitted(r, h.service); err != nil {
		return nil, err
	}
	if h.declines(r) {
		return nil, errFull
	}
	release := func() {}
	if r.Header.Get(api.DepthHeader) == "" { // the runtime bounds nested calls where they begin
		var ok bool
		if release, ok = h.calls.acquire(callerOf(r)); !ok {
			return nil, errTooManyCalls
		}
	}
	if id := s.transactionOf(r, h.service); id != "" {
		if !h.transactions.touch(id) {
			release()
			return nil, fmt.Errorf("%w: it has %d open transactions", errNoInstance, maxTransactions)
		}
		defer h.transactions.touch(id)
	}
	r.Header.Del(api.InstanceHeader) // a guest may pass its headers on to another service
	response, err := h.transport.RoundTrip(r)
	if err != nil {
		release()
		return nil, err
	}
	response.Body = upstream.OnClose(response.Body, release)
	return response, nil
}

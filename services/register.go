package services

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"reflect"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// registration is an instance that registered at this node.
type registration struct {
	Instance *Instance  `json:"instance"`
	Client   netip.Addr `json:"client"`
	Expired  bool       `json:"expired,omitempty"` // it was not renewed in time; a restart forgets it
	User     string     `json:"user,omitempty"`    // the ID of the user who registered it, if any
}

// checkChange refuses a caller who may neither replace nor remove a registration, which may be nil.
func (r *registration) checkChange(by api.Registrant) error {
	if r == nil || r.User == "" || r.User == by.User || by.Admin {
		return nil
	}
	detail := fmt.Sprintf("another user has registered the instance %s of %s", r.Instance.ID, r.Instance.Service)
	return &Refusal{http.StatusForbidden, "not_yours", detail, "use another ID, or ask that user or an admin"}
}

// Register adds an instance, or replaces it. client is the address of the asking program. An instance that a user has
// registered is replaced only by that user or an admin.
func (s *Services) Register(by api.Registrant, client, service, id string, body []byte) (api.Instance, error) {
	from, err := netip.ParseAddr(client)
	if err != nil {
		return api.Instance{}, fmt.Errorf("address of the client: %w", err)
	}
	from = from.Unmap().WithZone("")
	i, err := parse(service, id, body, from)
	if err == nil {
		err = s.register(by, from, i)
	}
	if refused, ok := errors.AsType[*Refusal](err); ok {
		s.warn("registration refused: "+refused.Code, "client", client, "err", err)
	}
	if err != nil {
		return api.Instance{}, err
	}
	return i.toAPI(), nil
}

func (s *Services) register(by api.Registrant, from netip.Addr, i *Instance) error {
	if err := s.refuseReserved(i.Service); err != nil {
		return err
	}
	if host := i.host(); host != from && !s.inNets(i.Address) && !(s.isOwn(from) && s.isOwn(host)) {
		return &Refusal{http.StatusForbidden, "foreign_address", fmt.Sprintf("%s is not the address of the client, %s", host, from),
			"register from that machine, or start the node with --service-net " + host.String()}
	}
	s.registering.Lock()
	defer s.registering.Unlock()
	key := keyOf(s.self, i.Service, i.ID)
	old := s.registration(key)
	if err := old.checkChange(by); err != nil {
		return err
	}
	if old == nil {
		if err := s.makeRoom(by, from); err != nil {
			return &Refusal{http.StatusTooManyRequests, "too_many_instances", err.Error(), "remove others, or register at another node"}
		}
	}
	defer s.checks.renewed(key)
	r := &registration{Instance: i, Client: from, User: by.User}
	if old != nil && old.User != "" { // it stays that user's, whose program may renew it
		r.User = old.User
	}
	if old != nil && !old.Expired && old.User == r.User && equal(old.Instance, i) {
		return nil
	}
	s.mu.Lock()
	s.own[key] = r
	s.mu.Unlock()
	if err := errors.Join(s.keep(key, r), s.announce(i)); err != nil {
		return errors.Join(err, s.remove(key))
	}
	s.refresh()
	if old != nil {
		s.checks.doubt(key, "") // a new version may work where the old one failed
	}
	return nil
}

func (s *Services) registration(key string) *registration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.own[key]
}

// keep writes a registration to the disk.
func (s *Services) keep(key string, r *registration) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return s.cfg.Store.PutState(storage.State{Name: statePrefix + key, Value: text})
}

// makeRoom returns an error if a client or this node has too many instances. Before, it removes the client's instance
// that has failed for the longest time, of those that the caller may remove.
func (s *Services) makeRoom(by api.Registrant, client netip.Addr) error {
	mine := make(map[string]bool) // → whether the caller may remove it
	s.mu.Lock()
	all := len(s.own)
	for key, r := range s.own {
		if network(r.Client) == network(client) {
			mine[key] = r.checkChange(by) == nil
		}
	}
	s.mu.Unlock()
	if len(mine) < maxOfClient && all < maxOwn {
		return nil
	}
	var dead *Status
	s.view.mu.RLock()
	for _, all := range s.view.services {
		for _, st := range all {
			if mine[st.key] && st.State == Failing && time.Since(st.Since) > deadTime && (dead == nil || st.Since.Before(dead.Since)) {
				dead = st
			}
		}
	}
	s.view.mu.RUnlock()
	switch {
	case dead != nil:
		return s.remove(dead.key)
	case len(mine) >= maxOfClient:
		return fmt.Errorf("the client %s has %d instances", client, len(mine))
	}
	return fmt.Errorf("this node has %d instances", all)
}

// network returns the addresses that count as one client: with IPv6, a network of 64 bits.
func network(client netip.Addr) netip.Prefix {
	bits := 64
	if client.Is4() {
		bits = 32
	}
	n, _ := client.Prefix(bits) // fits every address
	return n
}

// Deregister removes an instance that registered at this node, with the same restriction as Register. Running calls
// end normally.
func (s *Services) Deregister(by api.Registrant, service, id string) error {
	s.registering.Lock()
	defer s.registering.Unlock()
	key := keyOf(s.self, service, id)
	old := s.registration(key)
	if old == nil {
		return &Refusal{http.StatusNotFound, "no_instance", fmt.Sprintf("no instance %s of %s is registered at this node", id, service), "see where it is: erwik service describe " + service}
	}
	if err := old.checkChange(by); err != nil {
		return err
	}
	return s.remove(key)
}

// remove removes a registration. The caller holds registering.
func (s *Services) remove(key string) error {
	s.mu.Lock()
	delete(s.own, key)
	s.mu.Unlock()
	err := errors.Join(s.cfg.Store.PutState(storage.State{Name: statePrefix + key}), s.cfg.Mesh.Set(Instances, key, nil))
	s.refresh()
	return err
}

// expire notes by how much an instance has missed the time to register again. In the end, it removes the instance.
func (s *Services) expire(key string, late time.Duration) {
	s.registering.Lock()
	defer s.registering.Unlock()
	r := s.registration(key)
	var err error
	switch {
	case r == nil:
	case late > goneTime:
		err = s.remove(key)
	case r.Expired != (late > 0):
		r.Expired = late > 0
		err = s.keep(key, r)
	}
	if err != nil {
		s.log.Error("keep the registration of a service", "err", err)
	}
}

func equal(a, b *Instance) bool { return reflect.DeepEqual(a, b) }

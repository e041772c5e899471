package services

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// An instance of a stateful service remembers its transactions. A gateway that meets one for the first time asks all
// instances, so it stays in place when instances come and go. A new transaction is placed by rendezvous hashing.

// transactionOf returns a short name for the transaction of a call, or "" if there is none or it does not matter.
func (s *Services) transactionOf(r *http.Request, service string) string {
	if reservation, _ := s.reservation(service); !reservation.Stateful || r.Header.Get(api.TransactionHeader) == "" {
		return ""
	}
	return keyOf(storage.NodeID{}, service, r.Header.Get(api.TransactionHeader))
}

// transactions holds when each transaction of an instance was last used.
type transactions struct {
	mu            sync.Mutex
	used          map[string]time.Time
	newest, swept time.Time
}

// touch reports false for a new transaction beyond the limit.
func (t *transactions) touch(id string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.used == nil {
		t.used = make(map[string]time.Time)
	}
	now := time.Now()
	if now.Sub(t.swept) > time.Second {
		maps.DeleteFunc(t.used, func(_ string, used time.Time) bool { return now.Sub(used) >= transactionTime })
		t.swept = now
	}
	if _, known := t.used[id]; !known && len(t.used) >= maxTransactions {
		return false
	}
	t.used[id], t.newest = now, now
	return true
}

func (t *transactions) open() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return time.Since(t.newest) < transactionTime
}

// respond tells a gateway whether the instance holds a transaction.
func (t *transactions) respond(id string) *http.Response {
	t.mu.Lock()
	defer t.mu.Unlock()
	response := &http.Response{StatusCode: http.StatusNotFound, Header: http.Header{}, Body: http.NoBody}
	if time.Since(t.used[id]) < transactionTime {
		response.StatusCode = http.StatusNoContent
	}
	return response
}

// binding is where a gateway has last sent a transaction.
type binding struct {
	key  string
	used time.Time
}

// sticky returns the one instance for a transaction.
func (g *gateway) sticky(r *http.Request, service, id string, passing []*Status) ([]*Status, error) {
	st, err := g.holder(r.Context(), id, g.s.callable(service))
	if st == nil && err == nil && len(passing) == 0 {
		passing, err = g.wake(r, service)
	}
	if err != nil {
		return nil, err
	}
	if st == nil {
		st = slices.MaxFunc(passing, func(a, b *Status) int {
			x, y := rendezvous(id+a.key, a.owner), rendezvous(id+b.key, b.owner)
			return bytes.Compare(x[:], y[:])
		})
	}
	g.bindings.Put(id, binding{st.key, time.Now()}, 1)
	return []*Status{st}, nil
}

// holder returns the instance that holds a transaction, or nil if surely none does.
func (g *gateway) holder(ctx context.Context, id string, all []*Status) (*Status, error) {
	// A binding ends well before the instance forgets, after which another gateway could choose anew.
	if known, _ := g.bindings.Get(id); time.Since(known.used) < transactionTime/2 {
		if at := slices.IndexFunc(all, func(st *Status) bool { return st.key == known.key }); at >= 0 {
			return all[at], nil
		}
	}
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	holds, failures := make([]bool, len(all)), make([]error, len(all))
	var asking sync.WaitGroup
	for n, st := range all {
		asking.Go(func() {
			r := &http.Request{Method: http.MethodOptions, URL: &url.URL{Path: "/"}, Header: http.Header{holdsHeader: {id}}}
			if response, err := g.send(r.WithContext(ctx), st); err == nil {
				response.Body.Close()
				if holds[n] = response.StatusCode == http.StatusNoContent; holds[n] {
					cancel()
				}
			} else if !errors.Is(err, errNoInstance) {
				failures[n] = fmt.Errorf("%w: the transaction may be on %s, which does not respond", errNoInstance, st.Node)
			}
		})
	}
	asking.Wait()
	if at := slices.Index(holds, true); at >= 0 {
		return all[at], nil
	}
	return nil, cmp.Or(failures...)
}

package services

import (
	"hash/maphash"
	"net/http"
	"slices"
	"sync/atomic"
)

// attempt identifies a call, by hashes.
type attempt struct {
	client  uint64 // never 0
	request uint64 // 0 if the body is streamed, and so can't be compared
}

// attemptOf hashes everything by which a client can influence the outcome of its call.
func attemptOf(seed maphash.Seed, r *http.Request, body []byte, whole bool) attempt {
	a := attempt{client: maphash.String(seed, callerOf(r)) | 1}
	if whole {
		var h maphash.Hash
		h.SetSeed(seed)
		maphash.WriteComparable(&h, [3]string{r.Method, r.Host, r.URL.RequestURI()})
		r.Header.Write(&h) // writing to a hash never fails
		h.Write(body)
		a.request = h.Sum64()
	}
	return a
}

// outcomes is what this node remembers of its calls to one instance.
type outcomes struct {
	failedFor atomic.Uint64                // the client of the last call, if that failed
	served    [maxRemembered]atomic.Uint64 // recent requests that succeeded; a newer one may take the slot
}

func (o *outcomes) record(a attempt, failed bool) {
	slot := &o.served[a.request%maxRemembered]
	if failed {
		o.failedFor.Store(a.client)
		slot.CompareAndSwap(a.request, 0)
		return
	}
	o.failedFor.Store(0)
	slot.Store(a.request)
}

// blames reports whether a failure of the call would be the fault of the instance, not of the request. That takes
// another instance that works, and evidence that a single client cannot produce against a healthy program: the other
// instance has served the identical request, or this one has just failed another client.
func (a attempt) blames(st *Status, all []*Status) bool {
	last := st.outcomes.failedFor.Load()
	failsOthers := last != 0 && last != a.client
	return slices.ContainsFunc(all, func(other *Status) bool {
		served := a.request != 0 && other.outcomes.served[a.request%maxRemembered].Load() == a.request
		return other != st && other.outcomes.failedFor.Load() == 0 && (served || failsOthers)
	})
}

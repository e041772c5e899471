package services

import (
	"hash/maphash"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/grpcwire"
)

// attempt identifies a call, by hashes.
type attempt struct {
	client  uint64 // never 0
	request uint64 // 0 if the body is streamed, and so can't be compared
	method  uint64 // 0 unless it is a gRPC call
}

// attemptOf hashes everything by which a client can influence the outcome of its call.
func attemptOf(seed maphash.Seed, r *http.Request, body []byte, whole bool) attempt {
	a := attempt{client: maphash.String(seed, callerOf(r)) | 1}
	if grpcwire.Is(r.Header) {
		a.method = maphash.String(seed, r.URL.Path)
	}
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
	served    [maxRemembered]atomic.Uint64 // recent requests and methods that succeeded; a newer one may take the slot
	failures  atomic.Pointer[failures]     // nil after a success
}

// failures are those since an instance's last success. Of concurrent ones, some may be missed.
type failures struct {
	count, blamed int
	last          time.Time
}

func (o *outcomes) succeeded(a attempt) {
	o.failedFor.Store(0)
	o.failures.Store(nil)
	for _, hash := range []uint64{a.request, a.method} {
		if hash != 0 {
			o.served[hash%maxRemembered].Store(hash)
		}
	}
}

// missed notes a call that the instance has not served, perhaps because it never got it.
func (o *outcomes) missed(a attempt) {
	o.failedFor.Store(a.client)
	for _, hash := range []uint64{a.request, a.method} {
		o.served[hash%maxRemembered].CompareAndSwap(hash, 0)
	}
}

func (o *outcomes) failed(a attempt, blamed bool) {
	o.missed(a)
	var f failures
	if before := o.failures.Load(); before != nil {
		f = *before
	}
	f.count++
	if blamed {
		f.blamed++
	}
	f.last = time.Now()
	o.failures.Store(&f)
}

func (o *outcomes) hasServed(hash uint64) bool {
	return hash != 0 && o.served[hash%maxRemembered].Load() == hash
}

// isSuspect reports whether the last calls have failed, whoever is at fault.
func (o *outcomes) isSuspect() bool {
	f := o.failures.Load()
	return f != nil && f.count >= suspectCalls && time.Since(f.last) < suspectTime
}

// isEjected reports whether a deployed instance fails what others serve, and so comes last for a while. It has no
// circuit breaker, which would cut its transactions off.
func (st *Status) isEjected() bool {
	f := st.outcomes.failures.Load()
	return st.deployed && f != nil && f.blamed >= badCalls && time.Since(f.last) < barTime
}

// blame says which failures of a call would be the fault of the instance, not of the request.
type blame string

// The values are those of othersHeader.
const (
	noFailure      blame = ""
	anyFailure     blame = "1"
	unavailability blame = "unavailable" // gRPC's status UNAVAILABLE
)

// covers reports whether a failure is the instance's fault. The response is nil if there was none.
func (b blame) covers(response *http.Response) bool {
	if b == unavailability {
		return response != nil && grpcwire.IsUnavailable(response)
	}
	return b != noFailure
}

// blames judges a call to st in advance. Blame takes another instance that works, and evidence that a single client
// cannot produce against a healthy program: the other instance has served the identical request, or this one has just
// failed another client. gRPC streams its requests, so they cannot be compared. But UNAVAILABLE is a statement about
// the server, and counts if the other instance has served the same method.
func (a attempt) blames(st *Status, all []*Status) blame {
	last := st.outcomes.failedFor.Load()
	failsOthers := last != 0 && last != a.client
	found := noFailure
	for _, other := range all {
		switch {
		case other.key == st.key || other.outcomes.failedFor.Load() != 0:
		case failsOthers || other.outcomes.hasServed(a.request):
			return anyFailure
		case other.outcomes.hasServed(a.method):
			found = unavailability
		}
	}
	return found
}

package node

import (
	"net/http"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// unpaidTime is how long a farm's word holds. The farm repeats it with each change, but a wiki that only its mesh
// uses would never hear of a payment.
const unpaidTime = 5 * time.Minute

var errUnpaid = api.Refuse(http.StatusPaymentRequired, "no_credit", "ask the owner to add credits",
	"this wiki is read-only, because its owner has no credits")

// funding is what a wiki has heard from its farm about its owner's credits.
type funding struct{ unpaidAt atomic.Pointer[time.Time] }

// hear takes the header of a request that has come from the farm.
func (f *funding) hear(h http.Header) {
	switch h.Get(api.UnpaidHeader) {
	case "true":
		f.unpaidAt.Store(new(time.Now()))
	case "false":
		f.unpaidAt.Store(nil)
	}
}

// check refuses while the wiki is unpaid. The store knows which saves must pass all the same.
func (f *funding) check() error {
	if at := f.unpaidAt.Load(); at != nil && time.Since(*at) < unpaidTime {
		return errUnpaid
	}
	return nil
}

// guard is for routes that accept changes without a save.
func (f *funding) guard(routes []route.Route) []route.Route {
	for i, r := range routes {
		if r.Method == http.MethodGet {
			continue
		}
		routes[i].Handler.Serve = func(c route.Call) error {
			if err := f.check(); err != nil {
				return err
			}
			return r.Handler.Serve(c)
		}
	}
	return routes
}

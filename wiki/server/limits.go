package server

import (
	"errors"
	"net/http"

	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/metrics"
)

// The limits of requests. docs/reference/limits.md lists them, and a test
// compares the two.
const (
	// For each kind, the first number of requests is served at once, and the second may
	// wait. A further one gets 503, or 429 if its client has half of all slots.
	maxViews, maxViewsWaiting       = 64, 4096 // pages, files and short lists
	maxCostly, maxCostlyWaiting     = 8, 256   // history, differences, lists of changes
	maxPreviews, maxPreviewsWaiting = 2, 64    // texts that are being written
	maxSaves, maxSavesWaiting       = 256, 512 // edits, once their body has arrived
	maxStatus, maxStatusWaiting     = 16, 256  // status, doctor, metrics
	maxPacks, maxPacksWaiting       = 16, 64   // clones and fetches with git

	// maxBodyMemory bounds the bytes of all bodies above smallBody whose answers
	// have not begun; a further body is refused.
	maxBodyMemory = budget.RequestBodies
	smallBody     = 16 << 10
	// maxAnswerMemory bounds the unsent bytes of answers above largeAnswer, and
	// the texts of conflicts, each counted conflictCost times. Above the limit, views are
	// refused, and a save that conflicts gets the answer "busy".
	maxAnswerMemory = budget.Responses
	largeAnswer     = 64 << 10
	conflictCost    = 4 // a conflict is written as JSON or HTML, into a buffer that grows
	// retryMin and retryMax bound the random time, in seconds, after which a refused
	// client may try again.
	retryMin, retryMax = 1, 4
	// maxReaders is how many clients may follow events; the next one is refused.
	// feedBuffer is how many events wait for each. A slower client loses events, and
	// gets their number.
	maxReaders = 1000
	feedBuffer = 1024
)

// Limits are the limiters of all kinds of requests.
type Limits struct {
	Views, Costly, Previews, Saves, Status, Packs *limit.Requests
}

func newLimits(m *metrics.Set) *Limits {
	limiter := func(kind string, serve, wait int) *limit.Requests {
		l := limit.NewRequests(serve, wait, func(err error) {
			reason := "full"
			if errors.Is(err, limit.ErrShare) {
				reason = "share"
			}
			m.Refused(kind, reason)
		})
		m.Limiter(kind, func() float64 { return float64(l.Inside()) })
		return l
	}
	return &Limits{
		Views: limiter("views", maxViews, maxViewsWaiting), Costly: limiter("costly", maxCostly, maxCostlyWaiting),
		Previews: limiter("previews", maxPreviews, maxPreviewsWaiting), Saves: limiter("saves", maxSaves, maxSavesWaiting),
		Status: limiter("watch", maxStatus, maxStatusWaiting), Packs: limiter("packs", maxPacks, maxPacksWaiting),
	}
}

// forReading returns the limiter of a route's GET, or nil if it has none.
func (l *Limits) forReading(kind route.Limit) *limit.Requests {
	switch kind {
	case route.View:
		return l.Views
	case route.Costly:
		return l.Costly
	case route.Status:
		return l.Status
	}
	return nil
}

// ClientOf names the client whose share a request counts against, "" for a trusted one.
func (s *Shared) ClientOf(r *http.Request) string {
	if s.trusted != nil && s.trusted(limit.HostName(r.RemoteAddr)) {
		return ""
	}
	return limit.Client(r)
}

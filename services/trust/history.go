package trust

import (
	"fmt"
	"math"
	"time"

	"golang.org/x/time/rate"

	"github.com/erwik/erwik/internal/api"
)

const (
	halfLife    = 24 * time.Hour
	halfGrown   = time.Hour       // of good standing, for half the credit for age
	halfSpeed   = 2 * time.Second // of latency, which halves a score
	benefit     = 10              // good calls that everybody is presumed to have made
	newProvider = 0.8             // the factor for age of a node or service that was just seen
)

// history is what a node has observed of a party. All numbers decay.
type history struct {
	Good    float64 `json:"good"` // seconds up or, for a caller, in good standing
	Down    float64 `json:"down"` // seconds
	Calls   float64 `json:"calls"`
	Errors  float64 `json:"errors"`
	Timings float64 `json:"timings"`
	Waited  float64 `json:"waited"` // seconds, in all timings

	limiter *rate.Limiter // of a caller in a tier
	earned  time.Time     // when a caller last gained standing
}

func (h *history) decay(elapsed time.Duration) {
	factor := math.Exp2(-elapsed.Seconds() / halfLife.Seconds())
	for _, number := range []*float64{&h.Good, &h.Down, &h.Calls, &h.Errors, &h.Timings, &h.Waited} {
		*number *= factor
	}
}

func (h *history) count(ok bool) {
	if h.Calls++; !ok {
		h.Errors++
	}
}

func (h *history) time(took time.Duration) {
	h.Timings, h.Waited = h.Timings+1, h.Waited+took.Seconds()
}

func (h *history) uptime() float64        { return 1 - h.Down/(h.Good+h.Down+time.Minute.Seconds()) }
func (h *history) success() float64       { return 1 - h.Errors/(h.Calls+benefit) }
func (h *history) latency() time.Duration { return api.Seconds(h.Waited / max(1, h.Timings)) }
func (h *history) speed() float64         { return 1 / (1 + h.latency().Seconds()/halfSpeed.Seconds()) }

func provides(p api.Party) bool { return p.Is(api.NodeParty) || p.Is(api.ServiceParty) }

// age starts at zero for callers, because keys cost nothing.
func (h *history) age(p api.Party) float64 {
	grown := h.Good / (h.Good + halfGrown.Seconds())
	if provides(p) {
		return newProvider + (1-newProvider)*grown
	}
	return grown
}

func (h *history) score(p api.Party) int {
	return int(math.Round(100 * h.age(p) * h.uptime() * h.success() * h.speed()))
}

func (h *history) reasons(p api.Party) []string {
	all := []string{
		fmt.Sprintf("age ×%.2f: %s in good standing", h.age(p), api.Seconds(h.Good).Round(time.Second)),
		fmt.Sprintf("errors ×%.2f: %.0f of %.0f calls", h.success(), h.Errors, h.Calls),
	}
	if provides(p) {
		all = append(all,
			fmt.Sprintf("uptime ×%.2f: down for %s", h.uptime(), api.Seconds(h.Down).Round(time.Second)),
			fmt.Sprintf("latency ×%.2f: %s on average", h.speed(), h.latency().Round(10*time.Microsecond)))
	}
	return all
}

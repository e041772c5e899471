package lab

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// The range of round trips. Timers cannot keep shorter ones.
const (
	minDelay = time.Millisecond
	maxDelay = 2 * time.Second
)

// delay adds a round trip to a link, such as e1-e3=150ms, or to all links between two groups, such as e1,e2-e3=150ms.
// Call it before a node starts.
func (l *lab) delay(option string) error {
	links, duration, hasDuration := strings.Cut(option, "=")
	near, far, hasEnds := strings.Cut(links, "-")
	if !hasDuration || !hasEnds {
		return OptionError{fmt.Errorf("--delay %q: write it like e1-e3=150ms", option)}
	}
	roundTrip, err := time.ParseDuration(duration)
	if err != nil || roundTrip < minDelay || roundTrip > maxDelay {
		return OptionError{fmt.Errorf("--delay %q: write the round trip like 150ms, from %s to %s", option, minDelay, maxDelay)}
	}
	for a := range strings.SplitSeq(near, ",") {
		for b := range strings.SplitSeq(far, ",") {
			w, err := l.wire(a + "-" + b)
			if err != nil {
				return fmt.Errorf("--delay %q: %w", option, err)
			}
			if w.roundTrip > 0 {
				return OptionError{fmt.Errorf("--delay %q: the link %s-%s is delayed twice", option, a, b)}
			}
			w.roundTrip = roundTrip
		}
	}
	return nil
}

// isFar reports whether a link is delayed, and no relay avoids that. The mesh may take its ends for two sites.
func (l *lab) isFar(a, b string) bool {
	isRelay := func(name string) bool { return l.isNear(a, name) && l.isNear(name, b) }
	return !l.isNear(a, b) && !slices.ContainsFunc(l.names, isRelay)
}

func (l *lab) isNear(a, b string) bool {
	w, err := l.wire(a + "-" + b)
	return err == nil && w.roundTrip == 0
}

func (l *lab) longestDelay() (longest time.Duration) {
	for _, w := range l.wires {
		longest = max(longest, w.roundTrip)
	}
	return longest
}

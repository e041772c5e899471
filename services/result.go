package services

import (
	"cmp"
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
)

// result is the finding of a node about an instance.
type result struct {
	Address string  `json:"address"` // that was checked
	State   State   `json:"state"`
	Reason  string  `json:"reason,omitempty"`
	At      int64   `json:"at"` // Unix time
	RTT     float64 `json:"rtt_ms"`

	by storage.NodeID
}

// judge sets the state by the results of the nodes that check the instance.
func (st *Status) judge(results []*result) {
	st.results = slices.Clone(results)
	slices.SortFunc(results, func(a, b *result) int { return cmp.Compare(rank(a.State), rank(b.State)) })
	for _, r := range results {
		if r.Address != st.Address {
			continue // it was made before the instance has moved
		}
		if st.Checked == nil {
			at := time.Unix(r.At, 0).UTC()
			st.State, st.Reason, st.RTT, st.Checked, st.checker = r.State, r.Reason, r.RTT, &at, r.by
		}
		st.checkers = append(st.checkers, r.by)
		st.confirmed = st.confirmed || r.State == Passing && r.by != st.owner
	}
}

// restsOn reports whether the state follows from exactly these results, and not from the time or a lost node.
func (st *Status) restsOn(results []*result) bool {
	return st.State != Gone && st.doubted.IsZero() && slices.Equal(st.results, results)
}

// rank orders states. A quarantine counts first, because it can result from calls. Otherwise one good result is
// enough, because calls take the way over the owner.
func rank(s State) int { return slices.Index([]State{Quarantined, Passing, Failing}, s) }

// A working instance keeps its calls for some time, while its owner takes its check over.
const (
	takeoverTime = 10 * time.Second // the checker has died, or handed the check on
	confirmTime  = time.Second      // the checker has found a failure, perhaps only of its own link
)

// awaitOwner keeps an instance passing while the result of its owner is missing. It reports whether it does so.
func (st *Status) awaitOwner(before *Status) bool {
	if before == nil || before.State != Passing || before.Address != st.Address || st.owner.IsZero() {
		return false
	}
	since := cmp.Or(before.doubted, time.Now())
	unchecked := st.State == Unknown && time.Since(since) < takeoverTime
	unconfirmed := st.State == Failing && !st.listed && !slices.Contains(st.checkers, st.owner) && time.Since(since) < confirmTime
	if unchecked || unconfirmed {
		st.State, st.Reason, st.RTT, st.Checked, st.doubted = Passing, "", before.RTT, before.Checked, since
	}
	return unchecked || unconfirmed
}

package credit

import (
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
)

const (
	maxBalance = 1000 * api.MaxCredits // exact as a JSON number
	maxLines   = 40                    // of a sheet, so that it fits an entry of the replicated map
	maxShared  = 128                   // sheets of a node in that map
	maxText    = 200                   // bytes of a memo or an idempotency key
)

// The kinds of entries.
const (
	kindGrant      = "grant"
	kindRevocation = "revocation"
	kindTransfer   = "transfer"
	kindBill       = "bill"
	kindCalls      = "calls"
	kindCapacity   = "capacity"
)

// flow says who pays whom, and for what.
type flow struct {
	Kind  string    `json:"kind"`
	Payer api.Party `json:"payer"`
	Token string    `json:"token,omitempty"` // whose cap it counts against
	Payee api.Party `json:"payee"`
	Memo  string    `json:"memo,omitempty"`
}

// entry debits one account and credits another with the same amount.
type entry struct {
	flow
	Amount int64 `json:"amount"`
	Units  int64 `json:"units,omitempty"`
}

func (e entry) invalid() bool {
	return e.Amount <= 0 || e.Amount > maxBalance || e.Payer == "" || e.Payee == ""
}

// transfer is an entry with a record of its own.
type transfer struct {
	entry
	Time time.Time `json:"time"`
}

// sheetID names a sheet. Boot is random, so a node that has lost data never continues a sheet.
type sheetID struct {
	Node   string `json:"node"`
	Boot   string `json:"boot"`
	Number int    `json:"number"`
}

// sheet holds totals that one run of a node has charged on one day. It has a single writer and its totals only
// grow, so of two copies the one with the greater sum holds the maximum of every total.
type sheet struct {
	sheetID
	Day   time.Time `json:"day"`
	Lines []entry   `json:"lines"`
}

func (s sheet) sum() (sum int64) {
	for _, line := range s.Lines {
		sum += line.Amount
	}
	return sum
}

func (s sheet) valid() bool {
	return len(s.Lines) <= maxLines && !slices.ContainsFunc(s.Lines, entry.invalid)
}

func (s sheet) clone() sheet {
	s.Lines = slices.Clone(s.Lines)
	return s
}

func dayOf(t time.Time) time.Time { return t.UTC().Truncate(24 * time.Hour) }

// sums are what entries add up to.
type sums struct {
	balances map[api.Party]int64
	spent    map[string]int64 // by token
}

func newSums() sums { return sums{map[api.Party]int64{}, map[string]int64{}} }

func (s sums) post(f flow, amount int64) {
	s.balances[f.Payer] -= amount
	s.balances[f.Payee] += amount
	if f.Token != "" {
		s.spent[f.Token] += amount
	}
}

// add adds other sums, or subtracts them if sign is -1.
func (s sums) add(other sums, sign int64) {
	for account, balance := range other.balances {
		s.balances[account] += sign * balance
	}
	for token, spent := range other.spent {
		s.spent[token] += sign * spent
	}
}

// raise replaces one copy of a sheet by another if that is newer, and reports whether it is.
func (s sums) raise(old, fresh sheet) bool {
	if !fresh.valid() || fresh.sum() <= old.sum() {
		return false
	}
	for _, line := range old.Lines {
		s.post(line.flow, -line.Amount)
	}
	for _, line := range fresh.Lines {
		s.post(line.flow, line.Amount)
	}
	return true
}

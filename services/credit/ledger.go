// Package credit keeps a double-entry ledger of integers without a quorum. Balances always sum to zero, and nodes
// that can reach each other arrive at the same ones.
//
// Grants and transfers are records. Charges are too frequent for that: a node counts them in memory, in totals that
// merge by maximum (see sheet), and [Ledger.Sync] stores and spreads those. A crash forgets the charges since the
// last Sync, and nothing can count one twice. Gateways that have not heard from each other can each spend a balance.
package credit

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/fact"
)

// Mesh carries the totals that are not yet records.
type Mesh interface {
	fact.Kind
	Banned(node string) bool
	// Slow reports whether frequent updates would crowd a link.
	Slow() bool
}

// Ledger is one node's view of all accounts. It has no goroutine, and is safe for concurrent use.
type Ledger struct {
	disk    disk
	mesh    Mesh
	charges *fact.Table[sheet]
	clock   func() time.Time

	writing  sync.Mutex // held during all I/O, and guards the next four
	saved    []byte
	shared   []sheet
	sharedAt time.Time
	rents    map[api.Tenancy]rent

	mu          sync.Mutex
	books                   // its records change only while writing is held too
	enabled     atomic.Bool // each page view reads it
	drafts      map[sheetID]*draft
	last        *draft // this run's newest sheet
	lines       map[flow]position
	heldByPayer map[api.Party]int64
	heldByToken map[string]int64
	failure     error // of the last Sync to store charges
}

// draft is a sheet that is ahead of its record.
type draft struct {
	sheet
	since time.Time // when it got ahead, or its record last grew
	seen  time.Time // when another node last shared it
}

type position struct {
	draft *draft
	line  int
}

func open(node string, d disk, mesh Mesh, clock func() time.Time) (*Ledger, error) {
	l := &Ledger{
		disk: d, mesh: mesh, charges: fact.Open[sheet](mesh), clock: clock,
		books: newBooks(), drafts: map[sheetID]*draft{}, lines: map[flow]position{},
		last:        &draft{sheet: sheet{sheetID: sheetID{Node: node, Boot: rand.Text()}}},
		heldByPayer: map[api.Party]int64{}, heldByToken: map[string]int64{},
	}
	if err := l.load(); err != nil {
		return nil, err
	}
	return l, l.Refresh()
}

// Enabled reports whether an admin has switched credits on.
func (l *Ledger) Enabled() bool { return l.enabled.Load() }

// Balance returns the credits of an account.
func (l *Ledger) Balance(account api.Party) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.balances[account]
}

func (l *Ledger) hasAccount(account api.Party) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, ok := l.balances[account]
	return ok
}

// Hold is an amount that is set aside while a call runs.
type Hold struct{ entry entry }

// Reserve sets the price of a call aside, or returns an [api.PaymentRequired]. A payer without a token has no cap.
// The caller must Settle the hold.
func (l *Ledger) Reserve(payer api.Caller, call api.Call) (Hold, error) {
	e := entry{flow{kindCalls, payer.Party, payer.Token, call.Payee, call.Service}, call.Price, 1}
	if e.invalid() || len(e.Payee) > 80 {
		return Hold{}, fmt.Errorf("%s has an invalid price or owner", call.Service)
	}
	return l.reserve(e, payer.Cap)
}

// ReserveCapped is Reserve for the call of a guest that may spend only so much of its sponsor's credits in a day.
func (l *Ledger) ReserveCapped(call api.Call) (Hold, error) {
	token := guestToken + call.Guest + "/" + dayOf(l.clock()).Format(time.DateOnly)
	return l.Reserve(api.Caller{Party: call.Sponsor, Token: token, Cap: call.Spend}, call)
}

// guestToken begins the token under which the calls of one service and day are summed up.
const guestToken = "service/"

func (l *Ledger) reserve(e entry, limit int64) (Hold, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	balance := l.balances[e.Payer]
	if free := balance - l.heldByPayer[e.Payer]; free < e.Amount {
		return Hold{}, unpaid(e.Amount, balance, "no_credit", fmt.Sprintf("the account has %d available", free),
			"ask an admin for a grant, or another account for a transfer")
	}
	if left := limit - l.spent[e.Token] - l.heldByToken[e.Token]; e.Token != "" && left < e.Amount {
		if strings.HasPrefix(e.Token, guestToken) {
			return Hold{}, unpaid(e.Amount, balance, "spend_cap", fmt.Sprintf("the calling service may spend %d more today", max(0, left)),
				"wait for midnight in UTC, or deploy it with a higher --spend")
		}
		return Hold{}, unpaid(e.Amount, balance, "spend_cap", fmt.Sprintf("the token may spend %d more", max(0, left)), useToken)
	}
	l.hold(e.flow, e.Amount)
	return Hold{e}, nil
}

const useToken = "send a token that was created with --spend N"

// NoToken returns the refusal for a caller that has shown nothing that can pay.
func (l *Ledger) NoToken(caller api.Party, price int64) error {
	return unpaid(price, l.Balance(caller), "no_payer", "only the token of a user or a key can pay", useToken)
}

// NoOwner returns the refusal for a guest whose owner was removed.
func (l *Ledger) NoOwner(call api.Call) error {
	return unpaid(call.Price, l.Balance(call.Sponsor), "no_payer", "the owner of the calling service was removed",
		"give it another one: erwik redeploy "+call.Guest+" --owner NAME")
}

func unpaid(price, balance int64, code, why, next string) error {
	return &api.PaymentRequired{
		Title: "Payment Required", Status: http.StatusPaymentRequired, Code: code, Next: next, Price: price, Balance: balance,
		Detail: fmt.Sprintf("the amount is %d, but %s", price, why),
	}
}

func (l *Ledger) hold(f flow, amount int64) {
	adjust(l.heldByPayer, f.Payer, amount)
	adjust(l.heldByToken, f.Token, amount)
}

func adjust[Key comparable](m map[Key]int64, key Key, by int64) {
	if m[key] += by; m[key] == 0 {
		delete(m, key)
	}
}

// Settle releases a hold, and charges its amount if the call has succeeded.
func (l *Ledger) Settle(h Hold, succeeded bool) {
	now := l.clock()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.hold(h.entry.flow, -h.entry.Amount); succeeded {
		l.charge(h.entry, now)
	}
}

// charge adds an entry to this run's totals. The caller holds mu.
func (l *Ledger) charge(e entry, now time.Time) {
	day := dayOf(now)
	if !day.Equal(l.last.Day) || len(l.lines) >= maxLines*maxShared {
		clear(l.lines)
	}
	at, found := l.lines[e.flow]
	if !found || at.draft.Lines[at.line].Amount > maxBalance-e.Amount {
		if len(l.lines) == 0 || len(l.last.Lines) == maxLines {
			l.last = &draft{sheet: sheet{sheetID: sheetID{l.last.Node, l.last.Boot, l.last.Number + 1}, Day: day}}
		}
		at = position{l.last, len(l.last.Lines)}
		l.lines[e.flow], l.last.Lines = at, append(l.last.Lines, entry{flow: e.flow})
	}
	if l.drafts[at.draft.sheetID] == nil {
		l.drafts[at.draft.sheetID], at.draft.since = at.draft, now
	}
	at.draft.Lines[at.line].Amount += e.Amount
	at.draft.Lines[at.line].Units += e.Units
	l.post(e.flow, e.Amount)
	l.ahead.post(e.flow, e.Amount)
}

// rent is what a tenancy has run up since its last charge.
type rent struct{ owed, unitSeconds float64 }

// ChargeRent makes owners pay a host for some time, at a price per unit and hour. It charges whole credits, even
// into an overdraft, and carries fractions over while the tenancy lasts.
func (l *Ledger) ChargeRent(host api.Party, tenants []api.Tenancy, price int64, elapsed time.Duration) {
	l.writing.Lock()
	defer l.writing.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	rents := make(map[api.Tenancy]rent, len(tenants))
	for _, t := range tenants {
		if t.Owner == "" || t.Owner == host {
			continue
		}
		r := l.rents[t]
		r.owed += float64(t.Units) * float64(price) * elapsed.Hours()
		r.unitSeconds += float64(t.Units) * elapsed.Seconds()
		if due := int64(min(r.owed, api.MaxCredits)); due > 0 && l.balances[t.Owner]-due >= -maxBalance {
			f := flow{Kind: kindCapacity, Payer: t.Owner, Payee: host, Memo: t.Service}
			l.charge(entry{f, due, int64(r.unitSeconds)}, l.clock())
			r = rent{owed: r.owed - float64(due)}
		}
		rents[t] = r
	}
	l.rents = rents
}

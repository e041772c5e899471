package farm

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/storage/datadir"
)

// Billing says what the owners of wikis pay, and where.
type Billing struct {
	Ledger       *apiclient.Client // nil: wikis are free
	Every        time.Duration
	StoragePrice uint32 // per GiB and day
	TrafficPrice uint32 // per GiB
}

const (
	ledgerTime  = 3 * time.Second // for one request
	balanceLife = 2 * time.Second
)

// Check returns an error if the ledger refuses this farm. An unreachable ledger may come back.
func (b Billing) Check(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, ledgerTime)
	defer cancel()
	_, _, err := apiclient.Get[api.List[api.Posting]](ctx, b.Ledger, "credit/statement", url.Values{"account": {"system:mint"}})
	if p, ok := errors.AsType[*api.Problem](err); ok && p.Status < http.StatusTooManyRequests || errors.Is(err, apiclient.ErrURL) {
		return fmt.Errorf("--ledger needs a node with credits, and an admin's token in --ledger-token-file: %w", err)
	}
	return nil
}

type biller struct {
	Billing
	dir Dir

	mu     sync.Mutex
	meters map[string]*meter // by host
}

// meter is what the farm has measured of a wiki since its last bill.
type meter struct {
	traffic atomic.Int64
	since   time.Time

	mu       sync.Mutex
	asked    time.Time
	unfunded bool
}

// usage is what a wiki owes. A bill is saved before it is sent, and repeated with its key until it is confirmed.
type usage struct {
	Owner string              `json:"owner"`
	Owed  float64             `json:"owed"`
	Bill  api.TransferRequest `json:"bill,omitzero"`
}

func newBiller(cfg Config) *biller {
	return &biller{Billing: cfg.Billing, dir: cfg.Dir, meters: map[string]*meter{}}
}

func (b *biller) meterOf(host string) *meter {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.meters[host] == nil {
		b.meters[host] = &meter{since: time.Now()}
	}
	return b.meters[host]
}

// unfunded reports whether the ledger last said that a wiki's owner has no credits, or no account. The answer is kept only
// in memory, so after a restart of the farm an unpaid wiki can save until the ledger responds.
func (b *biller) unfunded(ctx context.Context, s Settings) bool {
	if b.Ledger == nil || s.Owner == "" {
		return false
	}
	m := b.meterOf(s.Host)
	m.mu.Lock()
	defer m.mu.Unlock()
	if time.Since(m.asked) >= balanceLife {
		ctx, cancel := context.WithTimeout(ctx, ledgerTime)
		defer cancel()
		account, _, err := apiclient.Get[api.Balance](ctx, b.Ledger, "credit/balance", url.Values{"account": {s.Owner}})
		if p, ok := errors.AsType[*api.Problem](err); err == nil || ok && p.Code == "no_party" {
			m.unfunded = account.Balance <= 0
		}
		m.asked = time.Now()
	}
	return m.unfunded
}

// billAll only saves the debts once ctx has ended.
func (b *biller) billAll(ctx context.Context) error {
	all, failure := b.dir.all()
	owned, complete := map[string]bool{}, failure == nil
	for _, s := range all {
		if owned[s.Host] = s.Owner != ""; !owned[s.Host] {
			continue
		}
		u, err := b.accrue(s)
		if err == nil && u.Bill.Amount > 0 && ctx.Err() == nil {
			err = b.send(ctx, s.Host, u)
		}
		if err != nil {
			failure = errors.Join(failure, fmt.Errorf("%s: %w", s.Host, err))
		}
	}
	if !complete { // an unreadable wiki keeps its meter
		return failure
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	maps.DeleteFunc(b.meters, func(host string, _ *meter) bool { return !owned[host] })
	return failure
}

// accrue adds a wiki's meter to its debt, and makes a bill of the whole credits unless one is open.
func (b *biller) accrue(s Settings) (usage, error) {
	u, err := read[usage](b.dir, s.Host, usageFile)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return u, err
	}
	if u.Owner != s.Owner { // a new owner inherits no debt
		u = usage{Owner: s.Owner}
	}
	m, now := b.meterOf(s.Host), time.Now()
	byteDays := float64(datadir.Size(b.dir.Data(s.Host))) * now.Sub(m.since).Hours() / 24
	traffic := m.traffic.Load()
	u.Owed += (byteDays*float64(b.StoragePrice) + float64(traffic)*float64(b.TrafficPrice)) / (1 << 30)
	if due := int64(min(u.Owed, api.MaxCredits)); due > 0 && u.Bill.Amount == 0 {
		memo := fmt.Sprintf("storage and traffic of %.150s", s.Host)
		u.Owed, u.Bill = u.Owed-float64(due), api.TransferRequest{Account: s.Owner, Amount: due, Key: rand.Text(), Memo: memo}
	}
	if err := write(b.dir, s.Host, usageFile, u); err != nil {
		return u, err
	}
	m.traffic.Add(-traffic)
	m.since = now
	return u, nil
}

func (b *biller) send(ctx context.Context, host string, u usage) error {
	ctx, cancel := context.WithTimeout(ctx, ledgerTime)
	defer cancel()
	if _, _, err := apiclient.Send[api.Balance](ctx, b.Ledger, http.MethodPost, "credit/bills", u.Bill); err != nil {
		return err
	}
	u.Bill = api.TransferRequest{}
	return write(b.dir, host, usageFile, u)
}

package credit

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/storage"
)

// world runs real ledgers on simulated disks and links.
type world struct {
	t     *testing.T
	now   time.Time
	nodes []*machine
}

type contents struct {
	transfers map[string]transfer
	sheets    map[string]sheet
	drafts    []byte
}

func (c contents) clone() contents {
	return contents{maps.Clone(c.transfers), maps.Clone(c.sheets), c.drafts}
}

// machine is the disk and the mesh of one ledger.
type machine struct {
	contents
	w      *world
	name   string
	side   int
	banned bool
	backup contents
	values map[string][]byte
	ledger *Ledger
}

func (m *machine) readRecords() (records, error) {
	return records{true, false, maps.Clone(m.transfers), slices.Collect(maps.Values(m.sheets))}, nil
}

func (m *machine) writeTransfer(_ context.Context, key string, t transfer) error {
	m.transfers[key] = t
	return nil
}

func (m *machine) writeSheet(_ context.Context, s sheet) error {
	m.sheets[fmt.Sprint(s.sheetID, s.sum())] = s
	return nil
}

func (m *machine) writeEnabled(context.Context) error { return nil }
func (m *machine) readDrafts() ([]byte, error)        { return m.drafts, nil }
func (m *machine) writeDrafts(text []byte) error      { m.drafts = text; return nil }
func (m *machine) close() error                       { return nil }
func (m *machine) Set(key string, value []byte) error { m.values[key] = value; return nil }
func (m *machine) Slow() bool                         { return false }

func (m *machine) Banned(node string) bool {
	return slices.ContainsFunc(m.w.nodes, func(other *machine) bool { return other.name == node && other.banned })
}

func (m *machine) List() (all []fact.Entry) {
	for _, other := range m.w.nodes {
		owner, err := storage.ParseNodeID(other.name)
		m.w.must(err)
		for _, key := range slices.Sorted(maps.Keys(other.values)) {
			if other.side == m.side {
				all = append(all, fact.Entry{Owner: owner, Key: key, Value: other.values[key]})
			}
		}
	}
	return all
}

// Changed is always ready.
func (m *machine) Changed() <-chan struct{} {
	changed := make(chan struct{})
	close(changed)
	return changed
}

func (m *machine) boot() {
	l, err := open(m.name, m, m, func() time.Time { return m.w.now })
	m.w.must(err)
	m.ledger, m.values = l, map[string][]byte{}
}

func (m *machine) sync() {
	for _, other := range m.w.nodes {
		if other.side == m.side {
			maps.Copy(m.transfers, other.transfers)
			maps.Copy(m.sheets, other.sheets)
		}
	}
	m.w.must(m.ledger.Refresh())
	m.w.must(m.ledger.Sync(m.w.t.Context()))
}

func (m *machine) grant(to api.Party, amount int64, key string) error {
	request := api.TransferRequest{Amount: amount, Key: key}
	return m.ledger.book(m.w.t.Context(), kindGrant, api.Caller{Party: api.Mint}, to, request)
}

func (m *machine) call(payer api.Caller, service string, price int64) error {
	hold, err := m.ledger.Reserve(payer, api.Call{Service: service, Price: price, Payee: "owner"})
	if err == nil {
		m.ledger.Settle(hold, true)
	}
	return err
}

func newWorld(t *testing.T, nodes int) *world {
	w := &world{t: t, now: time.Date(2030, 1, 1, 23, 30, 0, 0, time.UTC)}
	for i := range nodes {
		empty := contents{transfers: map[string]transfer{}, sheets: map[string]sheet{}}
		w.nodes = append(w.nodes, &machine{w: w, name: storage.NodeID{byte(i + 1)}.String(), contents: empty, backup: empty.clone()})
		w.nodes[i].boot()
	}
	return w
}

func (w *world) must(err error) {
	if w.t.Helper(); err != nil {
		w.t.Fatal(err)
	}
}

// heal ends all partitions, and syncs all nodes a few times with a pause.
func (w *world) heal(pause time.Duration) {
	for range 4 {
		w.now = w.now.Add(pause)
		for _, m := range w.nodes {
			m.side = 0
			m.sync()
		}
	}
}

// run is what one boot of a node has charged, under a service name of its own.
type run struct {
	name            string
	node            *machine
	charged, synced int64
}

// stir makes calls and transfers amid faults, and returns all runs.
func (w *world) stir(random *rand.Rand) map[*Ledger]*run {
	runs := map[*Ledger]*run{}
	account := func(n int) api.Party { return api.Party(fmt.Sprint("user", n%4)) }
	for range 400 {
		w.now = w.now.Add(time.Duration(random.IntN(20)) * time.Second)
		m, n := w.nodes[random.IntN(len(w.nodes))], random.IntN(12)
		if runs[m.ledger] == nil {
			runs[m.ledger] = &run{name: fmt.Sprint("run", len(runs)), node: m}
		}
		switch r, step := runs[m.ledger], random.IntN(100); {
		case step < 45:
			if m.call(api.Caller{Party: account(n)}, r.name, int64(1+n)) == nil {
				r.charged += int64(1 + n)
			}
		case step < 75:
			m.sync()
			r.synced = r.charged
		case step < 83:
			w.must(m.grant(account(n), 100, fmt.Sprint(n)))
		case step < 87: // it may lack the credit
			m.ledger.book(w.t.Context(), kindTransfer, api.Caller{Party: account(n)}, account(n+1), api.TransferRequest{Amount: 7})
		case step < 93:
			m.side = n % 3
		case step < 97:
			m.boot()
		case step < 99:
			m.backup = m.clone()
		default:
			m.contents = m.backup.clone()
			m.boot()
			for _, r := range runs {
				if r.node == m {
					r.synced = 0
				}
			}
		}
	}
	return runs
}

func TestSimulation(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 3, 40) {
		w := newWorld(t, 4)
		runs := w.stir(rand.New(rand.NewPCG(seed, 0)))
		w.heal(2 * recordAfter)
		first, sum, booked := w.nodes[0].ledger, int64(0), map[string]int64{}
		for _, m := range w.nodes {
			if !maps.Equal(nonZero(m.ledger.balances), nonZero(first.balances)) || len(m.ledger.drafts) > 0 {
				t.Fatalf("seed %d: %v with %d drafts, but elsewhere %v", seed, m.ledger.balances, len(m.ledger.drafts), first.balances)
			}
		}
		for _, balance := range first.balances {
			sum += balance
		}
		if sum != 0 || first.Balance(api.Mint) < -12*100 || first.Balance("owner") == 0 {
			t.Errorf("seed %d: the sum is %d: %v", seed, sum, first.balances)
		}
		for _, e := range first.journal(slices.Collect(maps.Values(first.byDay))...) {
			booked[e.Memo] += e.Amount
		}
		for _, r := range runs {
			if got := booked[r.name]; got < r.synced || got > r.charged {
				t.Errorf("seed %d: %s has charged %d and synced %d, but %d are booked", seed, r.name, r.charged, r.synced, got)
			}
		}
	}
}

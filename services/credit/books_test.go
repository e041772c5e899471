package credit

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/internal/state/fact/facttest"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/internal/state/record/recordtest"
	"github.com/erwik/erwik/storage"
)

func nonZero[Key comparable](sums map[Key]int64) map[Key]int64 {
	sums = maps.Clone(sums)
	maps.DeleteFunc(sums, func(_ Key, sum int64) bool { return sum == 0 })
	return sums
}

// unshared is a mesh in which only records spread.
type unshared struct {
	fact.Kind
	store *storage.Store
}

func (unshared) Slow() bool { return false }

func (m unshared) Banned(node string) bool {
	id, err := storage.ParseNodeID(node)
	return err == nil && m.store.IsBanned(id)
}

// shown returns all that users can see of a ledger.
func shown(l *Ledger) []any {
	accounts, days := l.tally("")
	all := []any{nonZero(l.balances), nonZero(l.spent), accounts, days}
	for account := range 3 {
		all = append(all, l.statement(api.Party(fmt.Sprint(account)), func(p api.Party) string { return string(p) }))
	}
	return all
}

// TestLedgerEqualsOneFromScratch books and charges over several weeks, while commits spread and bans come and go.
// Some grants share their key, and a faulty node lowers a sheet.
func TestLedgerEqualsOneFromScratch(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 1, 2) {
		random, mesh, ctx := rand.New(rand.NewPCG(seed, 0)), recordtest.New(t, 3), t.Context()
		w := &world{t: t, now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)}
		start := func(store *storage.Store) *Ledger {
			l, err := open(store.Node().String(), openTables(store), unshared{new(facttest.Map).At(store.Node()), store}, func() time.Time { return w.now })
			w.must(err)
			return l
		}
		ledgers := api.Map(mesh.Stores, start)
		account := func() api.Party { return api.Party(fmt.Sprint(random.IntN(3))) }
		for step := range testsize.Pick(t, 50, 150) {
			w.now = w.now.Add(time.Duration(1+random.IntN(12*60)) * time.Minute / time.Duration(1+200*random.IntN(2)))
			at := random.IntN(3)
			l := ledgers[at]
			switch random.IntN(6) {
			case 0: // it fails if this node knows the key with another amount
				request := api.TransferRequest{Amount: int64(100 + step), Key: fmt.Sprint(step / 15)}
				l.book(ctx, kindGrant, api.Caller{Party: api.Mint}, account(), request)
			case 1, 2:
				l.Settle(Hold{entry{flow{kindCalls, account(), "token", account(), "echo"}, 3, 1}}, true)
			case 3:
				s := sheet{sheetID{"x", "y", 1}, dayOf(w.now), []entry{{flow{Payer: account(), Payee: "9"}, 1 + random.Int64N(1e6), 1}}}
				sheets := l.disk.(tables).sheets
				seen, err := sheets.Get("x/y/1")
				w.must(err)
				w.must(sheets.Replace(ctx, seen, s, record.Note{}))
			default:
				mesh.Stir(random)
			}
			w.must(l.Sync(ctx))
			w.must(l.Refresh())
			w.must(l.Flush())
			fresh := start(mesh.Stores[at])
			if got, want := shown(l), shown(fresh); !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d, step %d:\n got %v\nwant %v", seed, step, got, want)
			}
			w.must(fresh.disk.close())
		}
	}
}

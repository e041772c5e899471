package toll

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"runtime/pprof"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/internal/route/routetest"
	"github.com/erwik/erwik/internal/state/fact/facttest"
	"github.com/erwik/erwik/services/credit"
	"github.com/erwik/erwik/storage"
)

// node is a toll, and all that it needs. The mesh has one other node, the neighbor.
type node struct {
	*Toll
	t                 *testing.T
	store             *storage.Store
	charges, opinions facttest.Map
	api               *routetest.Server
	stop              func()

	installed, probes atomic.Int32
	tenants           atomic.Pointer[[]api.Tenancy]
}

var (
	neighbor = storage.NodeID{1}
	ann, bob = api.UserParty.Of("ann"), api.UserParty.Of("bob")
)

// parts implements the interfaces of Config.
type parts struct{ *node }

func (p parts) CountedMembers() []storage.NodeID        { return []storage.NodeID{p.store.Node()} }
func (parts) NameOf(node storage.NodeID) string         { return node.Short() }
func (parts) FastNeighbors() []storage.NodeID           { return []storage.NodeID{neighbor} }
func (parts) HasSlowLink() bool                         { return false }
func (parts) Services() []api.Service                   { return nil }
func (p parts) SetToll(api.Toll)                        { p.installed.Add(1) }
func (parts) Active(string) bool                        { return false }
func (parts) PrincipalOf(id string) authz.Principal     { return routetest.Editor(id) }
func (parts) SpendCap(string) int64                     { return 25 }
func (parts) Candidates(string) (api.Candidates, error) { return api.Candidates{}, nil }

func (p parts) Nodes() []api.Node {
	return []api.Node{
		{ID: p.store.Node().String(), State: "self"},
		{ID: neighbor.String(), Name: "near", State: "alive", RTT: 1},
	}
}

func (p parts) Dialable(context.Context, storage.NodeID) bool {
	p.probes.Add(1)
	return true
}

func (parts) Activate(context.Context, string) error { return nil }

func (parts) FindUser(name string) (string, error) {
	if name != "ann" && name != "bob" {
		return "", errors.New("no such user")
	}
	return name, nil
}

func (p parts) Occupancy() (api.Capacity, []api.Tenancy) {
	return api.Capacity{Offered: 1000, Used: 500}, *p.tenants.Load()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func withNode(t *testing.T, test func(*testing.T, *node)) {
	synctest.Test(t, func(t *testing.T) {
		store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem()})
		must(t, err)
		defer store.Close()
		n := &node{t: t, store: store}
		n.tenants.Store(new([]api.Tenancy))
		n.open()
		defer func() { n.stop() }()
		test(t, n)
	})
}

func (n *node) open() {
	p, self := parts{n}, n.store.Node()
	toll, err := Open(Config{
		Store: n.store, Mesh: p, Registry: p, Capabilities: p, Users: p, Logger: slog.New(slog.DiscardHandler),
		Charges: n.charges.At(self), Opinions: n.opinions.At(self),
	})
	must(n.t, err)
	n.Toll, n.api = toll, routetest.New(n.t, toll.Routes(p), routetest.Operator())
	stop := toll.Start(p)
	n.stop = func() {
		must(n.t, stop())
		must(n.t, toll.Close())
	}
	synctest.Wait()
}

func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// enable switches credits on, and grants some to ann.
func (n *node) enable(grant int) {
	n.api.Do("POST", "credit/enable", "").Want(n.t, 204, "")
	n.api.Do("POST", "credit/grants", fmt.Sprintf(`{"account":"ann","amount":%d}`, grant)).Want(n.t, 200, "")
	synctest.Wait()
}

// admit asks as the gateway does, and returns the caller that the service is told.
func (n *node) admit(p authz.Principal, call api.Call) (caller string, settle func(int, time.Duration), err error) {
	r := httptest.NewRequest("GET", "/", nil)
	r.Header.Set(api.CallerHeader, "forged")
	who, err := n.Identify(r, p)
	r = registry.WithCaller(r, who, err)
	settle, err = n.Admit(r, call)
	return r.Header.Get(api.CallerHeader), settle, err
}

func withToken(user string) authz.Principal {
	p := routetest.Editor(user)
	p.Token = "token-of-" + user
	return p
}

func codeOf(err error) string {
	if unpaid, ok := errors.AsType[*api.PaymentRequired](err); ok {
		return unpaid.Code
	}
	if refusal, ok := errors.AsType[*api.Error](err); ok {
		return refusal.Code
	}
	return fmt.Sprint(err)
}

func (n *node) wantBalances(ofAnn, ofBob int64) {
	n.t.Helper()
	if a, b := n.ledger.Balance(ann), n.ledger.Balance(bob); a != ofAnn || b != ofBob {
		n.t.Errorf("ann has %d and bob %d, want %d and %d", a, b, ofAnn, ofBob)
	}
}

func loopsRun() bool {
	var stacks strings.Builder
	pprof.Lookup("goroutine").WriteTo(&stacks, 1)
	return strings.Contains(stacks.String(), "task.Loop")
}

func TestOffUntilCreditsAreEnabled(t *testing.T) {
	withNode(t, func(t *testing.T, n *node) {
		n.api.Do("GET", "trust?name=node:near", "").Want(t, credit.ErrOff.Status, credit.ErrOff.Code)
		pass(time.Minute)
		if loopsRun() || n.installed.Load() > 0 || n.on.Load() {
			t.Error("it is on")
		}
		n.stop()
		scores, err := n.store.ReadState(scoresState)
		if err != nil || len(scores)+n.opinions.Sets()+n.charges.Sets() > 0 {
			t.Errorf("it has stored or sent something: %v", err)
		}
		n.open()
		n.enable(1)
		if !loopsRun() || n.installed.Load() == 0 || !n.CreditsEnabled() {
			t.Error("it is off")
		}
	})
}

func TestRecordOfAnotherNodeSwitchesItOn(t *testing.T) {
	withNode(t, func(t *testing.T, n *node) {
		elsewhere, err := credit.Open(n.store, creditMesh{new(facttest.Map).At(neighbor), parts{n}, n.store})
		must(t, err)
		defer elsewhere.Close()
		must(t, elsewhere.Enable(t.Context()))
		synctest.Wait()
		if n.installed.Load() != 1 {
			t.Errorf("it was installed %d times", n.installed.Load())
		}
	})
}

func TestWhoPays(t *testing.T) {
	revoked := authz.Principal{Refusal: &api.Error{Status: 401, Code: "revoked"}}
	guest := api.ServiceParty.Of("guest")
	for name, c := range map[string]struct {
		who     authz.Principal
		call    api.Call
		status  int
		caller  api.Party
		refusal string
		paid    int64
	}{
		"a token":           {who: withToken("ann"), call: api.Call{Price: 10}, status: 200, caller: ann, paid: 10},
		"a redirect":        {who: withToken("ann"), call: api.Call{Price: 10}, status: 399, caller: ann, paid: 10},
		"an error":          {who: withToken("ann"), call: api.Call{Price: 10}, status: 400, caller: ann},
		"no response":       {who: withToken("ann"), call: api.Call{Price: 10}, caller: ann},
		"a free service":    {status: 200, caller: api.Anonymous},
		"a sponsored guest": {call: api.Call{Price: 10, Guest: "guest", Sponsor: ann}, status: 200, caller: guest, paid: 10},
		"another guest":     {who: withToken("ann"), call: api.Call{Price: 10, Guest: "guest"}, refusal: "no_payer"},
		"a browser":         {who: routetest.Editor("ann"), call: api.Call{Price: 10}, refusal: "no_payer"},
		"a stranger":        {call: api.Call{Price: 10}, refusal: "no_payer"},
		"an empty account":  {who: withToken("bob"), call: api.Call{Price: 1}, refusal: "no_credit"},
		"beyond the cap":    {who: withToken("ann"), call: api.Call{Price: 26}, refusal: "spend_cap"},
		"a revoked token":   {who: revoked, refusal: "revoked"},
	} {
		t.Run(name, func(t *testing.T) {
			withNode(t, func(t *testing.T, n *node) {
				n.enable(100)
				c.call.Service, c.call.Payee = "web", bob
				caller, settle, err := n.admit(c.who, c.call)
				switch {
				case c.refusal == "" && err == nil:
					settle(c.status, time.Millisecond)
					if caller != c.caller.URI() {
						t.Errorf("the service is told of %s", caller)
					}
				case codeOf(err) != c.refusal:
					t.Errorf("got %v, want %q", err, c.refusal)
				}
				n.wantBalances(100-c.paid, c.paid)
			})
		})
	}
}

func TestOpenCallHoldsItsPriceAndChargesOutliveARestart(t *testing.T) {
	withNode(t, func(t *testing.T, n *node) {
		n.enable(15)
		call := api.Call{Service: "web", Price: 10, Payee: bob}
		for _, status := range []int{500, 200} {
			_, settle, err := n.admit(withToken("ann"), call)
			must(t, err)
			if _, _, err := n.admit(withToken("ann"), call); codeOf(err) != "no_credit" {
				t.Errorf("a second call: %v", err)
			}
			settle(status, 0)
		}
		n.stop()
		n.charges = facttest.Map{}
		n.open()
		n.wantBalances(5, 10)
		if !n.on.Load() {
			t.Error("it is off after the restart")
		}
	})
}

func TestOnlyOutsidersAreRateLimited(t *testing.T) {
	withNode(t, func(t *testing.T, n *node) {
		n.enable(1)
		var err error
		for range 1000 {
			_, _, err = n.admit(authz.Principal{}, api.Call{})
		}
		if codeOf(err) != "rate_limited" {
			t.Error(err)
		}
		_, _, err = n.admit(authz.Principal{}, api.Call{Inside: true})
		must(t, err)
		pass(time.Second)
		_, _, err = n.admit(authz.Principal{}, api.Call{})
		must(t, err)
	})
}

func TestOwnerOfANewService(t *testing.T) {
	withNode(t, func(t *testing.T, n *node) {
		want := func(user, named string, price int64, want api.Party, wantErr error) {
			t.Helper()
			got, err := n.OwnerOf(routetest.Editor(user), named, price)
			if got != want || !errors.Is(err, wantErr) {
				t.Errorf("got %q, %v; want %q, %v", got, err, want, wantErr)
			}
		}
		want("ann", "", 0, "", nil)
		want("ann", "", 1, "", credit.ErrOff)
		want("ann", "bob", 0, "", credit.ErrOff)
		n.enable(1)
		want("ann", "", 0, ann, nil)
		want("ann", "bob", 1, bob, nil)
		want("", "", 1, api.NodeParty.Of(n.store.Node().String()), nil)
	})
}

func TestRentIsNotChargedForTimeAsleep(t *testing.T) {
	withNode(t, func(t *testing.T, n *node) {
		n.enable(1_000_000)
		n.tasks.Stop(nil) // the test looks itself
		n.tenants.Store(&[]api.Tenancy{{Service: "web", Owner: ann, Units: 3600}})
		price := routetest.Decode[api.Rate](t, n.api.Do("GET", "credit/rate", "")).Price
		o := newObserver(n.Toll, parts{n})
		for _, pause := range []time.Duration{0, 9 * time.Second, time.Hour, 9 * time.Second} {
			pass(pause)
			must(t, o.look(t.Context()))
		}
		paid := 1_000_000 - n.ledger.Balance(ann)
		if want := 18 * price; price == 0 || paid > want || paid < want-2 { // each charge is rounded down
			t.Errorf("ann has paid %d at a price of %d", paid, price)
		}
	})
}

func TestGradeIsTheMedianOfReachableNodes(t *testing.T) {
	withNode(t, func(t *testing.T, n *node) {
		n.enable(1)
		unknown := n.Grade("far")
		for i, grade := range []string{"0", "20", "100", `"unreadable"`} {
			must(t, n.opinions.At(storage.NodeID{byte(10 + i)}).Set("", []byte(`{"far":{"grade":`+grade+`}}`)))
		}
		pass(credit.SyncEvery)
		if got := n.Grade("far"); got != 20 {
			t.Errorf("grade %d", got)
		}
		for i := range 3 {
			n.opinions.Hide(storage.NodeID{byte(10 + i)}, true)
		}
		pass(credit.SyncEvery)
		if got := n.Grade("far"); got != unknown {
			t.Errorf("grade %d without observers", got)
		}
	})
}

func TestSteadyNeighborBecomesBackboneAndCostsLittle(t *testing.T) {
	withNode(t, func(t *testing.T, n *node) {
		n.enable(1)
		pass(probeEvery + time.Minute)
		if !n.Nodes()[1].Backbone || n.probes.Load() != 2 || n.opinions.Sets() > 6 {
			t.Errorf("%+v after %d probes and %d messages", n.Nodes()[1], n.probes.Load(), n.opinions.Sets())
		}
		before := routetest.Decode[api.Reputation](t, n.api.Do("GET", "trust?name=node:near", ""))
		n.stop()
		n.open()
		after := routetest.Decode[api.Reputation](t, n.api.Do("GET", "trust?name=node:near", ""))
		if before.Name != "node:near" || fmt.Sprint(after) != fmt.Sprint(before) {
			t.Errorf("%+v, and after a restart %+v", before, after)
		}
	})
}

func TestServiceSpendsItsCapEachDay(t *testing.T) {
	withNode(t, func(t *testing.T, n *node) {
		n.enable(100)
		call := api.Call{Service: "paid", Inside: true, Price: 4, Payee: bob, Guest: "relay", Sponsor: ann, Spend: 9, Capped: true}
		for day := range int64(2) {
			for _, want := range []string{"<nil>", "<nil>", "spend_cap"} {
				_, settle, err := n.admit(authz.Principal{}, call)
				if codeOf(err) != want {
					t.Fatalf("day %d: %v, want %s", day, err, want)
				} else if err == nil {
					settle(200, 0)
				}
			}
			n.wantBalances(92-8*day, 8+8*day)
			n.stop()
			n.open()
			if _, _, err := n.admit(authz.Principal{}, call); codeOf(err) != "spend_cap" {
				t.Errorf("after a restart: %v", err)
			}
			n.stop()
			pass(24 * time.Hour)
			n.open()
		}
	})
}

package credit

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
)

func wantUnpaid(t *testing.T, err error, code string, balance int64) {
	t.Helper()
	if p, ok := errors.AsType[*api.PaymentRequired](err); !ok || p.Code != code || p.Balance != balance {
		t.Errorf("got %#v, want %s with a balance of %d", err, code, balance)
	}
}

func TestOverdraftAndBan(t *testing.T) {
	w, ann := newWorld(t, 2), api.Caller{Party: "ann"}
	w.must(w.nodes[0].grant("ann", 10, ""))
	w.heal(time.Second)
	for i, m := range w.nodes {
		m.side = i
		w.must(m.call(ann, "echo", 10))
		wantUnpaid(t, m.call(ann, "echo", 1), "no_credit", 0)
	}
	w.heal(time.Second)
	wantUnpaid(t, w.nodes[0].call(ann, "echo", 1), "no_credit", -10)
	w.nodes[1].banned = true
	w.heal(time.Second)
	wantUnpaid(t, w.nodes[0].call(ann, "echo", 1), "no_credit", 0)
}

func TestRestoredNodeRegainsItsCharges(t *testing.T) {
	w := newWorld(t, 2)
	m := w.nodes[0]
	w.must(m.grant("ann", 10, ""))
	w.must(m.call(api.Caller{Party: "ann"}, "echo", 4))
	if w.heal(orphanAfter); len(m.sheets) > 0 {
		t.Errorf("recorded while they were shared: %v", m.sheets)
	}
	m.contents = m.backup.clone()
	m.boot()
	if w.heal(orphanAfter); m.ledger.Balance("ann") != 6 {
		t.Errorf("balances: %v", m.ledger.balances)
	}
}

func TestRunningCallsCount(t *testing.T) {
	w, ann := newWorld(t, 1), api.Caller{Party: "ann", Token: "t", Cap: 7}
	m := w.nodes[0]
	w.must(m.grant("ann", 10, ""))
	hold, err := m.ledger.Reserve(ann, api.Call{Price: 6, Payee: "owner"})
	w.must(err)
	wantUnpaid(t, m.call(ann, "echo", 5), "no_credit", 10)
	wantUnpaid(t, m.call(ann, "echo", 2), "spend_cap", 10)
	m.ledger.Settle(hold, false)
	w.must(m.call(ann, "echo", 7))
}

func TestAmountsAreBounded(t *testing.T) {
	w := newWorld(t, 1)
	m := w.nodes[0]
	for _, amount := range []int64{0, -1, api.MaxCredits + 1, math.MaxInt64, math.MinInt64} {
		if m.grant("ann", amount, "") == nil || m.call(api.Caller{Party: "ann"}, "echo", amount) == nil {
			t.Errorf("%d was booked", amount)
		}
	}
	m.transfers["all"] = transfer{entry: entry{flow: flow{Payer: api.Mint, Payee: "ann"}, Amount: maxBalance}}
	m.transfers["negative"] = transfer{entry: entry{flow: flow{Payer: "bob", Payee: "ann"}, Amount: -5}}
	if m.grant("bob", 1, "") == nil || m.ledger.Balance("bob") != 0 {
		t.Errorf("balances: %v", m.ledger.balances)
	}
}

func TestMoreTotalsThanTheMapHolds(t *testing.T) {
	const calls = maxLines*maxShared + 50
	w := newWorld(t, 2)
	w.must(w.nodes[0].grant("ann", calls, ""))
	for i := range calls {
		w.must(w.nodes[0].call(api.Caller{Party: "ann"}, fmt.Sprint(i), 1))
	}
	if w.heal(time.Second); w.nodes[1].ledger.Balance("owner") != calls {
		t.Errorf("balances: %v", w.nodes[1].ledger.balances)
	}
}

func TestRentCarriesFractions(t *testing.T) {
	l := newWorld(t, 1).nodes[0].ledger
	for range 61 {
		l.ChargeRent("host", []api.Tenancy{{Service: "a", Owner: "ann", Units: 2}, {Service: "free", Units: 9}}, 3, time.Minute)
	}
	if l.Balance("host") != 6 || l.Balance("ann") != -6 {
		t.Errorf("balances: %v", l.balances)
	}
}

func TestTextStaysText(t *testing.T) {
	for memo, want := range map[string]string{
		"=1+1": "'=1+1", " @A1": "' @A1", "-2": "'-2", "007": "'007", "a;=B1": "a;'=B1", "März, \"x\"": `"März, ""x"""`, "": "",
	} {
		var out strings.Builder
		if err := writeCSV(&out, []api.Posting{{Memo: memo, Amount: -3}}); err != nil || !strings.HasSuffix(out.String(), ","+want+",0,-3\n") {
			t.Errorf("%q: %v\n%s", memo, err, &out)
		}
	}
}

func TestOverdraftIsAFinding(t *testing.T) {
	m := newWorld(t, 1).nodes[0]
	m.ledger.enabled.Store(true)
	m.ledger.ChargeRent("host", []api.Tenancy{{Owner: "ann", Service: "echo", Units: 1}}, 3, time.Hour)
	name := func(p api.Party) string { return string(p) }
	if got := m.ledger.Findings(name); len(got) != 1 || !strings.HasSuffix(got[0].Text, "unable to pay: ann") {
		t.Errorf("%+v", got)
	}
	if err := m.grant("ann", 3, ""); err != nil {
		t.Fatal(err)
	}
	m.ledger.enabled.Store(true)
	if got := m.ledger.Findings(name); len(got) != 1 || got[0].Level != api.LevelOK {
		t.Errorf("after the remedy: %+v", got)
	}
}

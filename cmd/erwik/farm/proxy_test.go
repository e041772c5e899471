package farm

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/route"
)

func TestHostNamesTheWiki(t *testing.T) {
	f := untended(t, testConfig(t), plain("a"), plain("b.example"), plain("broken"), plain("damaged"))
	overwrite(t, f.cfg.Dir, "damaged", "{")
	a, b := f.visit(t, "a"), f.visit(t, "B.Example.:8080")
	if a.Host != "a" || b.Host != "b.example" || f.visit(t, "a").PID != a.PID {
		t.Errorf("%+v, %+v", a, b)
	}
	wantRefusal(t, f.do("GET", "http://c/"), 404, "no_wiki")
	wantRefusal(t, f.do("GET", "http://a_b/"), 404, "no_wiki")
	wantRefusal(t, f.do("GET", "http://damaged/"), 503, "the farm's log says why")
	wantRefusal(t, f.do("GET", "http://broken/"), 503, "the farm's log says why")
}

func TestLeastRecentlyUsedWikiMakesRoom(t *testing.T) {
	f := untended(t, testConfig(t), plain("a"), plain("b"), plain("c"), withMesh("m"))
	must(t, f.tend(t.Context()))
	for _, host := range []string{"a", "b", "a", "c"} {
		f.visit(t, host)
	}
	for host, want := range map[string]bool{"a": true, "b": false, "c": true, "m": true} {
		if f.awake(host) != want {
			t.Errorf("%s: want awake %t", host, want)
		}
	}
}

func TestBusyWikiIsNotStopped(t *testing.T) {
	cfg := testConfig(t)
	cfg.Awake, cfg.Idle = 1, 0
	f := untended(t, cfg, plain("a"), plain("b"))
	p, err := f.acquire(t.Context(), plain("a"))
	must(t, err)
	must(t, f.tend(t.Context()))
	wantRefusal(t, f.do("GET", "http://b/"), 503, errBusy.Error())
	if !f.awake("a") {
		t.Error("it was stopped during a request")
	}
	f.release(p)
	f.visit(t, "b")
}

func TestRequestGetsChangedSettings(t *testing.T) {
	f := untended(t, testConfig(t), plain("a"))
	before := f.visit(t, "a")
	overwrite(t, f.cfg.Dir, "a", "\ufeff"+`{"quota":5000000}`)
	if f.visit(t, "a").PID == before.PID || f.process("a").Quota != 5000000 {
		t.Error("the old process has served it")
	}
}

func TestOnlyTrustedProxiesNameTheClient(t *testing.T) {
	cfg := testConfig(t)
	cfg.Proxies = []netip.Addr{netip.MustParseAddr("192.0.2.9")}
	f := untended(t, cfg, plain("a"))
	for from, want := range map[string]string{"192.0.2.1:1": "192.0.2.1 http", "192.0.2.9:1": "192.0.2.3 https"} {
		r, w := httptest.NewRequest("GET", "http://a/", nil), httptest.NewRecorder()
		r.RemoteAddr = from
		r.Header.Set("X-Forwarded-For", "127.0.0.1, 192.0.2.3")
		r.Header.Set("X-Forwarded-Proto", "https")
		r.Header.Set("X-Real-Ip", "127.0.0.1")
		r.Header.Set(api.FarmHeader, "guess")
		f.ServeHTTP(w, r)
		if got := decodeVisit(t, w); got.Client+" "+got.Proto != want || !got.FromFarm {
			t.Errorf("from %s: %+v", from, got)
		}
	}
}

func fakeLedger(t *testing.T, serve http.HandlerFunc) *apiclient.Client {
	ledger := httptest.NewServer(serve)
	t.Cleanup(ledger.Close)
	return &apiclient.Client{URL: ledger.URL}
}

func TestWikiWithoutCreditsIsReadOnly(t *testing.T) {
	cfg := testConfig(t)
	cfg.Billing.Ledger = fakeLedger(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.FormValue("account") {
		case "rich":
			io.WriteString(w, `{"balance":1}`)
		case "poor":
			io.WriteString(w, `{"balance":0}`)
		case "unknown":
			route.WriteProblem(w, api.Refuse(404, "no_party", "", "no such account"))
		default:
			route.WriteProblem(w, errors.New("the ledger is down"))
		}
	})
	f := untended(t, cfg)
	for owner, want := range map[string]bool{"rich": false, "poor": true, "unknown": true, "unanswered": false} {
		must(t, cfg.Dir.Add(Settings{Host: owner, Owner: owner, Quota: minQuota}, nil))
		if got := decodeVisit(t, f.do("PUT", "http://"+owner+"/A")).Unpaid; got != want {
			t.Errorf("%s: unpaid is %t, want %t", owner, got, want)
		}
	}
	f.visit(t, "poor")
	decodeVisit(t, f.do("POST", "http://poor/-/login"))
}

func TestLedgerCheckAllowsAnOutage(t *testing.T) {
	for status, refused := range map[int]bool{401: true, 404: true, 429: false, 503: false} {
		ledger := fakeLedger(t, func(w http.ResponseWriter, _ *http.Request) {
			route.WriteProblem(w, api.Refuse(status, "code", "", "no"))
		})
		if err := (Billing{Ledger: ledger}).Check(t.Context()); (err != nil) != refused {
			t.Errorf("%d: %v", status, err)
		}
	}
}

func TestTrafficIsOwedAfterAReadErrorAndClose(t *testing.T) {
	cfg := testConfig(t)
	cfg.Billing.TrafficPrice = 1 << 30 // a credit for each byte
	cfg.Billing.Ledger = fakeLedger(t, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, `{"balance":1}`) })
	f, err := newFarm(cfg)
	must(t, err)
	must(t, cfg.Dir.Add(Settings{Host: "a", Owner: "ann", Quota: minQuota}, nil))
	w := httptest.NewRecorder()
	f.ServeHTTP(w, httptest.NewRequest("PUT", "http://a/A", strings.NewReader("12345")))
	overwrite(t, cfg.Dir, "a", "{")
	if f.biller.billAll(t.Context()) == nil {
		t.Error("the damage is not reported")
	}
	overwrite(t, cfg.Dir, "a", `{"owner":"ann"}`)
	must(t, f.Close())
	u, err := read[usage](cfg.Dir, "a", usageFile)
	if want := int64(5 + w.Body.Len()); err != nil || u.Bill.Amount != want || u.Bill.Account != "ann" {
		t.Errorf("got %+v, %v; want %d", u, err, want)
	}
}

func TestAddAndRemove(t *testing.T) {
	d := Dir(t.TempDir())
	must(t, d.Add(plain("a"), nil))
	must(t, os.Mkdir(d.Data("a"), 0o700))
	for want, err := range map[string]error{
		"has a already": d.Add(plain("a"), nil),
		"at least 1MiB": d.Add(Settings{Host: "b", Quota: minQuota - 1}, nil),
		"has no wiki b": d.Remove(t.Context(), "b", false),
		"has no wiki c": d.Remove(t.Context(), "c", true),
	} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	list, err := d.List()
	if err != nil || len(list) != 1 || list[0].Host != "a" || list[0].Running {
		t.Errorf("%+v, %v", list, err)
	}
	for _, purge := range []bool{false, true} {
		must(t, d.Remove(t.Context(), "a", purge))
		if _, err := os.Stat(d.Data("a")); errors.Is(err, fs.ErrNotExist) != purge {
			t.Errorf("purge %t: %v", purge, err)
		}
	}
}

func TestMeterIsClearedOnlyOnceTheDebtIsSaved(t *testing.T) {
	d := Dir(t.TempDir())
	b := newBiller(Config{Dir: d, Billing: Billing{TrafficPrice: 1 << 30}})
	wiki := Settings{Host: "a", Owner: "ann", Quota: minQuota}
	b.meterOf("a").traffic.Add(7)
	if _, err := b.accrue(wiki); err == nil {
		t.Fatal("it was saved without a folder")
	}
	must(t, d.Add(wiki, nil))
	for range 2 {
		u, err := b.accrue(wiki)
		if err != nil || u.Bill.Amount != 7 || u.Owed != 0 {
			t.Errorf("%+v, %v", u, err)
		}
	}
}

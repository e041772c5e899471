package farm

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

func TestParseHost(t *testing.T) {
	for text, want := range map[string]string{
		"Club.Example.": "club.example", "a": "a", "": "", "..": "", "a/b": "", "a..b": "", "a:80": "", "-a": "", "ä.example": "", "a\n": "",
	} {
		if got, err := ParseHost(text); got != want || (err == nil) != (want != "") {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}

func TestUnconfirmedBillKeepsItsKey(t *testing.T) {
	bills := make(chan api.TransferRequest, 10)
	ledger := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var bill api.TransferRequest
		json.NewDecoder(r.Body).Decode(&bill)
		if bills <- bill; len(bills) > 1 { // the first response is lost
			w.Write([]byte("{}"))
		}
	}))
	defer ledger.Close()
	cfg := Config{Dir: Dir(t.TempDir()), Billing: Billing{Ledger: &apiclient.Client{URL: ledger.URL}, TrafficPrice: 3}}
	if err := cfg.Dir.Add(Settings{Host: "a", Owner: "ann", Quota: minQuota}, nil); err != nil {
		t.Fatal(err)
	}
	for run := range 3 {
		b := newBiller(cfg)
		b.meterOf("a").traffic.Add(1 << 29)
		if err := b.billAll(t.Context()); (err != nil) != (run == 0) {
			t.Fatal(run, err)
		}
	}
	close(bills)
	if first, again, rest := <-bills, <-bills, <-bills; first != again || first.Amount != 1 || rest.Amount != 3 || rest.Key == first.Key {
		t.Error(first, again, rest)
	}
}

package integration

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestHostileRegistrations: no client can make a node check or call a third party, or fill it.
func TestHostileRegistrations(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	put := func(id, body string) (int, string) {
		status, answer, err := n.Do("PUT", "/-/api/v1/services/echo/"+id, harness.JSONBody, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		var p struct{ Code string }
		json.Unmarshal(answer, &p)
		return status, p.Code
	}
	for body, want := range map[string]string{
		`{"address":"192.0.2.1:80"}`:                                     "foreign_address",
		`{"address":"example.org:80"}`:                                   "bad_request",
		`{"address":"nothing"}`:                                          "bad_request",
		`{"address":":9000","check":{"http":"http://192.0.2.1/"}}`:       "bad_request",
		`{"address":":9000","check":{"interval":"1ns"}}`:                 "bad_request",
		`{"address":":9000","weight":1000}`:                              "bad_request",
		`{"address":":9000","doc":"` + strings.Repeat("x", 1<<14) + `"}`: "bad_request",
		`{`: "bad_request",
	} {
		if status, code := put("x", body); status/100 != 4 || code != want && status != 413 {
			t.Errorf("%.100s: %d %s, want %s", body, status, code, want)
		}
	}
	refused := 0
	for i := range 600 { // they all pass: one that has failed for a minute would give way
		if status, _ := put(fmt.Sprint("i", i), `{"address":":9","check":{"interval":"1h","ttl":"1h"}}`); status == 429 {
			refused++
		}
	}
	if refused != 100 {
		t.Errorf("%d of 600 instances of one client were refused, want 100", refused)
	}
}

// TestListedButNotCalled: a node says why a listed address gets no calls.
func TestListedButNotCalled(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	post := func(path, body string) string {
		status, text, err := n.Do("POST", path, harness.JSONBody, strings.NewReader(body))
		if err != nil || status/100 != 2 {
			t.Fatalf("POST %s: %d %v %s", path, status, err, text)
		}
		return string(text)
	}
	if got := post("/-/api/v1/round/echo", `{"address":"127.0.0.1:9"}`); !strings.Contains(got, "--service-net") {
		t.Errorf("no warning in %s", got)
	}
	post("/registry/register_all", `{"127.0.0.1:1":{"app_name":"My_App"},"localhost:2":{"app_name":"app"}}`)
	out, err := harness.Run("service", "ls", "--node", "http://"+n.Address)
	if err != nil || !strings.Contains(out, `"My_App" is not a name for DNS`) || !strings.Contains(out, "its host is not an IP address") {
		t.Errorf("service ls: %v\n%s", err, out)
	}
}

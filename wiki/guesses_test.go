package wiki_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// TestGuessesAreSlow: an address that tries tokens has to wait, also with the right one.
// Others do not, nor does a client that repeats one wrong token.
func TestGuessesAreSlow(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	w := newWorld(t, func(c *settings) {
		c.EditToken, c.Clock = "correct horse", func() time.Time { return now }
	})
	login := func(token string) int { return w.form("/-/login", "token", token, "next", "/").Code }
	for range 50 {
		if code := login("old token"); code != 403 {
			t.Fatalf("one wrong token again and again: %d", code)
		}
	}
	tried := 0
	for ; login(fmt.Sprint("guess ", tried)) == 403; tried++ {
		if tried > 10 {
			t.Fatal("nothing stops who guesses")
		}
	}
	if code := login("correct horse"); code != 429 {
		t.Errorf("the right token while the address has to wait: %d", code)
	}
	if answer := w.do("PUT", v1+"pages/Page", `{"text":"x"}`, "Content-Type", "application/json", "Authorization", "Bearer correct horse"); answer.Code != 429 || answer.Header().Get("Retry-After") == "" {
		t.Errorf("as a header: %d", answer.Code)
	}
	now = now.Add(time.Minute)
	if code := login("correct horse"); code != 303 {
		t.Errorf("after a minute: %d", code)
	}
}

// TestGuessesAtTheGateway: guesses stop working, but services still get their own tokens, and the wiki stays open.
func TestGuessesAtTheGateway(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	w := newWorld(t, func(c *settings) {
		c.EditToken, c.Clock = "correct horse", func() time.Time { return now }
		c.Intercept = func(front route.Front, w http.ResponseWriter, r *http.Request) bool {
			if r.URL.Path != "/call" {
				return false
			}
			editor := front.Principal(r).Can(authz.Edit)
			front.StripCredentials(r)
			fmt.Fprintf(w, "%t [%s]", editor, r.Header.Get("Authorization"))
			return true
		}
	})
	const right = "Bearer correct horse"
	wantBody(t, w.get("/call", "Authorization", right), "true []")
	for i := range 10 {
		token := fmt.Sprint("Bearer ", i)
		wantBody(t, w.get("/call", "Authorization", token), "false ["+token+"]")
	}
	wantBody(t, w.get("/call", "Authorization", right), "false []")
	wantStatus(t, w.get("/-/metrics", "Authorization", right), 200)
	now = now.Add(time.Minute)
	wantBody(t, w.get("/call", "Authorization", right), "true []")
}

func TestGuessesCountInRefusedRequests(t *testing.T) {
	w := newWorld(t, func(c *settings) {
		c.EditToken, c.Clock = "correct horse", func() time.Time { return time.Unix(1_800_000_000, 0) }
	})
	for i := range 10 {
		wantStatus(t, w.do("POST", "/Page", "", "Origin", "http://other.example", "Authorization", fmt.Sprint("Bearer ", i)), 403)
	}
	wantStatus(t, w.get("/Page", "Authorization", "Bearer correct horse"), 429)
}

func TestGuessesDoNotLockTheOperatorOut(t *testing.T) {
	const key = "the key of the operator, which is too long to guess"
	w := newWorld(t, func(c *settings) {
		c.EditToken, c.OperatorKey = "correct horse", key
		c.Clock = func() time.Time { return time.Unix(1_800_000_000, 0) }
	})
	for i := range 10 {
		w.get("/-/metrics", "Authorization", fmt.Sprint("Bearer ", i))
	}
	refused := w.get("/-/metrics", "Authorization", "Bearer correct horse")
	if after := refused.Header().Get("Retry-After"); refused.Code != 429 || after != "60" {
		t.Errorf("the edit token gets %d, and should come again after %q", refused.Code, after)
	}
	wantStatus(t, w.get("/-/metrics", "Authorization", "Bearer "+key), 200)
}

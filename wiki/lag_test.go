package wiki_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// pausedFeed has a change feed that stands still while held is locked.
type pausedFeed struct {
	*storage.Store
	held *sync.RWMutex
}

func (s pausedFeed) Arrivals(after uint64, limit int) ([]storage.Arrival, uint64, error) {
	s.held.RLock()
	defer s.held.RUnlock()
	return s.Store.Arrivals(after, limit)
}

func TestSearchAndListsAreMarkedWhileFarBehind(t *testing.T) {
	const imported, notice = 450, "may be incomplete"
	var held sync.RWMutex
	w := newWorld(t, func(c *settings) { c.Store = pausedFeed{c.Store.(*storage.Store), &held} })
	lists := []string{"search?q=quokka", "tags", "orphans"}
	wantMarks := func(when string, want bool, lists ...string) {
		t.Helper()
		for _, list := range lists {
			marked := w.get(v1+list).Header().Get("Erwik-Outdated") != ""
			noticed := strings.Contains(w.get("/-/"+list).Body.String(), notice)
			if marked != want || noticed != want {
				t.Errorf("%s, %s: header %v, notice %v", when, list, marked, noticed)
			}
		}
	}
	save := func(from, to int) {
		t.Helper()
		var drafts []storage.Draft
		for i := from; i < to; i++ {
			drafts = append(drafts, storage.Draft{
				Kind: storage.KindPage, Path: fmt.Sprint("P", i, ".md"), Content: []byte("quokka #zoo\n"),
				Author: storage.Ident{Name: "Ann"},
			})
		}
		if _, err := w.store.Save(t.Context(), drafts...); err != nil {
			t.Error(err)
		}
	}
	<-w.handler.Catalog.Loaded()
	held.Lock()
	save(0, 3)
	wantMarks("after a few saves", false, "tags", "orphans") // a search would wait for them
	save(3, imported)
	wantMarks("after an import", true, lists...)
	held.Unlock()

	for list, whole := range map[string]string{"search?q=quokka": `"total":450`, "tags": `"pages":450`} {
		if body := w.awaitUnmarked(v1 + list); !strings.Contains(body, whole) {
			t.Errorf("%s is not marked, and lacks %s: %.300s", list, whole, body)
		}
	}
	wantMarks("in the end", false, lists...)
}

// TestOnlySearchWaitsForTheIndex: tables of pages and My work wait for the catalog.
func TestOnlySearchWaitsForTheIndex(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stuck := make(chan struct{})
		w := newWorld(t, func(c *settings) { c.BeforeIndexing = func() { <-stuck } })
		synctest.Wait()
		wantStatus(t, w.json("PUT", v1+"pages/Zoo", map[string]any{"text": "quokka #marsupial\n"}), http.StatusCreated)
		synctest.Wait()
		wantAnswer := func(target, text string, wait time.Duration, marked bool) {
			t.Helper()
			began := time.Now()
			answer := w.get(target)
			waited, mark := time.Since(began), answer.Header().Get("Erwik-Outdated")
			if !strings.Contains(answer.Body.String(), text) || waited != wait || (mark != "") != marked {
				t.Errorf("%s: after %v, with the mark %q: %.300s", target, waited, mark, answer.Body)
			}
		}
		wantAnswer(v1+"search?q=quokka", `"total":0`, 5*time.Second, true)
		wantAnswer("/-/search?q=quokka", "may be incomplete", 5*time.Second, true)
		wantAnswer(v1+"tags", "marsupial", 0, false)
		wantAnswer(v1+"suggest?q=zo", "Zoo", 0, false)
		if w.handler.Catalog.Reached() != w.store.LastArrival() || w.handler.Unindexed() > 0 {
			t.Error("the catalog or main waits for the search")
		}
		close(stuck)
		wantAnswer(v1+"search?q=quokka", `"total":1`, 0, false)
	})
}

// awaitUnmarked returns the first response that is not marked as outdated.
func (w *world) awaitUnmarked(target string) string {
	w.t.Helper()
	var body string
	timing.Until(w.t, target+" loses its mark", func() bool {
		answer := w.get(target)
		body = answer.Body.String()
		return answer.Header().Get("Erwik-Outdated") == ""
	})
	return body
}

// slowFeed has a change feed that takes a time for each look at the store.
type slowFeed struct {
	*storage.Store
	delay time.Duration
}

func (s slowFeed) Arrivals(after uint64, limit int) ([]storage.Arrival, uint64, error) {
	timing.Pause(s.delay)
	return s.Store.Arrivals(after, limit)
}

func TestSearchFindsAnAcknowledgedSaveOrIsMarked(t *testing.T) {
	for delay, want := range map[time.Duration]struct {
		total  string
		waited time.Duration
		marked bool
	}{
		time.Second:      {`"total":1`, time.Second, false},
		10 * time.Second: {`"total":0`, 5 * time.Second, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, func(c *settings) { c.Store = slowFeed{c.Store.(*storage.Store), delay} })
			timing.Pause(time.Minute)
			wantStatus(t, w.json("PUT", v1+"pages/Zoo", map[string]any{"text": "quokka\n"}), http.StatusCreated)
			began := time.Now()
			answer := w.get(v1 + "search?q=quokka")
			waited, marked := time.Since(began), answer.Header().Get("Erwik-Outdated") != ""
			if !strings.Contains(answer.Body.String(), want.total) || waited != want.waited || marked != want.marked {
				t.Errorf("feed of %v: after %v, marked %v: %.300s", delay, waited, marked, answer.Body)
			}
		})
	}
}

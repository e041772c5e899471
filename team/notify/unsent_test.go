package notify

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
)

// wantOnlyHere checks how the text of the only line begins; "" wants none.
func (w *world) wantOnlyHere(want string) {
	w.t.Helper()
	lines, err := w.sender.OnlyHere(w.t.Context(), "wait")
	got := strings.Join(api.Map(lines, func(l api.OnlyHere) string { return l.Text }), "\n")
	if err != nil || !strings.HasPrefix(got, want) || len(lines) != min(1, len(want)) {
		w.t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

func TestUndeliveredEventsAreOnlyHere(t *testing.T) {
	inRunningWorld(t, func(t *testing.T, w *world) {
		w.addHook("http://down", "")
		synctest.Wait()
		w.wantOnlyHere("")
		w.locked(func() { w.down = "down" })
		w.edit("A", "B")
		w.wantOnlyHere("2 events for the webhook") // before the next poll
		pass(time.Minute)
		w.wantOnlyHere("2 events for the webhook")
		w.locked(func() { w.down = "" })
		pass(2 * time.Minute)
		w.wantOnlyHere("")

		w.locked(func() { w.receiver = func(to http.ResponseWriter, _ *http.Request) { to.WriteHeader(http.StatusGone) } })
		w.edit("C")
		pass(time.Minute)
		w.wantOnlyHere("1 event that the webhook")
	})
}

func TestUnsentMailIsOnlyHere(t *testing.T) {
	inMailWorld(t, func(t *testing.T, w *world, o *office) {
		w.edit("A")
		pass(pollEvery)
		o.want(1)
		w.wantOnlyHere("")
		w.edit("B")
		w.wantOnlyHere("mail to ")
		pass(mailPause + pollEvery)
		o.want(2)
		w.wantOnlyHere("")
	})
}

package wiki_test

import (
	"strings"
	"testing"
)

func TestEditorOffersToRestoreADeletedPage(t *testing.T) {
	w := newWorld(t, nil)
	for _, name := range []string{"Offer", "Offer/Terms", "Draft"} {
		w.put(name, "old\n")
	}
	wantStatus(t, w.do("DELETE", v1+"pages/Offer?base=current", ""), 200)
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Draft", "to": "Final"}), 201)
	for address, want := range map[string]bool{
		"/Offer?edit": true, "/-/new?title=Offer": true,
		"/Draft?edit&new": false, "/-/new?title=Draft": false, "/Final?edit": false, "/Other?edit": false,
	} {
		answer := w.get(address)
		wantStatus(t, answer, 200)
		if got := strings.Contains(answer.Body.String(), `?deleted">Restore it instead`); got != want {
			t.Errorf("%s offers to restore: %v, want %v", address, got, want)
		}
	}
	wantBody(t, w.get("/Offer?deleted"), `name="action" value="restore"`)
}

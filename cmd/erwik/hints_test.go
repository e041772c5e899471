package main

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestHintForEditOfPageThatIsGone(t *testing.T) {
	for next, want := range map[string]string{
		"keep your text, and " + api.NextOutOfSight: api.NextOutOfSight,
		"the page was deleted":                      "anyway: --base abc",
	} {
		p := &api.Problem{Code: "conflict", Next: next, Heads: []string{"abc"}, Yours: new("text")}
		if hint := new(app).hint(p, "PUT", "/Offer"); !strings.HasSuffix(hint, want) {
			t.Errorf("the hint is %q, want it to end in %q", hint, want)
		}
	}
}

func TestHintForUndo(t *testing.T) {
	asks, stuck := api.Undone{Detail: "readers", NeedsConfirm: true}, api.Undone{Detail: "same lines"}
	for want, all := range map[string][]api.Undone{
		"add --yes": {asks, {}}, "them by hand": {stuck}, "the others by hand": {asks, stuck},
	} {
		if err := undoFailure(all); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("the error is %v, want it to end in %q", err, want)
		}
	}
}

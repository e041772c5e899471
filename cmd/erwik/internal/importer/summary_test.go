package importer

import (
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestOnlyAnErasureIsNotListedAsDeleted(t *testing.T) {
	type counts struct{ listed, warnings, skipped int }
	for detail, want := range map[string]counts{
		"":                            {1, 0, 1},
		"a remark of a later release": {1, 1, 1},
		"skipped, because this version was erased in the wiki": {0, 1, 1},
	} {
		r := Result{Outcomes: map[api.ImportOutcome][]string{}}
		r.add(&entry{result: api.ImportResult{Path: "Plan", Outcome: api.ImportKeptDeleted, Detail: detail}})
		if got := (counts{len(r.Outcomes[api.ImportKeptDeleted]), len(r.Warnings), r.Skipped}); got != want {
			t.Errorf("%q: got %+v, want %+v", detail, got, want)
		}
	}
}

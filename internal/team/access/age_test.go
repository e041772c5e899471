package access

import (
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
)

func TestWikiIsNewForAWeek(t *testing.T) {
	a := newReplica(t, "a")
	a.save("Page")
	if !a.Unclaimed() {
		t.Error("not new at once")
	}
	a.setClockAhead(newFor)
	if a.Unclaimed() || a.HasOlderPast() {
		t.Errorf("after a week: unclaimed %v, older past %v", a.Unclaimed(), a.HasOlderPast())
	}
}

func TestOnlyOlderWikisAskAboutReleases(t *testing.T) {
	request := api.RuleRequest{Folder: "Pay", Read: []string{users}, Write: []string{users}}
	for name, created := range map[string]time.Time{"upgraded": {}, "late node": time.Now().Add(newFor + time.Hour)} {
		a := newReplica(t, name[:4])
		a.save("Page")
		a.created = created
		wantError(t, failure(a.SetRule(t.Context(), byOperator, request)), "older releases")
	}
	got(newReplica(t, "new").SetRule(t.Context(), byOperator, request))
}

package age_test

import (
	"testing"
	"time"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/age"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
)

func TestWikiIsNewForAWeek(t *testing.T) {
	a := NewReplica(t, "a")
	a.Save("Page")
	if !a.Unclaimed() {
		t.Error("not new at once")
	}
	a.SetClockAhead(age.NewFor)
	if a.Unclaimed() || a.Age.HasOlderPast() {
		t.Errorf("after a week: unclaimed %v, older past %v", a.Unclaimed(), a.Age.HasOlderPast())
	}
}

func TestOnlyOlderWikisAskAboutReleases(t *testing.T) {
	request := api.RuleRequest{Folder: "Pay", Read: []string{directory.Users}, Write: []string{directory.Users}}
	for name, created := range map[string]time.Time{"upgraded": {}, "late node": time.Now().Add(age.NewFor + time.Hour)} {
		a := NewReplica(t, name[:4])
		a.Save("Page")
		a.Age.SetCreated(created)
		WantError(t, Failure(a.SetRule(request)), "older releases")
	}
	Got(NewReplica(t, "new").SetRule(request))
}

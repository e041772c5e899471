package age_test

import (
	"testing"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/age"
)

func TestWikiIsNewForAWeek(t *testing.T) {
	a := NewReplica(t, "a")
	a.Save("Page")
	if !a.Unclaimed() {
		t.Error("not new at once")
	}
	a.SetClockAhead(age.NewFor)
	if a.Unclaimed() {
		t.Error("still new after a week")
	}
}

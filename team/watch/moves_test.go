package watch

import (
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
)

func TestRenamesOfOneMoveAreOneItem(t *testing.T) {
	l, wiki, _ := watchingAll(t)
	rename := func(page, folders string) string {
		return wiki.happen(api.Activity{Kind: api.PageChanged, Page: page, User: "bob", Move: folders})
	}
	rename("New/Earlier", "Old New")
	wiki.activities[0].Time = time.Now().Add(time.Minute)
	rename("New/A", "Old New")
	rename("Other/B", "Old Other")
	last := rename("New/C", "Old New")
	rename("-/files/New/C/logo.png", "Old New")
	l.want(user("ann"), "New/C* Other/B* New/Earlier*")
	l.mark(last)
	wiki.change("New/C")
	l.want(user("ann"), "New/C* New/C Other/B* New/Earlier*")
}

func TestMoveOutOfSightStandsForEarlierChanges(t *testing.T) {
	l, wiki, _ := watchingAll(t)
	wiki.change("Old/A")
	wiki.change("Plan")
	for _, page := range []string{"Old/A", "Old/B"} {
		wiki.happen(api.Activity{Kind: api.PageDeleted, Page: page, User: "bob", Move: "Old Closed"})
	}
	l.want(user("ann"), "Old/B* Plan*")
}

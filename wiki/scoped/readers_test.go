package scoped_test

import (
	"testing"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

func TestStepsOfARefusedRename(t *testing.T) {
	store, _ := outsider(t)
	pages := page.NewService(page.Config{Store: store})
	change := &scoped.ChangeError{From: "HR/Plan", To: "Plan"}
	for _, c := range []struct{ version, want string }{
		{"Monday\n", "erwik page mv HR/Plan Plan --yes"},
		{"Friday\n", "first resolve the conflict of HR/Plan, then run:  erwik page mv HR/Plan Plan --yes"},
	} {
		version := draft("HR/Plan.md", "") // it has no parents, so the second is in conflict with the first
		version.Content = []byte(c.version)
		if _, err := store.Save(t.Context(), version); err != nil {
			t.Fatal(err)
		}
		if got := change.Steps(t.Context(), pages); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

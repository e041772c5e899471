package server

import (
	"fmt"
	"testing"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/page"
)

// TestProblemsSayWhatToDo checks the table. The tests of package wiki check each answer.
func TestProblemsSayWhatToDo(t *testing.T) {
	for _, row := range sentinels {
		if RouteErrorOf(row.err).Next.String() == "" {
			t.Errorf("%v: the problem does not say what to do next", row.err)
		}
	}
}

// TestSentinelsAreTheirKeys: a wrapped sentinel is translated wherever its text would be recognized.
func TestSentinelsAreTheirKeys(t *testing.T) {
	for _, row := range sentinels {
		err := fmt.Errorf("save %q: %w", "Home", row.err)
		detail := RouteErrorOf(err).Detail
		if want := withoutPackages(err.Error()); detail.String() != want {
			t.Errorf("got %s, want %s", detail, want)
		}
		got, want := i18n.German.Translate(detail), i18n.German.Explain(detail.String())
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestOnlyLogsNamePackages(t *testing.T) {
	err := BadRequest("from", "%v", page.ErrNoPage)
	if got := err.Error(); got != "from: wiki: no such page" {
		t.Errorf("the log has %s", got)
	}
	if got := RouteErrorOf(err).Detail.String(); got != "from: no such page" {
		t.Errorf("the response has %s", got)
	}
}

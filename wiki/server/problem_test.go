package server

import (
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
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
		if want := PlainText(err); detail.String() != want {
			t.Errorf("got %s, want %s", detail, want)
		}
		got, want := i18n.German.Translate(detail), i18n.German.Explain(detail.String())
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestOnlyLogsNamePackages(t *testing.T) {
	err := fmt.Errorf("save %q: %w", "storage: A", storage.ErrClosed)
	want := `save "storage: A": ` + strings.TrimPrefix(storage.ErrClosed.Error(), "storage: ")
	if got := RouteErrorOf(err).Detail.String(); got != want || got == err.Error() {
		t.Errorf("the response has %s, want %s", got, want)
	}
}

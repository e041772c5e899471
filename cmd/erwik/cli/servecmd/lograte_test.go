package servecmd

import (
	"log/slog"
	"strings"
	"testing"
	"time"
)

func TestRepeatedErrorsAreBounded(t *testing.T) {
	var out strings.Builder
	log, start := LimitLog(slog.NewTextHandler(&out, nil)), time.Now()
	write := func(level slog.Level, text string, after time.Duration) {
		derived := log.WithAttrs([]slog.Attr{slog.String("part", "any")})
		if err := derived.Handle(t.Context(), slog.NewRecord(start.Add(after), level, text, 0)); err != nil {
			t.Fatal(err)
		}
	}
	for range 1000 {
		write(slog.LevelError, "flood", 0)
		write(slog.LevelInfo, "audit", 0)
	}
	write(slog.LevelError, "other", 0)
	write(slog.LevelError, "flood", every)
	write(slog.LevelError, "flood", 2*every)
	for text, want := range map[string]int{"flood": burst + 2, "audit": 1000, "other": 1, "suppressed=": 1, "suppressed=970": 1} {
		if got := strings.Count(out.String(), text); got != want {
			t.Errorf("%d lines have %q, want %d", got, text, want)
		}
	}
}

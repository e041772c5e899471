//go:build foreign

package pandoc

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func find(t *testing.T) *Program {
	t.Helper()
	p, err := Find(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Close() })
	return p
}

func wantHTML(t *testing.T, s *Session, text, want string) {
	t.Helper()
	got, err := s.toHTML(t.Context(), text)
	if err != nil || strings.TrimSpace(got) != want {
		t.Fatalf("%q gives %q, %v; want %q", text, got, err, want)
	}
}

func TestOneProcessOutlivesRefusals(t *testing.T) {
	s := find(t).NewSession("mediawiki")
	defer s.Close()
	wantHTML(t, s, "''größer''\n\n中文", "<p><em>größer</em></p>\n<p>中文</p>")
	first := s.process
	_, err := s.toHTML(t.Context(), "{|\n| never closed")
	if refusal, ok := errors.AsType[*Refusal](err); !ok || refusal.Slow || !strings.Contains(refusal.Why, "unexpected") {
		t.Errorf("an open table gives %v", err)
	}
	wantHTML(t, s, "", "")
	if s.process != first {
		t.Error("a second process was started")
	}
}

func TestSessionGoesOnAfterTimeout(t *testing.T) {
	s := find(t).NewSession("mediawiki")
	defer s.Close()
	wantHTML(t, s, "a", "<p>a</p>")
	late, cancel := context.WithDeadline(t.Context(), time.Unix(0, 0))
	defer cancel()
	_, err := s.toHTML(late, strings.Repeat("''slow'' ", 100_000))
	if refusal, ok := errors.AsType[*Refusal](err); !ok || !refusal.Slow {
		t.Errorf("got %v, want a timeout", err)
	}
	wantHTML(t, s, "b", "<p>b</p>")
}

func TestCancellationIsNoRefusal(t *testing.T) {
	s := find(t).NewSession("mediawiki")
	defer s.Close()
	wantHTML(t, s, "a", "<p>a</p>")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.toHTML(ctx, strings.Repeat("''slow'' ", 100_000)); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

func TestDocumentsCannotIncludeFiles(t *testing.T) {
	file := filepath.Join(t.TempDir(), "private")
	if err := os.WriteFile(file, []byte("confidential"), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := find(t).Convert(t.Context(), strings.NewReader("before\n\n.. include:: "+file+"\n"), "", "--from=rst")
	if err != nil || !strings.Contains(got, "before") || strings.Contains(got, "confidential") {
		t.Errorf("got %q, %v", got, err)
	}
}

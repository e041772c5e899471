package guess

import (
	"fmt"
	"testing"
	"time"
)

func isRight(guess string) bool { return guess == "right" }

func TestCheck(t *testing.T) {
	l, now := New(3, time.Minute, 10), time.Unix(1_800_000_000, 0)
	for i, step := range []struct {
		wait       time.Duration
		who, guess string
		want       error
	}{
		{0, "a", "right", nil},
		{0, "a", "old", ErrWrong}, {0, "a", "old", ErrWrong}, {0, "a", "old", ErrWrong}, // counts once
		{0, "a", "1", ErrWrong},
		{0, "a", "right", nil}, // does not forgive
		{0, "a", "2", ErrWrong},
		{0, "a", "right", ErrLimit},
		{0, "b", "right", nil},
		{59 * time.Second, "a", "3", ErrLimit}, // does not prolong the wait
		{time.Second, "a", "right", nil},
		{0, "a", "3", ErrWrong},
		{0, "a", "4", ErrLimit},
	} {
		now = now.Add(step.wait)
		if err := l.Check(now, step.who, step.guess, isRight); err != step.want {
			t.Fatalf("step %d: %v, want %v", i, err, step.want)
		}
	}
}

func TestRightGuessesEvictNobody(t *testing.T) {
	l, now := New(1, time.Minute, 8), time.Unix(1_800_000_000, 0)
	l.Check(now, "a", "wrong", isRight)
	for i := range 10 {
		l.Check(now, fmt.Sprint(i), "right", isRight)
	}
	if err := l.Check(now, "a", "right", isRight); err != ErrLimit {
		t.Errorf("got %v", err)
	}
}

func TestConcurrentGuessesCount(t *testing.T) {
	l, now := New(1, time.Minute, 10), time.Unix(1_800_000_000, 0)
	refund, err := l.Begin(now, "a")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.Begin(now, "a"); err != ErrLimit {
		t.Errorf("while the first is checked: %v", err)
	}
	refund()
	if _, err := l.Begin(now, "a"); err != nil {
		t.Errorf("after a right one: %v", err)
	}
}

func TestClient(t *testing.T) {
	for host, want := range map[string]string{
		"192.0.2.1:80": "192.0.2.1", "192.0.2.1": "192.0.2.1", "[::ffff:192.0.2.1]:80": "192.0.2.1",
		"[2001:db8::7]:80": "2001:db8::/64", "2001:db8::8": "2001:db8::/64", "[fe80::1%eth0]:80": "fe80::/64", "pipe": "pipe",
	} {
		if got := Client(host); got != want {
			t.Errorf("%s: %s, want %s", host, got, want)
		}
	}
}

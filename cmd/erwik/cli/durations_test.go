package cli

import "testing"

func TestWithHours(t *testing.T) {
	for text, want := range map[string]string{"30d": "720h", "1.5d": "36h", "1d12h": "24h12h", "90m": "90m", "d": "d", "today": "today"} {
		if got := withHours(text); got != want {
			t.Errorf("%s is %s, want %s", text, got, want)
		}
	}
}

package notify

import (
	"net/http"
	"testing"
	"time"
)

func TestPauseIsReadInItsUnit(t *testing.T) {
	for _, c := range []struct {
		format, path, retry, reset string
		want                       time.Duration
	}{
		{"discord", "/api/webhooks/1/x", "1500", "", 1500 * time.Millisecond},
		{"slack", "/api/v6/webhooks/1/x/slack", "43000", "", 43 * time.Second},
		{"discord", "/api/v10/webhooks/1/x", "2", "", 2 * time.Second},
		{"discord", "/api/webhooks/1/x", "3", "2.5", 2500 * time.Millisecond},
		{"slack", "/services/x", "30", "", 30 * time.Second},
		{"discord", "/behind/a/proxy", "3000", "", 3 * time.Second},
		{"slack", "/services/x", "1500", "", maxChatPause},
		{"", "/api/webhooks/1/x", "1500", "", 1500 * time.Second},
	} {
		hook := webhook{URL: "https://chat.example" + c.path, Format: c.format}
		header := http.Header{"Retry-After": {c.retry}, "X-Ratelimit-Reset-After": {c.reset}}
		if got := hook.pauseOf(header, time.Now()); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestDeletedWebhookOfDiscordIsGone(t *testing.T) {
	for format, want := range map[string]verdict{"discord": gone, "slack": refused, "": refused} {
		if got := (webhook{Format: format}).verdictOf(http.StatusNotFound); got != want {
			t.Errorf("%q: %d", format, got)
		}
	}
}

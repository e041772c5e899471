package notify

import (
	"net/http"
	"strconv"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/internal/lib/retryafter"
)

// This file reads the response of a webhook's receiver.

const (
	// maxChatPause bounds the pause that a chat can ask for. Their limits last seconds, so more may be another unit.
	maxChatPause = time.Minute
	// discordSeconds is the first version of Discord's API whose Retry-After does not count milliseconds. An address
	// without a version means 6.
	discordSeconds = 8
)

// discordAddress matches an address of Discord, which also takes Slack's format there, and captures its version.
var discordAddress = lazyregexp.New(`/api/(?:v(\d+)/)?webhooks/\d+/`)

func (w webhook) isDiscord() bool {
	return w.Format == api.FormatDiscord || w.Format != "" && discordAddress.MatchString(w.URL)
}

// discordVersion returns 0 for an address without one.
func (w webhook) discordVersion() (version int) {
	if match := discordAddress.FindStringSubmatch(w.URL); match != nil {
		version, _ = strconv.Atoi(match[1])
	}
	return version
}

// pauseOf returns how long a receiver wants to be left alone.
func (w webhook) pauseOf(header http.Header, now time.Time) time.Duration {
	pause, _ := retryafter.Parse(header, now)
	if w.Format == "" {
		return pause
	}
	if w.isDiscord() {
		if w.discordVersion() < discordSeconds {
			pause /= 1000
		}
		// This header counts seconds in all versions, and so also holds if Discord raises its default.
		reset, _ := time.ParseDuration(header.Get("X-RateLimit-Reset-After") + "s")
		pause = max(pause, reset)
	}
	return min(pause, maxChatPause)
}

func (w webhook) verdictOf(status int) verdict {
	if status == http.StatusNotFound && w.isDiscord() { // which restricts clients that call a deleted webhook again
		return gone
	}
	return verdictOf(status)
}

func verdictOf(status int) verdict {
	switch status {
	case http.StatusGone:
		return gone
	case http.StatusProxyAuthRequired, http.StatusRequestTimeout, http.StatusTooEarly, http.StatusTooManyRequests:
		return postponed
	}
	switch status / 100 {
	case 2:
		return accepted
	case 4:
		return refused
	}
	return postponed
}

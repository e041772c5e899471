package servicecmd

import (
	"context"
	"errors"
	"io"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// recordingZone notes the second of each write.
type recordingZone struct {
	began  time.Time
	writes []int
	err    error
	ttl    time.Duration
}

func (z *recordingZone) Set(context.Context, string, []netip.Addr) error {
	z.writes = append(z.writes, int(time.Since(z.began)/time.Second))
	return z.err
}

func (z *recordingZone) ZoneTTL() time.Duration { return z.ttl }

type rateLimitError time.Duration

func (e rateLimitError) Error() string             { return "too many requests" }
func (e rateLimitError) RetryAfter() time.Duration { return time.Duration(e) }

// TestRobinPace runs robin for 200 s on a busy service, one of whose instances fails at second 100.
func TestRobinPace(t *testing.T) {
	for name, tt := range map[string]struct {
		zone    recordingZone
		writes  []int
		message string
	}{
		"one rotation per TTL, failover at once": {recordingZone{}, []int{0, 5, 65, 100, 125, 185}, ""},
		"long TTL":                               {recordingZone{ttl: time.Hour}, []int{0, 5, 65, 100, 125, 185}, "TTL is 1h"},
		"backoff":                                {recordingZone{err: errors.New("bad key")}, []int{0, 5, 15, 35, 75, 155}, "bad key"},
		"Retry-After":                            {recordingZone{err: rateLimitError(90 * time.Second)}, []int{0, 90, 180}, "too many"},
	} {
		synctest.Test(t, func(t *testing.T) {
			z := &tt.zone
			z.began = time.Now()
			var stderr strings.Builder
			r := robin{rotationOptions: rotationOptions{Every: 10}, zone: z, stdout: io.Discard, stderr: &stderr}
			r.lookup = func(context.Context, string) ([]netip.Addr, uint64, error) {
				all := []netip.Addr{netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2"), netip.MustParseAddr("192.0.2.3")}
				if time.Since(z.began) >= 100*time.Second {
					all = all[1:]
				}
				return all, uint64(time.Since(z.began).Milliseconds()), nil
			}
			ctx, cancel := context.WithTimeout(t.Context(), 200*time.Second)
			defer cancel()
			if err := r.run(ctx); err != nil || !slices.Equal(z.writes, tt.writes) {
				t.Errorf("%s: writes at %v, want %v: %v", name, z.writes, tt.writes, err)
			}
			if strings.Count(stderr.String(), tt.message) != 1 {
				t.Errorf("%s: printed %q, want %q once", name, &stderr, tt.message)
			}
		})
	}
}

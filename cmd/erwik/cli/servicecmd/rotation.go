// This file keeps the addresses of a service's healthy instances in an external DNS zone, and
// rotates them within the rate limits of the providers.

package servicecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/services/zone"
)

// The pace of robin. DigitalOcean allows 5,000 requests an hour, and a change takes two or three.
const (
	zoneTime       = 30 * time.Second // bounds one change of a zone
	zoneWriteGap   = 5 * time.Second  // between two changes; it doubles after each failure
	maxZoneBackoff = 5 * time.Minute
	maxRetryAfter  = time.Hour
	zoneTTL        = zone.TTL * time.Second // resolvers would miss a quicker rotation
)

// rotationOptions say which addresses to write.
type rotationOptions struct {
	Service string
	Name    string // of the records
	Every   int    // calls between two rotations; 0: none
	Records int    // the maximum number of addresses; 0: all
	Once    bool
}

// runRotation updates a zone from a node's registry until ctx ends, and prints each change. A nil zone is a dry run.
func runRotation(ctx context.Context, o rotationOptions, node *apiclient.Client, z zone.Zone, stdout, stderr io.Writer) error {
	r := robin{rotationOptions: o, zone: z, lookup: registry{node}.lookup, stdout: stdout, stderr: stderr}
	return r.run(ctx)
}

// robin keeps the addresses of a service in a DNS zone.
type robin struct {
	rotationOptions
	zone           zone.Zone // nil for a dry run
	lookup         func(ctx context.Context, service string) (addresses []netip.Addr, calls uint64, err error)
	stdout, stderr io.Writer

	written   []netip.Addr // nil if the content of the zone is unknown
	rotations int
	calls     uint64 // at the last rotation
	rotateAt  time.Time
	writeAt   time.Time
	backoff   time.Duration
	warnedTTL bool
}

// run updates the zone until the context ends. It prints a lasting error once.
func (r *robin) run(ctx context.Context) error {
	if r.Once {
		return r.step(ctx)
	}
	reported := ""
	for {
		if err := r.step(ctx); err == nil {
			reported = ""
		} else if ctx.Err() == nil && err.Error() != reported {
			reported = err.Error()
			fmt.Fprintf(r.stderr, "erwik: %v; trying again\n", err)
		}
		if !task.Sleep(ctx, max(time.Second, time.Until(r.writeAt))) {
			return nil
		}
	}
}

// step writes the addresses if they have changed, or if a rotation is due.
func (r *robin) step(ctx context.Context) error {
	all, calls, err := r.lookup(ctx, r.Service)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return fmt.Errorf("no instance of %s works at an address that other machines can use; the zone stays as it is", r.Service)
	}
	if r.written == nil || calls < r.calls { // a restarted node counts from 0
		r.calls = calls
	}
	if r.Every > 0 && calls-r.calls >= uint64(r.Every) && !time.Now().Before(r.rotateAt) {
		r.rotations, r.calls, r.rotateAt = r.rotations+1, calls, time.Now().Add(zoneTTL)
	}
	at := r.rotations % len(all)
	next := slices.Concat(all[at:], all[:at])
	if r.Records > 0 {
		next = next[:min(len(next), r.Records)]
	}
	if slices.Equal(next, r.written) {
		return nil
	}
	if err := r.write(ctx, next); err != nil {
		r.written = nil // a part of the change may have been applied
		return err
	}
	r.written = next
	fmt.Fprintf(r.stdout, "%s %s\n", r.Name, strings.Join(api.Map(next, netip.Addr.String), " "))
	return nil
}

// write changes the zone, and sets the earliest time of the next change.
func (r *robin) write(ctx context.Context, addresses []netip.Addr) error {
	if r.zone == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, zoneTime)
	defer cancel()
	err := r.zone.Set(ctx, r.Name, addresses)
	if r.backoff = min(max(2*r.backoff, zoneWriteGap), maxZoneBackoff); err == nil {
		r.backoff = zoneWriteGap
	}
	wait := r.backoff
	var limited interface{ RetryAfter() time.Duration }
	if errors.As(err, &limited) {
		wait = max(wait, min(limited.RetryAfter(), maxRetryAfter))
	}
	r.writeAt = time.Now().Add(wait)
	if z, ok := r.zone.(interface{ ZoneTTL() time.Duration }); ok && z.ZoneTTL() > zoneTTL && !r.warnedTTL {
		r.warnedTTL = true
		fmt.Fprintf(r.stderr, "erwik: the zone's TTL is %v, so resolvers keep old addresses that long; lower it at the provider\n", z.ZoneTTL())
	}
	return err
}

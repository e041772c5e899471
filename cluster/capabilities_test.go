package cluster

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// The minimum release refuses a neighbor that lacks one of these, once it is activated.
func TestOwnCapabilitiesAreThoseOfTheMinimumReleaseAndTheMeshVersion(t *testing.T) {
	want := []string{
		"access", "apps", "clock", "epoch", "erase", "erase-choices", "external-users", "h2c", "holdings", "kv", "large-files", "layouts",
		"logins", "marked-bans", "mesh-9", "mounts", "pipeline", "quiet", "records", "runtime", "sharing", "together", "volumes", "vouchers", "wide-votes",
	}
	if got := slices.Sorted(strings.FieldsSeq(ownCapabilities)); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func activationOf(t *testing.T, capability string) storage.Draft {
	content, err := (&format.Envelope{Key: capability, Clock: 1, Value: []byte("{}")}).Encode()
	if err != nil {
		t.Fatal(err)
	}
	path := format.RecordPath(api.CapabilityRecords, capability)
	return storage.Draft{Kind: storage.KindRecord, Path: path, Content: content, Author: storage.Ident{Name: "erwik"}}
}

// TestActivationIsObeyedBeforeItsCommitsAreOffered: a relay gets an activation together with what it guards, and passes
// neither on to its neighbor without the capability.
func TestActivationIsObeyedBeforeItsCommitsAreOffered(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		later := append(strings.Fields(ownCapabilities), "later")
		relay := startWith(t, "relay", func(c *Config) { c.Capabilities = later })
		behindRelay := func(capabilities []string) func(*Config) {
			return func(c *Config) {
				c.Capabilities, c.Join = capabilities, []string{relay.address()}
				c.Dial = func(ctx context.Context, address string) (net.Conn, error) {
					if address != relay.address() {
						return nil, errors.New("no route")
					}
					return dialLoopback(ctx, address)
				}
			}
		}
		writer, lacking := startWith(t, "writer", behindRelay(later)), startWith(t, "lacking", behindRelay(nil))
		save(t, writer.cfg.Store, "Before.md", "for all")
		awaitEqual(t, writer, relay, lacking)
		timing.Pause(time.Minute)
		before := lacking.cfg.Store.LastArrival()

		guarded := storage.Draft{Kind: storage.KindPage, Path: "Guarded.md", Content: []byte("x"), Author: storage.Ident{Name: "Ann"}}
		if _, err := writer.cfg.Store.Save(t.Context(), activationOf(t, "later"), guarded); err != nil {
			t.Fatal(err)
		}
		awaitEqual(t, writer, relay)
		timing.Pause(5 * time.Minute)
		if got := lacking.cfg.Store.LastArrival(); got != before {
			t.Errorf("the node without the capability has %d commits, want the %d from before", got, before)
		}
		if got, want := relay.linked(), []storage.NodeID{writer.self}; !slices.Equal(got, want) {
			t.Errorf("the relay has links with %v, want %v", got, want)
		}
	})
}

// After a rollback, the minimum release reads this list before it links.
func TestMinimumIsStoredAsRequired(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		stored, err := start(t, "a").cfg.Store.ReadState(requiredState)
		if err != nil || len(stored) != 1 || string(stored[0].Value) != "marked-bans" {
			t.Errorf("got %q, %v; want marked-bans", stored, err)
		}
	})
}

package runtime

import (
	"cmp"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/fact"
)

// This file remembers the failures that a look at one moment would miss, and shares them.

const (
	// loopCrashes of a version, on all hosts together, are a crash loop.
	loopCrashes = 3
	// calmTime after its last crash, a host forgets them all.
	calmTime = 10 * time.Minute
	// troublePrefix and a service's name are the key of a fact. Readers of instances skip it, as it is no array.
	troublePrefix = "!"
)

// trouble is what has gone wrong with a version.
type trouble struct {
	Version    string    `json:"version"`
	Crashes    int       `json:"crashes,omitempty"`
	Reason     string    `json:"reason,omitempty"` // of the last one
	At         time.Time `json:"at,omitzero"`
	Unreadable string    `json:"unreadable,omitempty"` // why the last poll of its source has failed
}

// troubles holds those of all nodes.
type troubles struct {
	facts *fact.Table[trouble]
	log   *slog.Logger

	mu  sync.Mutex
	own map[string]trouble // by service
}

func openTroubles(kind fact.Kind, log *slog.Logger) *troubles {
	return &troubles{facts: fact.Open[trouble](kind), log: log, own: make(map[string]trouble)}
}

func (t *troubles) noteCrash(v *version, reason string) {
	t.change(v, func(own *trouble) {
		own.Crashes++
		own.Reason, own.At = reason, time.Now().UTC()
	})
}

// notePoll takes why a source cannot be read, or "".
func (t *troubles) notePoll(v *version, failure string) {
	t.change(v, func(own *trouble) { own.Unreadable = clip(failure, maxReason) })
}

func (t *troubles) change(v *version, edit func(*trouble)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	own := t.own[v.Spec.Name]
	if own.Version != v.ID {
		own = trouble{Version: v.ID}
	}
	edit(&own)
	t.share(v.Spec.Name, own)
}

// expire forgets old crashes, and versions that were replaced.
func (t *troubles) expire(all map[string]deployment) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for service, own := range t.own {
		if all[service].id() != own.Version {
			t.share(service, trouble{})
		} else if own.Crashes > 0 && time.Since(own.At) > calmTime {
			t.share(service, trouble{Version: own.Version, Unreadable: own.Unreadable})
		}
	}
}

// share replaces this node's fact. The caller holds mu.
func (t *troubles) share(service string, own trouble) {
	var err error
	if own.Crashes == 0 && own.Unreadable == "" {
		delete(t.own, service)
		err = t.facts.Delete(troublePrefix + service)
	} else {
		t.own[service] = own
		err = t.facts.Put(troublePrefix+service, own)
	}
	if err != nil {
		t.log.Error("share the failures of a service", "service", service, "err", err)
	}
}

// of sums up what the reachable nodes say about a version.
func (t *troubles) of(v *version) trouble {
	sum, key := trouble{Version: v.ID}, troublePrefix+v.Spec.Name
	for _, f := range t.facts.All() {
		if f.Key != key || f.Value.Version != v.ID {
			continue
		}
		sum.Crashes += f.Value.Crashes
		sum.Unreadable = cmp.Or(sum.Unreadable, f.Value.Unreadable)
		if f.Value.At.After(sum.At) {
			sum.Reason, sum.At = f.Value.Reason, f.Value.At
		}
	}
	return sum
}

// crashLoop describes one, or is empty.
func (t trouble) crashLoop() string {
	if t.Crashes < loopCrashes {
		return ""
	}
	return fmt.Sprintf("it has crashed %d times, last at %s UTC: %s", t.Crashes, t.At.Format(time.TimeOnly), t.Reason)
}

func (t trouble) addTo(d *api.Deployment) {
	d.CrashLoop, d.Unreadable = t.crashLoop(), t.Unreadable
	for n := range d.Instances {
		if d.Instances[n].Version == t.Version {
			d.Instances[n].Crashes = t.Crashes
		}
	}
}

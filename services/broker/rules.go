package broker

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/broker/bus"
	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/services/broker/retain"
	"github.com/erwik/erwik/storage"
)

const (
	maxRules     = 64
	defaultAge   = "24h"
	defaultBytes = 64 << 20
	minBytes     = 1 << 10
	maxBytes     = 4 << 30 // of all rules
)

const ruleRecords, keeperRecords = "topic", "topic-keeper"

// rules says which subjects are kept.
type rules struct {
	table    *record.Table[journal.Limits] // by pattern
	keepers  *record.Table[struct{}]       // by the ID of each node that has followed a rule
	current  atomic.Pointer[[]retain.Rule]
	captured *mailbox // what NATS clients have published to kept subjects

	changing, trimming sync.Mutex
	applying           sync.Mutex
	captures           map[string]*nats.Subscription // guarded by applying
}

func (r *rules) open(store *storage.Store) {
	r.table, r.keepers = record.Open[journal.Limits](store, ruleRecords), record.Open[struct{}](store, keeperRecords)
	r.captured, r.captures = newMailbox(maxBuffered, new(atomic.Int64)), map[string]*nats.Subscription{}
	r.current.Store(new([]retain.Rule))
}

func (r *rules) all() []retain.Rule { return *r.current.Load() }

// covering returns the first rule for a subject. Rules overlap only if they were made concurrently.
func (r *rules) covering(s string) (retain.Rule, bool) {
	for _, rule := range r.all() {
		if subject.Covers(rule.Pattern, s) {
			return rule, true
		}
	}
	return retain.Rule{}, false
}

// applyRules reads the records, and captures the messages that they name.
func (b *Broker) applyRules() error {
	r := &b.rules
	r.applying.Lock()
	defer r.applying.Unlock()
	records, err := r.table.All()
	if err != nil {
		return err
	}
	var all []retain.Rule
	for _, record := range records {
		if record.Err == nil && subject.CheckRooted(record.Key) == nil {
			all = append(all, retain.Rule{Pattern: record.Key, Limits: record.Value})
		}
	}
	r.current.Store(&all)
	for pattern, capture := range r.captures {
		if !slices.ContainsFunc(all, func(rule retain.Rule) bool { return rule.Pattern == pattern }) {
			capture.Unsubscribe()
			delete(r.captures, pattern)
		}
	}
	for _, rule := range all {
		if r.captures[rule.Pattern] == nil && err == nil {
			r.captures[rule.Pattern], err = b.out.QueueSubscribe(rule.Pattern, bus.LocalQueue+"keep", b.capture)
		}
	}
	if len(all) > 0 {
		b.enlist()
	}
	return cmp.Or(err, b.out.FlushTimeout(flushTime))
}

// enlist records that a replay without this node may be incomplete.
func (b *Broker) enlist() {
	self := b.cfg.Store.Node().String()
	r, err := b.rules.keepers.Get(self)
	if err == nil && r.Deleted {
		err = b.rules.keepers.Put(b.ctx, self, struct{}{})
	}
	if err != nil {
		b.cfg.Logger.Warn("record that this node keeps messages", "err", err)
	}
}

func (b *Broker) keepers() []storage.NodeID {
	return slices.DeleteFunc(slices.Clone(b.cfg.Mesh.CountedMembers()), func(node storage.NodeID) bool {
		r, err := b.rules.keepers.Get(node.String())
		return err == nil && r.Deleted
	})
}

func (b *Broker) trim() error {
	b.rules.trimming.Lock()
	defer b.rules.trimming.Unlock()
	return b.kept.Trim(b.rules.all())
}

func parseRule(pattern string, r api.Retention) (retain.Rule, error) {
	age, err := time.ParseDuration(cmp.Or(r.For, defaultAge))
	rule := retain.Rule{Pattern: pattern, Limits: journal.Limits{Age: age, Bytes: cmp.Or(r.MaxBytes, defaultBytes)}}
	switch invalid := subject.CheckRooted(pattern); {
	case invalid != nil:
		return rule, api.BadRequest("subject", "%v", invalid)
	case err != nil || age < time.Second:
		return rule, api.BadRequest("for", "want a time such as 24h, from 1s")
	case rule.Bytes < minBytes || rule.Bytes > maxBytes:
		return rule, api.BadRequest("max_bytes", "want %d KiB to %d GiB", minBytes>>10, maxBytes>>30)
	}
	return rule, nil
}

func (b *Broker) putRule(ctx context.Context, rule retain.Rule) error {
	b.rules.changing.Lock()
	defer b.rules.changing.Unlock()
	const next = "see erwik topic ls, and remove one with: erwik topic keep SUBJECT --off"
	count, bytes := 1, rule.Bytes
	for _, other := range b.rules.all() {
		switch {
		case other == rule:
			return nil
		case other.Pattern == rule.Pattern:
		case subject.Overlap(other.Pattern, rule.Pattern):
			return api.Refuse(http.StatusConflict, "overlap", next, "%s overlaps %s, which is kept already", rule.Pattern, other.Pattern)
		default:
			count, bytes = count+1, bytes+other.Bytes
		}
	}
	if count > maxRules || bytes > maxBytes {
		return api.Refuse(http.StatusInsufficientStorage, "quota", next,
			"a mesh keeps at most %d subjects, with %d GiB in all", maxRules, maxBytes>>30)
	}
	return cmp.Or(b.rules.table.Put(ctx, rule.Pattern, rule.Limits), b.applyRules(), b.trim())
}

func (b *Broker) deleteRule(ctx context.Context, pattern string) error {
	if r, err := b.rules.table.Get(pattern); err != nil || r.Deleted {
		return cmp.Or(err, errNotKept(pattern))
	}
	return cmp.Or(b.rules.table.Delete(ctx, pattern), b.applyRules())
}

func errNotKept(pattern string) error {
	return api.Refuse(http.StatusNotFound, "not_kept", "see erwik topic ls and erwik topic keep", "%s is not kept", pattern)
}

func (b *Broker) describe(rule retain.Rule) api.Topic {
	t := api.Topic{Subject: rule.Pattern, Retention: api.Retention{For: rule.Age.String(), MaxBytes: rule.Bytes}}
	t.Messages, t.Bytes = b.kept.Usage(rule.Pattern)
	return t
}

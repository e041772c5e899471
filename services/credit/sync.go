package credit

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"time"
)

const (
	// SyncEvery is how often the owner of a ledger calls Sync.
	SyncEvery = time.Second
	// recordAfter is how long a node's charges wait for their record. Others record them after twice that time,
	// because the node may be unable to.
	recordAfter = 5 * time.Minute
	// orphanAfter is how long others wait once the node no longer shares them: it is gone, or was restored.
	orphanAfter    = 15 * time.Second
	slowShareEvery = time.Minute
)

// load reads the drafts of the last run, which are due for their records at once.
func (l *Ledger) load() (err error) {
	var sheets []sheet
	if l.saved, err = l.disk.readDrafts(); err == nil && l.saved != nil {
		err = json.Unmarshal(l.saved, &sheets)
	}
	if err != nil {
		return fmt.Errorf("read charges: %w", err)
	}
	for _, s := range sheets {
		l.drafts[s.sheetID] = &draft{sheet: s}
	}
	return nil
}

// Refresh takes up the records that have arrived, and the effects of bans.
func (l *Ledger) Refresh() error {
	l.writing.Lock()
	defer l.writing.Unlock()
	return l.refresh()
}

// refresh enters the records that have changed. The caller holds writing.
func (l *Ledger) refresh() error {
	found, err := l.disk.readRecords()
	if err != nil {
		return err
	}
	fresh := newBooks()
	if found.all { // without holding up calls
		fresh.enter(found)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	before := make(map[sheetID]int64, len(l.drafts))
	for id := range l.drafts {
		before[id] = l.recorded[id].sum()
	}
	if found.all {
		l.books = fresh
	} else {
		l.enter(found)
	}
	l.add(l.ahead, -1)
	l.ahead = newSums()
	for id, d := range l.drafts {
		if l.mesh.Banned(id.Node) || !l.ahead.raise(l.recorded[id], d.sheet) {
			delete(l.drafts, id)
		} else if !d.since.IsZero() && l.recorded[id].sum() > before[id] {
			d.since = l.clock()
		}
	}
	l.add(l.ahead, 1)
	l.enabled.Store(found.enabled)
	return nil
}

// Sync reads the totals of other nodes, records those that are due, saves the rest, and shares this node's.
func (l *Ledger) Sync(ctx context.Context) error {
	l.writing.Lock()
	defer l.writing.Unlock()
	for _, f := range l.charges.All() {
		if node := f.Owner.String(); f.Value.Node == node && !l.mesh.Banned(node) {
			l.learn(f.Value)
		}
	}
	crowded, now := len(l.copyDrafts(l.owns)) > maxShared, l.clock()
	err := l.record(ctx, func(d *draft) bool {
		age := now.Sub(d.since)
		if l.owns(d) {
			return crowded || age >= recordAfter
		}
		return age >= 2*recordAfter || now.Sub(d.seen) >= orphanAfter
	})
	own := l.copyDrafts(l.owns)
	err = errors.Join(err, l.save())
	l.mu.Lock()
	l.failure = err
	l.mu.Unlock()
	return errors.Join(err, l.share(own))
}

// Close records this run's charges. No call may be running.
func (l *Ledger) Close() error {
	l.writing.Lock()
	defer l.writing.Unlock()
	err := l.save()
	l.record(context.Background(), l.owns) // if the disk is too full for this, the next run does it
	return errors.Join(err, l.disk.close())
}

// owns reports whether this run writes a sheet. The caller holds mu.
func (l *Ledger) owns(d *draft) bool { return d.Boot == l.last.Boot && d.Node == l.last.Node }

// learn keeps a copy of a sheet if it is the highest so far.
func (l *Ledger) learn(s sheet) {
	l.mu.Lock()
	defer l.mu.Unlock()
	d := cmp.Or(l.drafts[s.sheetID], &draft{sheet: l.recorded[s.sheetID], since: l.clock()})
	d.seen = l.clock()
	if l.raise(d.sheet, s) {
		l.ahead.raise(d.sheet, s)
		d.sheet, l.drafts[s.sheetID] = s, d
	}
}

func (l *Ledger) copyDrafts(want func(*draft) bool) (all []sheet) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, d := range l.drafts {
		if want(d) {
			all = append(all, d.clone())
		}
	}
	slices.SortFunc(all, func(a, b sheet) int { return cmp.Or(cmp.Compare(a.Boot, b.Boot), a.Number-b.Number) })
	return all
}

func (l *Ledger) record(ctx context.Context, due func(*draft) bool) error {
	sheets := l.copyDrafts(due)
	if len(sheets) == 0 {
		return nil
	}
	for _, s := range sheets {
		if err := l.disk.writeSheet(ctx, s); err != nil {
			return err
		}
	}
	return l.refresh()
}

func (l *Ledger) save() (err error) {
	var text []byte
	if all := l.copyDrafts(func(*draft) bool { return true }); all != nil {
		text, err = json.Marshal(all)
	}
	if err != nil || bytes.Equal(text, l.saved) {
		return err
	}
	if err = l.disk.writeDrafts(text); err == nil {
		l.saved = text
	}
	return err
}

// share uses numbered keys, because deleted ones stay in the map.
func (l *Ledger) share(own []sheet) error {
	own = own[:min(len(own), maxShared)]
	if reflect.DeepEqual(own, l.shared) || l.clock().Sub(l.sharedAt) < slowShareEvery && l.mesh.Slow() {
		return nil
	}
	for i, s := range own {
		if err := l.charges.Put(strconv.Itoa(i), s); err != nil {
			return err
		}
	}
	for i := len(own); i < maxShared; i++ {
		if err := l.charges.Delete(strconv.Itoa(i)); err != nil {
			return err
		}
	}
	l.shared, l.sharedAt = own, l.clock()
	return nil
}

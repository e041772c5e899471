package ledger

import (
	"context"
	"slices"
)

// A cancellation is a record of late copies: its targets are the commits that have undone the cleanings. While no node
// upholds the erasure, none of its records count. Once one does, all do, and so those commits are hidden as well.

// Cancellations returns those that no ban has revoked, whether or not they take effect.
func (e *Erasure) Cancellations() []*Record {
	return slices.DeleteFunc(slices.Clone(e.Records), func(r *Record) bool { return !r.Cancels || !r.IsLate() || r.Commit.Revoked })
}

// UpheldBy returns the name of a node which says that it has confirmed or carried out the erasure, or "".
func (e *Erasure) UpheldBy() string {
	for _, r := range e.Records {
		if r.Upholds && !r.Commit.Revoked {
			return r.Commit.Committer.Name
		}
	}
	return ""
}

// HasBegun reports whether this node has confirmed an erasure, or destroys content for it. It obeys no cancellation then.
func (l *Ledger) HasBegun(e *Erasure) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.hasBegun(e)
}

func (l *Ledger) hasBegun(e *Erasure) bool {
	return slices.ContainsFunc(e.Records, func(r *Record) bool { return l.progress[r.Commit.Hash].hasBegun() })
}

func (p Progress) hasBegun() bool { return p.Confirmed || p.Stage >= Searched && p.Whole > 0 }

// Cancel takes an erasure back on all nodes, unless one upholds it. v lists the commits that undo its cleanings.
func (l *Ledger) Cancel(ctx context.Context, e *Erasure, v Value) error {
	v.Cancels = true
	return l.addTo(ctx, e, v)
}

// Uphold makes an erasure win over any cancellation.
func (l *Ledger) Uphold(ctx context.Context, e *Erasure) error {
	if e.UpheldBy() != "" {
		return nil
	}
	return l.addTo(ctx, e, Value{Upholds: true, Seen: SeenOf(l.store.Vector())})
}

func (l *Ledger) addTo(ctx context.Context, e *Erasure, v Value) error {
	first := e.First()
	v.Of, v.Kind, v.Choices = first.Commit.Hash, first.Kind, first.Choices
	if _, err := l.save(ctx, v, l.store.Name(), ""); err != nil {
		return err
	}
	return l.Refresh()
}

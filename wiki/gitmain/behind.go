package gitmain

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

const (
	// countedLag is up to how many changes of a log are counted. More are estimated.
	countedLag = 100
	// stallTime is how long a fetch waits for a main that is far behind and does not catch up.
	stallTime = 5 * time.Second
	// copyStallTime is the same during a copy, whose commits arrive in long runs.
	copyStallTime = time.Minute
)

// Warning returns a line for git to print if main lacks saves that a fetch has waited for, and otherwise "".
func (m *Main) Warning() string {
	lag, err := m.lag()
	copying := m.cfg.Copying() != nil
	switch {
	case err != nil:
		return "warning: main may be behind the wiki: " + err.Error()
	case lag > 0 && m.builder.lacksSpace.Load():
		return fmt.Sprintf("warning: main is about %d changes behind the wiki, because the disk of this node is nearly full; use another node", lag)
	case lag > 0 && errors.Is(m.cfg.Quorum.Unavailable(), cause.ErrDecidedElsewhere):
		return "warning: main is that of the last delivery; newer edits follow when a stick has gone to the deciding site and back"
	case lag >= countedLag:
		return fmt.Sprintf("warning: main is about %d changes behind the wiki on this node; pull again later", lag)
	case lag > 0 && (m.cfg.Quorum.Unavailable() != nil || m.Stalled() >= freshTime): // others were saved during the fetch
		return "warning: main lacks " + words.Count(int(lag), "change") + " that this node has saved; pull again later"
	case copying:
		return "warning: main may be behind, because this node is still copying the wiki; pull again later"
	}
	return ""
}

// awaitCatchUp waits while main is far behind, and reports whether it was and has caught up. It returns an error if
// ctx ends first. It does not wait for a main that stands still, as on a node that is cut off.
func (m *Main) awaitCatchUp(ctx context.Context) (caughtUp bool, err error) {
	if _, err := m.Repo(); err != nil || m.readOnly || !m.isFarBehind() {
		return false, nil
	}
	m.fetches.Add(1)
	defer m.fetches.Add(-1)
	defer m.cfg.Quorum.Request(storage.Hash{})() // a wish for decisions
	seen, moved := m.progress(), time.Now()
	// The estimate reads a hundred commits of each log, so it is not repeated while the same decision is being applied.
	for m.builder.isApplying() && m.progress() == seen || m.isFarBehind() {
		if now := m.progress(); now != seen {
			seen, moved = now, time.Now()
		}
		if time.Since(moved) >= m.patience() && !m.builder.isApplying() {
			return false, nil
		}
		if m.pause(ctx) != nil {
			return false, errBacklog
		}
	}
	return true, nil
}

// patience returns how long a fetch waits without any progress.
func (m *Main) patience() time.Duration {
	if m.cfg.Copying() != nil && m.cfg.Quorum.Unavailable() == nil {
		return copyStallTime
	}
	return stallTime
}

// isFarBehind reports whether main lacks more than one decision brings.
func (m *Main) isFarBehind() bool {
	lag, err := m.lag()
	return err == nil && lag > maxEdits || m.awaitsCopy()
}

// awaitsCopy reports whether main is empty on a node that is copying.
func (m *Main) awaitsCopy() bool { return m.cfg.Copying() != nil && m.empty() }

// progress changes while main catches up. Saves on this node do not change it.
type progress struct{ decisions, uncopied uint64 }

func (m *Main) progress() progress { return progress{m.Decisions(), m.uncopied()} }

// uncopied returns the number of commits that a copy has yet to bring.
func (m *Main) uncopied() uint64 {
	if c := m.cfg.Copying(); c != nil {
		return c.Missing
	}
	return 0
}

// lag estimates how many changes main lacks, including those that are not copied yet.
func (m *Main) lag() (uint64, error) {
	uncopied := m.uncopied()
	if m.showsAll() {
		return uncopied, nil
	}
	m.mu.Lock()
	db, pushed := m.builder.db, m.pushed
	m.mu.Unlock()
	vector, err := m.cfg.Store.CountedVector()
	if err != nil {
		return 0, err
	}
	var edits uint64
	for log, end := range vector {
		old, err := containedIn(db, log)
		if err != nil {
			return 0, err
		}
		n, err := estimateEdits(m.cfg.Store, storage.Span{Log: log, After: old.Sequence, UpTo: end.Sequence})
		if err != nil {
			return 0, err
		}
		edits += n
	}
	return uncopied + edits - min(pushed, edits), nil
}

// estimateEdits counts the edits in a span up to countedLag, and takes all later commits for edits.
func estimateEdits(store *storage.Store, span storage.Span) (n uint64, err error) {
	if span.UpTo <= span.After {
		return 0, nil
	}
	err = store.Between(span, func(at uint64, _ storage.Revision) error {
		n++
		if n < countedLag {
			return nil
		}
		n += span.UpTo - at
		return errEnough
	})
	if errors.Is(err, errEnough) {
		return n, nil
	}
	return n, err
}

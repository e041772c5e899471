package gitmain

import (
	"slices"
	"time"
)

// A push must follow the tip of main. From beyond a line it takes so long to reach the leader that a decision about
// other people's saves nearly always comes first. So such a push gets a turn: the leader holds those decisions back
// while it crosses, and for long enough afterwards to pull and push again. Saves themselves never wait.

const (
	// A turn ends againTime after its push was last heard of, or slowAgainTime with slow links.
	againTime     = 20 * time.Second
	slowAgainTime = 2 * time.Minute
	// maxTurn bounds a turn, however many pushes fail in it.
	maxTurn = pushTime
)

// turn is the time in which pushes from another site go before saves. Only a decision resets it while saves wait,
// so they get their turn, too.
type turn struct {
	began, until time.Time
	reset        time.Time // pushes that were last heard of before then have had their turn
}

// extend lets the turn last until some time after a push was heard of.
func (t *turn) extend(heard time.Time, again time.Duration) {
	if heard.Before(t.reset) {
		return
	}
	if t.began.IsZero() {
		t.began = heard
	}
	if until := heard.Add(again); until.After(t.until) {
		t.until = until
	}
}

func (t *turn) holds(now time.Time) bool { return now.Before(t.until) && now.Sub(t.began) < maxTurn }

// noteFarPushes begins or extends the turn for the pushes that wait. The leader calls it before it judges them.
func (l *leader) noteFarPushes() {
	if l.cfg.OtherSite == nil {
		return
	}
	if !l.turn.holds(l.cfg.Clock()) && l.main.upToDate() {
		l.turn = turn{reset: l.turn.reset}
	}
	l.mu.Lock()
	requests := slices.Clone(l.requests)
	l.mu.Unlock()
	for _, r := range requests {
		if l.builder.repo.Has(r.push.Tip) || !l.cfg.OtherSite(r.from) {
			continue
		}
		heard, again := r.at, againTime
		if l.cfg.Quorum.Requested(r.push.Tip) {
			heard = l.cfg.Clock()
		}
		if l.cfg.Quorum.Slow() {
			again = slowAgainTime
		}
		if l.cfg.Clock().Sub(heard) < again { // a new leader finds old requests
			l.turn.extend(heard, again)
		}
	}
}

// isFarPushesTurn reports whether decisions about saves wait for a push from another site. That is no stall.
func (l *leader) isFarPushesTurn() bool {
	if !l.turn.holds(l.cfg.Clock()) {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.main.waitingSince = time.Time{}
	return true
}

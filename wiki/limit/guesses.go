package limit

import (
	"crypto/sha256"
	"errors"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/lru"
)

// An address may guess wrong freeGuesses times. Then it waits, up to maxGuessWait, until
// it has guessed nothing for guessMemory. So many addresses are remembered.
const (
	freeGuesses  = 5
	maxGuessWait = time.Minute
	guessMemory  = 60 * time.Minute
	maxGuessers  = 10_000
)

var (
	// ErrWrong is a wrong guess.
	ErrWrong = errors.New("wrong secret")
	// ErrGuesses refuses to look at a guess, because there were too many wrong ones.
	ErrGuesses = errors.New("too many wrong guesses from this address")
)

// Guesses slows down clients that guess a secret. Each further wrong guess doubles the
// wait. Make one with [NewGuesses].
type Guesses struct {
	clock func() time.Time
	mu    sync.Mutex // guards changes of an entry
	wrong *lru.Cache[string, wrongGuesses]
}

type wrongGuesses struct {
	count int
	last  [sha256.Size]byte // of the last guess; to repeat it does not count
	until time.Time         // no guess is looked at before
}

// NewGuesses returns a Guesses that reads the time from clock.
func NewGuesses(clock func() time.Time) *Guesses {
	return &Guesses{clock: clock, wrong: lru.New[string, wrongGuesses](maxGuessers, nil)}
}

// Check asks right about a client's guess. Errors: [ErrWrong] and [ErrGuesses].
func (g *Guesses) Check(client, guess string, right func(string) bool) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.clock()
	before, _ := g.wrong.Get(client)
	if now.Before(before.until) {
		return ErrGuesses
	}
	if right(guess) {
		return nil
	}
	sum := sha256.Sum256([]byte(guess))
	if sum == before.last {
		return ErrWrong
	}
	if now.Sub(before.until) > guessMemory {
		before.count = 0
	}
	before.count++
	before.last, before.until = sum, now
	if over := before.count - freeGuesses; over >= 0 {
		before.until = now.Add(min(time.Second<<min(over, 10), maxGuessWait))
	}
	g.wrong.Put(client, before, 1)
	return ErrWrong
}

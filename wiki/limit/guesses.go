package limit

import (
	"time"

	"github.com/erwik/erwik/internal/secret/guess"
)

var (
	// ErrWrong is a wrong guess.
	ErrWrong = guess.ErrWrong
	// ErrGuesses refuses to look at a guess, because there were too many wrong ones.
	ErrGuesses = guess.ErrLimit
)

// Guesses slows down clients that guess a secret: after ten wrong guesses, they have one a minute.
// Make one with [NewGuesses].
type Guesses struct {
	clock   func() time.Time
	limiter *guess.Limiter
}

// NewGuesses returns a Guesses that reads the time from clock.
func NewGuesses(clock func() time.Time) *Guesses { return &Guesses{clock, guess.ForTokens()} }

// Check asks right about a client's guess. Errors: [ErrWrong] and [ErrGuesses].
func (g *Guesses) Check(client, guess string, right func(string) bool) error {
	return g.limiter.Check(g.clock(), client, guess, right)
}

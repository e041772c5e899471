// Package guess slows down whoever guesses a secret. There is one rule: so many wrong guesses are free, and then
// one comes back after each interval. Without a guess left, not even a right one is looked at.
package guess

import (
	"crypto/sha256"
	"errors"
	"net"
	"net/netip"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/erwik/erwik/internal/lib/lru"
)

// An address may try freeTokens wrong edit tokens, and then one per tokenEvery. So many addresses are remembered.
const (
	freeTokens  = 10
	tokenEvery  = time.Minute
	maxGuessers = 10_000
)

var (
	// ErrWrong is a wrong guess.
	ErrWrong = errors.New("wrong secret")
	// ErrLimit refuses to look at a guess, because there were too many wrong ones.
	ErrLimit = errors.New("too many wrong guesses from this address")
)

// Limiter counts the wrong guesses of each guesser. It is safe for concurrent use.
type Limiter struct {
	free  int
	every time.Duration

	mu       sync.Mutex // guards the guessers' fields
	guessers *lru.Cache[string, *guesser]
}

type guesser struct {
	left *rate.Limiter
	last [sha256.Size]byte // of the last wrong guess
}

// New returns a limiter that remembers so many guessers.
func New(free int, every time.Duration, remembered int) *Limiter {
	return &Limiter{free: free, every: every, guessers: lru.New[string, *guesser](remembered, nil)}
}

// ForTokens returns a limiter for the edit token. All doors of a node should share it.
func ForTokens() *Limiter { return New(freeTokens, tokenEvery, maxGuessers) }

// Check asks right, which must be quick, about a guess. Repeating the last wrong guess is free, because a program
// with an outdated token does that. Errors: [ErrWrong] and [ErrLimit].
func (l *Limiter) Check(now time.Time, who, guess string, right func(string) bool) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if g, known := l.guessers.Get(who); known && g.left.TokensAt(now) < 1 {
		return ErrLimit
	}
	if right(guess) {
		return nil
	}
	g, sum := l.guesser(who), sha256.Sum256([]byte(guess))
	if sum != g.last {
		g.last = sum
		g.left.AllowN(now, 1)
	}
	return ErrWrong
}

// Begin counts a guess that takes time to check, so that concurrent ones cannot pass the limit.
// Call refund if it was right. The only error is [ErrLimit].
func (l *Limiter) Begin(now time.Time, who string) (refund func(), err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	left := l.guesser(who).left
	if left.TokensAt(now) < 1 {
		return nil, ErrLimit
	}
	taken := left.ReserveN(now, 1)
	return func() { taken.CancelAt(now) }, nil
}

func (l *Limiter) guesser(who string) *guesser {
	g, known := l.guessers.Get(who)
	if !known {
		g = &guesser{left: rate.NewLimiter(rate.Every(l.every), l.free)}
		l.guessers.Put(who, g, 1)
	}
	return g
}

// Client names the guesser at a host, with or without a port: its IPv4 address, or its IPv6 network, all of whose
// addresses one subscriber has.
func Client(host string) string {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	host = strings.Trim(host, "[]")
	address, err := netip.ParseAddr(host)
	if err != nil {
		return host
	}
	address = address.Unmap()
	if address.Is4() {
		return address.String()
	}
	network, _ := address.WithZone("").Prefix(64) // fits every IPv6 address
	return network.String()
}

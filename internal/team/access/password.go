package access

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/secret/guess"
)

// The costs of Argon2id are those that OWASP recommends. A hash is stored as a PHC string.
const (
	hashMemory, hashPasses = 19 << 10, 2
	hashPrefix             = "$argon2id$v=19$m=19456,t=2,p=1$"
)

// hasher bounds the memory and the queue of password hashing.
type hasher struct{ running, admitted chan struct{} }

func newHasher() *hasher {
	return &hasher{make(chan struct{}, maxHashing), make(chan struct{}, maxHashing+maxHashWaiting)}
}

func (h *hasher) hash(ctx context.Context, plain string, salt []byte) (string, error) {
	select {
	case h.admitted <- struct{}{}:
		defer func() { <-h.admitted }()
	default:
		return "", refuse(http.StatusServiceUnavailable, "busy", "try again in a few seconds", "too many logins at once")
	}
	select {
	case h.running <- struct{}{}:
		defer func() { <-h.running }()
	case <-ctx.Done():
		return "", ctx.Err()
	}
	key := argon2.IDKey([]byte(norm.NFKC.String(plain)), salt, hashPasses, hashMemory, 1, 32)
	return hashPrefix + base64.RawStdEncoding.EncodeToString(salt) + "$" + base64.RawStdEncoding.EncodeToString(key), nil
}

// verify takes equally long if there is no password.
func (h *hasher) verify(ctx context.Context, plain string, p password) (bool, error) {
	encoded, _, _ := strings.Cut(strings.TrimPrefix(p.Hash, hashPrefix), "$")
	salt, _ := base64.RawStdEncoding.DecodeString(encoded) // a damaged hash matches nothing
	hash, err := h.hash(ctx, plain, salt)
	return err == nil && subtle.ConstantTimeCompare([]byte(hash), []byte(p.Hash)) == 1, err
}

// newPassword refuses a weak password, and hashes a good one.
func (h *hasher) newPassword(ctx context.Context, user, plain string) (password, error) {
	if why := weakness(user, plain); why != "" {
		return password{}, refuse(http.StatusBadRequest, "weak_password", "choose a few unrelated words", "the password %s", why)
	}
	hash, err := h.hash(ctx, plain, []byte(rand.Text()))
	return password{hash, newID()}, err
}

func weakness(user, plain string) string {
	const sequences = "012345678901234567890 09876543210 abcdefghijklmnopqrstuvwxyz qwertyuiopasdfghjklzxcvbnm 1q2w3e4r5t6y 1qaz2wsx3edc"
	folded := foldName(plain)
	word, runes := strings.TrimRight(folded, "0123456789!"), []rune(plain)
	switch {
	case len(runes) < minPassword:
		return fmt.Sprintf("is too short: it has %d characters, and needs at least %d", len(runes), minPassword)
	case len(runes) > maxPassword:
		return fmt.Sprintf("has more than %d characters", maxPassword)
	case strings.ContainsFunc(plain, unicode.IsControl):
		return "has a line break or another control character, which cannot be typed at the login"
	case len(slices.Compact(slices.Sorted(slices.Values(runes)))) < 5, strings.Contains(sequences, folded),
		slices.Contains([]string{foldName(user), "password", "qwerty", "iloveyou", "welcome", "admin", "erwik"}, word):
		return "is too easy to guess"
	}
	return ""
}

// attempts limits failed logins by address and by name.
type attempts struct{ byClient, byName *guess.Limiter }

func newAttempts() *attempts {
	return &attempts{guess.New(freeAttempts, attemptEvery, maxUsers), guess.New(5*freeAttempts, attemptEvery, 2*maxUsers)}
}

var errAttempts = refuse(http.StatusTooManyRequests, "wait", "wait a minute, then try again", "too many failed logins")

// begin counts an attempt. Call refund if it succeeds.
func (a *attempts) begin(now time.Time, client, name string) (refund func(), err error) {
	refundClient, err := a.byClient.Begin(now, guess.Client(client)) // first, so that one client cannot evict names
	if err != nil {
		return nil, errAttempts
	}
	name, _, _ = strings.Cut(foldName(name), "~")
	refundName, err := a.byName.Begin(now, fmt.Sprintf("%.*s", maxName, name))
	if err != nil {
		refundClient()
		return nil, errAttempts
	}
	return func() {
		refundClient()
		refundName()
	}, nil
}

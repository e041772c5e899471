package access

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/team/access/strength"
)

// The costs of Argon2id are those that OWASP recommends. A hash is stored as a PHC string.
const (
	hashMemory, hashPasses = 19 << 10, 2
	hashPrefix             = "$argon2id$v=19$m=19456,t=2,p=1$"
)

// hasher bounds the memory and the queue of password hashing.
type hasher struct {
	running, admitted chan struct{}
	memory            uint32 // hashMemory, except in tests
}

func newHasher() *hasher {
	return &hasher{make(chan struct{}, maxHashing), make(chan struct{}, maxHashing+maxHashWaiting), hashMemory}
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
	key := argon2.IDKey([]byte(norm.NFKC.String(plain)), salt, hashPasses, h.memory, 1, 32)
	return hashPrefix + base64.RawStdEncoding.EncodeToString(salt) + "$" + base64.RawStdEncoding.EncodeToString(key), nil
}

// verify takes equally long if there is no password.
func (h *hasher) verify(ctx context.Context, plain string, p password) (bool, error) {
	encoded, _, _ := strings.Cut(strings.TrimPrefix(p.Hash, hashPrefix), "$")
	salt, _ := base64.RawStdEncoding.DecodeString(encoded) // a damaged hash matches nothing
	hash, err := h.hash(ctx, plain, salt)
	return err == nil && subtle.ConstantTimeCompare([]byte(hash), []byte(p.Hash)) == 1, err
}

// newPassword refuses a weak password that a user has chosen, and hashes a good one.
func (h *hasher) newPassword(ctx context.Context, user, plain string) (password, error) {
	easy, err := strength.Easy(user, plain)
	if err != nil {
		return password{}, err
	}
	return h.hashUnlessWeak(ctx, plain, easy)
}

// assignedPassword is newPassword for one that an admin sets, perhaps by a script. Of most easy ones it only warns.
func (h *hasher) assignedPassword(ctx context.Context, user, plain string) (p password, warning string, err error) {
	easy, err := strength.Easy(user, plain)
	if err != nil {
		return password{}, "", err
	}
	if easy {
		warning = "the password is easy to guess; choose a few unrelated words"
	}
	p, err = h.hashUnlessWeak(ctx, plain, easy && strength.Trivial(user, plain))
	return p, warning, err
}

func (h *hasher) hashUnlessWeak(ctx context.Context, plain string, tooEasy bool) (password, error) {
	if why := weakness(plain, tooEasy); why != "" {
		return password{}, refuse(http.StatusBadRequest, "weak_password", "choose a few unrelated words", "%s", why)
	}
	hash, err := h.hash(ctx, plain, []byte(rand.Text()))
	return password{hash, newID()}, err
}

// weakness says why a password is refused, or nothing.
func weakness(plain string, tooEasy bool) string {
	length := utf8.RuneCountInString(plain)
	switch {
	case length < minPassword:
		return fmt.Sprintf("the password is too short: it has %d characters, and needs at least %d", length, minPassword)
	case length > maxPassword:
		return fmt.Sprintf("the password has more than %d characters", maxPassword)
	case strings.ContainsFunc(plain, unicode.IsControl):
		return "the password has a line break or another control character, which cannot be typed at the login"
	case tooEasy:
		return "the password is too easy to guess"
	}
	return ""
}

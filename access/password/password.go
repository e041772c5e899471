// Package password hashes and verifies passwords with Argon2id, and refuses weak ones. It bounds the memory and the
// queue of hashing, so that a flood of logins cannot exhaust a node.
package password

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"net/http"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
)

// docs/reference/limits.md lists these limits.
const (
	minPassword, maxPassword = 10, 1024 // characters
	// maxHashing passwords are hashed at once, and maxHashWaiting wait.
	maxHashing, maxHashWaiting = 2, 64
)

// The costs of Argon2id are those that OWASP recommends. A hash is stored as a PHC string.
const (
	Memory, hashPasses = 19 << 10, 2
	hashPrefix         = "$argon2id$v=19$m=19456,t=2,p=1$"
)

// Hasher is safe for concurrent use. A node has only one, so that its bounds hold.
type Hasher struct {
	running, admitted chan struct{}
	memory            uint32 // in KiB
}

// NewHasher returns a hasher whose hashes take memory KiB. Other nodes accept them only if that is [Memory].
func NewHasher(memory uint32) *Hasher {
	return &Hasher{make(chan struct{}, maxHashing), make(chan struct{}, maxHashing+maxHashWaiting), memory}
}

func (h *Hasher) hash(ctx context.Context, plain string, salt []byte) (string, error) {
	select {
	case h.admitted <- struct{}{}:
		defer func() { <-h.admitted }()
	default:
		return "", api.Refuse(http.StatusServiceUnavailable, "busy", "try again in a few seconds", "too many logins at once")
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

// Verify reports whether plain is the password. It takes equally long if there is no password.
func (h *Hasher) Verify(ctx context.Context, plain string, p directory.Password) (bool, error) {
	encoded, _, _ := strings.Cut(strings.TrimPrefix(p.Hash, hashPrefix), "$")
	salt, _ := base64.RawStdEncoding.DecodeString(encoded) // a damaged hash matches nothing
	hash, err := h.hash(ctx, plain, salt)
	return err == nil && subtle.ConstantTimeCompare([]byte(hash), []byte(p.Hash)) == 1, err
}

// Chosen refuses a weak password that a user has chosen, and hashes a good one.
func (h *Hasher) Chosen(ctx context.Context, user, plain string) (directory.Password, error) {
	easy, err := isEasy(user, plain)
	if err != nil {
		return directory.Password{}, err
	}
	return h.hashUnlessWeak(ctx, plain, easy)
}

// Assigned is Chosen for one that an admin sets, perhaps by a script. Of most easy ones it only warns.
func (h *Hasher) Assigned(ctx context.Context, user, plain string) (p directory.Password, warning string, err error) {
	easy, err := isEasy(user, plain)
	if err != nil {
		return directory.Password{}, "", err
	}
	if easy {
		warning = "the password is easy to guess; choose a few unrelated words"
	}
	p, err = h.hashUnlessWeak(ctx, plain, easy && isTrivial(user, plain))
	return p, warning, err
}

func (h *Hasher) hashUnlessWeak(ctx context.Context, plain string, tooEasy bool) (directory.Password, error) {
	err := checkStrength(plain, tooEasy)
	if err != nil {
		return directory.Password{}, err
	}
	hash, err := h.hash(ctx, plain, []byte(rand.Text()))
	return directory.Password{Hash: hash, Stamp: directory.NewID()}, err
}

// checkStrength says why a password is refused, or nothing.
func checkStrength(plain string, tooEasy bool) error {
	length := utf8.RuneCountInString(plain)
	switch {
	case length < minPassword:
		return errWeak("the password is too short: it has %d characters, and needs at least %d", length, minPassword)
	case length > maxPassword:
		return errWeak("the password has more than %d characters", maxPassword)
	case strings.ContainsFunc(plain, unicode.IsControl):
		return errWeak("the password has a line break or another control character, which cannot be typed at the login")
	case tooEasy:
		return errWeak("the password is too easy to guess")
	}
	return nil
}

func errWeak(format string, args ...any) error {
	return api.Refuse(http.StatusBadRequest, "weak_password", "choose a few unrelated words", format, args...)
}

// This file makes and checks what lets a node join: tokens, and the shared secret of a mesh.
//
// Tokens are kept in a file under a lock, so a command can issue one while the node runs, and concurrent joins
// cannot use one more often than it allows.

package join

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/crypto/argon2"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

const (
	minSecret    = 16 // bytes of a shared secret that a person chose
	minRandom    = 22 // bytes of a secret that erwik made; a shorter one was cut off
	tokenPrefix  = "erw1."
	secretPrefix = "erws1." // of random secrets, and of stretched ones
	tokensName   = "tokens.json"
	maxTokens    = 1000 // further ones replace the oldest
)

// NewSecret returns a random secret that the nodes of a mesh can share.
func NewSecret() string { return secretPrefix + strings.ToLower(rand.Text()) }

// stretch makes guesses expensive, because an attacker can compare them with a proof. The
// parameters are the smallest ones that OWASP recommends: 19 MiB and two passes of Argon2id
// (RFC 9106).
func stretch(secret string) string {
	return secretPrefix + hex.EncodeToString(argon2.IDKey([]byte(secret), []byte("erwik shared secret 1"), 2, 19<<10, 1, 32))
}

// Token lets one node join another.
type Token struct {
	Node   format.NodeID // node that may see the secret; zero means any
	Secret string
}

// String returns the text that `erwik token` prints.
func (t Token) String() string { return tokenPrefix + t.Node.String() + "." + t.Secret }

// ParseToken reads the text of a token. Any other text is a shared secret, which takes some
// 50 ms unless [NewSecret] has made it.
func ParseToken(text string) (Token, error) {
	text = strings.TrimSpace(text)
	if rest, found := strings.CutPrefix(text, tokenPrefix); found {
		node, secret, found := strings.Cut(rest, ".")
		id, err := format.ParseNodeID(node)
		if err != nil || !found || len(secret) < minRandom {
			return Token{}, errors.New("cluster: damaged join token; copy the whole line that `erwik token` printed")
		}
		return Token{Node: id, Secret: secret}, nil
	}
	if len(text) < minSecret {
		return Token{}, fmt.Errorf("the shared secret has %d bytes, want at least %d. Create one: erwik token secret", len(text), minSecret)
	}
	if strings.HasPrefix(text, secretPrefix) && len(text) >= minRandom {
		return Token{Secret: text}, nil
	}
	return Token{Secret: stretch(text)}, nil
}

type issued struct {
	Secret  string          `json:"secret"`
	Expires time.Time       `json:"expires"`
	Uses    int             `json:"uses"` // nodes that may join with it; an old file has none, which counts as 1
	Used    []format.NodeID `json:"used,omitempty"`
}

// admits reports whether a node may join with the token. A node may join again with
// the same token.
func (t *issued) admits(node format.NodeID) bool {
	return len(t.Used) < max(t.Uses, 1) || slices.Contains(t.Used, node)
}

// IssueToken creates a token for a number of nodes, and stores it in dir. The running
// node finds it there.
func IssueToken(dir string, node format.NodeID, ttl time.Duration, uses int, now time.Time) (Token, error) {
	token := Token{Node: node, Secret: strings.ToLower(rand.Text())}
	err := changeTokens(dir, func(all []issued) ([]issued, error) {
		all = slices.DeleteFunc(all, func(t issued) bool { return now.After(t.Expires) })
		all = all[max(0, len(all)-maxTokens+1):]
		return append(all, issued{Secret: token.Secret, Expires: now.Add(ttl).UTC(), Uses: uses}), nil
	})
	return token, err
}

// UseToken stores that a node joined with a token. Concurrent joins cannot use the
// token twice.
func UseToken(dir, secret string, node format.NodeID, admit func() error) error {
	return changeTokens(dir, func(all []issued) ([]issued, error) {
		i := slices.IndexFunc(all, func(t issued) bool { return t.Secret == secret })
		if i < 0 || !all[i].admits(node) {
			return nil, ErrUsed
		}
		if !slices.Contains(all[i].Used, node) {
			all[i].Used = append(all[i].Used, node)
		}
		return all, admit()
	})
}

// changeTokens changes the list of tokens under a file lock.
func changeTokens(dir string, change func([]issued) ([]issued, error)) error {
	lock, err := os.OpenFile(filepath.Join(dir, tokensName+".lock"), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("write tokens: %w", err)
	}
	defer lock.Close()
	if err := lockFile(lock); err != nil {
		return fmt.Errorf("write tokens: lock: %w", err)
	}
	all, err := readTokens(dir)
	if err != nil {
		return err
	}
	if all, err = change(all); err != nil {
		return err
	}
	text, err := json.MarshalIndent(all, "", " ")
	if err != nil {
		return fmt.Errorf("write tokens: %w", err)
	}
	if err := datadir.WriteFile(nil, dir, tokensName, text); err != nil {
		return fmt.Errorf("write tokens: %w", err)
	}
	// Root may lack this right, in a container or on a network disk. If the node then cannot read them, it says so.
	_ = errors.Join(handOver(lock.Name()), handOver(filepath.Join(dir, tokensName)))
	return nil
}

func readTokens(dir string) ([]issued, error) {
	path := filepath.Join(dir, tokensName)
	text, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read tokens: %w", err)
	}
	var all []issued
	if err := json.Unmarshal(text, &all); err != nil {
		return nil, fmt.Errorf("read tokens: %s: %w", path, err)
	}
	return all, nil
}

// The reasons for which a proof is refused. The dialer recognizes some of them by their texts.
var (
	errNoSecret    = errors.New("this node has no valid join token. Create one: erwik token --data DIR")
	ErrWrongSecret = errors.New("the token or secret is wrong, or from another node. Create a token on the node that you join: erwik token --data DIR")
	ErrUsed        = errors.New("the token is already used. Create a new one on the node that you join: erwik token --data DIR; for several nodes, add --uses N")
	ErrExpired     = errors.New("the token has expired. Create a new one on the node that you join: erwik token --data DIR")
)

// MatchToken returns the secret that a node has proved to know: the shared one, which may be empty, or that of
// a token in dir which admits it.
func MatchToken(dir, shared string, from format.NodeID, log *slog.Logger, isProved func(secret string) bool) (string, error) {
	result := errNoSecret
	if shared != "" {
		if isProved(shared) {
			return shared, nil
		}
		result = ErrWrongSecret
	}
	tokens, err := readTokens(dir)
	if err != nil {
		log.Error("tokens", "err", err)
	}
	for _, t := range tokens {
		result = ErrWrongSecret
		if !isProved(t.Secret) {
			continue
		}
		if time.Now().After(t.Expires) {
			return "", ErrExpired
		}
		if !t.admits(from) {
			return "", ErrUsed
		}
		return t.Secret, nil
	}
	return "", result
}

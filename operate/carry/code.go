package carry

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/erwik/erwik/operate/carry/envelope"
	"github.com/erwik/erwik/storage"
)

const (
	codeLength   = 24 // 120 random bits, so guessing needs no brake
	codeGroup    = 4
	codeAlphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"
	codeContext  = "erwik carry code\n"
	proofContext = "erwik carry proof\n"
)

// ErrWrongCode means that another try with the same stick may help.
var ErrWrongCode = errors.New("wrong code")

// Code opens an invitation. It stands for a key, of which the sponsor keeps only the public half.
type Code string

func newCode() Code { return Code(rand.Text()[:codeLength]) }

// ParseCode reads a code as people copy it: in any case, with any spaces and dashes, and with digits for the letters
// that look like them.
func ParseCode(text string) (Code, error) {
	groups := strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Pd, r) })
	code := strings.NewReplacer("0", "O", "1", "I", "8", "B").Replace(strings.ToUpper(strings.Join(groups, "")))
	if len(code) != codeLength || strings.Trim(code, codeAlphabet) != "" {
		return "", fmt.Errorf("%w: want the %d letters and digits that \"erwik carry --invite\" has printed", ErrWrongCode, codeLength)
	}
	return Code(code), nil
}

// String returns the code in groups.
func (c Code) String() string {
	var groups []string
	for group := range slices.Chunk([]byte(c), codeGroup) {
		groups = append(groups, string(group))
	}
	return strings.Join(groups, "-")
}

func (c Code) key() ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(codeContext + string(c)))
	return ed25519.NewKeyFromSeed(seed[:])
}

func (c Code) publicKey() storage.NodeID { return envelope.PublicKey(c.key()) }

// proof shows that a node knows a code. It is of no use to another node.
type proof struct {
	Sponsor   storage.NodeID `json:"sponsor"`
	Key       storage.NodeID `json:"key"`
	Signature []byte         `json:"signature"`
}

func (c Code) prove(node, sponsor storage.NodeID) *proof {
	return &proof{sponsor, c.publicKey(), ed25519.Sign(c.key(), append([]byte(proofContext), node[:]...))}
}

func (p *proof) isOf(node storage.NodeID) bool {
	return ed25519.Verify(p.Key[:], append([]byte(proofContext), node[:]...), p.Signature)
}

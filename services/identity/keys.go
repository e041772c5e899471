// Package identity names the parties of a mesh, and issues tokens to strangers who prove an Ed25519 key. Such a token
// is a statement that a member node has signed: it needs no record, and every member accepts it until it expires.
package identity

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage/format"
)

const (
	// tokenPrefix makes the rest of erwik see the token of an unknown user, which has no rights and reaches no service.
	tokenPrefix  = authz.TokenPrefix + "key_"
	tokenPurpose = "erwik key token 1\x00"
	tokenLife    = time.Hour
	maxSkew      = 5 * time.Minute
	cachedTokens = 10_000
)

var errToken = api.Refuse(http.StatusUnauthorized, "bad_token", "prove the key again: erwik id token --key FILE",
	"the key's token is invalid or has expired")

// Prove returns the request for a token at a host, which is written as in the Host header.
func Prove(key ed25519.PrivateKey, host string, now time.Time, spend int64) api.KeyProof {
	p := api.KeyProof{Key: hex.EncodeToString(key.Public().(ed25519.PublicKey)), Time: now.Unix(), Spend: spend}
	p.Signature = hex.EncodeToString(ed25519.Sign(key, statement(p, host)))
	return p
}

func statement(p api.KeyProof, host string) []byte {
	return fmt.Appendf(nil, "erwik key proof 1 %s %d %d", host, p.Time, p.Spend)
}

// Keys issues and verifies the tokens of keys. It is safe for concurrent use.
type Keys struct {
	nodeKey  ed25519.PrivateKey
	isMember func(format.NodeID) bool
	verified *lru.Cache[string, claims]
}

type claims struct {
	Node    format.NodeID `json:"n"`
	Party   api.Party     `json:"p"`
	ID      string        `json:"i"`
	Spend   int64         `json:"s,omitempty"`
	Expires int64         `json:"e"`
}

// NewKeys returns the issuer of the node with a key.
func NewKeys(nodeKey ed25519.PrivateKey, isMember func(format.NodeID) bool) *Keys {
	return &Keys{nodeKey, isMember, lru.New[string, claims](cachedTokens, nil)}
}

// Issue checks a proof that arrived for a host. Replaying it extends neither the token's life nor its cap.
func (k *Keys) Issue(p api.KeyProof, host string, now time.Time) (token api.KeyToken, err error) {
	key, keyErr := hex.DecodeString(p.Key)
	signature, signatureErr := hex.DecodeString(p.Signature)
	signed, at := statement(p, host), time.Unix(p.Time, 0)
	switch {
	case keyErr != nil || len(key) != ed25519.PublicKeySize:
		return token, api.BadRequest("key", "want the 64 hex digits of an Ed25519 public key")
	case p.Spend < 0 || p.Spend > api.MaxCredits:
		return token, api.BadRequest("spend", "want 0 to %d", int64(api.MaxCredits))
	case now.Sub(at).Abs() > maxSkew:
		return token, api.BadRequest("time", "it is more than %s from this node's, which is %d", maxSkew, now.Unix())
	case signatureErr != nil || !ed25519.Verify(key, signed, signature):
		return token, api.BadRequest("signature", "it is not the key's signature of %q", signed)
	}
	id, expires := sha256.Sum256(append(signed, key...)), at.Add(tokenLife).UTC()
	c := claims{
		Node: format.NodeID(k.nodeKey.Public().(ed25519.PublicKey)), Party: api.KeyParty.Of(hex.EncodeToString(key)),
		ID: hex.EncodeToString(id[:12]), Spend: p.Spend, Expires: expires.Unix(),
	}
	body, err := json.Marshal(c)
	sealed := append(ed25519.Sign(k.nodeKey, append([]byte(tokenPurpose), body...)), body...)
	return api.KeyToken{ID: c.Party.URI(), Token: tokenPrefix + base64.RawURLEncoding.EncodeToString(sealed), Expires: expires}, err
}

func (k *Keys) verify(token string, now time.Time) (api.Caller, error) {
	c, cached := k.verified.Get(token)
	if !cached && !c.unseal(token) || now.Unix() >= c.Expires || !k.isMember(c.Node) {
		return api.Caller{}, errToken
	}
	if !cached {
		k.verified.Put(token, c, 1)
	}
	return api.Caller{Party: c.Party, Token: c.ID, Cap: c.Spend}, nil
}

func (c *claims) unseal(token string) bool {
	sealed, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(token, tokenPrefix))
	if err != nil || len(sealed) < ed25519.SignatureSize {
		return false
	}
	signature, body := sealed[:ed25519.SignatureSize], sealed[ed25519.SignatureSize:]
	return json.Unmarshal(body, c) == nil && c.Party.Is(api.KeyParty) &&
		ed25519.Verify(c.Node[:], append([]byte(tokenPurpose), body...), signature)
}

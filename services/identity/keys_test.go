package identity

import (
	"bytes"
	"crypto/ed25519"
	"testing"
	"time"

	"github.com/erwik/erwik/storage/format"
)

func keyOf(seed byte) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
}

func TestLifeOfAToken(t *testing.T) {
	now, member := time.Now(), true
	issuer, other := NewKeys(keyOf(1), nil), NewKeys(keyOf(2), func(format.NodeID) bool { return member })
	proof := Prove(keyOf(3), "wiki.example", now, 5)
	token, _ := issuer.Issue(proof, "wiki.example", now)
	first, err := other.verify(token.Token, now)
	if err != nil || first.Party.URI() != token.ID || first.Cap != 5 {
		t.Fatal(first, err)
	}
	if again, _ := issuer.Issue(proof, "wiki.example", now.Add(time.Minute)); again != token {
		t.Error("a replayed proof gave another token")
	}
	later, raised := now.Add(tokenLife), proof
	raised.Spend++
	refused := map[string]error{}
	_, refused["an expired token"] = other.verify(token.Token, later)
	_, refused["an old proof"] = issuer.Issue(proof, "wiki.example", later)
	_, refused["a proof for another host"] = issuer.Issue(proof, "other.example", now)
	_, refused["a raised cap"] = issuer.Issue(raised, "wiki.example", now)
	token, _ = issuer.Issue(Prove(keyOf(3), "wiki.example", later, 0), "wiki.example", later)
	if refreshed, err := other.verify(token.Token, later); err != nil || refreshed.Party != first.Party {
		t.Error(refreshed, err)
	}
	member = false
	_, refused["the token of a banned node"] = other.verify(token.Token, later)
	for what, err := range refused {
		if err == nil {
			t.Error("accepted:", what)
		}
	}
}

func FuzzToken(f *testing.F) {
	now, keys := time.Unix(2e9, 0), NewKeys(keyOf(1), func(format.NodeID) bool { return true })
	token, _ := keys.Issue(Prove(keyOf(2), "host", now, 1), "host", now)
	f.Add(token.Token)
	f.Add(token.Token[:40])
	f.Fuzz(func(t *testing.T, text string) {
		if c, err := keys.verify(text, now); err == nil && (c.Party.URI() != token.ID || c.Cap != 1) {
			t.Errorf("accepted as %v", c)
		}
	})
}

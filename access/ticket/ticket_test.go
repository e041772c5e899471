package ticket

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"testing"

	"github.com/erwik/erwik/storage"
)

func FuzzTicket(f *testing.F) {
	f.Add(base64.RawURLEncoding.EncodeToString(append(bytes.Repeat([]byte{7}, 64), `{"u":"a","e":9999999999}`...)))
	member := storage.NodeID(ed25519.NewKeyFromSeed(make([]byte, 32)).Public().(ed25519.PublicKey))
	f.Fuzz(func(t *testing.T, text string) {
		if parsed, signed := Parse(ForSession, text); signed && parsed.Node == member {
			t.Errorf("a forged ticket: %+v", parsed)
		}
	})
}

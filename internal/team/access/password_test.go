package access

import (
	"encoding/base64"
	"testing"

	"golang.org/x/crypto/argon2"
)

// The other tests hash with less memory than a node does.
func TestHashHasTheCostsThatItNames(t *testing.T) {
	salt := []byte("sixteen bytes...")
	key := argon2.IDKey([]byte(goodPassword), salt, 2, 19456, 1, 32)
	encode := base64.RawStdEncoding.EncodeToString
	want := "$argon2id$v=19$m=19456,t=2,p=1$" + encode(salt) + "$" + encode(key)
	if hash := got(newHasher().hash(t.Context(), goodPassword, salt)); hash != want {
		t.Errorf("got %s, want %s", hash, want)
	}
}

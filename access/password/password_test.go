package password

import (
	"encoding/base64"
	"strings"
	"testing"

	"golang.org/x/crypto/argon2"

	"github.com/erwik/erwik/access/directory"
)

const goodPassword = "gull tar rope oar"

// The other tests hash with less memory than a node does.
func TestHashHasTheCostsThatItNames(t *testing.T) {
	salt := []byte("sixteen bytes...")
	key := argon2.IDKey([]byte(goodPassword), salt, 2, 19456, 1, 32)
	encode := base64.RawStdEncoding.EncodeToString
	want := "$argon2id$v=19$m=19456,t=2,p=1$" + encode(salt) + "$" + encode(key)
	hash, err := NewHasher(Memory).hash(t.Context(), goodPassword, salt)
	if err != nil || hash != want {
		t.Errorf("got %s, %v, want %s", hash, err, want)
	}
}

func TestFullQueueRefuses(t *testing.T) {
	full := NewHasher(Memory)
	for range cap(full.admitted) {
		full.admitted <- struct{}{}
	}
	_, err := full.Verify(t.Context(), goodPassword, directory.Password{})
	if err == nil || !strings.Contains(err.Error(), "at once") {
		t.Errorf("got the error %v, want one about too many logins at once", err)
	}
}

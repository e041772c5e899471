package logins

import (
	"bytes"
	"encoding/base32"
	"image/png"
	"strings"
	"testing"
	"time"
)

// RFC 6238 gives 07081804 for this secret and time; an app shows the last six digits.
func TestMatchApp(t *testing.T) {
	secret, at := base32.StdEncoding.EncodeToString([]byte("12345678901234567890")), time.Unix(1111111109, 0)
	want, _ := MatchApp(secret, "081804", at)
	for _, c := range []struct {
		secret, typed string
		late          time.Duration
		right         bool
	}{
		{secret, "081804", 0, true}, {secret, " 081 804", 30 * time.Second, true},
		{secret, "０８１８０４", -30 * time.Second, true},
		{secret, "081804", time.Minute, false}, {secret, "081804", -time.Minute, false},
		{secret, "081805", 0, false}, {secret, "", 0, false}, {"", "081804", 0, false},
	} {
		id, right := MatchApp(c.secret, c.typed, at.Add(c.late))
		if right != c.right || right && id != want {
			t.Errorf("%+v: got %v with the ID %q, and at first %q", c, right, id, want)
		}
	}
}

func TestMatchRecovery(t *testing.T) {
	codes, ids := NewRecoveryCodes()
	if id, right := MatchRecovery(ids, strings.ToUpper(codes[3])+"\n"); !right || id != ids[3] {
		t.Errorf("%s is refused", codes[3])
	}
	for _, typed := range []string{"", ids[0], codes[0][1:]} {
		if _, right := MatchRecovery(ids, typed); right {
			t.Errorf("%q is taken", typed)
		}
	}
}

func TestQRTakesTheLongestNames(t *testing.T) {
	picture, err := AppQR(strings.Repeat("维基: ", 100), strings.Repeat("名", 21), NewAppSecret())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := png.Decode(bytes.NewReader(picture)); err != nil {
		t.Error(err)
	}
}

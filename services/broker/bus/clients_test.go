package bus

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/secret/guess"
)

func TestGuessesCountTogetherWithOtherPorts(t *testing.T) {
	const userToken = authz.TokenPrefix + "right"
	guesses := guess.New(3, time.Hour, 10)
	b, err := Start(Config{
		Name: "a", Listen: "127.0.0.1:0", Guesses: guesses, Logger: slog.New(slog.DiscardHandler),
		Identify: func(token string, _ netip.Addr) authz.Principal {
			return authz.Credentials{EditToken: token == "right" || token == userToken}.Principal()
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	b.Admit()
	want := func(admitted bool, token string) {
		t.Helper()
		conn, err := nats.Connect(b.Stats().Address, nats.Token(token), nats.Timeout(time.Minute))
		if (err == nil) != admitted {
			t.Fatalf("%q: %v", token, err)
		}
		conn.Close()
	}
	overHTTP := func() error {
		return guesses.Check(time.Now(), guess.Client("127.0.0.1:1"), "wrong", func(string) bool { return false })
	}
	for i := range 4 { // none of these is a new guess
		want(false, "")
		want(false, fmt.Sprint(authz.TokenPrefix, i))
		want(false, "outdated")
	}
	if err := overHTTP(); !errors.Is(err, guess.ErrWrong) {
		t.Fatal(err)
	}
	want(true, "right")
	want(false, "third")
	want(false, "right")
	want(true, userToken)
	if err := overHTTP(); !errors.Is(err, guess.ErrLimit) {
		t.Error(err)
	}
}

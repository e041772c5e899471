package access

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/route"
)

func got[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func (r *replica) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *replica) wantReaders(page, want string) {
	r.t.Helper()
	rights := got(r.Rights(route.Credentials{}.Principal(), page, true))
	if have := strings.Join(rights.Readers, " "); have != want {
		r.t.Errorf("%s: %s is readable by %q, want %q", r.store.Name(), page, have, want)
	}
}

func (r *replica) wantDisplayName(login, want string) {
	r.t.Helper()
	u := got(r.User(login))
	for _, shown := range []string{u.DisplayName, r.DisplayName(u.ID), r.PrincipalOf(u.ID).DisplayName} {
		if shown != want {
			r.t.Errorf("%s is called %q, want %q", login, shown, want)
		}
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got the error %v, want one with %q", err, text)
	}
}

func failure[T any](_ T, err error) error { return err }

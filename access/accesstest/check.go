package accesstest

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/authz"
)

// Got returns a value, and panics at an error.
func Got[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Must ends the test at an error.
func (r *Replica) Must(err error) {
	r.T.Helper()
	if err != nil {
		r.T.Fatal(err)
	}
}

// WantReaders checks who may read a page; want has their names with spaces.
func (r *Replica) WantReaders(page, want string) {
	r.T.Helper()
	rights := Got(r.Rules.Rights(authz.Credentials{}.Principal(), page, true))
	if have := strings.Join(rights.Readers, " "); have != want {
		r.T.Errorf("%s: %s is readable by %q, want %q", r.Store.Name(), page, have, want)
	}
}

// WantDisplayName checks a user's display name wherever it is shown.
func (r *Replica) WantDisplayName(login, want string) {
	r.T.Helper()
	u := Got(r.Accounts.User(login))
	for _, shown := range []string{u.DisplayName, r.DisplayName(u.ID), r.PrincipalOf(u.ID).DisplayName} {
		if shown != want {
			r.T.Errorf("%s is called %q, want %q", login, shown, want)
		}
	}
}

// WantError checks that an error contains a text.
func WantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got the error %v, want one with %q", err, text)
	}
}

// Failure drops the value of a call.
func Failure[T any](_ T, err error) error { return err }

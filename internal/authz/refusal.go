package authz

import (
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// CodeLogin is the code of an error that a login or a token may resolve.
const CodeLogin = "no_token"

// ErrShutOut is the refusal of a caller that [Principal.IsShutOut].
var ErrShutOut = api.Refuse(http.StatusUnauthorized, "not_open",
	"if you run it, become its admin by the link that erwik serve has printed, and invite people; or admit everybody with: erwik serve --open",
	"this wiki has no accounts yet, and is not open to visitors")

// Deny returns the error for something that p may not do, such as "read this wiki".
func (p Principal) Deny(format string, args ...any) error {
	what := i18n.Format(format, args...)
	switch {
	case p.Refusal != nil:
		return p.Refusal
	case p.IsShutOut:
		return ErrShutOut
	case p.User == "":
		return api.Refuse(http.StatusUnauthorized, CodeLogin, "log in, or send a user's token as Authorization: Bearer",
			"you need an account with the right to %s", what)
	case p.Token != "":
		return api.Refuse(http.StatusForbidden, "forbidden", "use a token with a wider scope, or ask an admin",
			"the user %s may not %s with this token", p.Name, what)
	}
	return api.Refuse(http.StatusForbidden, "forbidden", "ask an admin", "the user %s may not %s", p.Name, what)
}

// CheckWrite returns an error unless p may change a page or file. It does not depend on whether that exists.
func (p Principal) CheckWrite(name string) error {
	if p.CanWrite(name) {
		return nil
	}
	return p.Deny("write %q", name)
}

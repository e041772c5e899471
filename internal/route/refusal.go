package route

import (
	"fmt"
	"net/http"
)

// CodeLogin is the code of an error that a login or a token may resolve.
const CodeLogin = "no_token"

// Deny returns the error for something that p may not do, such as "read this wiki".
func (p Principal) Deny(what string) error {
	switch {
	case p.Refusal != nil:
		return p.Refusal
	case p.User == "":
		return &Error{http.StatusUnauthorized, CodeLogin, fmt.Sprintf("you need an account with the right to %s", what),
			"log in, or send a user's token as Authorization: Bearer"}
	case p.Token != "":
		return &Error{http.StatusForbidden, "forbidden", fmt.Sprintf("the user %s may not %s with this token", p.Name, what),
			"use a token with a wider scope, or ask an admin"}
	}
	return &Error{http.StatusForbidden, "forbidden", fmt.Sprintf("the user %s may not %s", p.Name, what), "ask an admin"}
}

// CheckWrite returns an error unless p may change a page or file. It does not depend on whether that exists.
func (p Principal) CheckWrite(name string) error {
	if p.CanWrite(name) {
		return nil
	}
	return p.Deny(fmt.Sprintf("write %q", name))
}

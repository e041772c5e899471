package logins

import (
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"slices"
)

// A site under a sibling name can give a browser further cookies with the names of ours, and put them first. Only
// those that begin with __Host- are out of its reach. The plain names also have to work without HTTPS,
// so those stay, and a second cookie with that prefix, the pin, says which one is ours.

// maxSameName is how many cookies of one name are verified for a request.
const maxSameName = 8

// Pin returns the cookie that vouches for another one. Its value is no secret. Browsers take it only over HTTPS, and
// for the path "/".
func Pin(name, value string) (pinName, pinValue string) {
	sum := sha256.Sum256([]byte(value))
	return "__Host-" + name, base64.RawURLEncoding.EncodeToString(sum[:])
}

// Pinned returns the cookie of a name for which the request has a pin, or nil.
func Pinned(r *http.Request, name string) *http.Cookie {
	pinName, _ := Pin(name, "")
	pin, err := r.Cookie(pinName)
	if err != nil {
		return nil
	}
	cookies := r.CookiesNamed(name)
	at := slices.IndexFunc(cookies, func(c *http.Cookie) bool {
		_, value := Pin(name, c.Value)
		return value == pin.Value
	})
	if at < 0 {
		return nil
	}
	return cookies[at]
}

// candidates returns the cookies of a name that may be ours. A single one needs no pin: a login from before pins has none.
func candidates(r *http.Request, name string) []*http.Cookie {
	cookies := r.CookiesNamed(name)
	if len(cookies) <= 1 {
		return cookies
	}
	if pinned := Pinned(r, name); pinned != nil {
		return []*http.Cookie{pinned}
	}
	if len(cookies) > maxSameName {
		return nil
	}
	return cookies
}

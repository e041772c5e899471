package web

import (
	"crypto/rand"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/route"
)

const (
	// idTokenCookie holds the ID token of a login, or the key of a long one. The browser sends it only to log out.
	idTokenCookie = "erwik_oidc_token"
	// maxHeaderValue keeps all headers of a response within the 4 KiB beyond which nginx responds with 502.
	maxHeaderValue = 2000
	// maxLongTokens bounds the ID tokens in memory, in bytes.
	maxLongTokens = 4 << 20
)

// idTokens keeps ID tokens for the providers that want them back at a logout. They are personal data, so they are
// never stored or replicated. It is safe for concurrent use.
type idTokens struct {
	long *lru.Cache[string, string]
}

func newIDTokens() idTokens { return idTokens{lru.New[string, string](maxLongTokens, nil)} }

// keep gives a token to the browser, so that any node can log it out. A long one stays in this node's memory.
func (t idTokens) keep(c route.Call, token string, ttl time.Duration) {
	value := token
	if len(token) > maxHeaderValue {
		value = rand.Text()
		t.long.Put(value, token, len(token))
	}
	setCookie(c, idTokenCookie, value, leavePath, ttl)
}

// take returns the token of a browser, or "", and forgets it.
func (t idTokens) take(c route.Call) string {
	cookie, err := c.R.Cookie(idTokenCookie)
	if err != nil {
		return ""
	}
	c.NoStore()
	setCookie(c, idTokenCookie, "", leavePath, -time.Second)
	if strings.Contains(cookie.Value, ".") { // every JWT does, and no key
		return cookie.Value
	}
	token, _ := t.long.Get(cookie.Value)
	t.long.Delete(cookie.Value)
	return token
}

package server

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/webserver"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/secret/guess"
	"github.com/erwik/erwik/wiki/limit"
)

// editCookie holds the proof that a browser has given the edit token.
const editCookie = authz.EditCookie

// Guard checks the edit token and the operator key.
type Guard struct {
	edit     []byte // SHA-256 of the edit token; nil: all who are admitted may edit
	operator []byte // SHA-256 of the operator key; nil: no operator
	cookie   string // value of the cookie, which does not reveal the token
	guesses  *guess.Limiter
	clock    func() time.Time
	log      *slog.Logger

	// callGuesses counts apart from guesses, or the tokens of services would lock their callers out of the wiki.
	callGuesses *limit.Guesses

	authority authz.Authority // nil: there are no accounts, and everybody is admitted
	locate    func(netip.Addr) authz.Locality
}

func newGuard(editToken, operatorKey string, guesses *guess.Limiter, clock func() time.Time, log *slog.Logger) *Guard {
	g := &Guard{guesses: cmp.Or(guesses, guess.ForTokens()), clock: clock, callGuesses: limit.NewGuesses(clock), log: log, locate: locateLoopback}
	if editToken != "" {
		g.edit = hashSecret(editToken)
		mac := hmac.New(sha256.New, []byte(cmp.Or(operatorKey, rand.Text()))) // without a secret, anybody could compute cookies for guessed tokens
		mac.Write([]byte("erwik edit cookie v1 " + editToken))
		g.cookie = hex.EncodeToString(mac.Sum(nil))
	}
	if operatorKey != "" {
		g.operator = hashSecret(operatorKey)
	}
	return g
}

func hashSecret(secret string) []byte {
	sum := sha256.Sum256([]byte(secret))
	return sum[:]
}

// matches compares in constant time, also for different lengths.
func matches(want []byte, given string) bool {
	return want != nil && subtle.ConstantTimeCompare(want, hashSecret(given)) == 1
}

func bearer(r *http.Request) string {
	scheme, token, ok := strings.Cut(r.Header.Get("Authorization"), " ")
	if !ok || !strings.EqualFold(scheme, "Bearer") {
		return ""
	}
	return strings.TrimSpace(token)
}

// Identify returns the caller of a request.
func (g *Guard) Identify(r *http.Request) authz.Principal {
	c := authz.Credentials{Bearer: bearer(r), Unlocked: g.edit == nil, Locality: g.localityOf(r), ViaProxy: r.Context().Value(viaProxy{}) != nil}
	c.ViaWebServer = c.Locality == authz.Inside && webserver.HasConnected(r.Context())
	if c.Bearer != "" {
		c.Operator, c.EditToken = matches(g.operator, c.Bearer), matches(g.edit, c.Bearer)
	} else if g.edit != nil {
		c.EditToken = slices.ContainsFunc(r.CookiesNamed(editCookie), func(cookie *http.Cookie) bool {
			return subtle.ConstantTimeCompare([]byte(cookie.Value), []byte(g.cookie)) == 1
		})
	}
	if g.authority == nil {
		p := c.Principal()
		p.Locality = c.Locality
		return p
	}
	p := g.authority.Identify(r, c)
	p.HasKey, p.Locality = c.Operator || c.EditToken, c.Locality
	if user, ok := r.Context().Value(onBehalf{}).(authz.Identity); ok && c.Operator {
		p.Identity = user
	}
	return p
}

type onBehalf struct{}

// OnBehalfOf returns a request that the node itself makes for a user, with the operator key. The history names that user.
func OnBehalfOf(r *http.Request, user authz.Identity) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), onBehalf{}, user))
}

// IdentifyCall is Identify for a call to a service. An unknown token may be the service's own, so none is
// refused; but after too many of them, the edit token is ignored while that client has to wait.
func (g *Guard) IdentifyCall(r *http.Request) authz.Principal {
	if token := bearer(r); g.guessable(token) && !matches(g.operator, token) {
		err := g.callGuesses.Check(limit.Client(r), token, func(given string) bool { return matches(g.edit, given) })
		if errors.Is(err, limit.ErrGuesses) {
			r = r.Clone(r.Context())
			r.Header.Del("Authorization")
		}
	}
	return g.Identify(r)
}

// guessable reports whether a token could be a guess at the edit token.
func (g *Guard) guessable(token string) bool {
	return token != "" && g.edit != nil && !strings.HasPrefix(token, authz.TokenPrefix)
}

// MayEdit reports whether the request may change some pages.
func (g *Guard) MayEdit(r *http.Request) bool { return g.Identify(r).Can(authz.EditSome) }

// HasEditToken reports whether the node has an edit token.
func (g *Guard) HasEditToken() bool { return g.edit != nil }

// IsOperator reports whether the request knows the operator key.
func (g *Guard) IsOperator(r *http.Request) bool { return matches(g.operator, bearer(r)) }

// isLocalProgram reports whether a request to the API comes from this machine, and not from a browser. A browser
// there may be anybody's, behind a tunnel or a proxy that does not say so.
func (g *Guard) isLocalProgram(r *http.Request) bool {
	byBrowser := strings.HasPrefix(r.UserAgent(), "Mozilla/")
	return g.localityOf(r) == authz.Local && strings.HasPrefix(r.URL.Path, route.V1) && !byBrowser
}

// MaySeeMetrics allows requests from this machine, and those with the token.
func (g *Guard) MaySeeMetrics(r *http.Request) bool {
	return g.Identify(r).Can(authz.Monitor)
}

// setCookie lets the browser read and edit from now on, also if it follows a link from another site.
func (g *Guard) setCookie(w http.ResponseWriter, r *http.Request) {
	http.SetCookie(w, &http.Cookie{
		Name: editCookie, Value: g.cookie, Path: "/", MaxAge: 90 * 24 * 3600,
		HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: Secure(r),
	})
}

// AuthorizeForm returns an error if the sender of a form may not edit. The form may hold the
// token.
func (g *Guard) AuthorizeForm(w http.ResponseWriter, r *http.Request, form url.Values) error {
	p := g.Identify(r)
	switch token := form.Get("token"); {
	case token != "" && g.edit != nil && p.User == "":
		if err := g.Login(w, r, token); err != nil && !p.Can(authz.EditSome) {
			return err
		}
		return nil
	case p.Can(authz.EditSome):
		return nil
	case p.Accounts || p.Refusal != nil:
		return p.Deny("edit pages")
	}
	return ErrNoToken
}

// Strip removes erwik's credentials from a request, and leaves those of other programs.
func (g *Guard) Strip(r *http.Request) {
	_, password, _ := r.BasicAuth()
	if token := cmp.Or(bearer(r), password); token != "" &&
		(strings.HasPrefix(token, authz.TokenPrefix) || matches(g.edit, token) || matches(g.operator, token)) {
		r.Header.Del("Authorization")
	}
	if cookies := strings.Join(r.Header["Cookie"], "; "); strings.Contains(cookies, "erwik_") {
		others := slices.DeleteFunc(strings.Split(cookies, ";"), func(c string) bool { return authz.IsOwnCookie(strings.TrimSpace(c)) })
		if r.Header.Del("Cookie"); len(others) > 0 {
			r.Header.Set("Cookie", strings.TrimSpace(strings.Join(others, ";")))
		}
	}
	if g.authority != nil {
		g.authority.Strip(r.Header)
	}
}

// Login lets a browser edit, by a cookie, if it sent the edit token.
func (g *Guard) Login(w http.ResponseWriter, r *http.Request, token string) error {
	if g.edit == nil {
		return nil
	}
	if err := g.check(r, token); err != nil {
		return err
	}
	g.setCookie(w, r)
	r.AddCookie(&http.Cookie{Name: editCookie, Value: g.cookie}) // for the rest of this request
	return nil
}

// checkBearer returns an error for a client with too many wrong tokens. It then removes the token,
// so that the error page does not show whether it was right.
func (g *Guard) checkBearer(r *http.Request) error {
	if token := bearer(r); g.guessable(token) && !matches(g.operator, token) { // nobody guesses that key
		if err := g.check(r, token); errors.Is(err, limit.ErrGuesses) {
			r.Header.Del("Authorization")
			return err
		}
	}
	return nil
}

// check compares a token with the edit token, and counts wrong ones.
func (g *Guard) check(r *http.Request, given string) error {
	client := limit.Client(r)
	err := g.guesses.Check(g.clock(), client, given, func(given string) bool { return matches(g.edit, given) })
	if errors.Is(err, limit.ErrGuesses) {
		g.log.Warn("too many wrong tokens", "client", client)
	}
	if errors.Is(err, limit.ErrWrong) {
		return ErrNoToken
	}
	return err
}

var openReader = []string{"/"}

// ReaderTag returns the header Erwik-Reader: the user's ID, "/", and a text that changes with what the reader
// may see. A browser drops its offline copies when it changes. The text must not let anybody guess hidden names.
func (g *Guard) ReaderTag(p authz.Principal) []string {
	if p.Reads == nil && p.User == "" {
		return openReader
	}
	var salted [2 * sha256.Size]byte
	copy(salted[copy(salted[:], g.operator):], p.Reads.Key())
	sum := sha256.Sum256(salted[:])
	return []string{p.User + "/" + hex.EncodeToString(sum[:4])}
}

package web

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/access/sso"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

const (
	oidcPath     = "/-/login/oidc"
	callbackPath = oidcPath + "/callback"
	leavePath    = oidcPath + "/logout"
	// attemptCookie holds the secrets of a login in progress, so that any node can finish it.
	attemptCookie = "erwik_oidc"
	attemptTTL    = 15 * time.Minute
	// leftCookie marks a browser that has logged out here, but perhaps not at the provider.
	leftCookie = "erwik_oidc_left"
	leftTTL    = 30 * 24 * time.Hour
)

func (h *Handler) singleSignOnRoutes() []route.Route {
	public := func(method, path, summary string, handler route.Handler) route.Route {
		return route.Route{Method: method, Path: path, Permission: authz.Public, Limit: route.Costly, Summary: summary, Handler: handler}
	}
	return []route.Route{
		public("GET", oidcPath, "Redirects to the OpenID provider.", route.Handler{Serve: h.beginOIDC}),
		public("POST", oidcPath, "Leads an invited person to the OpenID provider.",
			route.Handler{Serve: h.beginInvited}.Accepts(route.FormBody())),
		public("GET", callbackPath, "Takes the response of the OpenID provider.", route.Handler{Serve: h.finishOIDC}),
		public("GET", leavePath, "Leads to the logout of the OpenID provider or the proxy.", route.Handler{Serve: h.leave}),
	}
}

// begin starts an attempt that also holds some values, and returns where the browser must go.
func (h *Handler) begin(c route.Call, attempt url.Values) (string, error) {
	p, err := h.discovered(c.Context())
	if err != nil {
		return "", err
	}
	state, nonce, verifier := rand.Text(), rand.Text(), oauth2.GenerateVerifier()
	attempt.Set("state", state)
	attempt.Set("nonce", nonce)
	attempt.Set("verifier", verifier)
	c.NoStore()
	setPinnedCookie(c, attemptCookie, attempt.Encode(), oidcPath, attemptTTL)
	options := []oauth2.AuthCodeOption{oidc.Nonce(nonce), oauth2.S256ChallengeOption(verifier)}
	if len(c.R.CookiesNamed(leftCookie)) > 0 {
		prompt := "login"
		if p.Issuer == sso.Google { // which does not document the former
			prompt = "select_account"
		}
		options = append(options, oauth2.SetAuthURLParam("prompt", prompt))
	}
	return p.client(c.Origin()).AuthCodeURL(state, options...), nil
}

func (h *Handler) beginOIDC(c route.Call) error {
	attempt := url.Values{}
	if next := c.Query("next"); len(url.QueryEscape(next)) < 3000 { // a cookie has 4 KiB
		attempt.Set("next", next)
	}
	target, err := h.begin(c, attempt)
	if err != nil {
		return err
	}
	http.Redirect(c.W, c.R, target, http.StatusSeeOther)
	return nil
}

// beginInvited takes a form, so that no link can bind a person's identity to somebody else's invitation.
func (h *Handler) beginInvited(c route.Call) error {
	form, err := c.Form()
	if err != nil {
		return err
	}
	if _, err := h.Invitations.Invited(form.Get("code")); err != nil {
		return err
	}
	target, err := h.begin(c, url.Values{"invitation": {form.Get("code")}})
	if err != nil {
		return err
	}
	return h.forward(c, i18n.Mark("Log in"), target)
}

// forward sends the browser to another site. After a form, the pages' security policy allows no redirect there.
// Without a target, it explains that only the proxy can end a login.
func (h *Handler) forward(c route.Call, title, target string) error {
	return h.forwardBy(c, "forward", title, target)
}

// forwardBy is [Handler.forward] with the template of the page.
func (h *Handler) forwardBy(c route.Call, template, title, target string) error {
	if target != "" && len(target) <= maxHeaderValue { // otherwise the page's link must do
		c.W.Header().Set("Refresh", "0; url="+target)
	}
	load := func(route.Call) (string, error) { return target, nil }
	return screen[string]{name: template, title: title, load: load}.serve(h, c)
}

// attemptOf returns the attempt that a browser has begun, or nil. One without a pin may be from a
// site under a sibling name, so it cannot replace a pinned login.
func attemptOf(c route.Call) url.Values {
	cookie := logins.Pinned(c.R, attemptCookie)
	hasPinnedLogin := c.Principal().User != "" && logins.Pinned(c.R, logins.Cookie) != nil
	if cookie == nil && !hasPinnedLogin {
		cookie, _ = c.R.Cookie(attemptCookie) // nil if there is none
	}
	if cookie == nil {
		return nil
	}
	attempt, _ := url.ParseQuery(cookie.Value) // a damaged one has no matching state
	return attempt
}

func (h *Handler) finishOIDC(c route.Call) error {
	attempt := attemptOf(c)
	if attempt.Get("state") == "" || attempt.Get("state") != c.Query("state") {
		return api.Refuse(http.StatusBadRequest, "bad_request", "log in again",
			"this login was not begun in this browser, or took too long")
	}
	setPinnedCookie(c, attemptCookie, "", oidcPath, -time.Second)
	if refusal := c.Query("error"); refusal != "" {
		return providerError(fmt.Errorf("%s %s", refusal, c.Query("error_description")))
	}
	p, err := h.discovered(c.Context())
	if err != nil {
		return err
	}
	token, err := p.exchange(c.Context(), c.Origin(), c.Query("code"), attempt.Get("verifier"))
	h.health.noteExchange(err)
	if err != nil {
		return providerError(err)
	}
	person, err := p.claimsOf(c.Context(), token, attempt.Get("nonce"))
	if err != nil {
		return providerError(err)
	}
	person.Invitation = attempt.Get("invitation")
	session, err := h.Logins.LoginExternal(c.Context(), clientOf(c), person)
	if err != nil {
		return err
	}
	if err := h.setSession(c, session); err != nil {
		return err
	}
	if p.endSession != "" {
		h.idTokens.keep(c, idTokenOf(token), time.Until(session.Expires))
	}
	setCookie(c, leftCookie, "", oidcPath, -time.Second)
	c.Redirect(attempt.Get("next"))
	return nil
}

// afterLogout returns where the caller goes once their login has ended.
func (h *Handler) afterLogout(c route.Call) string {
	u, err := h.Accounts.UserByID(actor(c).User)
	switch {
	case err != nil: // a visitor
	case u.Login == "oidc" && h.OIDC.Issuer != "":
		setCookie(c, leftCookie, "1", oidcPath, leftTTL)
		return leavePath
	case u.Login == "proxy":
		return leavePath
	}
	return "/"
}

// leave ends the session of single sign-on, if there is a way.
func (h *Handler) leave(c route.Call) error {
	u, err := h.Accounts.UserByID(actor(c).User)
	byProxy := err == nil && u.Login == "proxy"
	if byProxy {
		return h.forward(c, i18n.Mark("Log out"), h.LogoutURL)
	}
	var idToken string
	if actor(c).User == "" { // or any site could link here, and end the provider's session unasked
		idToken = h.idTokens.take(c)
	}
	target := h.LogoutURL
	if p, err := h.discovered(c.Context()); err == nil {
		target = p.logoutURL(h.LogoutURL, idToken)
	}
	if target == "" { // the next login makes the provider ask again
		c.Redirect("/")
		return nil
	}
	return h.forward(c, i18n.Mark("Log out"), target)
}

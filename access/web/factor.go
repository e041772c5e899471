package web

import (
	"encoding/base64"
	"html/template"
	"net/url"

	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/internal/route"
)

// step is the form for a code, which replaces the page that has led to it.
type step struct {
	logins.Step
	Next string       // where the login leads
	QR   template.URL // of the secret, if there is one
}

// proceed logs the browser in and sends it to next, or else asks for the code that the login needs.
func (h *Handler) proceed(c route.Call, session logins.Session, next string) (outcome, error) {
	if session.Step == nil {
		return outcome{redirect: next}, h.setSession(c, session)
	}
	form := &step{Step: *session.Step, Next: next}
	if form.Secret != "" {
		picture, err := logins.AppQR(h.Brand.Name(), form.Name, form.Secret)
		if err != nil {
			return outcome{}, err
		}
		form.QR = template.URL("data:image/png;base64," + base64.StdEncoding.EncodeToString(picture))
	}
	return outcome{Step: form}, nil
}

// finishLogin takes the form of a step.
func (h *Handler) finishLogin(c route.Call, form url.Values, next string) (outcome, error) {
	session, recovery, refusal := h.Logins.FinishLogin(c.Context(), clientOf(c), form.Get("step"), form.Get("code"))
	if refusal != nil && session.Step == nil {
		return outcome{}, refusal
	}
	result, err := h.proceed(c, session, next)
	if err != nil {
		return outcome{}, err
	}
	if recovery != nil {
		useSession(c.R, session)
		return outcome{Recovery: &recoveryCodes{recovery, route.LocalPath(next)}}, nil
	}
	return result, refusal
}

// recoveryCodes are shown once, and replace the page.
type recoveryCodes struct {
	Codes []string
	Next  string
}

// changeFactor takes the forms of the profile about the second factor.
func (h *Handler) changeFactor(c route.Call, form url.Values) (outcome, error) {
	ctx, user, client := c.Context(), actor(c).User, clientOf(c)
	password, code := form.Get("old"), form.Get("code")
	var session logins.Session
	var err error
	switch form.Get("action") {
	case "recovery":
		codes, err := h.Logins.RenewRecoveryCodes(ctx, user, client, password, code)
		return outcome{Recovery: &recoveryCodes{codes, profilePath}}, err
	case "enroll":
		session, err = h.Logins.BeginEnrollment(ctx, user, client, password)
	default:
		session, err = h.Logins.RemoveFactor(ctx, user, client, password, code)
	}
	if err != nil {
		return outcome{}, err
	}
	return h.proceed(c, session, profilePath)
}

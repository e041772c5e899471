package web

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"

	"golang.org/x/oauth2"

	"github.com/erwik/erwik/internal/api"
)

// providerHealth is what is wrong with the OpenID provider. It holds nothing that a visitor can cause.
type providerHealth struct {
	mu        sync.Mutex
	discovery error // of the last check
	client    error // the provider has refused the wiki, and has not accepted it since
}

// noteExchange takes the result of redeeming a code.
func (p *providerHealth) noteExchange(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil || refusesClient(err) {
		p.client = err
	}
}

// refusesClient reports whether an error is about the wiki's registration, and not about one login; see RFC 6749, 5.2.
func refusesClient(err error) bool {
	refusal, refused := errors.AsType[*oauth2.RetrieveError](err)
	if !refused || isBadCode(err) {
		return false
	}
	return refusal.ErrorCode == "invalid_client" || refusal.ErrorCode == "unauthorized_client" ||
		refusal.Response.StatusCode == http.StatusUnauthorized
}

// Check asks the OpenID provider, if there is one, for [Handler.Findings].
func (h *Handler) Check(ctx context.Context) {
	if h.OIDC.Issuer == "" {
		return
	}
	_, err := discover(ctx, h.OIDC)
	h.health.mu.Lock()
	defer h.health.mu.Unlock()
	h.health.discovery = err
}

// Findings reports why nobody can log in through the provider.
func (h *Handler) Findings() (all []api.Finding) {
	h.health.mu.Lock()
	defer h.health.mu.Unlock()
	add := func(what string, err error, remedy string) {
		if err != nil {
			text := fmt.Sprintf("%s: %.300q", what, err.Error())
			all = append(all, api.Finding{Level: api.LevelAct, About: "single sign-on", Text: text, Do: remedy})
		}
	}
	add("the provider cannot be asked", h.health.discovery, "check --oidc-issuer, and that this node reaches it")
	add("the provider has refused the wiki", h.health.client, "correct --oidc-client-id or --oidc-secret-file, and restart")
	return all
}

package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/erwik/erwik/access/sso"
	"github.com/erwik/erwik/internal/api"
)

// This file talks to the OpenID provider; oidc.go talks to the browser.

const providerWait = 10 * time.Second

// OIDC configures the login by OpenID Connect. It is off without an Issuer.
type OIDC struct {
	Issuer, ClientID, ClientSecret string
	Scopes                         []string // besides openid, profile and email
	GroupsClaim                    string   // see [sso.ClaimReader]
}

// provider is an OpenID provider that has been discovered. It is safe for concurrent use.
type provider struct {
	OIDC
	found      *oidc.Provider
	endSession string      // the URL that ends a person's session there; may be empty
	inHeader   atomic.Bool // the client authenticates there first, and not in the form
}

func withTimeout(ctx context.Context) context.Context {
	return oidc.ClientContext(ctx, &http.Client{Timeout: providerWait})
}

func discover(ctx context.Context, cfg OIDC) (*provider, error) {
	found, err := oidc.NewProvider(withTimeout(ctx), cfg.Issuer)
	if err != nil {
		return nil, err
	}
	var metadata struct {
		Methods    []string `json:"token_endpoint_auth_methods_supported"`
		EndSession string   `json:"end_session_endpoint"`
	}
	if err := found.Claims(&metadata); err != nil {
		return nil, err
	}
	p := &provider{OIDC: cfg, found: found}
	takesBasic := len(metadata.Methods) == 0 || slices.Contains(metadata.Methods, "client_secret_basic")
	p.inHeader.Store(cfg.ClientSecret != "" && takesBasic)
	end, err := url.Parse(metadata.EndSession)
	if err == nil && (end.Scheme == "https" || end.Scheme == "http") {
		query := end.Query()
		query.Set("client_id", cfg.ClientID)
		end.RawQuery = query.Encode()
		p.endSession = end.String()
	}
	return p, nil
}

// logoutURL returns the configured address, or else the discovered one. Only the provider's own endpoint gets the
// ID token.
func (p *provider) logoutURL(configured, idToken string) string {
	target := cmp.Or(configured, p.endSession)
	endpoint, _, _ := strings.Cut(p.endSession, "?")
	base, query, _ := strings.Cut(target, "?")
	if idToken == "" || endpoint == "" || base != endpoint {
		return target
	}
	return base + "?" + strings.TrimPrefix(query+"&id_token_hint="+url.QueryEscape(idToken), "&")
}

// discovered finds the provider on first use, so that a node starts and takes passwords while that is away.
func (h *Handler) discovered(ctx context.Context) (*provider, error) {
	if h.OIDC.Issuer == "" {
		return nil, api.Refuse(http.StatusNotFound, "not_found", "use a password", "this node has no single sign-on")
	}
	p := h.provider.Load()
	if p != nil {
		return p, nil
	}
	p, err := discover(ctx, h.OIDC)
	if err != nil {
		return nil, providerError(err)
	}
	h.provider.Store(p)
	return p, nil
}

func providerError(err error) error {
	return api.Refuse(http.StatusBadGateway, "provider", "try again, or log in with a password",
		"single sign-on failed: %.300s", err)
}

// client returns the wiki as the provider knows it at one of its addresses.
func (p *provider) client(origin string) *oauth2.Config {
	return &oauth2.Config{
		ClientID: p.ClientID, ClientSecret: p.ClientSecret, Endpoint: p.found.Endpoint(),
		RedirectURL: origin + callbackPath, Scopes: append([]string{oidc.ScopeOpenID, "profile", "email"}, p.Scopes...),
	}
}

// exchange redeems a code. Discovery tells how clients may authenticate, but not how this one is registered. So
// it tries the other way if the provider has refused anything but the code.
func (p *provider) exchange(ctx context.Context, origin, code, verifier string) (*oauth2.Token, error) {
	try := func(inHeader bool) (*oauth2.Token, error) {
		client := p.client(origin)
		client.Endpoint.AuthStyle = oauth2.AuthStyleInParams
		if inHeader {
			client.Endpoint.AuthStyle = oauth2.AuthStyleInHeader
		}
		return client.Exchange(withTimeout(ctx), code, oauth2.VerifierOption(verifier))
	}
	inHeader := p.inHeader.Load()
	token, first := try(inHeader)
	_, refused := errors.AsType[*oauth2.RetrieveError](first)
	if !refused || isBadCode(first) {
		return token, first
	}
	token, second := try(!inHeader)
	if second != nil && !isBadCode(second) {
		return nil, first
	}
	p.inHeader.Store(!inHeader)
	return token, second
}

func isBadCode(err error) bool {
	refusal, refused := errors.AsType[*oauth2.RetrieveError](err)
	return refused && refusal.ErrorCode == "invalid_grant"
}

// claimsOf verifies the ID token, which is enough to log in. Many providers keep the rest at their UserInfo endpoint.
func (p *provider) claimsOf(ctx context.Context, token *oauth2.Token, nonce string) (sso.Claims, error) {
	ctx = withTimeout(ctx)
	id, err := p.found.Verifier(&oidc.Config{ClientID: p.ClientID}).Verify(ctx, idTokenOf(token))
	if err != nil {
		return sso.Claims{}, err
	}
	if id.Nonce != nonce {
		return sso.Claims{}, errors.New("the ID token is for another login")
	}
	var signed, info sso.ClaimSet
	if err := id.Claims(&signed); err != nil {
		return sso.Claims{}, err
	}
	reader := sso.ClaimReader{Issuer: p.Issuer, GroupsClaim: p.GroupsClaim}
	var problems []sso.ClaimProblem
	var outage *sso.Outage
	if reader.NeedsUserInfo(signed) && p.found.UserInfoEndpoint() != "" {
		info, err = p.userInfo(ctx, token, id.Subject)
		if err != nil {
			problems = append(problems, sso.ClaimProblem{Claim: "all at the UserInfo endpoint", Why: fmt.Sprintf("%.300s", err)})
		}
		if errors.Is(err, errOutage) {
			outage = &sso.Outage{LacksGroups: reader.LacksGroups(signed), LacksProfile: reader.LacksProfile(signed), Refusal: providerError(err)}
		}
	}
	person := reader.Read(signed, info)
	return sso.Claims{
		Issuer: p.Issuer, Subject: id.Subject, Name: person.Name, Email: person.Email, Domain: person.Domain,
		DisplayName: person.DisplayName, Groups: person.Groups, Problems: append(problems, person.Problems...),
		Outage: outage,
	}, nil
}

func idTokenOf(token *oauth2.Token) string {
	raw, _ := token.Extra("id_token").(string)
	return raw
}

// errOutage means that the UserInfo endpoint may well have claims. One that refuses, as that of AD FS does, has none.
var errOutage = errors.New("the UserInfo endpoint is not available")

// statusRecorder notes the status of a response, which go-oidc reports only as text.
type statusRecorder struct{ status int }

func (s *statusRecorder) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := http.DefaultTransport.RoundTrip(r)
	if err == nil {
		s.status = response.StatusCode
	}
	return response, err
}

func (s *statusRecorder) isRefusal() bool {
	// A proxy that has lost its backend may respond with 404.
	passing := []int{http.StatusNotFound, http.StatusRequestTimeout, http.StatusTooManyRequests}
	return s.status/100 == 4 && !slices.Contains(passing, s.status)
}

func (p *provider) userInfo(ctx context.Context, token *oauth2.Token, subject string) (sso.ClaimSet, error) {
	var last statusRecorder
	ctx = oidc.ClientContext(ctx, &http.Client{Timeout: providerWait, Transport: &last})
	response, err := p.found.UserInfo(ctx, oauth2.StaticTokenSource(token))
	if err != nil && !last.isRefusal() {
		return nil, fmt.Errorf("%w: %w", errOutage, err)
	}
	if err != nil {
		return nil, err
	}
	if response.Subject != subject {
		return nil, errors.New("the response is about another person")
	}
	var info sso.ClaimSet
	if err := response.Claims(&info); err != nil {
		return nil, err
	}
	return info, nil
}

package access

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/route"
)

// scopes are the names of roles in tokens.
var scopes = []string{"read", "write", "admin"}

// NewToken returns a token of a user with its secret, of which only a hash is kept.
func (d *Directory) NewToken(ctx context.Context, by route.Identity, name string, request api.TokenRequest) (api.Token, error) {
	if request.Limited() {
		request.Scope = cmp.Or(request.Scope, "write")
	}
	if err := subject.CheckLimits(request.Subjects, request.Buckets); err != nil {
		return api.Token{}, route.BadRequest("subjects and buckets", "%v", err)
	}
	ttl, err := parseTTL(request.TTL)
	scope := slices.Index(scopes, request.Scope)
	switch {
	case request.Spend < 0 || request.Spend > api.MaxCredits:
		return api.Token{}, route.BadRequest("spend", "want 0 to %d", int64(api.MaxCredits))
	case err != nil:
		return api.Token{}, err
	case scope < 0 && request.Scope != "":
		return api.Token{}, route.BadRequest("scope", "%.40q is none of read, write, admin", request.Scope)
	case request.Limited() && request.Scope != "write": // an admin's token could make a wider one
		return api.Token{}, route.BadRequest("scope", "a token for subjects or buckets has the scope write")
	case len(request.Label) > maxLabel || strings.ContainsFunc(request.Label, unicode.IsControl):
		return api.Token{}, route.BadRequest("label", "want one line of at most %d bytes", maxLabel)
	}
	id, now := newID(), d.cfg.Clock().UTC()
	secret := route.TokenPrefix + id + "_" + rand.Text()
	hash := sha256.Sum256([]byte(secret))
	t := token{Hash: hash[:], Label: request.Label, Spend: request.Spend, Created: now, TokenLimits: request.TokenLimits}
	if ttl > 0 {
		t.Expires = now.Add(ttl)
	}
	err = d.change(func(s *state) (err error) {
		if t.User, err = s.userNames.find("user", name); err != nil {
			return err
		}
		if t.Role = s.users[t.User].Role; scope > slices.Index(roles, t.Role) {
			return route.BadRequest("scope", "%s is more than the role %s allows", request.Scope, t.Role)
		} else if scope >= 0 {
			t.Role = roles[scope]
		}
		if err := checkRoom(fullOfTokens, len(s.tokensOf(t.User, now)), maxTokens); err != nil {
			return err
		}
		t.Epoch = s.epoch
		return d.tokens.PutNoted(ctx, id, t, note(by, "created the %s token %s for %s", t.describe(id).Scope, id, s.userName(t.User)))
	})
	if err != nil {
		return api.Token{}, err
	}
	shown := t.describe(id)
	shown.Secret = secret
	return shown, nil
}

func (t token) describe(id string) api.Token {
	return api.Token{
		ID: id, Label: t.Label, Spend: t.Spend, Scope: scopes[max(0, slices.Index(roles, t.Role))], Created: t.Created, Expires: t.Expires,
		TokenLimits: t.TokenLimits,
	}
}

// Tokens lists the valid tokens of a user, the newest first.
func (d *Directory) Tokens(name string) ([]api.Token, error) {
	return read(d, func(s *state) ([]api.Token, error) {
		id, err := s.userNames.find("user", name)
		return s.tokensOf(id, d.cfg.Clock()), err
	})
}

func (s *state) tokensOf(user string, now time.Time) (all []api.Token) {
	for id, t := range s.tokens {
		if t.User == user && !t.expired(now) {
			all = append(all, t.describe(id))
		}
	}
	slices.SortFunc(all, func(a, b api.Token) int { return b.Created.Compare(a.Created) })
	return all
}

// RevokeToken ends a token of a user.
func (d *Directory) RevokeToken(ctx context.Context, by route.Identity, name, id string) error {
	return d.change(func(s *state) error {
		user, err := s.userNames.find("user", name)
		if err != nil {
			return err
		}
		if s.tokens[id].User != user {
			return refuse(http.StatusNotFound, "not_found", "list them: erwik user token NAME --list", "%s has no token with the ID %.16q", name, id)
		}
		return d.removals.PutNoted(ctx, id, removal{}, note(by, "revoked the token %s of %s", id, s.userName(user)))
	})
}

func (s *state) tokenCaller(secret string, now time.Time) (caller, error) {
	id, _, _ := strings.Cut(strings.TrimPrefix(secret, route.TokenPrefix), "_")
	t, hash := s.tokens[id], sha256.Sum256([]byte(secret))
	if subtle.ConstantTimeCompare(t.Hash, hash[:]) != 1 || t.expired(now) {
		return caller{}, errToken
	}
	return caller{user: t.User, token: id}, nil
}

// SpendCap returns how many credits the token with an ID may spend in all.
func (d *Directory) SpendCap(token string) int64 {
	s, err := d.current()
	if err != nil {
		return 0
	}
	return s.tokens[token].Spend
}

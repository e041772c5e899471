package accounts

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

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/subject"
)

// scopes are the names of roles in tokens.
var scopes = []string{"read", "write", "admin"}

// NewToken returns a token of a user with its secret, of which only a hash is kept.
func (svc *Service) NewToken(ctx context.Context, by authz.Identity, name string, request api.TokenRequest) (api.Token, error) {
	if request.Limited() {
		request.Scope = cmp.Or(request.Scope, "write")
	}
	if err := subject.CheckLimits(request.Subjects, request.Buckets); err != nil {
		return api.Token{}, api.BadRequest("subjects and buckets", "%v", err)
	}
	ttl, err := directory.ParseTTL(request.TTL)
	scope := slices.Index(scopes, request.Scope)
	switch {
	case request.Spend < 0 || request.Spend > api.MaxCredits:
		return api.Token{}, api.BadRequest("spend", "want 0 to %d", int64(api.MaxCredits))
	case err != nil:
		return api.Token{}, err
	case scope < 0 && request.Scope != "":
		return api.Token{}, api.BadRequest("scope", "%.40q is none of read, write, admin", request.Scope)
	case request.Limited() && request.Scope != "write": // an admin's token could make a wider one
		return api.Token{}, api.BadRequest("scope", "a token for subjects or buckets has the scope write")
	case len(request.Label) > maxLabel || strings.ContainsFunc(request.Label, unicode.IsControl):
		return api.Token{}, api.BadRequest("label", "want one line of at most %d bytes", maxLabel)
	}
	id, now := directory.NewID(), svc.cfg.Clock().UTC()
	secret := authz.TokenPrefix + id + "_" + rand.Text()
	hash := sha256.Sum256([]byte(secret))
	t := directory.Token{Hash: hash[:], Label: request.Label, Spend: request.Spend, Created: now, TokenLimits: request.TokenLimits}
	if ttl > 0 {
		t.Expires = now.Add(ttl)
	}
	err = svc.dir.Change(func(s *directory.State) (err error) {
		if t.User, err = s.FindUser(name); err != nil {
			return err
		}
		if t.Role = s.User(t.User).Role; scope > slices.Index(directory.Roles, t.Role) {
			return api.BadRequest("scope", "%s is more than the role %s allows", request.Scope, t.Role)
		} else if scope >= 0 {
			t.Role = directory.Roles[scope]
		}
		if err := directory.CheckRoom(directory.FullOfTokens, len(tokensOf(s, t.User, now)), maxTokens); err != nil {
			return err
		}
		t.Epoch = s.Epoch
		return svc.dir.PutToken(ctx, id, t, audit.Note(by, "created the %s token %s for %s", describeToken(t, id).Scope, id, s.UserName(t.User)))
	})
	if err != nil {
		return api.Token{}, err
	}
	shown := describeToken(t, id)
	shown.Secret = secret
	return shown, nil
}

func describeToken(t directory.Token, id string) api.Token {
	return api.Token{
		ID: id, Label: t.Label, Spend: t.Spend, Scope: scopes[max(0, slices.Index(directory.Roles, t.Role))], Created: t.Created, Expires: t.Expires,
		TokenLimits: t.TokenLimits,
	}
}

// Tokens lists the valid tokens of a user, the newest first.
func (svc *Service) Tokens(name string) ([]api.Token, error) {
	return directory.Read(svc.dir, func(s *directory.State) ([]api.Token, error) {
		id, err := s.FindUser(name)
		return tokensOf(s, id, svc.cfg.Clock()), err
	})
}

func tokensOf(s *directory.State, user string, now time.Time) (all []api.Token) {
	for id, t := range s.Tokens() {
		if t.User == user && !t.Expired(now) {
			all = append(all, describeToken(t, id))
		}
	}
	slices.SortFunc(all, func(a, b api.Token) int { return b.Created.Compare(a.Created) })
	return all
}

// RevokeToken ends a token of a user.
func (svc *Service) RevokeToken(ctx context.Context, by authz.Identity, name, id string) error {
	return svc.dir.Change(func(s *directory.State) error {
		user, err := s.FindUser(name)
		if err != nil {
			return err
		}
		if s.Token(id).User != user {
			return api.Refuse(http.StatusNotFound, "not_found", "list them: erwik user token NAME --list", "%s has no token with the ID %.16q", name, id)
		}
		return svc.dir.Revoke(ctx, id, audit.Note(by, "revoked the token %s of %s", id, s.UserName(user)))
	})
}

// RevokeTokens ends all tokens of the user with an ID.
func (svc *Service) RevokeTokens(ctx context.Context, by authz.Identity, user string) error {
	return svc.dir.Change(func(s *directory.State) error { return svc.dir.RevokeTokens(ctx, s, by, user) })
}

var errToken = api.Refuse(http.StatusUnauthorized, "bad_token", "create another one: erwik user token NAME",
	"the token is unknown to this node, expired or revoked")

// CheckToken returns the IDs of the user and the token that a secret stands for, or a refusal.
func CheckToken(s *directory.State, secret string, now time.Time) (user, token string, err error) {
	id, _, _ := strings.Cut(strings.TrimPrefix(secret, authz.TokenPrefix), "_")
	t, hash := s.Token(id), sha256.Sum256([]byte(secret))
	if subtle.ConstantTimeCompare(t.Hash, hash[:]) != 1 || t.Expired(now) {
		return "", "", errToken
	}
	return t.User, id, nil
}

// SpendCap returns how many credits the token with an ID may spend in all.
func (svc *Service) SpendCap(token string) int64 {
	s, err := svc.dir.Current()
	if err != nil {
		return 0
	}
	return s.Token(token).Spend
}

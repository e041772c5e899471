package web

import (
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// This file names the tokens that end with a user's logins or password, since programs stop working with them.

// endingTokens runs a change of a user, and returns a note if it has revoked tokens.
func (h *Handler) endingTokens(name string, change func() error) ([]i18n.Message, error) {
	user, err := h.Accounts.User(name)
	if err != nil {
		return nil, err
	}
	before, err := h.Accounts.Tokens(user.Name)
	if err != nil {
		return nil, err
	}
	if err := change(); err != nil || len(before) == 0 {
		return nil, err
	}
	if user, err = h.Accounts.UserByID(user.ID); err != nil { // the change may be a new name
		return nil, err
	}
	after, err := h.Accounts.Tokens(user.Name)
	ended := slices.DeleteFunc(before, func(old api.Token) bool {
		return slices.ContainsFunc(after, func(t api.Token) bool { return t.ID == old.ID })
	})
	if err != nil || len(ended) == 0 {
		return nil, err
	}
	return []i18n.Message{i18n.Format("these tokens of %s have ended, so their programs need new ones: %s", user.Name, tokenList(ended))}, nil
}

// warnOfEndedTokens is endingTokens for a call of the API.
func (h *Handler) warnOfEndedTokens(c route.Call, change func() error) error {
	notes, err := h.endingTokens(c.Var("user"), change)
	c.Warn(api.Map(notes, i18n.Message.String)...)
	return err
}

// resetNotes names the tokens that will end when an existing user chooses a new password by a link.
func (h *Handler) resetNotes(request api.InvitationRequest) ([]i18n.Message, error) {
	if request.Name == "" || request.Role != "" {
		return nil, nil
	}
	user, err := h.Accounts.User(request.Name)
	if err != nil {
		return nil, err
	}
	credentials, err := h.Logins.CredentialsOf(user.ID)
	if err != nil || !credentials.Password {
		return nil, err
	}
	tokens, err := h.Accounts.Tokens(user.Name)
	if err != nil || len(tokens) == 0 {
		return nil, err
	}
	return []i18n.Message{i18n.Format("these tokens of %s end when the link is used: %s", user.Name, tokenList(tokens))}, nil
}

// tokenList names all tokens, since nothing lists them afterwards.
func tokenList(tokens []api.Token) i18n.List {
	return api.Map(tokens, func(t api.Token) i18n.Message {
		if t.Label == "" {
			return verbatim(t.ID)
		}
		return verbatim(t.ID + " (" + t.Label + ")")
	})
}

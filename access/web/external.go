package web

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/invitations"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// This file invites external users to a page, and says what their mark means.

// takeInvitation makes an external user, and names them in the rule of a page. Nothing is written before the admin has
// seen all that the person will get.
func (h *Handler) takeInvitation(c route.Call, form url.Values, present rules.Sharing) (outcome, error) {
	by, folder := c.Principal(), directory.ShownFolder(present.Folder)
	if !by.Can(authz.Admin) {
		return outcome{}, by.Deny("administer this wiki")
	}
	person, level, err := readInvitation(form)
	if err != nil {
		return outcome{}, err
	}
	terms := invitations.Terms{Role: api.RoleReader, IsExternal: true}
	if level == rules.LevelWrite {
		terms.Role = api.RoleEditor
	}
	person.Login, err = h.Invitations.LoginFor(person.Person, terms)
	if taken, ok := errors.AsType[*api.Error](err); ok && taken.Code == "exists" {
		next := i18n.Phrase("if that is the same person, enter their login under “Add people or groups”")
		return outcome{}, &api.Error{Status: taken.Status, Code: taken.Code, Detail: taken.Detail, Next: next}
	}
	if err != nil {
		return outcome{}, err
	}
	wanted, guesses, err := h.wantedLevels(form)
	if err != nil {
		return outcome{}, err
	}
	wanted.Parties = append(wanted.Parties, rules.Party{Name: person.Login, Level: level})
	preview, err := h.Rules.PlanInvitation(by, folder, wanted, person.Login, terms.Role)
	if err != nil {
		return outcome{}, err
	}
	q, err := h.questionAbout(c, form, preview, guesses)
	if err != nil || q != nil {
		return outcome{Question: q}, err
	}

	var invited invitationResult
	if err := h.inviteOne(c, person, terms, &invited); err != nil {
		return outcome{}, err
	}
	done, err := h.nameInvitee(c, form, folder, wanted)
	if err != nil { // an error page would lose the link
		done = outcome{Notes: []i18n.Message{i18n.Format("%s is invited, but the rule is unchanged: %v", person.Login, err)}}
	}
	done.Invited = invited
	return done, nil
}

func readInvitation(form url.Values) (invitee, rules.Level, error) {
	level := rules.Level(form.Get("external_level"))
	if level != rules.LevelRead && level != rules.LevelWrite {
		return invitee{}, "", api.BadRequest("external_level", "%.40q is none of read, write", level)
	}
	entries := inviteesIn(form.Get("external"))
	if len(entries) != 1 {
		return invitee{}, "", api.Refuse(http.StatusBadRequest, "bad_request", api.TryAgain, "name one person, as %s", "Ann Lee <ann@example.org>")
	}
	return entries[0], level, entries[0].check()
}

func (h *Handler) nameInvitee(c route.Call, form url.Values, folder string, wanted rules.Sharing) (outcome, error) {
	change, err := h.Rules.PlanLevels(c.Principal(), folder, wanted)
	if err != nil {
		return outcome{}, err
	}
	return h.applyForm(c, form, change)
}

// sharingForExternal shows the caller's own right, and names nobody.
func (h *Handler) sharingForExternal(c route.Call) (shown sharing, err error) {
	name := strings.Trim(bareName(c.Query("page")), "/")
	if !c.Principal().CanRead(name) {
		return shown, route.ErrNoPage
	}
	shown.OwnLevel = rules.LevelRead
	if c.Principal().CanWrite(name) {
		shown.OwnLevel = rules.LevelWrite
	}
	return shown, nil
}

// setUser changes a user. The notes name the tokens that have ended, and say what it means to set or remove the mark.
func (h *Handler) setUser(c route.Call, name string, request api.UserRequest) (api.User, []i18n.Message, error) {
	before, err := h.Accounts.User(name)
	if err != nil {
		return api.User{}, nil, err
	}
	var user api.User
	notes, err := h.endingTokens(name, func() (err error) {
		user, err = h.Accounts.SetUser(c.Context(), actor(c), name, request)
		return err
	})
	switch {
	case err != nil || user.IsExternal == before.IsExternal:
		return user, notes, err
	case !user.IsExternal:
		return user, append(notes, i18n.Format("%s now counts among all users, and can read all that is open to them", user.Name)), nil
	}
	openings, err := h.Rules.OpeningsOf(user.ID)
	openings = slices.DeleteFunc(openings, func(o rules.Opening) bool { return o.IsPublic })
	if folders := api.Map(openings, func(o rules.Opening) string { return o.Folder }); len(folders) > 0 {
		notes = append(notes, i18n.Format("rules name %s or a group of theirs, so they can still read: %s", user.Name, nameList(folders)))
	}
	return user, notes, err
}

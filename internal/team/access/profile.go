package access

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/internal/team/access/likeness"
)

// This file has the display names and languages of users. They have records of their own, because an older release
// drops the fields that it does not know when it rewrites a user.

// display is stored under its user's ID.
type display struct {
	Name    string `json:"name,omitempty"`
	Claimed string `json:"claimed,omitempty"` // the last name that single sign-on has given
}

func (n display) narrow(display, bool) display { return n }

// language is stored under its user's ID.
type language struct {
	Tag string `json:"tag,omitempty"`
}

func (l language) narrow(language, bool) language { return l }

// looks remembers [likeness.Keys] by name, from one state to the next.
type looks map[string][]string

// indexDisplayNames fills lookalikes and displayNames, while users still has the removed ones. A name is withheld for
// as long as it passes for a login, which may be younger, or come from the other side of a partition.
func (s *state) indexDisplayNames(known looks) (used looks) {
	s.displayNames, used = map[string]string{}, looks{}
	keysOf := func(name string) []string {
		keys, found := known[name]
		if !found {
			keys = likeness.AllKeys(name)
		}
		used[name] = keys
		return keys
	}
	s.lookalikes = map[string][]string{}
	add := func(login, id string) {
		for _, key := range keysOf(login) {
			s.lookalikes[key] = append(s.lookalikes[key], id)
		}
	}
	add(operator, operator)
	add("anonymous", "anonymous")
	for id, u := range s.users {
		add(u.Name, id)
	}
	for id, stored := range s.displays {
		name, err := parseDisplayName(stored.Name)
		if err == nil && name != "" && !s.isRemoved(id) && !s.passesForOther(keysOf(name), id, s.users[id].Name) {
			s.displayNames[id] = name
		}
	}
	s.indexBylines(keysOf)
	return used
}

// indexBylines adds the login to each display name that looks like another one.
func (s *state) indexBylines(keysOf func(name string) []string) {
	holders := map[string]int{}
	for _, name := range s.displayNames {
		for _, key := range keysOf(name) {
			holders[key]++
		}
	}
	s.bylines = maps.Clone(s.displayNames)
	for id, name := range s.displayNames {
		if slices.ContainsFunc(keysOf(name), func(key string) bool { return holders[key] > 1 }) {
			s.bylines[id] = name + " (" + s.userName(id) + ")"
		}
	}
}

// passesForOther reports whether a name looks like the login of somebody but its owner. The logins of removed users
// count, since the history still has them, unless the owner's own login looks the same.
func (s *state) passesForOther(keys []string, owner, login string) bool {
	for _, key := range keys {
		for _, id := range s.lookalikes[key] {
			if id != owner && !(s.isRemoved(id) && slices.Contains(likeness.Keys(login), key)) {
				return true
			}
		}
	}
	return false
}

// parseDisplayName returns the normal form of a name, which is empty for none.
func parseDisplayName(text string) (string, error) {
	name := norm.NFC.String(strings.Join(strings.Fields(text), " "))
	switch {
	case utf8.RuneCountInString(name) > maxDisplayName:
		return "", errDisplayName("a display name has at most %d characters", maxDisplayName)
	case strings.ContainsFunc(name, likeness.Hidden):
		return "", errDisplayName("a display name cannot have invisible characters, or ones that change the direction of text")
	case name != "" && !strings.ContainsFunc(name, isAlphanumeric):
		return "", errDisplayName("a display name needs a letter or digit")
	}
	return name, nil
}

func errDisplayName(format string, args ...any) error {
	return refuse(http.StatusBadRequest, "bad_request", "choose another name", format, args...)
}

// profileChange is a checked change of a user's profile. Fields that stay are nil.
type profileChange struct {
	display  *display
	language *language
}

// editedProfile checks a request for a user, who may be new, and has the login after it.
func (s *state) editedProfile(id, login string, request api.UserRequest) (change profileChange, err error) {
	if request.Language != nil && *request.Language != s.languages[id].Tag {
		if *request.Language != "" && !slices.Contains(i18n.Languages(), i18n.Language(*request.Language)) {
			tags := strings.Join(api.Map(i18n.Languages(), i18n.Language.Tag), ", ")
			return change, route.BadRequest("language", "%.40q is none of the languages %s", *request.Language, tags)
		}
		change.language = &language{*request.Language}
	}
	if request.DisplayName == nil {
		return change, nil
	}
	name, err := parseDisplayName(*request.DisplayName)
	if err != nil || name == s.displays[id].Name {
		return change, err
	}
	if name != "" && s.passesForOther(likeness.AllKeys(name), id, login) {
		return change, refuse(http.StatusConflict, "lookalike", "add a family name or an initial",
			"the display name %q could be taken for the login of somebody else", name)
	}
	change.display = &display{name, s.displays[id].Claimed}
	return change, nil
}

func (d *Directory) saveProfile(ctx context.Context, by route.Identity, id, login string, change profileChange) error {
	if change.language != nil {
		if err := d.languages.Put(ctx, id, *change.language); err != nil {
			return err
		}
	}
	if change.display == nil {
		return nil
	}
	return d.displays.PutNoted(ctx, id, *change.display, note(by, "set the display name of %s to %q", login, change.display.Name))
}

// claimedDisplay returns the record of a user after a login by single sign-on, and whether that differs.
// A name that somebody has changed or removed in the wiki stays so.
func (s *state) claimedDisplay(id, claimed string) (next display, differs bool, err error) {
	next = s.displays[id]
	if claimed == "" || claimed == next.Claimed {
		return next, false, nil
	}
	name, err := parseDisplayName(claimed)
	if err != nil || name == "" || name == next.Claimed {
		return next, false, err
	}
	if next.Name == next.Claimed {
		next.Name = name
	}
	next.Claimed = name
	return next, true, nil
}

// adoptDisplayName stores the name that single sign-on has given. No login fails because of it.
func (d *Directory) adoptDisplayName(ctx context.Context, id string, c Claims) {
	s, err := d.current()
	if err != nil {
		return // the login reports it
	}
	next, differs, err := s.claimedDisplay(id, c.DisplayName)
	if differs {
		var why record.Note
		if next.Name != s.displays[id].Name {
			why = note(s.identity(id), "got the display name %q from single sign-on", next.Name)
		}
		err = d.displays.PutNoted(ctx, id, next, why)
	}
	if err != nil {
		d.warnAboutClaim(c, "name", err.Error())
	}
}

// DisplayName implements [route.Authority]. Namesakes have their logins behind the name.
func (d *Directory) DisplayName(userID string) string {
	s, err := d.current()
	if err != nil {
		return ""
	}
	return s.bylines[userID]
}

// ChosenName returns the display name that is stored for a user, even while it is withheld.
func (d *Directory) ChosenName(userID string) (string, error) {
	return read(d, func(s *state) (string, error) { return s.displays[userID].Name, nil })
}

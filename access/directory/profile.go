package directory

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/internal/api"
)

// This file has the display names and languages of users. They have records of their own, so that changing them
// is never concurrent with a change of rights.

// Display is stored under its user's ID.
type Display struct {
	Name    string `json:"name,omitempty"`
	Claimed string `json:"claimed,omitempty"` // the last name that single sign-on has given
}

func (n Display) narrow(Display, bool) Display { return n }

// Language is stored under its user's ID.
type Language struct {
	Tag string `json:"tag,omitempty"`
}

func (l Language) narrow(Language, bool) Language { return l }

// likenessKeys remembers [LikenessKeys] by name, from one state to the next.
type likenessKeys map[string][]string

// indexDisplayNames fills lookalikes and displayNames, while users still has the removed ones. A name is withheld for
// as long as it passes for a login, which may be younger, or come from the other side of a partition.
func (s *State) indexDisplayNames(known likenessKeys) (used likenessKeys) {
	s.displayNames, used = map[string]string{}, likenessKeys{}
	keysOf := func(name string) []string {
		keys, found := known[name]
		if !found {
			keys = AllLikenessKeys(name)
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
	add(audit.Operator, audit.Operator)
	add("anonymous", "anonymous")
	for id, u := range s.users {
		add(u.Name, id)
	}
	for id, stored := range s.displays {
		name, err := ParseDisplayName(stored.Name)
		if err == nil && name != "" && !s.IsRemoved(id) && !s.PassesForOther(keysOf(name), id, s.users[id].Name) {
			s.displayNames[id] = name
		}
	}
	s.indexBylines(keysOf)
	return used
}

// indexBylines adds the login to each display name that looks like another one.
func (s *State) indexBylines(keysOf func(name string) []string) {
	holders := map[string]int{}
	for _, name := range s.displayNames {
		for _, key := range keysOf(name) {
			holders[key]++
		}
	}
	s.bylines = maps.Clone(s.displayNames)
	for id, name := range s.displayNames {
		if slices.ContainsFunc(keysOf(name), func(key string) bool { return holders[key] > 1 }) {
			s.bylines[id] = name + " (" + s.UserName(id) + ")"
		}
	}
}

// PassesForOther reports whether a name looks like the login of somebody but its owner. The logins of removed users
// count, since the history still has them, unless the owner's own login looks the same.
func (s *State) PassesForOther(keys []string, owner, login string) bool {
	for _, key := range keys {
		for _, id := range s.lookalikes[key] {
			if id != owner && !(s.IsRemoved(id) && slices.Contains(LikenessKeys(login), key)) {
				return true
			}
		}
	}
	return false
}

// ParseDisplayName returns the normal form of a name, which is empty for none.
func ParseDisplayName(text string) (string, error) {
	name := norm.NFC.String(strings.Join(strings.Fields(text), " "))
	switch {
	case utf8.RuneCountInString(name) > MaxDisplayName:
		return "", errDisplayName("a display name has at most %d characters", MaxDisplayName)
	case strings.ContainsFunc(name, HiddenCharacter):
		return "", errDisplayName("a display name cannot have invisible characters, or ones that change the direction of text")
	case name != "" && !strings.ContainsFunc(name, isAlphanumeric):
		return "", errDisplayName("a display name needs a letter or digit")
	}
	return name, nil
}

func errDisplayName(format string, args ...any) error {
	return api.Refuse(http.StatusBadRequest, "bad_request", "choose another name", format, args...)
}

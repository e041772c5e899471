package web

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// roster finds whom the field "Add people or groups" means. Users choose their display names, and may choose their
// logins at a provider, so neither may decide that unasked.
type roster struct {
	users  []api.User
	groups []api.Group
}

func (h *Handler) roster() (r roster, err error) {
	r.users, err = h.Accounts.Users()
	if err != nil {
		return r, err
	}
	r.groups, err = h.Accounts.Groups()
	return r, err
}

// partiesIn reads a list with commas, and returns it in the words of rules. guesses need a confirmation.
func (r roster) partiesIn(text string) (parties []string, guesses []i18n.Message) {
	isComma := func(r rune) bool { return r == ',' || r == '，' || r == '、' }
	for part := range strings.FieldsFuncSeq(text, isComma) {
		words := listOf(part)
		if u, found := r.byDisplayName(part); found && slices.ContainsFunc(words, r.isUnknown) {
			parties = append(parties, u.Name)
			guesses = append(guesses, i18n.Format("“%s” is taken for the user with the login %s", u.DisplayName, u.Name))
			continue
		}
		for _, word := range words {
			switch {
			case !r.isGroup(word) || isSyntax(word):
			case r.isLogin(word):
				guesses = append(guesses, i18n.Format("“%s” is taken for the user with that login; the group is @%s", word, word))
			default:
				word = "@" + word
			}
			parties = append(parties, word)
		}
	}
	return parties, guesses
}

// loginsIn is like [roster.partiesIn] for a list that can name only users.
func (r roster) loginsIn(text string) (logins []string, guesses []i18n.Message) {
	return roster{users: r.users}.partiesIn(text)
}

// isSyntax reports whether a word has a meaning in rules whoever has an account.
func isSyntax(word string) bool {
	word = directory.FoldName(word)
	return strings.HasPrefix(word, "@") || slices.Contains([]string{directory.Everyone, directory.Users, directory.Admins}, word)
}

func (r roster) isUnknown(word string) bool {
	return !isSyntax(word) && !r.isLogin(word) && !r.isGroup(word)
}

func (r roster) isLogin(word string) bool {
	return slices.ContainsFunc(r.users, func(u api.User) bool { return isSameName(u.Name, word) })
}

func (r roster) isGroup(word string) bool {
	return slices.ContainsFunc(r.groups, func(g api.Group) bool { return isSameName(g.Name, word) })
}

// byDisplayName finds the only user who has one.
func (r roster) byDisplayName(name string) (user api.User, found bool) {
	matches := slices.DeleteFunc(slices.Clone(r.users), func(u api.User) bool { return !isSameName(u.DisplayName, name) })
	if len(matches) != 1 {
		return user, false
	}
	return matches[0], true
}

func isSameName(a, b string) bool { return directory.FoldName(a) == directory.FoldName(b) }

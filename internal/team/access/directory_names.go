package access

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access/likeness"
)

// names finds the IDs of users or groups, whatever the capitals. Both sides of a partition can give out one
// name; then each owner is called by the name, "~" and the beginning of the ID.
type names map[string][]string

func foldName(name string) string { return strings.ToLower(norm.NFKC.String(strings.TrimSpace(name))) }

func (n names) add(name, id string) { n[foldName(name)] = append(n[foldName(name)], id) }

func (n names) unique(name, id string) string {
	if len(n[foldName(name)]) > 1 {
		return fmt.Sprintf("%s~%.6s", name, id)
	}
	return name
}

func (n names) matching(name string) []string {
	name, prefix, _ := strings.Cut(foldName(name), "~")
	return slices.DeleteFunc(slices.Sorted(slices.Values(n[name])), func(id string) bool { return !strings.HasPrefix(id, prefix) })
}

// find returns the ID for a name. kind is "user" or "group".
func (n names) find(kind, name string) (string, error) {
	switch ids := n.matching(name); len(ids) {
	case 1:
		return ids[0], nil
	case 0:
		return "", errUnknownName(kind, name)
	default:
		choices := api.Map(ids, func(id string) string { return n.unique(name, id) })
		next := fmt.Sprintf("write %s or %s", strings.Join(choices[:len(ids)-1], ", "), choices[len(ids)-1])
		if kind == "group" {
			return "", refuse(http.StatusConflict, "ambiguous", next, "%d groups are called %q", len(ids), name)
		}
		return "", refuse(http.StatusConflict, "ambiguous", next, "%d users are called %q", len(ids), name)
	}
}

func errUnknownName(kind, name string) error {
	if kind == "group" {
		return refuse(http.StatusNotFound, "no_group", "check the name, or add the group first", "there is no group %.100q", name)
	}
	return refuse(http.StatusNotFound, "no_user", "check the name, or add the user first", "there is no user %.100q", name)
}

func errTakenName(kind, name string) error {
	if kind == "group" {
		return refuse(http.StatusConflict, "exists", "choose another name", "there is a group %q already", name)
	}
	return refuse(http.StatusConflict, "exists", "choose another name", "there is a user %q already", name)
}

// checkFree returns an error unless a name is valid, and nobody but owner has it.
func (n names) checkFree(kind, name, owner string) error {
	first, _ := utf8.DecodeRuneInString(name)
	switch {
	case len(name) > maxName || !isAlphanumeric(first) || strings.ContainsFunc(name, func(r rune) bool { return !inNames(r) }):
		return route.BadRequest(kind, "%.100q is no valid name: begin with a letter or digit, and use up to %d bytes of those and . _ - + @", name, maxName)
	case kind == "user" && slices.Contains([]string{everyone, users, admins, "anonymous", operator}, foldName(name)):
		return route.BadRequest(kind, "the name %q is reserved", name)
	case slices.ContainsFunc(n[foldName(name)], func(id string) bool { return id != owner }):
		return errTakenName(kind, name)
	}
	return nil
}

// freeLike returns a valid, unused name for a new user that resembles the wanted one. People may choose the wanted
// name at their provider, so a name that passes for another login counts as used.
func (s *state) freeLike(wanted string) string {
	base := strings.Join(strings.FieldsFunc(wanted, func(r rune) bool { return !inNames(r) }), ".")
	base = strings.TrimLeftFunc(base, func(r rune) bool { return !isAlphanumeric(r) })
	base = cmp.Or(strings.ToValidUTF8(base[:min(len(base), maxName-10)], ""), "user")
	name := base
	for i := 2; s.userNames.checkFree("user", name, "") != nil || s.passesForOther(likeness.Keys(name), "", name); i++ {
		name = fmt.Sprintf("%s-%d", base, i)
	}
	return name
}

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

func inNames(r rune) bool {
	return isAlphanumeric(r) || unicode.IsMark(r) || strings.ContainsRune("._-+@", r)
}

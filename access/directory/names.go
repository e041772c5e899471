package directory

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// names finds the IDs of users or groups, whatever the capitals. Both sides of a partition can give out one
// name; then each owner is called by the name, "~" and the beginning of the ID.
type names map[string][]string

// FoldName returns the form in which the names of users and groups are compared.
func FoldName(name string) string { return strings.ToLower(norm.NFKC.String(strings.TrimSpace(name))) }

func (n names) add(name, id string) { n[FoldName(name)] = append(n[FoldName(name)], id) }

func (n names) unique(name, id string) string {
	if len(n[FoldName(name)]) > 1 {
		return fmt.Sprintf("%s~%.6s", name, id)
	}
	return name
}

func (n names) matching(name string) []string {
	name, prefix, _ := strings.Cut(FoldName(name), "~")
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
		next := i18n.Format("write %s or %s", strings.Join(choices[:len(ids)-1], ", "), choices[len(ids)-1])
		detail := i18n.Format("%d users are called %q", len(ids), name)
		if kind == "group" {
			detail = i18n.Format("%d groups are called %q", len(ids), name)
		}
		return "", &api.Error{Status: http.StatusConflict, Code: "ambiguous", Detail: detail, Next: next}
	}
}

func errUnknownName(kind, name string) error {
	if kind == "group" {
		return api.Refuse(http.StatusNotFound, "no_group", "check the name, or add the group first", "there is no group %.100q", name)
	}
	return api.Refuse(http.StatusNotFound, "no_user", "check the name, or add the user first", "there is no user %.100q", name)
}

func errTakenName(kind, name string) error {
	if kind == "group" {
		return api.Refuse(http.StatusConflict, "exists", "choose another name", "there is a group %q already", name)
	}
	return api.Refuse(http.StatusConflict, "exists", "choose another name", "there is a user %q already", name)
}

// checkFree returns an error unless a name is valid, and nobody but owner has it.
func (n names) checkFree(kind, name, owner string) error {
	first, _ := utf8.DecodeRuneInString(name)
	switch {
	case len(name) > MaxName || !isAlphanumeric(first) || strings.ContainsFunc(name, func(r rune) bool { return !inNames(r) }):
		return api.BadRequest(kind, "%.100q is no valid name: begin with a letter or digit, and use up to %d bytes of those and . _ - + @", name, MaxName)
	case kind == "user" && slices.Contains([]string{Everyone, Users, Admins, "anonymous", audit.Operator}, FoldName(name)):
		return api.BadRequest(kind, "the name %q is reserved", name)
	case slices.ContainsFunc(n[FoldName(name)], func(id string) bool { return id != owner }):
		return errTakenName(kind, name)
	}
	return nil
}

// FreeNameLike returns a valid, unused name for a new user that resembles the wanted one. People may choose the wanted
// name at their provider, so a name that passes for another login counts as used.
func (s *State) FreeNameLike(wanted string) string {
	base := NameLike(wanted, ".")
	base = cmp.Or(clip.To(base, MaxName-10), "user")
	name := base
	for i := 2; s.userNames.checkFree("user", name, "") != nil || s.PassesForOther(LikenessKeys(name), "", name); i++ {
		name = fmt.Sprintf("%s-%d", base, i)
	}
	return name
}

// NameLike returns wanted with separator in the place of what no name may have, such as spaces. The result may be empty,
// too long or taken.
func NameLike(wanted, separator string) string {
	name := strings.Join(strings.FieldsFunc(wanted, func(r rune) bool { return !inNames(r) }), separator)
	return strings.TrimLeftFunc(name, func(r rune) bool { return !isAlphanumeric(r) })
}

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

func inNames(r rune) bool {
	return isAlphanumeric(r) || unicode.IsMark(r) || strings.ContainsRune("._-+@", r)
}

// FindUser returns the ID of the only user with a name, or a refusal.
func (s *State) FindUser(name string) (string, error) { return s.userNames.find("user", name) }

// FindGroup returns the ID of the only group with a name, or a refusal.
func (s *State) FindGroup(name string) (string, error) { return s.groupNames.find("group", name) }

// UsersNamed returns the IDs of all users with a name. After a partition, there can be several.
func (s *State) UsersNamed(name string) []string { return s.userNames.matching(name) }

// GroupsNamed is [State.UsersNamed] for groups.
func (s *State) GroupsNamed(name string) []string { return s.groupNames.matching(name) }

// CheckUserName returns a refusal unless the user with an ID may take a name.
func (s *State) CheckUserName(name, id string) error { return s.userNames.checkFree("user", name, id) }

// CheckGroupName returns a refusal unless the group with an ID may take a name.
func (s *State) CheckGroupName(name, id string) error {
	return s.groupNames.checkFree("group", name, id)
}

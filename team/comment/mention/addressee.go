package mention

import (
	"slices"

	"github.com/erwik/erwik/internal/api"
)

// Addressee is somebody whose mentions are looked for.
type Addressee struct {
	// Names are folded. The empty one stands for anybody.
	Names []string
	known func(name string) bool
}

// OfName goes by the text alone, so it tells nothing about users or groups.
func OfName(name string) Addressee {
	name = Fold(name)
	return Addressee{[]string{name}, func(written string) bool { return Fold(written) == name }}
}

// OfUser returns a user, who is also meant by the names of their groups.
func OfUser(directory Directory, id string) (Addressee, error) {
	user, err := directory.UserByID(id)
	if err != nil {
		return Addressee{}, err
	}
	roster, err := Load(directory, "@"+user.Name)
	if err != nil {
		return Addressee{}, err
	}
	a := Addressee{[]string{Fold(user.Name)}, func(name string) bool { return len(roster.meant(name)) > 0 }}
	for name, g := range roster.groups {
		_, isUser := roster.users[name]
		if !isUser && slices.ContainsFunc(g.members, func(member api.User) bool { return member.ID == id }) {
			a.Names = append(a.Names, name)
		}
	}
	return a, nil
}

// IsIn reports whether a text mentions the addressee.
func (a Addressee) IsIn(text string) bool {
	for found := range Scan(text, a.known) {
		if slices.Contains(a.Names, "") || slices.Contains(a.Names, Fold(found.Name)) {
			return true
		}
	}
	return false
}

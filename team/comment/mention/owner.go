package mention

import (
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// Owner is somebody who may be named as the owner of a page. Unlike a mention, that name may have several words.
type Owner struct{ names []string }

// OwnerNamed goes by the names alone.
func OwnerNamed(names ...string) Owner { return Owner{api.Map(names, foldWords)} }

// OwnerOf returns a user, who is meant by their login, display name, address and groups.
func OwnerOf(directory Directory, id string) (Owner, error) {
	user, err := directory.UserByID(id)
	if err != nil {
		return Owner{}, err
	}
	addressee, err := OfUser(directory, id)
	return OwnerNamed(append(addressee.Names, user.DisplayName, user.Email)...), err
}

// OwnerCalled returns the user with a login, or else the only one with that display name or address. Any other name
// means only itself.
func OwnerCalled(directory Directory, name string) (Owner, error) {
	users, err := directory.Users()
	if err != nil {
		return Owner{}, err
	}
	folded := foldWords(name)
	var called []api.User
	for _, user := range users {
		if foldWords(user.Name) == folded {
			return OwnerOf(directory, user.ID)
		}
		if foldWords(user.DisplayName) == folded || foldWords(user.Email) == folded {
			called = append(called, user)
		}
	}
	if len(called) != 1 || folded == "" {
		return OwnerNamed(name), nil
	}
	return OwnerOf(directory, called[0].ID)
}

// IsAmong reports whether one of the typed names means the owner. A link to People/Ann names Ann.
func (o Owner) IsAmong(typed []string) bool {
	return slices.ContainsFunc(typed, func(name string) bool {
		name = foldWords(name)
		return name != "" && (slices.Contains(o.names, name) || slices.Contains(o.names, path.Base(name)))
	})
}

func foldWords(name string) string { return strings.Join(strings.Fields(Fold(name)), " ") }

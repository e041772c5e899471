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

// IsAmong reports whether one of the typed names means the owner. A link to People/Ann names Ann.
func (o Owner) IsAmong(typed []string) bool {
	return slices.ContainsFunc(typed, func(name string) bool {
		name = foldWords(name)
		return name != "" && (slices.Contains(o.names, name) || slices.Contains(o.names, path.Base(name)))
	})
}

func foldWords(name string) string { return strings.Join(strings.Fields(Fold(name)), " ") }

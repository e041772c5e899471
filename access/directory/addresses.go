package directory

import (
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// UserWithAddress returns the ID of the user with an e-mail address, in any capitals. It returns "" if none has it, or
// if several do.
func (s *State) UserWithAddress(address string) (owner string) {
	for id, u := range s.users {
		if address == "" || !strings.EqualFold(u.Email, address) {
			continue
		}
		if owner != "" {
			return ""
		}
		owner = id
	}
	return owner
}

// CheckAddressIsFree returns a refusal if anybody but the user with an ID is known by an address, in any capitals. It
// names that user, so it is for admins.
func (s *State) CheckAddressIsFree(address, id string) error {
	isAddress := func(known string) bool { return known != "" && strings.EqualFold(known, address) }
	var owners []string
	for other, u := range s.users {
		if other != id && slices.ContainsFunc([]string{u.Email, u.ClaimedEmail, u.Name, u.External.Subject}, isAddress) {
			owners = append(owners, s.UserName(other))
		}
	}
	if len(owners) == 0 {
		return nil
	}
	return api.Refuse(http.StatusConflict, "exists", "use that account", "the user %s has this address already", slices.Min(owners))
}

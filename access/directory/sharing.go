package directory

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/record"
)

// sharingKey is the key of the only record of [Sharing].
const sharingKey = "sharing"

// Sharing says who may share pages, and with whom. With the zero value, admins alone do, also with guests.
type Sharing struct {
	NoGuests bool   `json:"no_guests,omitempty"`
	Personal bool   `json:"personal,omitempty"` // users have personal folders
	Parent   string `json:"parent,omitempty"`   // of those; it stays when they are switched off
	Outside  bool   `json:"outside,omitempty"`  // their owners may share with visitors and guests
}

func (t Sharing) narrow(other Sharing, _ bool) Sharing {
	t.NoGuests = t.NoGuests || other.NoGuests
	t.Personal = t.Personal && other.Personal
	t.Outside = t.Outside && other.Outside
	t.Parent = cmp.Or(t.Parent, other.Parent)
	return t
}

// UpdateSharing is the [Updater] of [State.Sharing].
func (s *State) UpdateSharing(ctx context.Context, t Sharing, why record.Note) error {
	return s.updateSharing(ctx, sharingKey, t, why)
}

// owner is stored under the name of a personal folder. It grants no right to read or write: the folder's rule does.
type owner struct {
	User string `json:"user"`
}

// narrow leaves a folder to nobody if namesakes have taken it on both sides of a partition.
func (o owner) narrow(other owner, _ bool) owner {
	if o != other {
		return owner{}
	}
	return o
}

// PutOwner makes a folder the personal one of a user.
func (d *Directory) PutOwner(ctx context.Context, folder, user string) error {
	return tablesOf(d).owners.Put(ctx, folder, owner{user})
}

// PersonalFolders yields every folder that was given to a user, in order, with the ID of that user, who may be
// removed. The ID is empty if a partition or a ban has left the folder to nobody.
func (s *State) PersonalFolders() iter.Seq2[string, string] {
	return func(yield func(folder, user string) bool) {
		for _, folder := range slices.Sorted(maps.Keys(s.owners)) {
			if !yield(folder, s.owners[folder].User) {
				return
			}
		}
	}
}

// OwnerOf returns the personal folder that includes a name, and the ID of its owner. Both are empty if there is none.
func (s *State) OwnerOf(name string) (folder, user string) {
	for folder := range authz.Folders(name) {
		if o, found := s.owners[folder]; found {
			return folder, o.User
		}
	}
	return "", ""
}

// FoldersOf returns the personal folders of a user, in order. A new parent or a partition can make them several.
func (s *State) FoldersOf(user string) []string { return s.owned[user] }

// indexOwners fills owned.
func (s *State) indexOwners() {
	s.owned = map[string][]string{}
	for folder, user := range s.PersonalFolders() {
		if user != "" {
			s.owned[user] = append(s.owned[user], folder)
		}
	}
}

// CheckRoomOfOwners returns a refusal if the rules that are left are reserved for admins.
func (s *State) CheckRoomOfOwners() error {
	if s.RuleCount() >= MaxRules-ReservedRules {
		return api.Refuse(http.StatusConflict, "limit", "ask an admin",
			"the wiki has %d rules, which leaves no room but for those of admins", s.RuleCount())
	}
	return nil
}

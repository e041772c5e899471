package personal

import (
	"context"
	"fmt"
	"net/http"
	"path"
	"strings"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

var errOff = api.Refuse(http.StatusConflict, "personal_off", "ask an admin", "personal folders are switched off")

// Claim returns the personal folder of a user. The first call makes its rule, which holds from the next request on.
func (svc *Service) Claim(ctx context.Context, by authz.Principal) (folder string, err error) {
	err = svc.dir.Change(func(s *directory.State) error {
		switch {
		case !s.Sharing.Personal:
			return errOff
		case !by.Personal:
			return by.Deny("have a personal folder")
		}
		folder = folderOf(s, by.User)
		if folder != "" {
			return nil
		}
		folder, err = svc.freeName(s, by.User)
		if err != nil {
			return err
		}
		return svc.give(ctx, s, by.Identity, folder)
	})
	return folder, err
}

// folderOf returns the folder that a user has in the present parent, or "". One whose rule was removed does not count.
func folderOf(s *directory.State, user string) string {
	for _, folder := range s.FoldersOf(user) {
		if path.Dir(folder) == s.Sharing.Parent && !s.Rule(folder).Removed() {
			return folder
		}
	}
	return ""
}

// freeName prefers the login. If that is taken or no valid name, the beginning of the ID follows it, as for namesakes.
func (svc *Service) freeName(s *directory.State, user string) (string, error) {
	usual := s.Sharing.Parent + "/" + s.UserName(user)
	withID := fmt.Sprintf("%s/%s~%.6s", s.Sharing.Parent, s.User(user).Name, user)
	for _, name := range []string{usual, withID} {
		folder, err := svc.wiki.ParseFolder(name)
		if err != nil || isTaken(s, folder, user) {
			continue
		}
		held, err := svc.wiki.EverHeld(folder)
		if err != nil || !held {
			return folder, err
		}
	}
	return "", api.Refuse(http.StatusConflict, "exists", "ask an admin", "the name %q is not free for a personal folder", usual)
}

// isTaken reports whether a folder has rules, or was somebody else's. As in logins, capitals make no difference.
func isTaken(s *directory.State, folder, user string) bool {
	for other, owner := range s.PersonalFolders() {
		if owner != user && strings.EqualFold(other, folder) {
			return true
		}
	}
	return len(s.RulesIn(folder)) > 0
}

// give writes the owner first. So a node that has a namesake's pages knows that the folder is disputed, and after a
// crash in between, the next use takes the same name.
func (svc *Service) give(ctx context.Context, s *directory.State, to authz.Identity, folder string) error {
	if err := s.CheckRoomOfOwners(); err != nil {
		return err
	}
	if err := svc.dir.PutOwner(ctx, folder, to.User); err != nil {
		return err
	}
	return svc.dir.PutRule(ctx, folder, onlyFor([]string{to.User}), audit.Note(to, "began to use the personal folder %s", folder))
}

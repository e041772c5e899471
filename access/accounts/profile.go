package accounts

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// profileChange is a checked change of a user's profile. Fields that stay are nil.
type profileChange struct {
	display  *directory.Display
	language *directory.Language
}

// editedProfile checks a request for a user, who may be new, and has the login after it.
func editedProfile(s *directory.State, id, login string, request api.UserRequest) (change profileChange, err error) {
	if request.Language != nil && *request.Language != s.Language(id).Tag {
		if *request.Language != "" && !slices.Contains(i18n.Languages(), i18n.Language(*request.Language)) {
			tags := strings.Join(api.Map(i18n.Languages(), i18n.Language.Tag), ", ")
			return change, api.BadRequest("language", "%.40q is none of the languages %s", *request.Language, tags)
		}
		change.language = &directory.Language{Tag: *request.Language}
	}
	if request.DisplayName == nil {
		return change, nil
	}
	name, err := directory.ParseDisplayName(*request.DisplayName)
	if err != nil || name == s.Display(id).Name {
		return change, err
	}
	if name != "" && s.PassesForOther(directory.AllLikenessKeys(name), id, login) {
		return change, api.Refuse(http.StatusConflict, "lookalike", "add a family name or an initial",
			"the display name %q could be taken for the login of somebody else", name)
	}
	change.display = &directory.Display{Name: name, Claimed: s.Display(id).Claimed}
	return change, nil
}

func (svc *Service) saveProfile(ctx context.Context, by authz.Identity, id, login string, change profileChange) error {
	if change.language != nil {
		if err := svc.dir.PutLanguage(ctx, id, *change.language); err != nil {
			return err
		}
	}
	if change.display == nil {
		return nil
	}
	return svc.dir.PutDisplay(ctx, id, *change.display, audit.Note(by, "set the display name of %s to %q", login, change.display.Name))
}

// SetDisplayName stores the name that a user has chosen, inside a change of the directory. Nil leaves it as it is.
func (svc *Service) SetDisplayName(ctx context.Context, s *directory.State, id string, name *string) error {
	change, err := editedProfile(s, id, s.User(id).Name, api.UserRequest{DisplayName: name})
	if err != nil {
		return err
	}
	by := authz.Identity{Name: s.UserName(id)}
	return svc.saveProfile(ctx, by, id, by.Name, change)
}

// ChosenName returns the display name that is stored for a user, even while it is withheld.
func (svc *Service) ChosenName(userID string) (string, error) {
	return directory.Read(svc.dir, func(s *directory.State) (string, error) { return s.Display(userID).Name, nil })
}

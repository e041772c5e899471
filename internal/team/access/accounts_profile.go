package access

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access/likeness"
)

// profileChange is a checked change of a user's profile. Fields that stay are nil.
type profileChange struct {
	display  *display
	language *language
}

// editedProfile checks a request for a user, who may be new, and has the login after it.
func (s *state) editedProfile(id, login string, request api.UserRequest) (change profileChange, err error) {
	if request.Language != nil && *request.Language != s.languages[id].Tag {
		if *request.Language != "" && !slices.Contains(i18n.Languages(), i18n.Language(*request.Language)) {
			tags := strings.Join(api.Map(i18n.Languages(), i18n.Language.Tag), ", ")
			return change, route.BadRequest("language", "%.40q is none of the languages %s", *request.Language, tags)
		}
		change.language = &language{*request.Language}
	}
	if request.DisplayName == nil {
		return change, nil
	}
	name, err := parseDisplayName(*request.DisplayName)
	if err != nil || name == s.displays[id].Name {
		return change, err
	}
	if name != "" && s.passesForOther(likeness.AllKeys(name), id, login) {
		return change, refuse(http.StatusConflict, "lookalike", "add a family name or an initial",
			"the display name %q could be taken for the login of somebody else", name)
	}
	change.display = &display{name, s.displays[id].Claimed}
	return change, nil
}

func (d *Directory) saveProfile(ctx context.Context, by route.Identity, id, login string, change profileChange) error {
	if change.language != nil {
		if err := d.languages.Put(ctx, id, *change.language); err != nil {
			return err
		}
	}
	if change.display == nil {
		return nil
	}
	return d.displays.PutNoted(ctx, id, *change.display, note(by, "set the display name of %s to %q", login, change.display.Name))
}

// DisplayName implements [route.Authority]. Namesakes have their logins behind the name.
func (d *Directory) DisplayName(userID string) string {
	s, err := d.current()
	if err != nil {
		return ""
	}
	return s.bylines[userID]
}

// ChosenName returns the display name that is stored for a user, even while it is withheld.
func (d *Directory) ChosenName(userID string) (string, error) {
	return read(d, func(s *state) (string, error) { return s.displays[userID].Name, nil })
}

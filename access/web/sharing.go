package web

import (
	"cmp"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// sharing is who may use a page or folder. It is a page, and with the parameter "bare" the content of a dialog.
type sharing struct {
	rules.Rights
	Title, RuleTitle                 string // of the page, and of the folder whose rule it follows
	Parent                           string // the folder that the page is in
	ReaderNames, WriterNames, Admins []api.User
	Levels                           *rules.Sharing // only for those who may share it
	Removable                        bool           // the caller may remove its rule
	Guests                           guestSection
	Survey                           survey
	MayInvite                        bool        // the caller may invite an external user
	OwnLevel                         rules.Level // set for an external user, who sees nothing else
}

// levelField begins the name of the field for a party's level.
const levelField = "level:"

func (h *Handler) sharingRoutes() []route.Route {
	rights := screen[sharing]{"rights", i18n.Mark("Who can see this page"), h.sharing, h.share}
	routes := rights.routes(h, "/-/access", authz.Account, "Shows who may read and write a page.")
	routes[0].Limit = route.Costly // its survey reads histories
	return routes
}

func (h *Handler) sharing(c route.Call) (shown sharing, err error) {
	if c.Principal().IsExternal {
		return h.sharingForExternal(c)
	}
	shown.Rights, err = h.rightsOfPage(c)
	if err != nil {
		return shown, err
	}
	all, err := h.Accounts.Users()
	if err != nil {
		return shown, err
	}
	byName := map[string]api.User{}
	for _, u := range all {
		byName[u.Name] = u
		if u.Role == api.RoleAdmin && !u.Suspended {
			shown.Admins = append(shown.Admins, u)
		}
	}
	describe := func(name string) api.User {
		return api.User{Name: name, DisplayName: byName[name].DisplayName, IsExternal: byName[name].IsExternal}
	}
	shown.ReaderNames, shown.WriterNames = api.Map(shown.Readers, describe), api.Map(shown.Writers, describe)
	folder := strings.Trim(shown.Path, "/")
	parent, _ := path.Split(folder)
	shown.Parent = strings.TrimSuffix(parent, "/")
	shown.Title = h.titleOf(c, folder)
	shown.RuleTitle = h.titleOf(c, shown.Rule.Folder)
	shown.Guests, err = h.forGuests.section(c, folder)
	if err != nil {
		return shown, err
	}
	shown.Survey, err = h.presentSurvey(c, folder)
	if err != nil || h.Rules.CheckSharer(c.Principal(), folder) != nil {
		return shown, err
	}
	rule, err := h.Rules.SharingOf(shown.Path)
	rule.Below = slices.DeleteFunc(rule.Below, func(below string) bool { return !c.Principal().CanRead(below) })
	shown.Levels, shown.MayInvite = &rule, c.Principal().Can(authz.Admin)
	shown.Removable = rule.Own && folder != "" && (!rule.IsPersonal || c.Principal().Can(authz.Admin))
	return shown, err
}

// titleOf returns the title of the named page if the caller may read it, and otherwise the last part of the name.
func (h *Handler) titleOf(c route.Call, name string) string {
	return cmp.Or(h.Heading(c.Principal(), name), path.Base(name))
}

// share takes the form of an admin or owner, unless somebody has changed the rule since it was shown.
func (h *Handler) share(c route.Call, form url.Values) (outcome, error) {
	folder := bareName(c.Query("page"))
	present, err := h.Rules.SharingOf(folder)
	if err != nil {
		return outcome{}, err
	}
	if err := h.Rules.CheckSharer(c.Principal(), present.Folder); err != nil {
		return outcome{}, err
	}
	if form.Has("revoke") {
		return h.forGuests.takeRevocation(c, form)
	}
	if err := present.CheckVersion(form.Get("version")); err != nil {
		return outcome{}, err
	}
	switch {
	case (form.Has("guest_link") || form.Has("guest_files") || form.Has("remedy")) && hasUnsavedLevels(form, present):
		return outcome{}, api.Refuse(http.StatusConflict, "unsaved", "save it first", "your change of the rule is not saved yet")
	case form.Has("guest_link"):
		return h.forGuests.takeLink(c, form, present.Folder)
	case form.Has("guest_files"):
		return h.forGuests.takeFiles(c, form, present.Folder)
	case form.Has("remedy"):
		return h.takeRemedy(c, form, present.Folder)
	case form.Has("inherit"):
		return h.takeRemoval(c, form, folder)
	case form.Has("invite") || strings.TrimSpace(form.Get("external")) != "":
		return h.takeInvitation(c, form, present)
	}
	return h.takeLevels(c, form, folder)
}

func (h *Handler) takeRemoval(c route.Call, form url.Values, folder string) (outcome, error) {
	change, err := h.Rules.PlanRemoval(c.Principal(), folder)
	if err != nil {
		return outcome{}, err
	}
	return h.takeChange(c, form, change, nil)
}

func (h *Handler) takeLevels(c route.Call, form url.Values, folder string) (outcome, error) {
	wanted, guesses, err := h.wantedLevels(form)
	if err != nil {
		return outcome{}, err
	}
	change, err := h.Rules.PlanLevels(c.Principal(), folder, wanted)
	if err != nil {
		return outcome{}, err
	}
	return h.takeChange(c, form, change, guesses)
}

// wantedLevels is [levelsOf] with the people and groups that a form adds. guesses need a confirmation.
func (h *Handler) wantedLevels(form url.Values) (wanted rules.Sharing, guesses []i18n.Message, err error) {
	known, err := h.roster()
	if err != nil {
		return wanted, nil, err
	}
	added, guesses := known.partiesIn(form.Get("add"))
	wanted, err = levelsOf(form, added)
	return wanted, guesses, err
}

// levelsOf reads the levels of a form. That of a party who is added again replaces the listed one. The box "only"
// shuts out all who are not named, whatever their lists say.
func levelsOf(form url.Values, added []string) (wanted rules.Sharing, err error) {
	level := func(field string) rules.Level {
		chosen := rules.Level(form.Get(field))
		if !slices.Contains([]rules.Level{rules.LevelNone, rules.LevelRead, rules.LevelWrite, rules.LevelPartial}, chosen) {
			err = cmp.Or(err, api.BadRequest(field, "%.40q is none of none, read, write", chosen))
		}
		return chosen
	}
	wanted.Users, wanted.Visitors = level("users"), level("visitors")
	if form.Has("only") {
		wanted.Users, wanted.Visitors, wanted.Only = rules.LevelNone, rules.LevelNone, true
	}
	wanted.Version = form.Get("version")
	for field := range form {
		if name, isLevel := strings.CutPrefix(field, levelField); isLevel {
			wanted.Parties = append(wanted.Parties, rules.Party{Name: name, Level: level(field)})
		}
	}
	for _, name := range added {
		wanted.Parties = append(wanted.Parties, rules.Party{Name: name, Level: level("level")})
	}
	return wanted, err
}

// hasUnsavedLevels reports whether a button other than Save would drop what was chosen.
func hasUnsavedLevels(form url.Values, present rules.Sharing) bool {
	return strings.TrimSpace(form.Get("external")) != "" || hasOtherLevels(form, present)
}

// hasOtherLevels reports whether a form changes the rule for people who have an account already, or for visitors.
func hasOtherLevels(form url.Values, present rules.Sharing) bool {
	differs := func(field string, level rules.Level) bool {
		return form.Has(field) && rules.Level(form.Get(field)) != level
	}
	if strings.TrimSpace(form.Get("add")) != "" || form.Has("only") {
		return true
	}
	if differs("users", present.Users) || differs("visitors", present.Visitors) {
		return true
	}
	return slices.ContainsFunc(present.Parties, func(p rules.Party) bool { return differs(levelField+p.Name, p.Level) })
}

// choice is a list from which a level is chosen.
type choice struct {
	Field     string
	Level     rules.Level
	IsPartial bool // the rule has more to say than a level can
	OnlyReads bool // the party cannot write, whatever the rule says
}

// choiceOf keeps what was chosen in a refused form, unless that was for an earlier rule.
func choiceOf(v view[sharing], field string, present rules.Level) choice {
	list := choice{Field: field, Level: present, IsPartial: present == rules.LevelPartial}
	if v.Problem != nil && v.Problem.Code != "changed" && v.Form.Has(field) {
		list.Level = rules.Level(v.Form.Get(field))
	}
	return list
}

// choiceFor is [choiceOf] for a user or a group.
func choiceFor(v view[sharing], party rules.Party) choice {
	list := choiceOf(v, levelField+party.Name, party.Level)
	list.OnlyReads = party.OnlyReads
	return list
}

// otherNotes returns the notes about the present state that the outcome of a form has not shown.
func otherNotes(v view[sharing]) []i18n.Message {
	shown := api.Map(v.Notes, i18n.Message.String)
	return slices.DeleteFunc(v.Data.Survey.Notes(), func(note i18n.Message) bool { return slices.Contains(shown, note.String()) })
}

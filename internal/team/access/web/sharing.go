package web

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access/rules"
)

// sharing is who may use a page or folder. It is a page, and with the parameter "bare" the content of a dialog.
type sharing struct {
	rules.Rights
	ReaderNames, WriterNames, Admins []api.User
	Levels                           *rules.Sharing // only for admins
}

// levelField begins the name of the field for a party's level.
const levelField = "level:"

func (h *Handler) sharingRoutes() []route.Route {
	rights := screen[sharing]{"rights", i18n.Mark("Who can see this page"), h.sharing, h.share}
	return rights.routes(h, "/-/access", route.Account, "Shows who may read and write a page.")
}

func (h *Handler) sharing(c route.Call) (shown sharing, err error) {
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
	describe := func(name string) api.User { return api.User{Name: name, DisplayName: byName[name].DisplayName} }
	shown.ReaderNames, shown.WriterNames = api.Map(shown.Readers, describe), api.Map(shown.Writers, describe)
	if !c.Principal().Can(route.Admin) {
		return shown, nil
	}
	rule, err := h.Rules.SharingOf(shown.Path)
	shown.Levels = &rule
	return shown, err
}

// share takes the form of an admin, unless somebody has changed the rule since it was shown.
func (h *Handler) share(c route.Call, form url.Values) (outcome, error) {
	if !c.Principal().Can(route.Admin) {
		return outcome{}, c.Principal().Deny("administer this wiki")
	}
	folder := strings.TrimPrefix(c.Query("page"), "-/files/")
	present, err := h.Rules.SharingOf(folder)
	if err != nil {
		return outcome{}, err
	}
	if form.Get("version") != present.Version {
		return outcome{}, route.Refuse(http.StatusConflict, "changed", "check it, and make your change again",
			"somebody has changed this rule meanwhile")
	}
	if form.Has("inherit") {
		return outcome{Done: i18n.Mark("The rule is removed.")}, h.Rules.RemoveRule(c.Context(), actor(c), folder)
	}
	added, err := h.partiesIn(form.Get("add"))
	if err != nil {
		return outcome{}, err
	}
	wanted, err := levelsOf(form, added)
	if err != nil {
		return outcome{}, err
	}
	request := wanted.Request(folder)
	request.Confirm = form.Has("confirm")
	rule, err := h.setRule(c, request)
	return outcome{Done: i18n.Mark("The rule for %s is set."), about: []any{rule.Folder}, Warnings: rule.Warnings}, err
}

// partiesIn reads a list of logins and groups. It also takes a group without its @, and a display name that only one
// user has.
func (h *Handler) partiesIn(text string) (parties []string, err error) {
	users, err := h.Accounts.Users()
	if err != nil {
		return nil, err
	}
	groups, err := h.Accounts.Groups()
	if err != nil {
		return nil, err
	}
	meant := map[string][]string{} // by what was typed, in lower case
	for _, u := range users {
		typed := strings.ToLower(u.DisplayName)
		meant[typed] = append(meant[typed], u.Name)
	}
	for _, g := range groups {
		typed := strings.ToLower(g.Name)
		meant[typed] = append(meant[typed], "@"+g.Name)
	}
	for _, u := range users {
		meant[strings.ToLower(u.Name)] = []string{u.Name}
	}
	for part := range strings.SplitSeq(text, ",") {
		typed := strings.ToLower(strings.TrimSpace(part))
		if typed != "" && len(meant[typed]) == 1 {
			part = meant[typed][0]
		}
		parties = append(parties, listOf(part)...)
	}
	return parties, nil
}

// levelsOf reads the levels of a form. That of a party who is added again replaces the listed one.
func levelsOf(form url.Values, added []string) (wanted rules.Sharing, err error) {
	level := func(field string) rules.Level {
		chosen := rules.Level(form.Get(field))
		if !slices.Contains([]rules.Level{rules.LevelNone, rules.LevelRead, rules.LevelWrite}, chosen) {
			err = cmp.Or(err, route.BadRequest(field, "%.40q is none of none, read, write", chosen))
		}
		return chosen
	}
	wanted.Users, wanted.Visitors = level("users"), level("visitors")
	for _, name := range added {
		wanted.Parties = append(wanted.Parties, rules.Party{Name: name, Level: level("level")})
	}
	for field := range form {
		name, isLevel := strings.CutPrefix(field, levelField)
		if isLevel && !slices.ContainsFunc(added, func(other string) bool { return strings.EqualFold(name, other) }) {
			wanted.Parties = append(wanted.Parties, rules.Party{Name: name, Level: level(field)})
		}
	}
	return wanted, err
}

// choice is a list from which a level is chosen.
type choice struct {
	Field string
	Level rules.Level
}

// choiceOf keeps what was chosen in a refused form, unless that was for an earlier rule.
func choiceOf(v view[sharing], field string, present rules.Level) choice {
	if v.Problem != nil && v.Problem.Code != "changed" && v.Form.Has(field) {
		return choice{field, rules.Level(v.Form.Get(field))}
	}
	return choice{field, present}
}

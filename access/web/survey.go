package web

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// maxNamed is how many files, names or people one sentence lists.
const maxNamed = 20

// survey is what the rule of a folder does not reach, as one caller may know it.
type survey struct {
	authz.Survey
	webhooks []authz.Webhook // that tell of the folder, if it is closed
	isAdmin  bool
}

// survey looks at a folder around a change of its rule.
func (h *Handler) survey(c route.Call, folder string, before, after authz.Rulebook) (s survey, err error) {
	s.isAdmin = c.Principal().Can(authz.Admin)
	s.Survey, err = h.Belongings(c.Principal()).Survey(c.Context(), folder, before, after)
	if err != nil || !authz.IsClosed(after, folder) {
		return s, err
	}
	hooks, err := h.Webhooks()
	for _, hook := range hooks {
		if authz.Contains(hook.Folder, folder) || authz.Contains(folder, hook.Folder) && c.Principal().CanRead(hook.Folder) {
			s.webhooks = append(s.webhooks, hook)
		}
	}
	return s, err
}

// presentSurvey looks at a folder as it is.
func (h *Handler) presentSurvey(c route.Call, folder string) (survey, error) {
	book, err := h.Rules.Rulebook(c.Principal())
	if err != nil {
		return survey{}, err
	}
	return h.survey(c, folder, book, book)
}

func (s survey) files() []authz.Belonging { return slices.Concat(s.OpenFiles, s.ClosedFiles) }

// hasNews reports whether the change may part a page from one of its belongings.
func (s survey) hasNews() bool {
	isNew := func(b authz.Belonging) bool { return b.IsNew }
	return s.Unexamined > 0 || slices.ContainsFunc(s.files(), isNew)
}

// Movable returns the files that can go below their pages, and get no new readers by that.
func (s survey) Movable() []string { return namesOf(s.chosenFiles(choices{moveFiles: true})) }

// Openable returns those that do get some. Any writer of a page can name any file, so that is a choice of its own.
func (s survey) Openable() []string { return namesOf(s.chosenFiles(choices{openFiles: true})) }

func (s survey) chosenFiles(chosen choices) (files []authz.Belonging) {
	for _, file := range fixable(s.files()) {
		if file.Opens && chosen.openFiles || !file.Opens && chosen.moveFiles {
			files = append(files, file)
		}
	}
	return files
}

func fixable(all []authz.Belonging) []authz.Belonging {
	return slices.DeleteFunc(slices.Clone(all), func(b authz.Belonging) bool { return !b.Fixable })
}

// Notes describes the whole survey.
func (s survey) Notes() []i18n.Message { return append(s.belongingNotes(), s.webhookNotes()...) }

func (s survey) webhookNotes() (notes []i18n.Message) {
	for _, hook := range s.webhooks {
		name := hook.ID
		if s.isAdmin {
			name += " (" + hook.Host + ")"
		}
		notes = append(notes, i18n.Format("the webhook %s obeys no rules, and gets these page names, summaries and comments", name))
	}
	return notes
}

func (s survey) belongingNotes() (notes []i18n.Message) {
	if found := s.OpenFiles; len(found) > 0 {
		notes = append(notes, i18n.Format("these files lie outside the rule of their page, and stay readable for %s: %s",
			peopleOf(found), nameList(namesOf(found))))
	}
	if found := s.ClosedFiles; len(found) > 0 {
		notes = append(notes, i18n.Format("these files lie outside the rule of their page, and are missing there for %s: %s",
			peopleOf(found), nameList(namesOf(found))))
	}
	inUse := slices.DeleteFunc(s.files(), func(b authz.Belonging) bool { return b.Fixable })
	if len(inUse) > 0 {
		notes = append(notes, i18n.Format("these cannot follow the rule, because other pages or rules concern them too: %s",
			nameList(namesOf(inUse))))
	}
	if s.Unexamined > 0 {
		notes = append(notes, i18n.Format("%d more pages and files were not examined; look at their folders one by one", s.Unexamined))
	}
	return notes
}

func namesOf(all []authz.Belonging) []string {
	names := api.Map(all, func(b authz.Belonging) string { return bareName(b.Name) })
	slices.Sort(names)
	return slices.Compact(names)
}

// bareName returns the name of a page or file as rules write it.
func bareName(name string) string { return strings.TrimPrefix(name, "-/files/") }

func peopleOf(all []authz.Belonging) i18n.List {
	var people []string
	seen := map[string]bool{}
	for _, b := range all {
		for _, who := range b.People {
			if !seen[who] {
				people = append(people, who)
			}
			seen[who] = true
		}
	}
	return peopleList(people)
}

// peopleList translates those of a [authz.ReaderChange] who have no name.
func peopleList(people []string) i18n.List {
	return shortList(people, func(who string) i18n.Message {
		if who == i18n.Mark("visitors") || who == i18n.Mark("new users") {
			return i18n.Phrase(who)
		}
		return verbatim(who)
	})
}

func nameList(names []string) i18n.List { return shortList(names, verbatim) }

func verbatim(text string) i18n.Message { return i18n.Format("%s", text) }

func shortList(items []string, describe func(string) i18n.Message) i18n.List {
	if more := len(items) - maxNamed; more > 0 {
		return append(api.Map(items[:maxNamed], describe), i18n.Format("and %d more", more))
	}
	return api.Map(items, describe)
}

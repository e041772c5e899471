package scoped

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// maxListed is how many people, files or pairs of folders a message names.
const maxListed = 20

// Who names the readers of a name, for a sentence.
func (p *Plan) Who(lang i18n.Language, name string) string {
	var names []string
	if p.book != nil {
		names = p.book.Readers(name)
	}
	if names == nil {
		return people(lang, []string{"everyone"})
	}
	names = append(names, "admins")
	if p.hasGuests(name) {
		names = append(names, lang.T("guests with a link"))
	}
	return people(lang, names)
}

func (e *ChangeError) Error() string { return e.In(i18n.English) }

// In returns the text of the error in a language.
func (e *ChangeError) In(lang i18n.Language) string {
	text := e.summary(lang)
	for _, sentence := range e.remains(lang) {
		text = lang.T("%s.", text) + " " + sentence
	}
	return text
}

// Warnings says what a rename that goes ahead leaves to others than its readers.
func (e *ChangeError) Warnings() []string {
	return append(e.remains(i18n.English), e.sideEffects(i18n.English)...)
}

// Summary names the folders and the people.
func (e *ChangeError) Summary() string { return e.summary(i18n.English) }

func (e *ChangeError) summary(lang i18n.Language) string {
	var parts []string
	for _, change := range e.Changes[:min(len(e.Changes), maxListed)] {
		gain, lose := people(lang, change.Gain), people(lang, change.Lose)
		who := lang.T("%s would gain, and %s would lose the right to read", gain, lose)
		if lose == "" {
			who = lang.T("%s would gain the right to read", gain)
		} else if gain == "" {
			who = lang.T("%s would lose the right to read", lose)
		}
		parts = append(parts, lang.T("under the rule for “%s” instead of “%s”, %s", change.To, change.From, who))
	}
	if more := len(e.Changes) - maxListed; more > 0 {
		parts = append(parts, lang.T("%d more folders change", more))
	}
	parts = append(parts, e.sideEffects(lang)...)
	if e.KeepsReaders() {
		return strings.Join(parts, "; ")
	}
	return lang.T("taking text from “%s” to “%s” changes who can read: %s", shown(e.From), shown(e.To), strings.Join(parts, "; "))
}

// sideEffects describes what the move does to writers, to those whom no rule names, and to other pages.
func (e *ChangeError) sideEffects(lang i18n.Language) []string {
	parts := api.Map(e.Webhooks, func(id string) string {
		return lang.T("the webhook %s obeys no rules, and gets the page names, summaries and comments of “%s”", id, e.To)
	})
	for _, name := range e.KeptOpen.Names[:min(len(e.KeptOpen.Names), maxListed)] {
		parts = append(parts, lang.T("its own rule keeps “%s” open to %s, who cannot read its new folder", name, people(lang, e.KeptOpen.People)))
	}
	if past := e.OpenedPast; len(past.Names) > 0 {
		parts = append(parts, lang.T("%s can then also read the revisions of what has stood at %s before", people(lang, past.People), list(lang, past.Names)))
	}
	if len(e.Opened) > 0 {
		parts = append(parts, lang.T("the new readers also get %s", list(lang, e.Opened)))
	}
	if len(e.GuestsLeave) > 0 {
		parts = append(parts, lang.T("guest links may stop working for %s", list(lang, e.GuestsLeave)))
	}
	if len(e.GuestsReturn) > 0 {
		parts = append(parts, lang.T("suspended guest links may work again for %s", list(lang, e.GuestsReturn)))
	}
	if len(e.Shared) > 0 {
		parts = append(parts, lang.T("some readers of other pages lose the files %s", list(lang, e.Shared)))
	}
	return append(parts, e.writerChanges(lang)...)
}

// writerChanges names who gains and loses the right to edit, and by which rules.
func (e *ChangeError) writerChanges(lang i18n.Language) (parts []string) {
	for _, change := range e.Writers[:min(len(e.Writers), maxListed)] {
		if len(change.Gain) > 0 {
			parts = append(parts, lang.T("the rule for “%s” instead of “%s” gives the right to edit to %s", change.To, change.From, people(lang, change.Gain)))
		}
		if len(change.Lose) > 0 {
			parts = append(parts, lang.T("the rule for “%s” instead of “%s” takes the right to edit from %s", change.To, change.From, people(lang, change.Lose)))
		}
	}
	if more := len(e.Writers) - maxListed; more > 0 {
		parts = append(parts, lang.T("%d more folders change", more))
	}
	return parts
}

// remains returns sentences about what keeps its readers.
func (e *ChangeError) remains(lang i18n.Language) (sentences []string) {
	if e.HasOpenSubpages {
		sentences = append(sentences, lang.T("The pages below it stay behind, and keep their readers; to take them along, move “%s”", e.From+"/"))
	}
	if len(e.Left) > 0 {
		sentences = append(sentences, lang.T("These files stay behind, and keep their readers: %s", list(lang, e.Left)))
	}
	return sentences
}

// Kept says why an edit has stayed under the name that its page had, and how to go on.
func (e *ChangeError) Kept() string { return e.KeptIn(i18n.English) }

// KeptIn is Kept in a language.
func (e *ChangeError) KeptIn(lang i18n.Language) string {
	return lang.T("the page is now “%s”, which %s can read too, so the edit stays at “%s”. "+
		"To publish it, copy it into that page; to keep it closed, resolve the conflict", e.To, people(lang, e.Changes[0].Gain), e.From)
}

// people is list for the parties of rules, of which some are words.
func people(lang i18n.Language, names []string) string {
	words := []string{i18n.Mark("everyone"), i18n.Mark("all users"), i18n.Mark("admins"), i18n.Mark("visitors"), i18n.Mark("other users")}
	return list(lang, api.Map(names, func(name string) string {
		if slices.Contains(words, name) {
			return lang.T(name)
		}
		return name
	}))
}

// list joins names as in a sentence.
func list(lang i18n.Language, names []string) string {
	if more := len(names) - maxListed; more > 0 {
		names = append(names[:maxListed:maxListed], lang.T("%d more", more))
	}
	return lang.List(names)
}

package web

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// Every change of a rule passes through this file, which compares the readers before and after it. A form asks
// first. The API has never asked, so it goes on, and warns.

// choices are what the maker of a change has asked for.
type choices struct {
	moveFiles bool
	openFiles bool
}

func choicesOf(form url.Values) choices {
	return choices{moveFiles: form.Has("attachments"), openFiles: form.Has("open_files")}
}

// setRule serves PUT access/rules.
func (h *Handler) setRule(c route.Call, request api.RuleRequest) (api.Rule, error) {
	change, err := h.Rules.PlanRule(c.Principal(), request)
	if err != nil {
		return api.Rule{}, err
	}
	if err := h.checkSpelling(c, change); err != nil {
		return api.Rule{}, err
	}
	gains, err := h.gainNotes(c, change)
	if err != nil {
		return api.Rule{}, err
	}
	rule, notes, err := h.apply(c, change, choices{moveFiles: !api.IsOff(request.Attachments), openFiles: request.OpenFiles})
	rule.Warnings = append(rule.Warnings, api.Map(slices.Concat(gains, h.lockOutNotes(change), notes), i18n.Message.String)...)
	return rule, err
}

// removeRule serves DELETE access/rules.
func (h *Handler) removeRule(c route.Call) error {
	change, err := h.Rules.PlanRemoval(c.Principal(), c.Query("folder"))
	if err != nil {
		return err
	}
	gains, err := h.gainNotes(c, change)
	if err != nil {
		return err
	}
	rule, notes, err := h.apply(c, change, choices{moveFiles: true})
	if err != nil {
		return err
	}
	c.Warn(api.Map(slices.Concat(removalNotes(change), gains, notes), i18n.Message.String)...)
	c.Warn(rule.Warnings...)
	return nil
}

// removalNotes names the people whom the removal of a rule concerns. A rule that is set names them itself.
func removalNotes(change *rules.Change) (notes []i18n.Message) {
	if !change.IsRemoval() {
		return nil
	}
	folder := directory.ShownFolder(change.Folder)
	if len(change.Gain) > 0 {
		notes = append(notes, i18n.Format("without its rule, “%s” is open to %s, with its history and comments", folder, peopleList(change.Gain)))
	}
	if len(change.Lose) > 0 {
		notes = append(notes, i18n.Format("without its rule, “%s” is closed to %s", folder, peopleList(change.Lose)))
	}
	return notes
}

// lockOutNotes names the programs that a change of the rule for "/" may lock out.
func (h *Handler) lockOutNotes(change *rules.Change) []i18n.Message {
	if !change.NeedsTokens {
		return nil
	}
	return h.programNotes()
}

// widerRuleNotes names the folders that a narrower rule does not close.
func widerRuleNotes(change *rules.Change) []i18n.Message {
	if len(change.StillOpen) == 0 {
		return nil
	}
	return []i18n.Message{i18n.Format("these have rules of their own, and stay open to %s: %s", peopleList(change.StillReading), nameList(change.StillOpen))}
}

// checkSpelling refuses a rule for a folder that exists only in other capitals, because it would protect nothing.
func (h *Handler) checkSpelling(c route.Call, change *rules.Change) error {
	if change.IsRemoval() {
		return nil
	}
	spelled, err := h.Belongings(c.Principal()).Spelling(c.Context(), change.Folder)
	if err != nil || spelled == change.Folder {
		return err
	}
	return api.Refuse(http.StatusConflict, "other_capitals", "use that spelling", "capitals count: nothing is called “%s”, but there is “%s”", change.Folder, spelled)
}

// takeChange saves what a form has planned, once its sender has seen all that the form itself does not show.
// guesses say how its words were understood.
func (h *Handler) takeChange(c route.Call, form url.Values, change *rules.Change, guesses []i18n.Message) (outcome, error) {
	q, err := h.questionAbout(c, form, change, guesses)
	if err != nil || q != nil {
		return outcome{Question: q}, err
	}
	return h.applyForm(c, form, change)
}

// questionAbout returns nil if a change has no surprises, or if the form agrees to them.
func (h *Handler) questionAbout(c route.Call, form url.Values, change *rules.Change, guesses []i18n.Message) (*question, error) {
	if err := h.checkSpelling(c, change); err != nil {
		return nil, err
	}
	found, err := h.survey(c, change.Folder, change.Before, change.After)
	if err != nil {
		return nil, err
	}
	revived, err := h.forGuests.revivalNotes(c, change)
	if err != nil {
		return nil, err
	}
	gains, err := h.gainNotes(c, change)
	if err != nil {
		return nil, err
	}
	notes := slices.Concat(guesses, removalNotes(change), gains, h.lockOutNotes(change), revived)
	if len(notes) > 0 || found.hasNews() || len(change.Lose) > 0 && len(found.webhooks) > 0 {
		return ask(form, notes, found), nil
	}
	return nil, nil
}

// applyForm saves a change with the choices of a form.
func (h *Handler) applyForm(c route.Call, form url.Values, change *rules.Change) (outcome, error) {
	rule, left, err := h.apply(c, change, choicesOf(form))
	if change.IsRemoval() {
		return outcome{Done: i18n.Mark("The rule is removed."), Notes: left, Warnings: rule.Warnings}, err
	}
	return outcome{Done: i18n.Mark("The rule for %s is set."), about: []any{rule.Folder}, Notes: left, Warnings: rule.Warnings}, err
}

// takeRemedy lets the belongings of a folder follow the rule that it has already.
func (h *Handler) takeRemedy(c route.Call, form url.Values, folder string) (outcome, error) {
	found, err := h.presentSurvey(c, folder)
	if err != nil {
		return outcome{}, err
	}
	if q := ask(form, nil, found); q != nil {
		return outcome{Question: q}, nil
	}
	book, err := h.Rules.Rulebook(c.Principal())
	if err != nil {
		return outcome{}, err
	}
	_, err = h.remedy(c, folder, book, choicesOf(form))
	return outcome{Done: i18n.Mark("Saved.")}, err
}

// question replaces a form until its sender agrees.
type question struct {
	Notes  []i18n.Message
	Survey survey
	Fields url.Values // of the form, with the agreement
}

// ask returns nil if the form is the answer to the same question. An agreement thus ends when the facts change.
func ask(form url.Values, notes []i18n.Message, found survey) *question {
	notes = append(notes, found.Notes()...)
	agreement := fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, notes, found.Movable(), found.Openable())))
	if form.Get("agreed") == agreement {
		return nil
	}
	fields := maps.Clone(form)
	fields.Set("agreed", agreement)
	fields.Del("attachments")
	fields.Del("open_files")
	return &question{Notes: notes, Survey: found, Fields: fields}
}

// apply saves a change, and returns notes about the belongings that it has not reached.
func (h *Handler) apply(c route.Call, change *rules.Change, chosen choices) (api.Rule, []i18n.Message, error) {
	if err := h.Guests.DropRemovedReaders(c.Context()); err != nil {
		return api.Rule{}, nil, err
	}
	rule, err := change.Save(c.Context())
	if err != nil {
		return rule, nil, err
	}
	done, err := h.remedy(c, change.Folder, change.Before, chosen)
	notes := append(widerRuleNotes(change), done.left.belongingNotes()...)
	if err != nil {
		notes = append(notes, i18n.Format("the rule is changed, but files may not follow it: %v", err))
	}
	rule.Moved, rule.Movable, rule.Openable = done.moved, done.left.Movable(), done.left.Openable()
	ofGuests, err := h.forGuests.stateNotes(c, change.Folder)
	notes = append(notes, ofGuests...)
	if err != nil || change.IsRemoval() && len(change.Lose) == 0 {
		return rule, notes, err
	}
	if c.Principal().Can(authz.Admin) { // they name hosts, and paths on other machines
		rule.Warnings = append(rule.Warnings, h.Warnings(c.Context(), change.Folder)...)
	} else {
		notes = append(notes, done.left.webhookNotes()...)
	}
	rights, err := h.Rules.Rights(c.Principal(), directory.ShownFolder(change.Folder), !h.EditToken)
	if slices.Contains(rights.Readers, rules.EditTokenHolders) {
		rule.Warnings = append(rule.Warnings, "whoever has this node's edit token counts as one of the users, and can read it")
	}
	return rule, notes, err
}

// remedied is what [Handler.remedy] has done, also if it has failed later.
type remedied struct {
	moved []string // the new names of files
	left  survey
}

// remedy moves files below their pages, as far as that was chosen. before are the rules without the change.
func (h *Handler) remedy(c route.Call, folder string, before authz.Rulebook, chosen choices) (done remedied, err error) {
	look := func() error {
		now, err := h.Rules.Rulebook(c.Principal())
		if err == nil {
			done.left, err = h.survey(c, folder, before, now)
		}
		return err
	}
	if err := look(); err != nil {
		return done, err
	}
	files := done.left.chosenFiles(chosen)
	if len(files) == 0 {
		return done, nil
	}
	moved, err := h.Belongings(c.Principal()).MoveFiles(c.Context(), actor(c).Actor(), files)
	if err != nil {
		return done, err
	}
	done.moved = api.Map(moved, bareName)
	err = look()
	return done, err
}

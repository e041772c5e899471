package web

import (
	"slices"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// gainNotes says what new readers get besides the present text of one page, which is all that people may have in mind.
func (h *Handler) gainNotes(c route.Call, change *rules.Change) ([]i18n.Message, error) {
	if len(change.Gain) == 0 {
		return nil, nil
	}
	found, err := h.Contents(c.Principal(), change.Folder, change.Opens, change.StaysClosed)
	parts := describeContents(found)
	if err != nil || len(parts) == 0 {
		return nil, err
	}
	notes := []i18n.Message{i18n.Format("with “%s”, %s can also read: %s", directory.ShownFolder(change.Folder), peopleList(change.Gain), parts)}
	if change.Folder != "" && !change.IsRemoval() {
		notes = append(notes, i18n.Phrase("to share only the present text of a page, duplicate it, and share the copy"))
	}
	return notes, nil
}

// changeMembers changes a group, and says which folders its new members gain.
func (h *Handler) changeMembers(c route.Call, group string, request api.GroupRequest) ([]i18n.Message, error) {
	before, beforeErr := h.Rules.Rulebook(c.Principal())
	if err := h.Accounts.ChangeGroup(c.Context(), actor(c), group, request); err != nil || len(request.Add) == 0 {
		return nil, err
	}
	after, afterErr := h.Rules.Rulebook(c.Principal())
	if beforeErr != nil || afterErr != nil { // the rules are not here yet, and the change is made
		return nil, nil
	}
	var gained []string
	for _, folder := range after.Folders() {
		readers := before.Readers(folder)
		if slices.ContainsFunc(after.Readers(folder), func(who string) bool { return !slices.Contains(readers, who) }) {
			gained = append(gained, directory.ShownFolder(folder))
		}
	}
	if len(gained) == 0 {
		return nil, nil
	}
	notes := []i18n.Message{i18n.Format("the new members can now read these, with their subpages, files, revisions and comments: %s", nameList(gained))}
	external := slices.DeleteFunc(slices.Clone(request.Add), func(login string) bool {
		user, err := h.Accounts.User(login)
		return err != nil || !user.IsExternal
	})
	if len(external) > 0 {
		notes = append(notes, i18n.Format("these are external users, and get all that anybody shares with the group: %s", nameList(external)))
	}
	return notes, nil
}

func describeContents(found authz.Contents) (parts i18n.List) {
	if count := len(found.Pages); count > 0 {
		parts = append(parts, i18n.Format("subpages (%d: %s)", count, nameList(found.Pages)))
	}
	if count := len(found.Files); count > 0 {
		parts = append(parts, i18n.Format("files (%d: %s)", count, nameList(found.Files)))
	}
	if count := len(found.Gone); count > 0 {
		parts = append(parts, i18n.Format("what was deleted or renamed (%d: %s)", count, nameList(found.Gone)))
	}
	if found.Revisions > 0 {
		parts = append(parts, i18n.Format("earlier revisions (%d)", found.Revisions))
	}
	if found.Comments > 0 {
		parts = append(parts, i18n.Format("comments (%d)", found.Comments))
	}
	if found.Partial {
		parts = append(parts, i18n.Phrase("and more, which was not counted"))
	}
	return parts
}

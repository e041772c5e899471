package web

import (
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access/directory"
	"github.com/erwik/erwik/internal/team/access/rules"
)

// gainNotes says what new readers get besides the present text of one page, which is all that people may have in mind.
func (h *Handler) gainNotes(c route.Call, change *rules.Change) ([]i18n.Message, error) {
	if len(change.Gain) == 0 {
		return nil, nil
	}
	found, err := h.Contents(change.Folder, func(name string) bool { return c.Principal().CanRead(name) && change.Opens(name) })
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

func describeContents(found route.Contents) (parts i18n.List) {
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

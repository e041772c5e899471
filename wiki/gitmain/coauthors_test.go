package gitmain

import (
	"testing"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
)

func TestMainNamesThoseWhoWroteTogether(t *testing.T) {
	var d storage.Draft
	coedit.Mark{CoAuthors: []coedit.Writer{{Name: "bob", User: "2"}, {Name: "Cy"}}}.Write(&d, "")
	edit := &storage.Commit{Kind: storage.KindPage, Path: "Notes.md", Author: storage.Ident{Name: "ann"}, Message: d.Message}
	const typed = "Notes: Co-authored-by: bob <2@users.erwik.invalid>"
	if _, message := describe([]storage.Revision{{Commit: edit}}); message != typed {
		t.Errorf("a typed summary gives %q", message)
	}
	edit.Committer.Email = d.CommitterEmail
	const marked = "Add Notes\n\nCo-authored-by: bob <2@users.erwik.invalid>\nCo-authored-by: Cy <>"
	if author, message := describe([]storage.Revision{{Commit: edit}}); author.Name != "ann" || message != marked {
		t.Errorf("a mark gives %q by %s", message, author.Name)
	}
}

package wiki_test

import (
	"strings"
	"testing"
)

const (
	feeOpen     = "| Ann | Monday | open |\n"
	feePaid     = "| Ann | Monday | paid |\n"
	feeWithBob  = "| Ann | Tuesday | open |\n| Bob | Friday | open |\n"
	feeMerged   = "| Ann | Tuesday | paid |\n| Bob | Friday | open |\n"
	feeReplaced = "| Bob | Monday | open |\n"
	mayBeOther  = "may have replaced it by another"

	pumpOpen     = "# Open\n- pump\n- gate\n# Approved\n- fence\n# Rejected\n- boat\n"
	pumpApproved = "# Open\n- gate\n# Approved\n- pump\n- fence\n# Rejected\n- boat\n"
	pumpRejected = "# Open\n- gate\n# Approved\n- fence\n# Rejected\n- boat\n- pump\n"
	movedTwice   = "move this to different places"
)

func (w *world) wantPageText(name, want string) {
	w.t.Helper()
	if got := w.get("/" + name + ".md").Body.String(); got != want {
		w.t.Errorf("%s has %q, want %q", name, got, want)
	}
}

func TestClashIsAConflictOrASecondHead(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("P", pumpOpen)
	w.put("P", pumpApproved, base)
	edit := fields{"text": pumpRejected, "base": []string{base}}
	refused := w.json("PUT", v1+"pages/P", edit)
	wantStatus(t, refused, 409)
	wantBody(t, refused, movedTwice)
	wantBody(t, w.form("/P", "text", pumpRejected, "base", base), movedTwice)
	if marked := decode(t, refused)["merged_with_markers"].(string); strings.Count(marked, "<<<<<<<") != 1 {
		t.Errorf("want one choice for both places:\n%s", marked)
	}
	edit["keep_both"] = true
	wantBody(t, w.json("PUT", v1+"pages/P", edit), movedTwice)
	wantBody(t, w.get("/-/conflicts"), "No page is in conflict.", movedTwice)
	if got := textarea(t, w.get("/P?edit")); !strings.Contains(got, "<<<<<<<") {
		t.Errorf("the editor offers %q", got)
	}
}

func TestImportThatClashesIsAMergeToCheck(t *testing.T) {
	w := newWorld(t, nil)
	request := func(text string) fields {
		return fields{"source": "notes", "items": []fields{{"path": "P", "text": text}}}
	}
	wantStatus(t, w.json("POST", v1+"import/items", request(pumpOpen)), 200)
	w.put("P", pumpApproved, "current")
	wantBody(t, w.json("POST", v1+"import/items", request(pumpRejected)), `"merged"`, movedTwice)
	wantBody(t, w.get(v1+"merges"), movedTwice)
}

// Both edits add nearly the same sentence, so that no node merges them by itself.
const (
	reminder     = "\n# Notes\n\nThe fee is due by the end of April.\n"
	likeReminder = "\n# Notes\n\nThe fee is due by the end of April too.\n"
)

func TestEditorOffersTheBetterMerge(t *testing.T) {
	w := newWorld(t, nil)
	w.fork("P", w.put("P", feeOpen), feePaid+reminder, feeWithBob+likeReminder)
	wantBody(t, w.get("/P"), "Please check the result", "Correct it")
	editor := w.get("/P?edit")
	if got := textarea(t, editor); !strings.HasPrefix(got, feeMerged) {
		t.Errorf("the editor offers %q, want it to begin with %q", got, feeMerged)
	}
	wantStatus(t, w.form("/P", "text", feeMerged+reminder, "base", field(t, editor, "base"), "action", "save"), 303)
	w.wantPageText("P", feeMerged+reminder)
}

func TestOlderEditHearsOfAMergeToCheck(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("P", feeOpen)
	w.fork("P", base, feePaid+reminder, feeWithBob+likeReminder)
	wantBody(t, w.json("PUT", v1+"pages/P", fields{"text": "# Fees\n\n" + feeOpen, "base": []string{base}}), "where the edits do not put it")
}

func TestUndoKeepsToItsRow(t *testing.T) {
	w := newWorld(t, nil)
	mistake := w.put("P", feeOpen, w.put("P", feePaid))
	w.put("P", feeWithBob, mistake)
	wantStatus(t, w.form("/P", "action", "undo", "rev", mistake), 303)
	w.wantPageText("P", feeMerged)
}

func TestUndoInDoubt(t *testing.T) {
	w := newWorld(t, nil)
	mistake := w.putBy("bot", "P", feeOpen, w.put("P", feePaid))
	w.put("P", feeReplaced, mistake)
	wantStatus(t, w.form("/P", "action", "undo", "rev", mistake), 409)
	w.wantPageText("P", feeReplaced)
	wantBody(t, w.json("POST", v1+"undo", fields{"by": "bot", "since": "2000-01-01T00:00:00Z"}), `"reverted"`, mayBeOther)
}

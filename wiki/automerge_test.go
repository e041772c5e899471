package wiki_test

import (
	"strings"
	"testing"
)

// The merge rules have a conflict for these edits, although they do not clash.
const (
	shiftsFree  = "| Thu |  |  |  |\n"
	shiftsEarly = "| Thu | Eli |  |  |\n"
	shiftsLate  = "| Thu |  | Fay |  |\n"
	shiftsTaken = "| Thu | Eli | Fay |  |\n"
)

func TestAutomaticMergeNamesTheWriters(t *testing.T) {
	w := newWorld(t, nil)
	ann, ben := w.forkBy("P", w.put("P", shiftsFree), shiftsEarly, shiftsLate)
	w.awaitBody("/P.md", shiftsTaken)
	wantBody(t, w.get("/P"), "Ann and Ben")
	wantBody(t, w.get("/P?blame"), "Ann and Ben")
	wantBody(t, w.get("/P?history"), "Merged automatically", ann+`">the version by Ann`, ben+`">the version by Ben`)
	wantBody(t, w.get(v1+"history/P"), `"automatic_merge":true`, `"author":"Ann, Ben"`)
	for _, list := range []string{"/-/recent", "/-/recent.atom"} {
		if body := w.get(list).Body.String(); strings.Contains(body, "automatically") || !strings.Contains(body, "Ben") {
			t.Errorf("%s should have the edits, and not their merge:\n%s", list, body)
		}
	}
	if told, _, err := w.handler.OwnActivity(0); err != nil || len(told) != 3 {
		t.Errorf("watchers hear of %+v, want the three edits: %v", told, err)
	}
}

func TestUndoByAuthorPassesOverAutomaticMerges(t *testing.T) {
	w := newWorld(t, nil)
	w.fork("P", w.put("P", shiftsFree), shiftsEarly, shiftsLate)
	w.awaitBody("/P.md", shiftsTaken)
	wantBody(t, w.json("POST", v1+"undo", fields{"by": "Bob", "since": "1970-01-01T00:00:01Z"}), `"reverted"`)
	w.wantPageText("P", shiftsFree)
}

func TestKeepBothKeepsVersionsApart(t *testing.T) {
	w := newWorld(t, nil)
	saveBeside := func(name, query, base, first, second string) {
		head := w.put(name, base)
		w.put(name, first, head)
		wantStatus(t, w.json("PUT", v1+"pages/"+name+query, fields{"text": second, "base": []string{head}, "keep_both": true}), 200)
	}
	saveBeside("Apart", "?verbatim=1", shiftsFree, shiftsEarly, shiftsLate)
	wantBody(t, w.get(v1+"pages/Apart"), `"conflict":true`)

	saveBeside("Offline", "?verbatim=1&merge=1", shiftsFree, shiftsEarly, shiftsLate)
	w.wantPageText("Offline", shiftsTaken)

	// The merge rules join these anyway, but wrongly.
	saveBeside("Joined", "?verbatim=1", feeOpen, feePaid, feeWithBob)
	w.wantPageText("Joined", feeMerged)
}

func TestEmbedTellsOfAConflict(t *testing.T) {
	const notice = "This embedded page has several versions."
	w := newWorld(t, nil)
	heads := w.fork("Duty", w.put("Duty", "Tonight: Ada\n"), "Tonight: Ben\n", "Tonight: Cleo\n")
	w.put("Front", "![[Duty]]\n")
	w.awaitBody("/Front", notice, "Tonight")
	w.resolve("Duty", "Tonight: Dev\n", heads)
	w.awaitBody("/Front", "Tonight: Dev")
	if body := w.get("/Front").Body.String(); strings.Contains(body, notice) {
		t.Error("the notice outlasts the conflict")
	}
}

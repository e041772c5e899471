package wiki_test

import (
	"regexp"
	"testing"
)

var bylineOfView = regexp.MustCompile(`<div class="meta"><span>(.*?), <time`)

func (w *world) wantByline(name, want string) {
	w.t.Helper()
	found := bylineOfView.FindStringSubmatch(w.get("/" + name).Body.String())
	if found == nil || !regexp.MustCompile(`(^|>)`+want+`($|<)`).MatchString(found[1]) {
		w.t.Errorf("the byline of %s is %q, want %s", name, found, want)
	}
}

func (w *world) moveBy(author, from, to string) {
	w.t.Helper()
	wantStatus(w.t, w.json("POST", v1+"move", fields{"from": from, "to": to, "author": author}), 201)
}

func TestBylineNamesWhoWroteTheWords(t *testing.T) {
	w := newWorld(t, nil)
	w.putBy("Ann", "Pension", "scheme\n", w.putBy("Mia", "Pension", "draft\n"))
	w.putBy("Cy", "Joining", "see [[Pension]]\n")
	w.moveBy("Bob", "Pension", "Benefits/Scheme")
	w.moveBy("Bob", "Benefits/Scheme", "Company/Plan")
	w.awaitBody("/Joining.md", "Plan")
	w.wantByline("Company/Plan", "Ann")
	w.wantByline("Joining", "Cy")
	wantBody(t, w.get(v1+"pages/Company/Plan"), `"author":"Bob"`)

	w.putBy("Bob", "Company/Plan", "a new scheme\n", "current")
	w.wantByline("Company/Plan", "Bob")
}

func TestBylineOfAMergeOutlastsAMove(t *testing.T) {
	w := newWorld(t, nil)
	w.forkBy("P", w.put("P", shiftsFree), shiftsEarly, shiftsLate)
	w.awaitBody("/P.md", shiftsTaken)
	w.moveBy("Mia", "P", "Q")
	w.wantByline("Q", "Ann and Ben")
}

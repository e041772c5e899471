//go:build browser

package browser

import (
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestBrowserDoneWhileNodeIsDown: once the node is back, the screen says only that the text is saved.
func TestBrowserDoneWhileNodeIsDown(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("Notes", "alpha\n")
		b.editAs("Ann", n.Address).click(shareButton)
		b.awaitText("You are writing together")
		n.Kill()
		b.typeAfter("alpha", " beta")
		b.typeSummary("one more letter")
		b.click("[data-cancel]")
		b.await(troubleBar + `.innerText.includes("Not saved yet") && ` + draftStatus + ` === ""`)
		n.Start().AwaitReady()
		b.awaitText("Your text is saved")
		if shown := evaluate[string](b, "document.body.innerText"); strings.Contains(shown, "Not saved") || strings.Contains(shown, "Cancel") {
			t.Errorf("beside the saved text, the screen has %q", shown)
		}
		b.inspectShown("session-ended-" + b.choice)
		b.click("[data-cancel]")
		b.await(`!location.search && document.readyState === "complete" && document.querySelector("article")?.innerText.includes("alpha beta")`)
		if shown := evaluate[string](b, "document.body.innerText"); strings.Contains(shown, "discarded") {
			t.Errorf("the page of the saved text has %q", shown)
		}
		wantSummary(n, "Notes", "one more letter")
	})
}

// TestBrowserTypesAfterDone: the keys that are typed while the answer to Done is on its way are saved too.
func TestBrowserTypesAfterDone(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("Notes", "alpha\n")
		b.editAs("Ann", n.Address).click(shareButton)
		b.awaitText("You are writing together")
		b.typeAfter("alpha", " beta")
		b.holdAnswers("/together/commands")
		b.click("[data-cancel]")
		b.typeBeforeAnswer(" gamma")
		b.typeBeforeAnswer("")
		b.await(`!location.search && document.querySelector("article")`)
		wantPageText(n, "Notes", "alpha beta gamma\n")
	})
}

// TestBrowserTypesAroundSharedWords: words that both had before the cut stand once in the proposal, though no save has them.
func TestBrowserTypesAroundSharedWords(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, bob *browser) {
		elm, oak := togetherMesh(t, "Todo:\n")
		ann := newBrowser(t).editAs("Ann", elm.Address)
		meet(ann, bob.editAs("Bob", oak.Address))
		ann.typeAfter("Todo:", " call the roofer")
		awaitSameText("Todo: call the roofer\n", ann, bob)
		elm.Kill()
		bob.typeAfter("Todo:", " Bob will")
		bob.typeAfter("roofer", " today")
		bob.click("[data-cancel]")
		bob.await(`!location.search && document.querySelector("article")`)
		oak.Kill()
		elm.Start().AwaitReady()
		ann.typeAfter("Todo:", " first")
		ann.typeAfter("roofer", " again")
		ann.await(troubleBar + `.hidden`)
		ann.click("[data-cancel]")
		ann.await(`!location.search && document.querySelector("article")`)
		oak.Start().AwaitReady()
		harness.AwaitEqual(t, elm, oak)
		bob.visit(oak, "/Notes", "What they share stands once")
		bob.click("button[value=accept]")
		bob.await(pageSaved)
		const want = `^Todo: +(Bob will +first|first +Bob will) +call the roofer +(today +again|again +today)\n$`
		if got := oak.RawText("Notes"); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("got %q, want %s", got, want)
		}
	})
}

//go:build browser

package browser

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestBrowserAsksAboutReaders(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("HR/Cases", "Next: [[Warning]]\n")
		n.MustPut("HR/Plan", "First\n\nSecond\n")
		n.MustPut("HR/Draft", "First\n\nSecond\n")
		n.MustPut("Notes", "Open\n")
		b.signUp(n, "hana")
		n.Restrict("HR", "hana", "hana")
		token := n.Administer("user", "token", "hana")
		publish := func(from, to string) {
			t.Helper()
			move := exec.Command(harness.Binary(), "page", "mv", from, to, "--yes", "--node", "http://"+n.Address)
			move.Env = append(os.Environ(), "ERWIK_EDIT_TOKEN="+token)
			if out, err := move.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
		}

		b.visit(n, "/HR/Cases", "Closed")
		b.script(`document.querySelector("article a.missing").click()`)
		b.awaitText("New page: HR/Warning")
		b.awaitText("Who can read this page: hana and admins")
		b.visit(n, "/hr/Review?edit", "the closed name is “HR/Review”")

		b.visit(n, "/Notes?move", "Parent")
		b.submit("Not renamed yet", "parent", "HR")
		b.script(`document.querySelector("[name=confirm]").click()`)
		b.submit("This page was moved from Notes")

		b.editor(n, "HR/Plan")
		b.write("Second", "Bob leaves")
		publish("HR/Plan", "Plan")
		const save = `document.querySelector("header button.go").click()`
		b.script(save)
		b.awaitText("visitors and new users would gain the right to read")
		if text := n.RawText("Plan"); strings.Contains(text, "Bob") {
			t.Fatalf("published without a confirmation: %q", text)
		}
		b.script(`document.querySelector("[name=confirm]").click(); ` + save)
		n.AwaitBody("/Plan.md", "Bob leaves")
		b.await(`location.pathname === "/Plan"`)

		b.visit(n, "/HR/Draft", "Second")
		b.script(`askWorker("mark", { folder: "HR", on: true })`)
		b.awaitWorker(`state.folders.length && state.shellParts.length && state.pages.some((p) => p.name === "HR/Draft")`)
		b.keepEditor()
		publish("HR/Draft", "Published")
		n.Kill()
		b.editOffline(n, "HR/Draft", "Second", "Carl is ill")
		n.Start()
		b.awaitText("so the edit stays at “HR/Draft”")
		if text := n.RawText("Published"); strings.Contains(text, "Carl") {
			t.Fatalf("an offline edit was published: %q", text)
		}
	})
}

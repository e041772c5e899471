//go:build browser

package browser

import "testing"

// TestBrowserTypesBeforeEditorScript: on a slow line, the text is whole seconds before the editor's script arrives. Keys
// in that time reach the text, and become a draft.
func TestBrowserTypesBeforeEditorScript(t *testing.T) {
	t.Parallel()
	for _, editor := range []string{"markdown", "visual"} {
		t.Run(editor, func(t *testing.T) {
			t.Parallel()
			v := newSlowVisit(t, editor)
			release := v.line.hold("editor.js")
			v.openStalled("?edit")
			v.awaitHalf()
			v.endStall(sendsRest)
			v.await(`document.activeElement === ` + halfField)
			v.keys("Q")
			want := evaluate[string](v.browser, halfField+`.value`)
			if len(want) != len("Q"+bothHalves) {
				t.Fatalf("the field has %q, want a Q and both halves", want)
			}
			release()
			v.awaitEditor()
			v.open("?edit")
			v.awaitText("Your unsaved draft")
			v.awaitEditor()
			v.awaitWritten(want)
		})
	}
}

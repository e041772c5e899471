package node

import (
	"archive/zip"
	"errors"
	"io"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// packedDocument returns a Word file that shows one text, and has another as a tracked deletion. Its bytes have neither.
func packedDocument(t *testing.T, shown, deleted string) string {
	var out strings.Builder
	archive := zip.NewWriter(&out)
	for name, content := range map[string]string{
		"_rels/.rels": `<Relationships><Relationship Id="a" Target="word/document.xml" ` +
			`Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument"/></Relationships>`,
		"word/document.xml": `<w:document xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"><w:body><w:p>` +
			`<w:r><w:t>` + shown + `</w:t></w:r><w:del><w:r><w:delText>` + deleted + `</w:delText></w:r></w:del></w:p></w:body></w:document>`,
	} {
		entry, err := archive.Create(name)
		if err == nil {
			_, err = io.WriteString(entry, content)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// awaitDocuments waits until the node has read all that c may open.
func (c caller) awaitDocuments() {
	c.t.Helper()
	c.await("search?only=files", `"unread":0`)
}

func TestSearchInsideDocuments(t *testing.T) {
	t.Parallel()
	operator := startPublic(t, Config{SearchDocuments: true})
	ann, bob := operator.addUser("ann", api.RoleEditor), operator.addUser("bob", api.RoleEditor)
	operator.restrict("Closed", "ann", "ann")
	bob.create("Office", "Ask the caretaker. [[Office/Lease.docx]]")
	for _, name := range []string{"Office/Lease.docx", "Closed/Copy.docx"} {
		ann.want(201, "PUT", "/-/files/"+name, packedDocument(t, "The caretaker clears snowdrifts.", ""))
	}
	ann.want(201, "PUT", "/-/files/Broken.docx", "no archive")
	ann.awaitDocuments()
	bob.await("search?q=caretaker", `"path":"Office"`)

	ann.want(200, "GET", "search?q=snowdrifts", "", `"total":0`, `"total":2`, `"page":"Office"`, "Copy.docx")
	for _, outsider := range []caller{bob, {t: t, node: operator.node}} {
		outsider.want(200, "GET", "search?q=snowdrifts", "", `"total":1`)
		outsider.lacks("/-/search?q=snowdrifts", "Copy")
	}
	bob.lacks("search?q=caretaker&only=pages", `"files"`)
	bob.want(200, "GET", "/-/files/Broken.docx?history", "", "it is damaged")
	for filters, want := range map[string][2]bool{
		"": {true, true}, "only=pages": {true, false}, "only=files": {false, true},
		"by=bob": {true, false}, "by=ann": {false, true}, "in=Office/": {true, true}, "in=Closed": {false, false},
	} {
		body := bob.want(200, "GET", "/-/search?q=caretaker&"+filters, "")
		got := [2]bool{strings.Contains(body, "Ask the <mark>"), strings.Contains(body, "</mark> clears")}
		if got != want {
			t.Errorf("%s: got %v for the page and the file, want %v", filters, got, want)
		}
	}

	operator.want(201, "POST", "move", `{"from": "Office", "to": "Closed/Office", "confirm": true, "with_files": true}`)
	bob.lacks("search?q=snowdrifts", "Lease")
	ann.await("search?q=snowdrifts", `"path":"Closed/Office/Lease.docx"`)

	operator.stop()
	off := startAsOperator(t, Config{Data: operator.node.cfg.Data})
	off.lacks("search?q=snowdrifts", `"files"`)
	if _, err := os.Stat(off.node.documentsDir()); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v for the folder of a search that is off, want none", err)
	}
}

func TestResultsSayWhatTheSearchDid(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{SearchDocuments: true})
	operator.create("Desk", "Report each incident at this location.")
	operator.want(201, "PUT", "/-/files/plan.txt", "The incident commander leads. "+manyNumbers())
	operator.awaitDocuments()
	operator.await("search?q=incident", `"path":"Desk"`)
	for query, inOrder := range map[string][]string{
		"incident&only=pages":             {`class="refine" open>`, "/Desk#"},
		"incident":                        {"1 page for “incident”", `class="refine">`, `href="/Desk#:~:text=each-,incident,-at&amp;text=incident"`, "plan.txt", "only in part: 1"},
		"vacation":                        {"Only guesses for", "guesses: 1. In place of “vacation”, search took “location”.", "/Desk#", "A guess, without “vacation”"},
		"incident+commander":              {"Only files for", "plan.txt", "<h2>Guesses", "Search also tried without “commander”.", "/Desk#"},
		"incident+commander+%3Cb%3Ezebra": {"Only guesses for", "/Desk#", "Documents that lack a word", "plan.txt", "A guess, without “&lt;b&gt;zebra”"},
	} {
		body := operator.want(200, "GET", "/-/search?q="+query, "")
		_, rest, _ := strings.Cut(body, "<h1>")
		for _, want := range inOrder {
			var isThere bool
			if _, rest, isThere = strings.Cut(rest, want); !isThere {
				t.Errorf("%s: got %s, want %q in this order", query, body, inOrder)
				break
			}
		}
	}
}

func TestErasureOfTextInDocuments(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{SearchDocuments: true})
	operator.create("Servers", leaked)
	operator.putRevisions("shown.docx", packedDocument(t, strings.ToUpper(leaked), ""))
	operator.putRevisions("hidden.docx", packedDocument(t, "snowdrifts", leaked))
	operator.putRevisions("deleted.docx", packedDocument(t, "once "+leaked, ""))
	operator.putRevisions("replaced.docx", packedDocument(t, leaked, ""), packedDocument(t, "rain", ""))
	operator.putRevisions("Servers/photos.docx", packedDocument(t, "captions", ""))
	operator.putRevisions("broken.docx", "no archive")
	operator.putRevisions("plain.csv", leaked)
	operator.awaitDocuments()
	operator.deleteFiles("deleted.docx")
	operator.lacks("search?q="+leaked, "hidden.docx")

	plan := operator.preview(api.EraseRequest{Kind: api.EraseText, Text: leaked},
		`as files: -/files/hidden.docx, -/files/shown.docx"`, `or not indexed: 3"`, `look into them: -/files/Servers/photos.docx"`)
	if plan.Revisions != 2 {
		t.Errorf("got %+v, want only the page and the plain file", plan.Items)
	}
	operator.eraseText(leaked)
	operator.await("search?q="+leaked, "shown.docx")
	operator.erase(api.EraseRequest{Kind: api.EraseFile, Paths: []string{"shown.docx", "hidden.docx"}})
	operator.lacks("search?q="+leaked, ".docx", ".csv")
	awaitErased(leaked, operator)
	operator.await("search?q=rain", "replaced.docx")
}

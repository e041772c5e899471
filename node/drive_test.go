package node

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/erwik/erwik/internal/api"
)

func TestDriveAdmitsOnlyTokens(t *testing.T) {
	t.Parallel()
	operator := startPublic(t, Config{EditToken: "shared token"})
	ann := operator.addUser("ann", api.RoleEditor)
	ann.mount().put("Page.html", "<script>alert(1)</script>")
	browser := operator.inBrowser("ann")
	browser.want(200, "GET", "/-/profile", "", "/-/profile/drive")
	for who, c := range map[string]caller{
		"a visitor": {t, operator.node, nil}, "a browser": browser, "the edit token": operator.node.bearer(t, "shared token").mount().caller,
		"the operator": operator, "a wrong token": operator.node.bearer(t, "erwu_wrong").mount().caller,
	} {
		for _, method := range []string{"GET", "PROPFIND", "PUT", "DELETE", "LOCK"} {
			w := c.send(method, onDrive("Page.html"), "")
			if challenge := w.Header().Get("WWW-Authenticate"); w.Code != 401 || !strings.HasPrefix(challenge, "Basic ") {
				t.Errorf("%s of %s: got %d and %q, want 401 and Basic", method, who, w.Code, challenge)
			}
		}
	}
	header := ann.mount().must(200, "GET", "Page.html", "").Header()
	if got := fmt.Sprint(header["Content-Type"], header["Content-Disposition"], header["Content-Security-Policy"]); got != "[application/octet-stream] [attachment] [default-src 'none'; sandbox]" {
		t.Errorf("got the headers %s, want those of a download", got)
	}
	reader := operator.node.bearer(t, decoded[api.Token](t, operator.want(200, "POST", "users/ann/tokens", `{"scope": "read"}`)).Secret).mount()
	reader.wantTree("Page.html")
	for _, method := range []string{"PUT", "DELETE", "MKCOL", "MOVE", "COPY", "PROPPATCH", "LOCK"} {
		reader.must(403, method, "Page.html", "")
	}
	ann.mount().must(403, "PUT", "Other.txt", "x", "Sec-Fetch-Site", "cross-site")
}

func TestConnectDriveMakesATokenThatDoesNotAdminister(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{URLs: []string{"https://wiki.example"}})
	root := operator.addUser("root", api.RoleAdmin)
	root.want(403, "POST", "/-/profile/drive", "label=laptop")
	browser := operator.inBrowser("root")
	browser.want(200, "GET", "/-/profile/drive", "", "https://wiki.example/-/dav/", "davs://wiki.example/-/dav/", "webdavs://")
	if w := browser.send("POST", "/-/profile/drive", "label=laptop&old=wrong"); w.Code < 400 {
		t.Fatalf("got %d for a wrong password, want a refusal", w.Code)
	}
	shown := browser.want(200, "POST", "/-/profile/drive", "label=laptop&ttl=720h&old=gull+tar+rope+oar")
	laptop := operator.node.bearer(t, regexp.MustCompile(`erwu_\w+`).FindString(shown))
	laptop.mount().put("Notes.md", "text")
	laptop.want(403, "GET", "users", "")
}

func TestDriveKeepsBytes(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	files := map[string]string{
		"Windows.md": "a\r\nb\r\n", "Marked.md": "\ufeffa\n", "Wide.md": "\xff\xfea\x00\r\x00\n\x00", "Empty.md": "",
		"计划 & <b>%41?.txt": "a\r\nb\n", "Other.markdown": "a\r\n", "_top.bin": "\x00\x01", ".obsidian/app.json": "{}", "Empty.bin": "",
	}
	for path, content := range files {
		d.ann.put(path, content)
	}
	d.annsToken.wantSource("Windows", "a\nb\n")
	d.ann.transfer(201, "MOVE", "Windows.md", "Renamed.md")
	files["Renamed.md"] = files["Windows.md"]
	delete(files, "Windows.md")
	d = d.restart()
	for path, content := range files {
		d.bob.wantFile(path, content)
		if got := d.bob.describe(path)[0].Size; got != len(content) {
			t.Errorf("%s is listed with %d bytes, want %d", path, got, len(content))
		}
	}
	d.bob.wantTree(".obsidian/", ".obsidian/app.json", "Empty.bin", "Empty.md", "Marked.md", "Other.markdown", "Renamed.md", "Wide.md", "_top.bin", "计划 & <b>%41?.txt")
	if got := d.bob.must(206, "GET", "Other.markdown", "", "Range", "bytes=1-1").Body.String(); got != "\r" {
		t.Errorf("got the range %q, want CR", got)
	}
	d.ann.put("Mixed.md", "a\r\nb\nc\r\n")
	d.ann.wantFile("Mixed.md", "a\r\nb\nc\r\n")
	d.ann.must(415, "PUT", "Latin.md", "caf\xe9")
}

func TestBrokenPutChangesNothing(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	for _, path := range []string{"Budget.xlsx", "Notes.md", "Budget.tmp"} {
		d.ann.put(path, "whole")
		r := httptest.NewRequestWithContext(t.Context(), "PUT", "http://localhost"+onDrive(path), io.MultiReader(bytes.NewBufferString("par"), iotest.ErrReader(errors.New("cut"))))
		maps.Copy(r.Header, d.ann.header)
		w := httptest.NewRecorder()
		if d.ann.node.wiki.ServeHTTP(w, r); w.Code != http.StatusBadRequest {
			t.Errorf("%s: got %d for a cut body, want 400", path, w.Code)
		}
		d.ann.must(400, "PUT", path, "par", "X-Expected-Entity-Length", "5")
		d.ann.must(400, "PUT", path, "par", "Content-Range", "bytes 0-2/5")
		d.ann.wantFile(path, "whole")
	}
	d.wantAuthors("Budget.xlsx", "ann")
}

func TestDriveConditions(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	for _, path := range []string{"Budget.xlsx", "Notes.md"} {
		d.ann.must(412, "PUT", path, "zero", "If-Match", "*")
		first := d.ann.must(201, "PUT", path, "one", "If-None-Match", "*").Header().Get("Etag")
		d.ann.must(304, "GET", path, "", "If-None-Match", first)
		d.bob.must(412, "PUT", path, "two", "If-None-Match", "*")
		second := d.bob.must(204, "PUT", path, "two", "If-Match", first).Header().Get("Etag")
		d.ann.must(412, "PUT", path, "three", "If-Match", first)
		d.ann.must(412, "PUT", path, "three", "If", "(["+first+"])")
		d.ann.must(412, "DELETE", path, "", "If-Match", first)
		d.ann.must(412, "PUT", path, "three", "If-Unmodified-Since", "Mon, 02 Jan 2017 00:00:00 GMT")
		d.ann.must(400, "PUT", path, "three", "If", "(")
		d.ann.must(204, "PUT", path, "three", "If", "<"+onDrive(path)+"> (["+second+"])") // so her older base does not count
		d.bob.wantFile(path, "three")
	}
	d.bob.wantTree("Budget.xlsx", "Notes.md")
	d.operator.want(200, "GET", "conflicts", "", `"items":[]`)
}

func TestOutdatedSaveKeepsBothVersions(t *testing.T) {
	t.Parallel()
	const conflicted = "Budget (conflicted copy, e1).xlsx"
	for name, c := range map[string]struct {
		decide func(ann mount)
		want   string
	}{
		"the copy is deleted":        {func(ann mount) { ann.must(204, "DELETE", conflicted, "") }, "ann's, longer"},
		"the copy replaces the file": {func(ann mount) { ann.transfer(204, "MOVE", conflicted, "Budget.xlsx") }, "bob's"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := newDriveTeam(t, Config{})
			d.bob.put("Budget.xlsx", "first")
			d.ann.wantFile("Budget.xlsx", "first")
			d.bob.put("Budget.xlsx", "bob's")
			d.ann.must(206, "GET", "Budget.xlsx", "", "Range", "bytes=0-0") // as a file manager does, for the type
			d = d.restart()
			d.ann.put("Budget.xlsx", "ann's")
			d.ann.put("Budget.xlsx", "ann's, longer")
			d.ann.wantTree(conflicted, "Budget.xlsx")
			d.ann.wantFile("Budget.xlsx", "ann's, longer")
			d.ann.wantFile(conflicted, "bob's")
			d.bob.wantFile("Budget.xlsx", "bob's")
			d.ann.must(403, "PUT", conflicted, "more")
			c.decide(d.ann)
			d.bob.wantTree("Budget.xlsx")
			d.bob.wantFile("Budget.xlsx", c.want)
		})
	}
}

func TestOutdatedPageIsMerged(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	d.ann.put("Notes.md", "one\n\ntwo\n\nthree\n")
	d.bobsToken.overwrite("Notes", "one\n\ntwo\n\nthree by bob\n")
	for _, text := range []string{"one by ann\n\ntwo\n\nthree\n", "one by ann, again\n\ntwo\n\nthree\n"} {
		d.ann.put("Notes.md", text)
		if got := d.ann.describe("Notes.md")[0].Size; got != len(text) {
			t.Errorf("its sender is told of %d bytes, want the %d that were sent", got, len(text))
		}
	}
	d.bob.wantFile("Notes.md", "one by ann, again\n\ntwo\n\nthree by bob\n")
}

func TestSaveAfterARename(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	const text = "one\n\ntwo\n\nthree\n"
	for _, path := range []string{"Scan.pdf", "Open.odt", "Hidden.odt", "Locked.odt"} {
		d.bob.put(path, "first")
	}
	d.bob.put("Notes.md", text)
	d.bob.wantFile("Notes.md", text)
	d.bob.wantFile("Hidden.odt", "first")
	open, locked := d.bob.lock("Open.odt"), d.bob.lock("Locked.odt")
	for from, to := range map[string]string{"Scan.pdf": "Invoice.pdf", "Open.odt": "Offer.odt", "Hidden.odt": "HR/Hidden.odt", "Locked.odt": "HR/Locked.odt"} {
		d.annsToken.move("-/files/"+from, to)
	}
	d.annsToken.move("Notes", "Minutes")

	d.bob.put("Scan.pdf", "another document")
	d.bob.put("Open.odt", "second", open...)
	d.bob.put("Open.odt", "third", open...)
	d.bob.put("Notes.md", text+"\nfour\n")
	d.bob.must(409, "PUT", "Hidden.odt", "second")
	d.bob.must(404, "GET", "Locked.odt", "")
	d.bob.must(409, "PUT", "Locked.odt", "second", locked...)
	d.ann.wantTree("HR/", "HR/Hidden.odt", "HR/Locked.odt", "Invoice.pdf", "Minutes.md", "Offer.odt", "Scan.pdf")
	d.ann.wantFile("Invoice.pdf", "first")
	d.ann.wantFile("Offer.odt", "third")
	d.ann.wantFile("Minutes.md", text+"\nfour\n")
}

func TestSaveAfterTheRenameOfItsFolder(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	d.bob.put("Acme/Offer.odt", "first")
	d.bob.put("Acme/Notes.md", "one\n")
	d.bob.wantFile("Acme/Notes.md", "one\n")
	lock := d.bob.lock("Acme/Offer.odt")
	d.annsToken.move("Acme/", "Apex")
	d.bob.wantFile("Acme/Offer.odt", "first") // only for the program that has it open
	d.bob.must(204, "PUT", "Acme/Offer.odt", "second", lock...)
	d.bob.must(201, "PUT", "Acme/Notes.md", "one\n\ntwo\n")
	d.ann.wantTree("Apex/", "Apex/Notes.md", "Apex/Offer.odt")
	d.ann.wantFile("Apex/Offer.odt", "second")
	d.ann.wantFile("Apex/Notes.md", "one\n\ntwo\n")
	d.bob.must(201, "MKCOL", "Acme", "")
}

func TestMovesOnTheDriveAddNoReader(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	for _, path := range []string{"HR/Pay.md", "HR/Pay.xlsx", "HR/2027/List.csv", "HR/ABCD1234.tmp", "Open.md", "Open.txt", "Team/Plan.md"} {
		d.ann.put(path, "content of "+path)
	}
	d.ann.must(201, "MKCOL", "HR/Layoffs", "")
	for _, method := range []string{"MOVE", "COPY"} {
		for from, to := range map[string]string{
			"HR/Pay.md": "Pay.md", "HR/Pay.xlsx": "Open.txt", "HR/2027": "2027", "HR/ABCD1234.tmp": "Open.txt", "HR/Layoffs": "Layoffs", "HR/2027/List.csv": "List.tmp",
		} {
			d.ann.transfer(403, method, from, to)
		}
		d.ann.transfer(403, method, "HR/Pay.md", "Pay.txt")
		d.ann.transfer(403, method, "HR/2027", "Team")
	}
	d.ann.must(403, "MKCOL", ".Trash-1000", "")
	d.bob.wantTree("Open.md", "Open.txt", "Team/", "Team/Plan.md")

	d.ann.transfer(201, "MOVE", "Team", "HR/Team")
	d.ann.transfer(201, "COPY", "Open.md", "HR/Open.md")
	d.ann.transfer(201, "MOVE", "HR", "People") // its rule follows
	d.bob.wantTree("Open.md", "Open.txt")
	d.ann.wantFile("People/Team/Plan.md", "content of Team/Plan.md")
	d.ann.wantFile("People/ABCD1234.tmp", "content of HR/ABCD1234.tmp")
}

func TestMoveOntoAFileContinuesIt(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	d.bob.put("Budget.xlsx", "old")
	d.ann.put("Draft", "new")
	d.ann.transfer(412, "MOVE", "Draft", "Budget.xlsx", "Overwrite", "F")
	d.ann.transfer(204, "MOVE", "Draft", "Budget.xlsx")
	d.wantAuthors("Budget.xlsx", "bob", "ann")
	d.ann.put("New Text Document.txt", "# Notes\r\n")
	d.ann.transfer(201, "MOVE", "New Text Document.txt", "Notes.md")
	d.annsToken.wantSource("Notes", "# Notes\n")
	d.bob.wantTree("Budget.xlsx", "Notes.md")
}

func TestDriveIsBounded(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	d.ann.put("Budget.xlsx", "x")
	d.ann.must(403, "PROPFIND", "", "", "Depth", "infinity")
	d.ann.must(403, "PROPFIND", "", "")
	for _, method := range []string{"PROPFIND", "PROPPATCH", "LOCK"} {
		d.ann.must(413, method, "Budget.xlsx", strings.Repeat("<a>", 10_000), "Depth", "0")
	}
	d.ann.must(507, "LOCK", "Budget.xlsx", strings.Replace(lockBody, "a program", strings.Repeat("x", 2000), 1))
	for _, path := range []string{"Large.bin", "Large.tmp"} {
		d.ann.must(413, "PUT", path, "x", "X-Expected-Entity-Length", "100000000000")
	}
	d.ann.must(413, "PUT", "Long.md", strings.Repeat("x", 2<<20))
	d.ann.must(409, "PUT", "Missing/File.txt", "x")
	d.ann.must(400, "PUT", "a/../File.txt", "x")
	d.ann.must(502, "MOVE", "Budget.xlsx", "", "Destination", "http://elsewhere.example/-/dav/Budget.xlsx")
	if body := d.ann.must(200, "LOCK", "Budget.xlsx", lockBody, "Timeout", "Infinite").Body.String(); !strings.Contains(body, "Second-3600") {
		t.Errorf("got the lock %s, want one for an hour", body)
	}
}

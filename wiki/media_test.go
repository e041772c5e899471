package wiki_test

import (
	"image"
	"image/jpeg"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/erwik/erwik/wiki/server"
)

// heavyPhoto returns a JPEG that is padded, so that it gets copies.
func heavyPhoto(width, height int) string {
	var file strings.Builder
	_ = jpeg.Encode(&file, image.NewGray(image.Rect(0, 0, width, height)), nil) // a builder takes everything
	return file.String() + strings.Repeat("\x00", 200<<10)
}

func TestPageFollowsItsFiles(t *testing.T) {
	w := newWorld(t, nil)
	w.putFile("Trip/a.jpg", heavyPhoto(900, 60), http.StatusCreated, "")
	w.putFile("Trip/Claim.txt", "form", http.StatusCreated, "")
	w.put("Trip", "![[Trip/a.jpg]] and ![[Trip/Claim.txt]]\n")
	w.put("All", "![[Trip]]\n")
	w.settle()
	want := func(texts ...string) {
		t.Helper()
		wantBody(t, w.get("/Trip"), texts...)
		wantBody(t, w.get("/All"), texts...)
	}
	want(`width="900" height="60"`, ">Claim.txt</a> <small>TXT file · 4 bytes <")
	w.putFile("Trip/a.jpg", heavyPhoto(900, 70), http.StatusOK, "?base=current")
	want(`width="900" height="70"`)
	w.putFile("Trip/Claim.txt", "a form", http.StatusOK, "?base=current")
	want("6 bytes")
}

func TestAuthorsWriteNoPlayersOrCopies(t *testing.T) {
	w := newWorld(t, nil)
	w.putFile("a.jpg", heavyPhoto(900, 60), http.StatusCreated, "")
	w.put("Page", `<img src="a.jpg" srcset="/elsewhere 1x"> <video src="/-/files/a.jpg"></video> <span data-file="pdf"><a href="/Page">a</a></span>`)
	if got := regexp.MustCompile(`/elsewhere|<video|data-file="`).FindString(w.get("/Page").Body.String()); got != "" {
		t.Errorf("the page has the author's %s", got)
	}
}

func TestCopiedFilesArePastedAsTheyWereWritten(t *testing.T) {
	w := newWorld(t, nil)
	for _, name := range []string{"a.jpg", "b.mp4", "c.pdf"} {
		w.putFile("Trip/"+name, heavyPhoto(900, 60), http.StatusCreated, "")
	}
	const text = "![[Trip/a.jpg]] ![[Trip/a.jpg|90]] and ![[Trip/b.mp4]] or ![the plan](/Trip/c.pdf)\n"
	shown := decode(t, w.json("POST", v1+"preview", fields{"path": "Trip", "text": text}))["html"].(string)
	copied := strings.ReplaceAll(shown, `="/-/`, `="http://example.com/-/`)
	if got := decode(t, w.json("POST", v1+"convert", fields{"html": copied}))["text"]; got != text {
		t.Errorf("got %q, want %q", got, text)
	}
}

// A browser applies the headers of a 304 to the file in its cache.
func TestRevalidationKeepsThePolicyOfAFile(t *testing.T) {
	w := newWorld(t, nil)
	const player = server.FilePolicy + " allow-same-origin"
	for name, want := range map[string]string{"a.svg": server.FilePolicy, "a.html": server.FilePolicy, "a.pdf": server.PDFPolicy, "a.mp4": player, "a.mp3": player} {
		w.putFile(name, "<script>alert(1)</script>", http.StatusCreated, "")
		first := w.get("/-/files/" + name).Header()
		again := w.get("/-/files/"+name, "If-None-Match", first.Get("Etag"))
		wantStatus(t, again, http.StatusNotModified)
		got, update := first.Get("Content-Security-Policy"), again.Header().Get("Content-Security-Policy")
		if got != want || update != "" && update != want {
			t.Errorf("%s: got %q and then %q, want %q", name, got, update, want)
		}
	}
}

func TestCopiesLastFromUploadToErasure(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *settings) { c.NodeInfo.ThumbnailDir = dir })
		wantArchives := func(want int) {
			t.Helper()
			if got, err := os.ReadDir(dir); err != nil || len(got) != want {
				t.Errorf("got %v and %v, want %d archives", got, err, want)
			}
		}
		commit := w.putFile("a.jpg", heavyPhoto(900, 60), http.StatusCreated, "")
		synctest.Wait()
		wantArchives(1)
		w.destroy(commit)
		wantStatus(t, w.get("/-/files/a.jpg?width=100"), http.StatusGone)
		if err := w.handler.Forget(t.Context()); err != nil {
			t.Fatal(err)
		}
		wantArchives(0)
	})
}

func TestCopiedDrawingLosesNothing(t *testing.T) {
	w := newWorld(t, nil)
	copied := `<p>See <span class="drawing"><img src="https://example.org/a.excalidraw.svg"><button></button></span></p>`
	if got := w.json("POST", v1+"convert", fields{"html": copied}).Body.String(); strings.Contains(got, "controls") {
		t.Errorf("got %s, want nothing left out", got)
	}
}

package wiki_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
)

func TestLinksLeadToFilesOfAnyEnding(t *testing.T) {
	for _, file := range []string{"plan.pdf", "plan.drawio", "app.properties", "main.c", "Makefile"} {
		t.Run(file, func(t *testing.T) {
			w := newWorld(t, nil)
			address := "/-/files/Net/" + file
			w.write("Net/Start", strings.ReplaceAll(`[a](F#a) [[F#b]] <a href="F#c">c</a> ![[F#d]]`, "F", file))
			w.awaitBody("/Net/Start", "missing")

			w.putFile("Net/"+file, "x", http.StatusCreated, "")
			w.awaitBody("/Net/Start", address+"#a", address+"#b", address+"#c", address+"#d")
			w.settle()
			if body := w.get("/-/wanted").Body.String(); strings.Contains(body, file) {
				t.Error("the file is a wanted page")
			}

			w.rename("Net/Start", "Start")
			if text := w.text("Start"); strings.Count(text, "Net/"+file) != 2 {
				t.Errorf("after a move, the paths lack the folder: %s", text)
			}
		})
	}
}

func TestPageComesBeforeFileOfItsName(t *testing.T) {
	w := newWorld(t, nil)
	w.write("Build/Makefile", "# Rules\n")
	w.putFile("Makefile", "x", http.StatusCreated, "")
	w.write("Start", "[a](Makefile#a) [[Makefile#b]]")
	w.settle()
	w.awaitBody("/Start", `"/Build/Makefile#a"`, `"/Build/Makefile#b"`)
	if got := w.values("backlinks/Build/Makefile", "path"); !slices.Equal(got, []string{"Start"}) {
		t.Errorf("backlinks: %v", got)
	}
}

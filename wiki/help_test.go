package wiki_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/docs"
	"github.com/erwik/erwik/internal/lib/manual"
)

// helpLinksInSource returns the addresses of the manual that the program names, each with one of its files.
func helpLinksInSource(t *testing.T) map[string]string {
	address := regexp.MustCompile(`/-/help/[a-z]+(#[\w-]+)?|erwik help ([A-Za-z]+)\.md(#[\w-]+)?`)
	isProgram := regexp.MustCompile(`\.(go|html|js|md)$`)
	found := map[string]string{}
	for _, top := range []string{"../access", "../cmd", "../internal", "../node", "../operate", "../services", "../team", "../wiki"} {
		err := filepath.WalkDir(top, func(name string, _ fs.DirEntry, err error) error {
			if err != nil || !isProgram.MatchString(name) || strings.HasSuffix(name, "_test.go") || strings.Contains(name, "testdata") {
				return err
			}
			text, err := os.ReadFile(name)
			if !strings.Contains(string(text), "help") {
				return err
			}
			for _, match := range address.FindAllStringSubmatch(string(text), -1) {
				if match[2] != "" {
					match[0] = manual.Path + "/" + manual.Topic(match[2]) + match[3]
				}
				found[match[0]] = name
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return found
}

// TestEachLinkToTheManualLeadsToItsSection follows the links of the editor, of doctor, of error pages and of the guides,
// as a browser does and as "erwik help" does.
//
//suite:heavy
func TestEachLinkToTheManualLeadsToItsSection(t *testing.T) {
	w := newWorld(t, nil)
	links := helpLinksInSource(t)
	if len(links) < 40 {
		t.Fatalf("the source has only these links: %v", links)
	}
	files := manual.Pages(docs.Files())
	if len(files) < 35 {
		t.Fatalf("the manual has only these pages: %v", files)
	}
	local := regexp.MustCompile(`(?:href|src)="([/#][^"]*)"`)
	byAccident := regexp.MustCompile(`.{0,40}(class="(tag|wikilink|math|notice)|<mark>|<del>).{0,60}`)
	bodies := map[string]string{}
	for _, file := range files {
		path := manual.Path + "/" + manual.Topic(file)
		if bodies[path] != "" {
			t.Errorf("%s has the topic of another page", file)
		}
		response := w.get(path)
		wantStatus(t, response, 200)
		menu, article, _ := strings.Cut(response.Body.String(), "<article")
		bodies[path], _, _ = strings.Cut(article, "</article>")
		_, text, _ := strings.Cut(bodies[path], `<div class="text">`)
		if file != "README.md" && !strings.Contains(menu, `aria-current="page"`) {
			t.Errorf("the index lacks %s", file)
		}
		for _, markup := range byAccident.FindAllString(text, -1) {
			t.Errorf("%s has text that the wiki reads as markup: %s", file, markup)
		}
		for _, link := range local.FindAllStringSubmatch(text, -1) {
			if link[1][0] == '#' {
				link[1] = path + link[1]
			}
			links[link[1]] = file
		}
	}
	for link, from := range links {
		path, anchor, _ := strings.Cut(link, "#")
		if bodies[path] == "" && w.get(path).Code != 200 {
			t.Errorf("%s links to %s, which is missing", from, link)
		}
		guide, _ := manual.Read(docs.Files(), filepath.Base(path))
		if anchor != "" && (!strings.Contains(bodies[path], ` id="`+anchor+`"`) || manual.Section(guide, anchor) == "") {
			t.Errorf("%s links to %s, which is no section", from, link)
		}
	}
}

func TestScreensLinkToTheManual(t *testing.T) {
	w := newWorld(t, nil)
	before := w.get("/-/help").Body.String()
	w.write("Page", "x")
	if w.get("/-/help/").Body.String() != before {
		t.Error("the manual depends on the wiki")
	}
	wantBody(t, w.get("/Page?edit"), `href="/-/help/writing#markdown"`)
	wantBody(t, w.get("/.hidden"), `href="/-/help/writing#names-and-links"`)
	wantBody(t, w.get("/-/help/MESH.md"), `src="/-/help/nodes.png" width="`)
	for _, missing := range []string{"Page", "docs.go", "none.png"} {
		wantStatus(t, w.get("/-/help/"+missing), 404)
	}
}

func TestSearchOfTheManual(t *testing.T) {
	w := newWorld(t, nil)
	wantBody(t, w.get("/-/help?q=https"), `<a href="/-/help/install#https">Installing: HTTPS</a>`)
	wantBody(t, w.get("/-/help?q=%3Cnosuch%3E"), `value="&lt;nosuch&gt;"`, "No section matches.")
	wantBody(t, w.get("/-/help?q=node"), "More sections match.")
}

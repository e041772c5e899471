package source

import (
	"fmt"
	"go/ast"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/erwik/erwik/internal/lib/manual"
)

var (
	codeBlock = regexp.MustCompile("(?ms)^````.*?^````$|^```.*?^```$")
	codeSpan  = regexp.MustCompile("`[^`\n]*`")
	link      = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading   = regexp.MustCompile(`(?m)^#+ (.*)$`)
	// pageName matches a page of the manual in a checkout, or where the Debian package installs it.
	pageName = regexp.MustCompile(`\b(?:docs|doc/erwik)/((?:[A-Z]+|tutorial|concepts|(?:use|operate|services|reference|internals)/[a-z]+)\.md(?:#[\w-]+)?)`)
	// unslugged are the characters of a heading that GitHub leaves out of its anchor.
	unslugged = regexp.MustCompile(`[^\pL\pN _-]`)
)

// TestLinks: every relative link of the manual leads to a file, and to a heading if it names one.
func TestLinks(t *testing.T) {
	top := os.DirFS("../..")
	for _, page := range append(manualPages(t, top), "README.md", "CHANGELOG.md", "CONTRIBUTING.md") {
		for _, target := range linksOf(t, top, page) {
			if err := resolve(top, page, target); err != nil {
				t.Errorf("%s links to %s: %v", page, target, err)
			}
		}
	}
}

// TestIndex: the manual's index links to every guide, and CONTRIBUTING.md to every page of the internals.
func TestIndex(t *testing.T) {
	top := os.DirFS("../..")
	index, contributing := linksOf(t, top, "docs/README.md"), linksOf(t, top, "CONTRIBUTING.md")
	for _, page := range manualPages(t, top) {
		if strings.HasPrefix(page, "docs/"+manual.Internals) {
			if !slices.Contains(contributing, page) {
				t.Errorf("CONTRIBUTING.md lacks %s", page)
			}
		} else if page != "docs/README.md" && !slices.Contains(index, strings.TrimPrefix(page, "docs/")) {
			t.Errorf("docs/README.md lacks %s", page)
		}
	}
}

// TestPrintedPages: the pages exist to which the program, its templates and its deployment files refer.
func TestPrintedPages(t *testing.T) {
	top := os.DirFS("../..")
	texts := make(map[string]string)
	for _, s := range sources(t) {
		if !s.isTest() {
			texts[s.path] = literalsAndComments(s.file)
		}
	}
	for _, folder := range []string{"deploy", "wiki/starter", "wiki/web/templates"} {
		err := fs.WalkDir(top, folder, func(name string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() {
				texts[name] = readText(t, top, name)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	found := 0
	for name, text := range texts {
		for _, match := range pageName.FindAllStringSubmatch(text, -1) {
			found++
			if err := resolve(top, "docs/README.md", match[1]); err != nil {
				t.Errorf("%s names %s: %v", name, match[0], err)
			}
		}
	}
	if found == 0 {
		t.Error("no file names a page, although doctor does: the search is broken")
	}
}

func TestLinkChecker(t *testing.T) {
	page := "# The `a-b` c, d\n\n[x](B.md) [y](https://example.org) `[z](code)`\n\n```sh\n# comment [z](code)\n```\n"
	top := fstest.MapFS{"docs/A.md": {Data: []byte(page)}, "README.md": {Data: []byte("## Tour\n")}}
	if got := linksOf(t, top, "docs/A.md"); !slices.Equal(got, []string{"B.md"}) {
		t.Errorf("the links are %q, want only B.md", got)
	}
	for target, want := range map[string]bool{
		"A.md": true, "#the-a-b-c-d": true, "../README.md#tour": true, "../docs": true,
		"B.md": false, "#comment": false, "#tour": false, "../README.md#Tour": false,
	} {
		if err := resolve(top, "docs/A.md", target); (err == nil) != want {
			t.Errorf("%s: %v; should it resolve? %v", target, err, want)
		}
	}
}

func manualPages(t *testing.T, top fs.FS) []string {
	t.Helper()
	folder, err := fs.Sub(top, "docs")
	if err != nil {
		t.Fatal(err)
	}
	var pages []string
	for _, page := range manual.Pages(folder) {
		pages = append(pages, "docs/"+page)
	}
	if len(pages) < 35 {
		t.Fatalf("the manual has only these pages: %v", pages)
	}
	return pages
}

func readText(t *testing.T, top fs.FS, name string) string {
	t.Helper()
	text, err := fs.ReadFile(top, name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// linksOf returns the relative targets of a page's links and images.
func linksOf(t *testing.T, top fs.FS, page string) (targets []string) {
	t.Helper()
	prose := codeBlock.ReplaceAllString(readText(t, top, page), "")
	prose = codeSpan.ReplaceAllString(prose, "")
	for _, match := range link.FindAllStringSubmatch(prose, -1) {
		if !strings.Contains(match[1], ":") {
			targets = append(targets, match[1])
		}
	}
	return targets
}

// resolve follows a relative link of a page.
func resolve(top fs.FS, page, target string) error {
	file, anchor, hasAnchor := strings.Cut(target, "#")
	if file != "" {
		page = path.Join(path.Dir(page), file)
	}
	if !hasAnchor {
		_, err := fs.Stat(top, page)
		return err
	}
	text, err := fs.ReadFile(top, page)
	if err != nil {
		return err
	}
	prose := codeBlock.ReplaceAllString(string(text), "")
	if strings.Contains(prose, `<a id="`+anchor+`">`) { // the former anchor of a heading
		return nil
	}
	for _, match := range heading.FindAllStringSubmatch(prose, -1) {
		words := unslugged.ReplaceAllString(strings.ToLower(match[1]), "")
		if strings.ReplaceAll(words, " ", "-") == anchor {
			return nil
		}
	}
	return fmt.Errorf("%s has no such heading", page)
}

func literalsAndComments(file *ast.File) string {
	var text strings.Builder
	for _, comment := range file.Comments {
		text.WriteString(comment.Text())
	}
	ast.Inspect(file, func(n ast.Node) bool {
		if literal, ok := n.(*ast.BasicLit); ok {
			text.WriteString(literal.Value + "\n")
		}
		return true
	})
	return text.String()
}

package web_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestFilledTextareasWaitForTheirText checks the templates of all packages. A textarea that takes a key while it loads
// drops the rest of its text. So one with a text must be "hidden", and needs a next element, at which style.css shows it.
func TestFilledTextareasWaitForTheirText(t *testing.T) {
	textarea := regexp.MustCompile(`(?s)<textarea([^>]*)>(.*?)</textarea>\s*(..)`)
	filled := 0
	for _, file := range templateFiles(t) {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range textarea.FindAllStringSubmatch(string(source), -1) {
			attributes, text, next := match[1], match[2], match[3]
			if !strings.Contains(text, "{{") {
				continue
			}
			filled++
			if !strings.Contains(attributes, " hidden") || next == "</" {
				t.Errorf("%s has %s, want the attribute hidden and an element after it", file, match[0])
			}
		}
	}
	if filled < 4 {
		t.Errorf("found %d textareas with a text, want at least the two of the editor and the two of comments", filled)
	}
}

// templateFiles returns the HTML files of the packages that have screens.
func templateFiles(t *testing.T) (files []string) {
	for _, folder := range []string{"wiki/*", "wiki/*/*", "access/web/templates", "node/*", "team/*", "operate/*", "services/*"} {
		found, err := filepath.Glob("../../" + folder + "/*.html")
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, found...)
	}
	return files
}

package page_test

import (
	"path"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/page"
)

// TestExportedNames: no file of an export has a name that something else obeys.
func TestExportedNames(t *testing.T) {
	for name, want := range map[string]string{
		"Home": "Home.md", "C++": "C++.md", "50% off": "50% off.md", "etc.": "etc..md", "日本語": "日本語.md",
		"%2Egit/config": "%2Egit/config.md", "%2Essh/x": "%2Essh/x.md", "%2E%2E/x": "%2E%2E/x.md",
		"What's new?": "What's new%3F.md", "a:b": "a%3Ab.md", `..\..\x`: "", `a\b`: "a%5Cb.md", "a|b": "a%7Cb.md",
		"-rf": "%2Drf.md", "~": "~.md", "~root/x": "%7Eroot/x.md", "~/x": "%7E/x.md", "a~b": "a~b.md", "GIT~1/config": "GIT%7E1/config.md",
		"CON": "%43ON.md", "aux.h/x": "%61ux.h/x.md", "com1": "%63om1.md", "comic": "comic.md", "x./y": "x%2E/y.md",
		"\u200c.ssh/config": "%E2%80%8C.ssh/config.md", "What%3F": "What%253F.md",
	} {
		n, err := page.ParseName(name)
		if want == "" {
			if err == nil {
				t.Errorf("%q is a name", name)
			}
			continue
		}
		if err != nil || n.File() != want {
			t.Errorf("%q is exported as %q, want %q (%v)", name, n.File(), want, err)
		}
		if back, err := page.NameOfFile(n.File()); err != nil || back != n {
			t.Errorf("%q comes back as %q (%v)", name, back, err)
		}
	}
}

// TestExportIsNoRepository: git takes a folder with HEAD, objects and refs for a
// repository, and runs programs that its config names.
func TestExportIsNoRepository(t *testing.T) {
	for name, want := range map[page.FileName]string{"HEAD": "%48EAD", "a/head": "a/%68ead", "~": "%7E", "x.markdown": "x%2Emarkdown", "x.MD": "x%2EMD", "HEAD.txt": "HEAD.txt", "config": "config", "x/Desktop.ini": "x/%44esktop.ini"} {
		if got := name.Disk(); got != want {
			t.Errorf("%s is exported as %s, want %s", name, got, want)
		}
	}
}

func FuzzDisk(f *testing.F) {
	for _, seed := range []string{"a?", "_a?", "a%3F", "a%253F?", "%2Egit", ".x", "-%41", "nul", "\u200d\u200d.git", "x~1%25.", "%25%25%3F%3F"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, raw string) {
		name, err := page.ParseFileName(raw)
		if err != nil {
			return
		}
		disk := name.Disk()
		if strings.HasPrefix(string(name), "_") {
			if name, err = page.ParseFileName(page.ImportedFolder + string(name)); err != nil {
				return // too long
			}
		}
		if back, err := page.FileNameOfDisk(disk); err != nil || back != name {
			t.Fatalf("%q on disk is %q, which comes back as %q (%v)", name, disk, back, err)
		}
		for segment := range strings.SplitSeq(disk, "/") {
			if segment == "" || strings.HasPrefix(segment, ".") || strings.HasSuffix(segment, ".") || strings.ContainsAny(segment, `<>:"|?*\`) || path.Clean(disk) != disk {
				t.Fatalf("%q on disk is %q", name, disk)
			}
		}
	})
}

package importer

import (
	"crypto/sha256"
	"fmt"
	"io"
	"strings"
	"testing"

	word "github.com/erwik/erwik/wiki/importer/docx/wordmltest"
	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
	"github.com/erwik/erwik/wiki/manifest"
)

// openFiles opens a folder with files, and returns what the wiki would get of its attachments, by their files.
func openFiles(t *testing.T, files map[string]string, o Options) (*Import, map[string]string) {
	t.Helper()
	o.Progress = func(string, int, int) {}
	im, err := Open(t.Context(), inventorytest.Write(t, files), Folder, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { im.Close() })
	sent := map[string]string{}
	for _, s := range im.inventory.Files {
		file, _, err := im.inventory.OpenAttachment(s.File)
		if err != nil {
			t.Fatal(err)
		}
		content, err := io.ReadAll(file)
		file.Close()
		if sum := fmt.Sprintf("%x", sha256.Sum256(content)); err != nil || sum != s.Sum {
			t.Errorf("%s is sent with the sum %s, %v; want %s as predicted", s.File, sum, err, s.Sum)
		}
		sent[s.File] = string(content)
	}
	return im, sent
}

// asExport adds a manifest that lists files as attachments.
func asExport(t *testing.T, files map[string]string) map[string]string {
	t.Helper()
	var m manifest.Manifest
	exported := map[string]string{}
	for file, content := range files {
		m.Entries = append(m.Entries, manifest.Entry{Path: file, Name: file, Kind: manifest.Attachment})
		exported[file] = content
	}
	encoded, err := m.Encode()
	if err != nil {
		t.Fatal(err)
	}
	exported[manifest.File] = string(encoded)
	return exported
}

func wantUnchanged(t *testing.T, how string, sent, files map[string]string) {
	t.Helper()
	for file, content := range files {
		if sent[file] != content {
			t.Errorf("%s: %s arrives as %q, want %q", how, file, sent[file], content)
		}
	}
}

func TestPositionsAreRemoved(t *testing.T) {
	const latitude = "52,31.2N"
	const xmp = "http://ns.adobe.com/xap/1.0/\x00" + `<rdf:Description exif:GPSLatitude="` + latitude + `"/>`
	photo := "\xff\xd8\xff\xe1\x00" + string([]byte{byte(len(xmp) + 2)}) + xmp + "\xff\xd9"
	files := map[string]string{"a.jpg": photo, "b.gif": "GIF89a\x21\xff\x0bXMP DataXMP" + xmp, "c.txt": xmp}

	im, sent := openFiles(t, files, Options{})
	if got := sent["a.jpg"]; len(got) != len(photo) || strings.Contains(got, latitude) {
		t.Errorf("the photo arrives as %q, want it without its position", got)
	}
	wantUnchanged(t, "another kind", sent, map[string]string{"c.txt": xmp})
	summary := im.Summary()
	if got := fmt.Sprint(summary.Refused); len(sent) != 2 || !strings.Contains(got, "b.gif") || !strings.Contains(got, "--keep-gps") {
		t.Errorf("got %d files and the refusals %s, want b.gif alone to be refused", len(sent), got)
	}
	if got := fmt.Sprint(summary.Dropped); !strings.Contains(got, "GPS") || !strings.Contains(got, "[a.jpg]") {
		t.Errorf("the report has %s, want the position of a.jpg", got)
	}

	_, sent = openFiles(t, files, Options{KeepGPS: true})
	wantUnchanged(t, "with KeepGPS", sent, files)
	_, sent = openFiles(t, asExport(t, files), Options{})
	wantUnchanged(t, "in an export", sent, files)
}

func TestOriginalWithHiddenTextStaysOut(t *testing.T) {
	t.Setenv("PATH", "") // it needs no pandoc
	files := map[string]string{
		"Offer.docx": string(word.Document{Body: "<p>{900}<r><rPr><vanish/></rPr><t>700</t></r></p>"}.Pack(t)),
		"Plain.docx": string(word.Document{Body: "<p>{900}</p>"}.Pack(t)),
		"other.txt":  "x",
	}
	im, sent := openFiles(t, files, Options{})
	const want = "[{original with hidden text 1 0 [Offer.docx]}]"
	if got := fmt.Sprint(im.Summary().Skipped); got != want || len(sent) != 2 {
		t.Errorf("got %d files and skipped %s, want 2 and %s", len(sent), got, want)
	}
	_, sent = openFiles(t, files, Options{WithPrivate: true})
	wantUnchanged(t, "with WithPrivate", sent, files)
	_, sent = openFiles(t, asExport(t, files), Options{})
	wantUnchanged(t, "in an export", sent, files)
}

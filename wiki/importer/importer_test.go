package importer

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDetectDump(t *testing.T) {
	wide := strings.Join(strings.Split("<mediawiki>", ""), "\x00")
	for content, want := range map[string]string{
		"\xfe\xff\x00" + wide:      "",
		"\xff\xfe" + wide + "\x00": "",
		"\x00" + wide:              "is not UTF-8; save it as UTF-8",
		wide + "\x00":              "is not UTF-8; save it as UTF-8",
		"BZh91AY&SY\x81\x31":       "is damaged or incomplete",
		"\x1f\x8b\x08":             "is damaged or incomplete",
		"\xfd7zXZ\x00\x00":         "is packed with xz",
		"7z\xbc\xaf\x27\x1c":       "is packed with 7-Zip",
		"<rss>":                    "is no dump of MediaWiki",
	} {
		file := filepath.Join(t.TempDir(), "dump.xml")
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		kind, err := Detect(file)
		if want == "" && kind != MediaWiki || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%q: kind %d, %v; want %q", content, kind, err, want)
		}
	}
}

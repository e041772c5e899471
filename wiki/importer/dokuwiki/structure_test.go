package dokuwiki

import (
	"strings"
	"testing"
)

const ownPrefixes = "# ours\r\nUser\t:people:{NAME} # members\nbug https://b.example/?a=1&amp;id=\napp https://a.example/\\#/{NAME}\nrfc\nx=y\n"

func TestLinkPrefixes(t *testing.T) {
	files := folderOf("pages/people/ann.txt", "a", "pages/a.txt", "[[user>Ann]] [[bug>a&b#c|d]] [[app>a/b]] [[rfc>1]]")
	w := read(t, files, "interwiki.conf", "bug https://old.example/", "interwiki.local.conf", ownPrefixes)
	want(t, w.Histories(t)["a"][0].Text, "[[people/ann|Ann]] [d](https://b.example/?a=1&id=a%26b#c) [a/b](https://a.example/#/a/b) `rfc>1`")
	if lines := w.Lines(); !strings.Contains(lines, "a drops 1 "+lostPrefixes) || !strings.Contains(lines, "line 6") {
		t.Error(lines)
	}
}

func FuzzLinkPrefixes(f *testing.F) {
	f.Add(ownPrefixes, "bug", "a#b")
	f.Fuzz(func(t *testing.T, conf, prefix, name string) {
		prefixes := defaultInterwiki()
		_ = prefixes.apply(conf) // the other lines count
		if got := prefixes.resolve(prefix, name); len(got) > 2*maxAddress+3*maxPlaceholders*len(name) {
			t.Errorf("an address of %d bytes", len(got))
		}
	})
}

func TestUnknownTags(t *testing.T) {
	w := read(t, folderOf("pages/a.txt", "<cli>\n$ ls **\n  - b **\n</cli>\n\n<todo>**c**</todo> <name>\n\n<hidden>\n[[a]]\n</hidden>"))
	want(t, w.Histories(t)["a"][0].Text, "```cli\n$ ls **\n  - b **\n```\n\n\\<todo><strong>c</strong>\\</todo> \\<name>\n\n\\<hidden> [[a]] \\</hidden>")
	if lines := w.Lines(); strings.Count(lines, "a drops 1 effects of the tag") != 3 || strings.Contains(lines, "loses") {
		t.Error(lines)
	}
}

func TestListInCell(t *testing.T) {
	w := read(t, folderOf("pages/a.txt", "^ a ^ b ^\n| <WRAP>\n  * c\n  * d\n</WRAP> | e |\n| f | g |"))
	want(t, w.Histories(t)["a"][0].Text, "| a | b |\n|---|---|\n| • c<br>• d | e |\n| f | g |")
}

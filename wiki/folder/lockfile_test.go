package folder

import (
	"slices"
	"testing"
	"time"
	"unicode/utf16"
)

// ownerFile returns a lock file as Microsoft Office writes it, whose name in UTF-16 begins at an offset.
func ownerFile(name string, at int) []byte {
	content := make([]byte, at, 165)
	units := utf16.Encode([]rune(name))
	content = append(content, byte(len(units)), 0)
	for _, unit := range units {
		content = append(content, byte(unit), byte(unit>>8))
	}
	return content[:165]
}

func TestParseLock(t *testing.T) {
	notice := lockFile{holder: `a,b;c\`, writtenBy: "id", mode: 0o664}
	for _, c := range []struct {
		name    string
		content []byte
		want    lockFile
	}{
		{".~lock.a.ods#", []byte(`Lee\, Ann,ann,desk,09.01.2027 12:00,file:///home/ann;`), lockFile{holder: "Lee, Ann"}},
		{".~lock.a.ods#", []byte(` ,ann,desk,09.01.2027 12:00,file:///home/ann;`), lockFile{holder: "ann"}},
		{".~lock.a.ods#", []byte(`Ann,an`), lockFile{}},
		{".~lock.a.ods#", noticeText(notice, time.Now()), notice},
		{"~$a.xlsx", ownerFile("王芳", 55), lockFile{holder: "王芳"}},
		{"~$a.docx", ownerFile("Jürgen", 54), lockFile{holder: "Jürgen"}},
		{"~$a.docx", ownerFile("Jürgen", 54)[:60], lockFile{}},
		{"a.dwl", []byte("ann\r\ndesk"), lockFile{}},
	} {
		if got := parseLock(c.name, c.content); got != c.want {
			t.Errorf("%s with %q: got %+v, want %+v", c.name, c.content, got, c.want)
		}
	}
}

func TestLockNames(t *testing.T) {
	for file, want := range map[string]string{
		"a/Report.docx": "a/~$Report.docx", "Minutes.docx": "~$inutes.docx", "Übersicht.docx": "~$ersicht.docx",
		"Long budget.xlsx": "~$Long budget.xlsx", "Stock.accdb": "Stock.laccdb", "a/Plan.ods": "a/.~lock.Plan.ods#",
	} {
		if got := locksOf(file); !slices.Contains(got, want) || !IsLock(want) || !ignored(want) {
			t.Errorf("%s: got the locks %q, want %q among them, as an ignored lock file", file, got, want)
		}
	}
}

func FuzzParseLock(f *testing.F) {
	f.Add(`Lee\, Ann,ann,desk,09.01.2027 12:00,file:///home/ann;`)
	f.Add(string(ownerFile("Ann", 55)))
	f.Fuzz(func(t *testing.T, text string) {
		for _, name := range []string{".~lock.a.ods#", "~$a.xlsx", "~$a.docx"} {
			parseLock(name, []byte(text))
		}
		if got := parseLock(".~lock.a.ods#", noticeText(lockFile{holder: text, writtenBy: "id"}, time.Now())); got.writtenBy != "id" {
			t.Errorf("a notice for %q: got the node %q, want id", text, got.writtenBy)
		}
	})
}

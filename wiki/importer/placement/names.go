package placement

import (
	"crypto/sha256"
	"fmt"
	"path"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/wiki/page"
)

// maxEnding is the length of the longest ending, in bytes. Behind that, a dot is part of a sentence.
const maxEnding = 16

// titlesOf returns the two last parts of a name that f can have below a page: its real name, and for a second file of
// that name one with a suffix, as in "Plan (3fa85f).pdf". The suffix comes from the path in the source, so it stays
// the same when other files come and go.
func (p *Plan) titlesOf(f *file) [2]string {
	title := path.Base(f.Name)
	if name := asTitle(p.inv.OwnershipOf(f.File).RealName, title); name != "" {
		title = name
	}
	suffix := fmt.Sprintf(" (%.3x)", sha256.Sum256([]byte(f.File)))
	return [2]string{fitted(title, ""), fitted(title, suffix)}
}

// asTitle turns realName, which may be any text, into the last part of a file's name. It returns "" if that is not
// possible. stored is what the source calls the file. Its ending is added where the wiki needs one to show the file.
func asTitle(realName, stored string) string {
	title := strings.Map(func(r rune) rune {
		switch {
		case r == '/', r == '\\':
			return '-'
		case unicode.IsControl(r), unicode.Is(unicode.Bidi_Control, r):
			return ' '
		}
		return r
	}, norm.NFC.String(realName))
	title = strings.Trim(title, ". ")
	switch {
	case title == "":
		return ""
	case page.IsPageFile(title):
		// Only pages may end in .md.
		title += ".txt"
	case path.Ext(title) == "", page.FileName(stored).IsImage() && !page.FileName(title).IsImage():
		title += path.Ext(stored)
	}
	if !utf8.ValidString(realName) || !isFileName("Page/"+fitted(title, "")) {
		return ""
	}
	return title
}

// fitted returns title with suffix before its ending, cut so that it fits into one part of a name.
func fitted(title, suffix string) string {
	ending := path.Ext(title)
	if len(ending) > maxEnding {
		ending = ""
	}
	stem := strings.TrimSuffix(title, ending)
	if room := page.MaxSegment - len(suffix) - len(ending); len(stem) > room {
		stem = strings.TrimSpace(clip.To(stem, room))
	}
	return stem + suffix + ending
}

// isFileName reports whether the wiki stores a file under exactly name.
func isFileName(name string) bool {
	parsed, err := page.ParseFileName(name)
	return err == nil && string(parsed) == name
}

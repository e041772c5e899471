package page

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/unicode15"
)

// File returns the name of the file that an export writes for the page, with
// "/" between folders. It is the inverse of [NameOfFile], but see [ImportedFolder].
func (n Name) File() string { return mapSegments(n.Path(), toDisk) }

// pageEndings are the endings of Markdown files, in upper or lower case.
var pageEndings = []string{storage.PageSuffix, ".markdown"}

// editorFolder matches the files in folders that Obsidian and Syncthing keep for themselves:
// plugins, deleted notes and old versions.
var editorFolder = regexp.MustCompile(`(^|/)\.(obsidian|trash|stversions)/`)

// IsPageFile reports whether an import makes a page of a file.
func IsPageFile(file string) bool { return pageEnding(file) > 0 && !editorFolder.MatchString(file) }

// pageEnding returns the length of the ending that makes a file a page, or 0.
func pageEnding(file string) int {
	for _, ending := range pageEndings {
		if at := len(file) - len(ending); at > 0 && file[at-1] != '/' && strings.EqualFold(file[at:], ending) {
			return len(ending)
		}
	}
	return 0
}

// NameOfFile returns the name of the page that a Markdown file of an imported
// folder becomes.
func NameOfFile(file string) (Name, error) {
	ending := pageEnding(file)
	if ending == 0 {
		return "", &NameError{Name: cut(file, 80), Why: "it does not end in .md", Do: "import Markdown files only"}
	}
	file = mapSegments(file[:len(file)-ending]+storage.PageSuffix, fromDisk)
	return ParseName(imported(strings.TrimSuffix(file, storage.PageSuffix)))
}

// ImportedFolder takes the top-level files and folders whose names begin with "_". Repeated imports
// and synced folders rely on this mapping. Links to _attachments/x.png find them there.
const ImportedFolder = "Imported/"

func imported(name string) string {
	if strings.HasPrefix(name, "_") {
		return ImportedFolder + name
	}
	return name
}

// Disk returns the name under which an export writes the file, with "/" between
// folders. It is the inverse of [FileNameOfDisk], but see [ImportedFolder].
func (n FileName) Disk() string { return mapSegments(string(n), toDisk) }

// FileNameOfDisk returns the name of the file that a file of an imported folder
// becomes.
func FileNameOfDisk(file string) (FileName, error) {
	return ParseFileName(imported(mapSegments(file, fromDisk)))
}

func mapSegments(path string, change func(string) string) string {
	parts := strings.Split(path, "/")
	for i, p := range parts {
		parts[i] = change(p)
	}
	return strings.Join(parts, "/")
}

// toDisk returns a segment of a name as it can lie in any folder. Characters that
// mean something to git, a shell or Windows are written as %XX. A name that looks as
// if that had been done gets its % written so, too.
func toDisk(s string) string {
	if !hasMeaning(s) && !escaped(s) {
		return s
	}
	var b strings.Builder
	for i, r := range s {
		size := utf8.RuneLen(r)
		if means(s, i, r) || r == '%' && isEscape(s[i:]) {
			for _, c := range []byte(s[i : i+size]) {
				fmt.Fprintf(&b, "%%%02X", c)
			}
			continue
		}
		b.WriteString(s[i : i+size])
	}
	return b.String()
}

// fromDisk takes back what toDisk did. A leading dot, which no name may have, is
// written as %2E; toDisk leaves that as it is.
func fromDisk(s string) string {
	if escaped(s) {
		return unescape(s)
	}
	if strings.HasPrefix(s, ".") {
		return "%2E" + s[1:]
	}
	return s
}

// escaped reports whether toDisk could return s for another segment.
func escaped(s string) bool {
	plain := unescape(s)
	return plain != s && utf8.ValidString(plain) && toDisk(plain) == s
}

// unescape replaces each %XX once.
func unescape(s string) string {
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		if isEscape(s[i:]) {
			c, _ := url.PathUnescape(s[i : i+3])
			b.WriteString(c)
			i += 2
			continue
		}
		b.WriteByte(s[i])
	}
	return b.String()
}

func isEscape(s string) bool {
	return len(s) >= 3 && s[0] == '%' && strings.Trim(s[1:3], "0123456789ABCDEF") == ""
}

func hasMeaning(s string) bool {
	for i, r := range s {
		if means(s, i, r) {
			return true
		}
	}
	return false
}

// means reports whether a file system or a shell interprets the character r at s[i].
// Examples are wildcards, drives and streams of Windows, its short names such as GIT~1,
// trailing dots, options and home folders. Some file systems ignore characters, which
// would move a dot to the front.
func means(s string, i int, r rune) bool {
	if strings.ContainsRune(`<>:"|?*\`, r) {
		return true
	}
	rest := s[i+utf8.RuneLen(r):]
	switch {
	case r == '~':
		return i == 0 && !strings.HasPrefix(rest, ".") || rest != "" && '0' <= rest[0] && rest[0] <= '9'
	case r == '.': // an attachment called x.MD would come back as a page
		return rest == "" || "."+rest != storage.PageSuffix && slices.ContainsFunc(pageEndings, func(e string) bool { return strings.EqualFold("."+rest, e) })
	}
	return i == 0 && (r == '-' || unicode15.IsFormat(r) || isObeyed(s))
}

// isObeyed reports whether a program acts on a file because of its name. HEAD makes a
// folder a git repository, and Windows reads desktop.ini and autorun.inf. It also
// reserves names of devices, with any ending. See "Naming Files, Paths, and Namespaces"
// in Microsoft's documentation.
func isObeyed(s string) bool {
	for _, name := range []string{"HEAD", "desktop.ini", "autorun.inf"} {
		if strings.EqualFold(s, name) {
			return true
		}
	}
	stem, _, _ := strings.Cut(s, ".")
	stem = strings.ToUpper(strings.TrimRight(stem, " "))
	switch stem {
	case "CON", "PRN", "AUX", "NUL", "CONIN$", "CONOUT$":
		return true
	}
	number, ok := strings.CutPrefix(stem, "COM")
	if !ok {
		number, ok = strings.CutPrefix(stem, "LPT")
	}
	return ok && utf8.RuneCountInString(number) == 1 && strings.Contains("0123456789¹²³", number)
}

package filetree

import (
	"archive/zip"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
)

// flagUTF8 says that the name of an entry is UTF-8; see appendix D of PKWARE's APPNOTE.
const flagUTF8 = 1 << 11

// decodeNames brings the names of entries to UTF-8. Those that do not declare it have one encoding: macOS writes
// UTF-8, and Windows the code page of its language, in which some words happen to be valid UTF-8.
func (a *archive) decodeNames(files []*zip.File) error {
	var unknown []*zip.File
	var names []string
	for _, f := range files {
		name := unicodePath(f)
		if name != "" {
			f.Name = name
		}
		declared := utf8.ValidString(f.Name) && (name != "" || f.Flags&flagUTF8 != 0)
		if !declared && strings.ContainsFunc(f.Name, func(r rune) bool { return r >= utf8.RuneSelf }) {
			unknown = append(unknown, f)
			names = append(names, f.Name)
		}
	}
	all := strings.Join(names, "\n")
	if len(unknown) == 0 || a.encoding == "" && utf8.ValidString(all) {
		return nil
	}
	label := a.encoding
	if label == "" {
		label = guessEncoding(all)
	}
	codePage, err := findEncoding(label)
	if err != nil {
		return err
	}
	for _, f := range unknown {
		f.Name, err = codePage.NewDecoder().String(f.Name)
		if err != nil {
			return fmt.Errorf("read a name as %s: %w", label, err)
		}
	}
	if a.encoding == "" {
		a.Warnings = append(a.Warnings, fmt.Sprintf("the names in the archive are not UTF-8, and were read as %s, "+
			"such as %.200q. If that is wrong, choose another encoding with --zip-encoding", label, unknown[0].Name))
	} else if utf8.ValidString(all) && unknown[0].Name != names[0] {
		a.Warnings = append(a.Warnings, fmt.Sprintf("the names in the archive were read as %s, such as %.200q. "+
			"If that should be %.200q, leave out --zip-encoding", label, unknown[0].Name, names[0]))
	}
	return nil
}

// unicodePath returns the name in the extra field of Info-ZIP and WinZip, or "".
func unicodePath(f *zip.File) string {
	const tag, header = 0x7075, 5 // a version, and the checksum of the other name
	order := binary.LittleEndian
	for extra := f.Extra; len(extra) >= 4; {
		end := 4 + int(order.Uint16(extra[2:]))
		if end > len(extra) {
			break
		}
		field := extra[4:end]
		if order.Uint16(extra) == tag && len(field) > header && order.Uint32(field[1:]) == crc32.ChecksumIEEE([]byte(f.Name)) {
			return string(field[header:])
		}
		extra = extra[end:]
	}
	return ""
}

func findEncoding(label string) (encoding.Encoding, error) {
	if found, err := ianaindex.IANA.Encoding(label); err == nil && found != nil {
		return found, nil
	}
	if found, err := htmlindex.Get(label); err == nil {
		return found, nil
	}
	return nil, fmt.Errorf("the encoding %q is unknown; examples are cp850, cp866, gbk, big5, shift_jis and euc-kr", label)
}

const (
	latinLetters = `^[[:ascii:]ÄÖÜßÀÁÂÃÅÆÇÈÉÊÍÑÓÔÕØÚà-öø-ÿ°§]*$`
	noLatinWord  = `[^[:ascii:]]{3}|(^|[^A-Za-z])[^[:ascii:]]{2}($|[^A-Za-z])`
	anyIdeograph = `^[[:ascii:]\p{Han}\x{3000}-\x{30FF}\x{FF01}-\x{FF5E}·—“”]*$`
)

// guesses are tried in order. Read in the right encoding, names match like, and do not match unlike.
var guesses = []struct {
	label        string
	like, unlike string
	paired       bool // its common characters are two bytes above 0xA0
}{
	{label: "shift_jis", like: `[ぁ-ヶー]{2}`, unlike: `[\x{FFFD}\x{FF61}-\x{FF9F}]`},
	{label: "cp850", like: latinLetters, unlike: noLatinWord},
	{label: "windows-1252", like: latinLetters, unlike: noLatinWord},
	{label: "cp866", like: `^[[:ascii:]А-яЁё№]*$`, unlike: `[а-я][А-Я][А-Я]|[A-Za-z][А-я]|[А-я][A-Za-z]`},
	{label: "euc-kr", like: `^[[:ascii:]가-힣]*$`, paired: true},
	{label: "gbk", like: anyIdeograph, paired: true},
	{label: "shift_jis", like: anyIdeograph},
	{label: "big5", like: anyIdeograph},
	{label: "gbk", like: anyIdeograph},
}

// guessEncoding returns the first encoding in which names look like words, or that of the standard.
func guessEncoding(names string) string {
	for _, g := range guesses {
		codePage, err := findEncoding(g.label)
		if err != nil || g.paired && !isPaired(names) {
			continue
		}
		decoded, err := codePage.NewDecoder().String(names)
		if err != nil || g.unlike != "" && regexp.MustCompile(g.unlike).MatchString(decoded) {
			continue
		}
		if regexp.MustCompile(g.like).MatchString(decoded) {
			return g.label
		}
	}
	return "cp437"
}

// isPaired reports whether all bytes beyond ASCII are above 0xA0, and stand in pairs.
func isPaired(names string) bool {
	for i := 0; i < len(names); i++ {
		if names[i] < utf8.RuneSelf {
			continue
		}
		if i+1 == len(names) || min(names[i], names[i+1]) <= 0xA0 {
			return false
		}
		i++
	}
	return true
}

package filetree

import (
	"archive/zip"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/textfile"
)

// ErrNames means that the names in an archive are not UTF-8, and that the right encoding was not given.
var ErrNames = errors.New("the names in the archive are not UTF-8")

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
	if a.encoding == "" {
		example := names[slices.IndexFunc(names, func(name string) bool { return !utf8.ValidString(name) })]
		return fmt.Errorf("%w, such as %.200q. Give their encoding with --zip-encoding: cp850 for Western Europe, "+
			"cp437, cp852, cp866, gbk, big5, shift_jis, euc-kr or another", ErrNames, example)
	}
	for _, f := range unknown {
		name, err := textfile.DecodeAs(a.encoding, []byte(f.Name))
		if err != nil {
			return fmt.Errorf("%w: %.200q: %w. Give another with --zip-encoding", ErrNames, f.Name, err)
		}
		f.Name = string(name)
	}
	if utf8.ValidString(all) && unknown[0].Name != names[0] {
		a.Warnings = append(a.Warnings, fmt.Sprintf("the names in the archive were read as %s, such as %.200q. "+
			"If that should be %.200q, leave out --zip-encoding", a.encoding, unknown[0].Name, names[0]))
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

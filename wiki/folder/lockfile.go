package folder

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unicode/utf16"
)

// An office program writes a lock file beside each document that it has open. This file knows their names and formats.

const (
	// lockLifetime is how long a lock file counts. A program that has crashed leaves its lock file behind.
	lockLifetime = 24 * time.Hour
	// maxLockRead is how many bytes of a lock file are read.
	maxLockRead = 1 << 10

	librePrefix     = ".~lock."
	libreSuffix     = "#"
	microsoftPrefix = "~$"

	// noticeMark begins the last field of a lock file that a node has written. The ID of the node follows, and after a
	// space the mode that the file had, in octal.
	noticeMark = "erwik-claim:"
)

// lockEndings maps the endings of the lock files of Access and AutoCAD to those of their documents.
var lockEndings = map[string]string{".laccdb": ".accdb", ".dwl": ".dwg"}

// wordEndings are the endings of the documents whose names Word shortens in a lock file's.
var wordEndings = []string{".doc", ".docx", ".docm", ".dot", ".dotx", ".dotm", ".rtf", ".odt"}

// lockFile is what a lock file says.
type lockFile struct {
	holder    string      // unverified; may be empty
	writtenBy string      // the ID of the node whose notice this is; empty for the lock file of a program
	mode      fs.FileMode // of a notice: that of its file before the guard
	isExpired bool
}

// libreLockOf returns the path of the lock file that LibreOffice writes for a file.
func libreLockOf(file string) string {
	dir, name := path.Split(file)
	return dir + librePrefix + name + libreSuffix
}

// locksOf returns the paths that a lock file of a file may have.
func locksOf(file string) []string {
	dir, name := path.Split(file)
	ending := path.Ext(name)
	stem := strings.TrimSuffix(name, ending)
	locks := []string{libreLockOf(file), dir + microsoftPrefix + name}
	if letters := []rune(stem); len(letters) > 6 && slices.Contains(wordEndings, strings.ToLower(ending)) {
		dropped := min(len(letters)-6, 2) // so that a short name still fits into 8 letters
		locks = append(locks, dir+microsoftPrefix+string(letters[dropped:])+ending)
	}
	for lockEnding, documentEnding := range lockEndings {
		if strings.EqualFold(ending, documentEnding) {
			locks = append(locks, dir+stem+lockEnding)
		}
	}
	return locks
}

// IsLock reports whether a path is that of a lock file.
func IsLock(file string) bool {
	name := path.Base(file)
	isLibre := strings.HasPrefix(name, librePrefix) && strings.HasSuffix(name, libreSuffix)
	return isLibre || strings.HasPrefix(name, microsoftPrefix) || lockEndings[path.Ext(name)] != ""
}

// lockedBy returns the paths of the files for which a lock file may stand. They need not exist.
func lockedBy(root *os.Root, lock string) []string {
	dir, name := path.Split(lock)
	if locked, isLibre := strings.CutPrefix(name, librePrefix); isLibre {
		return []string{dir + strings.TrimSuffix(locked, libreSuffix)}
	}
	ending := path.Ext(name)
	if documentEnding := lockEndings[ending]; documentEnding != "" {
		stem := dir + strings.TrimSuffix(name, ending)
		return []string{stem + documentEnding, stem + strings.ToUpper(documentEnding)}
	}
	files := []string{dir + strings.TrimPrefix(name, microsoftPrefix)}
	if !slices.Contains(wordEndings, strings.ToLower(ending)) {
		return files
	}
	entries, _ := fs.ReadDir(root.FS(), path.Dir(lock)) // the scan reports a directory that cannot be read
	for _, entry := range entries {
		if file := dir + entry.Name(); file != files[0] && !IsLock(file) && slices.Contains(locksOf(file), lock) {
			files = append(files, file)
		}
	}
	return files
}

// readLock returns the lock file at a path. found is false if there is none.
func readLock(root *os.Root, lock string) (l lockFile, found bool) {
	info, err := peek(root, lock)
	if err != nil || !info.Mode().IsRegular() {
		return lockFile{}, false
	}
	content, err := readStart(root, lock)
	if errors.Is(err, fs.ErrNotExist) {
		return lockFile{}, false
	}
	l = parseLock(path.Base(lock), content) // a lock file that its program lets nobody read still counts
	l.isExpired = time.Since(info.ModTime()).Abs() > lockLifetime
	return l, true
}

func readStart(root *os.Root, file string) ([]byte, error) {
	in, err := root.OpenFile(file, os.O_RDONLY|syscall.O_NONBLOCK, 0) // a pipe may have taken its place
	if err != nil {
		return nil, err
	}
	defer in.Close()
	return io.ReadAll(io.LimitReader(in, maxLockRead))
}

// findLock returns the lock file by which a program has a file open, an unexpired one if there are several.
func findLock(root *os.Root, file string) (l lockFile, found bool) {
	for _, lock := range locksOf(file) {
		other, there := readLock(root, lock)
		if there && other.writtenBy == "" && (!found || l.isExpired) {
			l, found = other, true
		}
	}
	return l, found
}

// parseLock reads the content of the lock file called name.
func parseLock(name string, content []byte) lockFile {
	switch {
	case strings.HasPrefix(name, librePrefix):
		return parseLibreLock(string(content))
	case strings.HasPrefix(name, microsoftPrefix):
		return lockFile{holder: parseMicrosoftLock(name, content)}
	}
	return lockFile{}
}

// parseLibreLock reads five fields: the user's name, login and host, the time, and the address of the user's profile.
// A comma ends each field, a semicolon the last, and a backslash escapes either.
func parseLibreLock(content string) lockFile {
	var fields []string
	var field strings.Builder
	for i := 0; i < len(content); i++ {
		switch c := content[i]; {
		case c == '\\' && i+1 < len(content):
			i++
			field.WriteByte(content[i])
		case c == ',' || c == ';':
			fields = append(fields, strings.TrimSpace(field.String()))
			field.Reset()
		default:
			field.WriteByte(c)
		}
	}
	if len(fields) < 5 {
		return lockFile{}
	}
	l := lockFile{holder: fields[0]}
	if l.holder == "" {
		l.holder = fields[1]
	}
	if rest, isNotice := strings.CutPrefix(fields[4], noticeMark); isNotice {
		node, octal, _ := strings.Cut(rest, " ")
		mode, _ := strconv.ParseUint(octal, 8, 9) // a damaged one fits no file
		l.writtenBy, l.mode = node, fs.FileMode(mode)
	}
	return l
}

// noticeText returns the content of a lock file by which a node tells LibreOffice who has a file open.
func noticeText(l lockFile, since time.Time) []byte {
	holder := strings.NewReplacer(`\`, `\\`, ",", `\,`, ";", `\;`).Replace(l.holder)
	return fmt.Appendf(nil, "%s,,erwik,%s,%s%s %o;", holder, since.Format("02.01.2006 15:04"), noticeMark, l.writtenBy, uint32(l.mode.Perm()))
}

// parseMicrosoftLock returns the user's name. Its length has two bytes, and its letters are UTF-16. Both follow a copy of
// the name in the user's code page, which Word pads to 54 bytes, and the other programs to 55.
func parseMicrosoftLock(name string, content []byte) string {
	at := 55
	if slices.Contains(wordEndings, strings.ToLower(path.Ext(name))) {
		at = 54
	}
	if len(content) < at+2 {
		return ""
	}
	length, rest := int(binary.LittleEndian.Uint16(content[at:])), content[at+2:]
	if 2*length > len(rest) {
		return ""
	}
	units := make([]uint16, length)
	for i := range units {
		units[i] = binary.LittleEndian.Uint16(rest[2*i:])
	}
	return strings.TrimSpace(string(utf16.Decode(units)))
}

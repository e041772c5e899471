package docsearch

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/doctext"
)

const (
	// maxPassage is how many bytes of a text are read for one excerpt.
	maxPassage = 16 << 10
	// maxWords bounds the different words of a document. Each costs the node memory while it is indexed, and a table of
	// numbers can have ten times as many as a thick book.
	maxWords = 60_000
)

// The entries of an archive, in their order.
const (
	summaryEntry = iota
	hiddenEntry
	firstPassageEntry
)

// shelf is the folder that has the result of reading each content, as an uncompressed zip archive. Nothing is synced:
// the checksums of an archive reveal what a crash has damaged, and that is read again.
type shelf string

// summary is all of a result but its text.
type summary struct {
	Failure   doctext.Failure `json:"failure,omitempty"`
	Truncated bool            `json:"truncated,omitempty"`
	Parts     []int           `json:"parts"` // for each passage, the index of the part that it is from
}

func (s shelf) path(id contentID) string { return filepath.Join(string(s), string(id)) }

// put stores the result of reading a content. failure is empty after a success.
func (s shelf) put(id contentID, text doctext.Text, failure doctext.Failure) error {
	if err := os.MkdirAll(string(s), 0o700); err != nil {
		return err
	}
	unfinished := s.path("unfinished") // a reader would take half an archive for a damaged one
	if err := os.WriteFile(unfinished, pack(text, failure), 0o600); err != nil {
		return err
	}
	return os.Rename(unfinished, s.path(id))
}

// pack returns the archive of a result. It writes to memory, so nothing can fail.
func pack(text doctext.Text, failure doctext.Failure) []byte {
	about := summary{Failure: failure, Truncated: text.Truncated}
	entries := []string{summaryEntry: "", hiddenEntry: text.Hidden}
	for number, part := range text.Parts {
		for _, passage := range cutPassages(part) {
			entries = append(entries, passage)
			about.Parts = append(about.Parts, number)
		}
	}
	if count := countIndexable(entries[firstPassageEntry:]); count < len(about.Parts) {
		end := firstPassageEntry + count
		entries[hiddenEntry] = strings.Join(entries[end:], "") + text.Hidden // so an erasure still finds it
		entries, about.Parts, about.Truncated = entries[:end], about.Parts[:count], true
	}
	encoded, _ := json.Marshal(about)
	entries[summaryEntry] = string(encoded)

	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	for i, content := range entries {
		entry, _ := archive.CreateHeader(&zip.FileHeader{Name: strconv.Itoa(i)})
		_, _ = io.WriteString(entry, content)
	}
	_ = archive.Close()
	return out.Bytes()
}

// countIndexable returns how many of passages stay within maxWords. Chinese and Japanese characters do not count,
// since the index takes them one by one, and so has few.
func countIndexable(passages []string) int {
	endsWord := func(r rune) bool {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) && !unicode.IsMark(r) {
			return true
		}
		return r >= utf8.RuneSelf && unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana)
	}
	words := map[string]bool{}
	for count, passage := range passages {
		for word := range strings.FieldsFuncSeq(passage, endsWord) {
			words[word] = true
		}
		if len(words) > maxWords {
			return count
		}
	}
	return len(passages)
}

// cutPassages cuts part into pieces, and ends the last one with a line feed. An empty part has none.
func cutPassages(part string) (passages []string) {
	if part == "" {
		return nil
	}
	for len(part) > maxPassage {
		end := passageEnd(part)
		passages = append(passages, part[:end])
		part = part[end:]
	}
	return append(passages, part+"\n")
}

// passageEnd returns where the first passage of a long text ends: with a line, or else a word, or else a character.
func passageEnd(text string) int {
	const least = maxPassage / 2
	endsLine := func(r rune) bool { return r == '\n' }
	for _, ends := range []func(rune) bool{endsLine, unicode.IsSpace, unicode.IsPunct} {
		if at := strings.LastIndexFunc(text[least:maxPassage], ends); at >= 0 {
			return least + at
		}
	}
	end := maxPassage
	for end > least && !utf8.RuneStart(text[end]) {
		end--
	}
	return end
}

// keepOnly removes all but the results for wanted.
func (s shelf) keepOnly(wanted map[contentID]bool) error {
	return removeAllBut(string(s), func(name string) bool { return wanted[contentID(name)] })
}

// removeAllBut removes the entries of dir that stays refuses. dir need not exist.
func removeAllBut(dir string, stays func(name string) bool) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, entry := range entries {
		if !stays(entry.Name()) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, entry.Name())))
		}
	}
	return err
}

// result is an open archive. It must be closed.
type result struct {
	summary
	archive *zip.ReadCloser
}

// open fails if the content has not been read, or its result is damaged.
func (s shelf) open(id contentID) (*result, error) {
	archive, err := zip.OpenReader(s.path(id))
	if err != nil {
		return nil, err
	}
	r := &result{archive: archive}
	encoded, err := r.entry(summaryEntry)
	if err == nil {
		err = json.Unmarshal([]byte(encoded), &r.summary)
	}
	if err != nil {
		r.close()
		return nil, err
	}
	return r, nil
}

func (r *result) close() { _ = r.archive.Close() } // it was only read

func (r *result) entry(number int) (string, error) {
	if number >= len(r.archive.File) {
		return "", zip.ErrFormat
	}
	entry, err := r.archive.File[number].Open()
	if err != nil {
		return "", err
	}
	defer entry.Close()
	content, err := io.ReadAll(entry)
	return string(content), err
}

// wholeResult is an archive in memory.
type wholeResult struct {
	summary
	hidden   string
	passages []string
}

// load reads all of the result for a content, and so verifies it.
func (s shelf) load(id contentID) (wholeResult, error) {
	r, err := s.open(id)
	if err != nil {
		return wholeResult{}, err
	}
	defer r.close()
	entries := make([]string, firstPassageEntry+len(r.Parts))
	for i := hiddenEntry; i < len(entries); i++ {
		if entries[i], err = r.entry(i); err != nil {
			return wholeResult{}, err
		}
	}
	return wholeResult{r.summary, entries[hiddenEntry], entries[firstPassageEntry:]}, nil
}

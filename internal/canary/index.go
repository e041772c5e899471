package canary

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"os"
	"slices"
	"strings"
	"unicode"

	segment "github.com/blevesearch/scorch_segment_api/v2"
	zap "github.com/blevesearch/zapx/v17"
)

// inSegment searches a file of the search index. Deletions are noted elsewhere, so it sees deleted documents too.
func inSegment(data, text []byte) (bool, error) {
	end := len(data) - crc32.Size
	if end <= 0 || crc32.ChecksumIEEE(data[:end]) != binary.BigEndian.Uint32(data[end:]) {
		return false, nil // it is being written
	}
	private, err := os.CreateTemp("", "canary") // the library maps its file, which must not change then
	if err != nil {
		return false, err
	}
	defer os.Remove(private.Name())
	_, err = private.Write(data)
	if err = errors.Join(err, private.Close()); err != nil {
		return false, err
	}
	s, err := new(zap.ZapPlugin).Open(private.Name())
	if err != nil {
		return false, err
	}
	defer s.Close()
	if found, err := inStoredFields(s, text); found || err != nil {
		return found, err
	}
	return inTerms(s, string(text))
}

func inStoredFields(s segment.Segment, text []byte) (found bool, err error) {
	for document := uint64(0); document < s.Count() && !found && err == nil; document++ {
		err = s.VisitStoredFields(document, func(_ string, _ byte, value []byte, _ []uint64) bool {
			found = found || bytes.Contains(value, text)
			return !found
		})
	}
	return found, err
}

// inTerms reports whether each word of a text is in some term.
func inTerms(s segment.Segment, text string) (bool, error) {
	missing := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	if len(missing) == 0 {
		return false, nil
	}
	for _, field := range s.Fields() {
		dictionary, err := s.Dictionary(field)
		if err != nil {
			return false, err
		}
		for terms := dictionary.AutomatonIterator(nil, nil, nil); ; {
			entry, err := terms.Next()
			if err != nil {
				return false, err
			}
			if entry == nil {
				break
			}
			term := strings.ToLower(entry.Term)
			missing = slices.DeleteFunc(missing, func(word string) bool { return strings.Contains(term, word) })
		}
	}
	return len(missing) == 0, nil
}

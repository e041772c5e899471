package secret

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"compress/bzip2"
	"compress/flate"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"regexp"
	"slices"

	"github.com/klauspost/compress/zstd"
	"github.com/mikelolasagasti/xz"

	"github.com/erwik/erwik/storage"
)

// This file looks into tar, zip, gzip, bzip2, xz and Zstandard files. A backup itself is a tar file in Zstandard.

const (
	headSize = 4 << 10
	// maxUnpacked bounds the bytes that one check decompresses, and maxDepth the archives within archives.
	maxUnpacked = 256 << 20
	maxDepth    = 5
	maxWindow   = 128 << 20 // what zstd --long needs, and more than xz -9
	// storedSize is how much of an uncompressed entry of a zip stream is read. It holds a block of Zstandard.
	storedSize = 256 << 10
)

const (
	zstdMagic = "\x28\xb5\x2f\xfd"
	gzipMagic = "\x1f\x8b\x08"
	xzMagic   = "\xfd7zXZ\x00"
	zipMagic  = "PK\x03\x04"
	zipHeader = 30 // bytes before the name of an entry
)

var (
	bzip2Start      = regexp.MustCompile(`^BZh[1-9]1AY&SY`)
	operatorKeyText = regexp.MustCompile(`^(?:\x{feff}|\x{fffd}{2})?\s*([A-Z2-7]{52})\s*$`) // after a byte order mark
)

// search looks through one file.
type search struct {
	left  int64 // bytes that it may still decompress
	found *Error
}

// note keeps the finding that says most.
func (s *search) note(found *Error) {
	order := []Kind{CutOff, OperatorKey, NodeKey, Backup}
	if s.found == nil || slices.Index(order, found.Kind) > slices.Index(order, s.found.Kind) {
		s.found = found
	}
}

func (s *search) done() bool { return s.left <= 0 || s.found != nil && !s.found.Node.IsZero() }

// noteEnd notes an archive whose reader has failed because the file ends too early. That does not count within a
// whole one, in which it can never be completed.
func (s *search) noteEnd(err error, outermost bool) {
	if outermost && s.left > 0 && (errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, xz.ErrBuf)) {
		s.note(&Error{Kind: CutOff})
	}
}

// unpacked counts what a decompressor yields against the limit of a search.
type unpacked struct {
	io.Reader
	*search
}

func (u unpacked) Read(b []byte) (int, error) {
	if u.left <= 0 {
		return 0, io.EOF
	}
	n, err := u.Reader.Read(b)
	u.left -= int64(n)
	return n, err
}

// inStream looks at an entry that lies within depth archives. Compression of the whole file is no level.
func (s *search) inStream(stream io.Reader, depth int) {
	in := bufio.NewReaderSize(stream, headSize)
	for range maxDepth {
		head, err := in.Peek(headSize) // a shorter file is all head
		s.noteEnd(err, depth == 0)
		plain, release := decompress(in, head)
		if plain == nil {
			s.inPlain(in, head, depth)
			return
		}
		defer release()
		in = bufio.NewReaderSize(unpacked{plain, s}, headSize)
	}
}

// decompress returns nil if a stream that begins with head is not compressed.
func decompress(in io.Reader, head []byte) (plain io.Reader, release func()) {
	var err error
	release = func() {}
	skippable := len(head) >= 4 && head[0]&0xf0 == 0x50 && string(head[1:4]) == "\x2a\x4d\x18" // as pzstd begins
	switch {
	case bytes.HasPrefix(head, []byte(zstdMagic)), skippable:
		var decoder *zstd.Decoder
		decoder, err = zstd.NewReader(in, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecoderMaxWindow(maxWindow))
		plain, release = decoder, decoder.Close
	case bytes.HasPrefix(head, []byte(gzipMagic)):
		plain, err = gzip.NewReader(in)
	case bytes.HasPrefix(head, []byte(xzMagic)):
		plain, err = xz.NewReader(in, maxWindow)
	case bzip2Start.Match(head):
		plain = bzip2.NewReader(in)
	}
	if err != nil {
		return bytes.NewReader(nil), func() {}
	}
	return plain, release
}

func (s *search) inPlain(in io.Reader, head []byte, depth int) {
	switch {
	case depth >= maxDepth:
	case bytes.HasPrefix(head, []byte(zipMagic)):
		s.inZipStream(in, depth)
	case len(head) > 262 && string(head[257:262]) == "ustar":
		s.inTar(in, depth)
	default:
		s.inText(bytes.ReplaceAll(head, []byte{0}, nil)) // UTF-16 too
	}
}

func (s *search) inText(text []byte) {
	if found, ok := errors.AsType[*Error](CheckText(text)); ok {
		s.note(found)
	} else if match := operatorKeyText.FindSubmatch(text); match != nil {
		s.note(&Error{Kind: OperatorKey, operatorKey: string(match[1])})
	}
}

func (s *search) inTar(stream io.Reader, depth int) {
	entries := tar.NewReader(stream)
	for first := true; !s.done(); first = false {
		header, err := entries.Next()
		switch {
		case err != nil:
			s.noteEnd(err, depth == 0)
			return
		case first && header.Name == "about":
			s.inDescription(entries)
		default:
			s.inStream(entries, depth+1)
		}
	}
}

// inDescription reads the entry with which every backup begins.
func (s *search) inDescription(entry io.Reader) {
	var about storage.Backup
	err := json.NewDecoder(io.LimitReader(entry, 1<<20)).Decode(&about)
	if err == nil && about.Format > 0 && !about.Node.IsZero() {
		s.note(&Error{Kind: Backup, Node: about.Node})
	}
}

// inZipFile reports whether a file is a whole zip file, and then looks through it.
func (s *search) inZipFile(file io.ReaderAt, size int64) bool {
	magic := make([]byte, len(zipMagic))
	if _, err := file.ReadAt(magic, 0); err != nil || string(magic) != zipMagic {
		return false
	}
	archive, err := zip.NewReader(file, size)
	if err != nil { // its directory comes last
		s.note(&Error{Kind: CutOff})
		return false
	}
	for _, entry := range archive.File {
		if s.done() {
			break
		}
		if content, err := entry.Open(); err == nil {
			s.inStream(unpacked{content, s}, 1)
			content.Close()
		}
	}
	return true
}

// inZipStream finds the entries of a zip file by their own headers, where its directory is out of reach.
func (s *search) inZipStream(stream io.Reader, depth int) {
	in := bufio.NewReaderSize(stream, storedSize)
	for !s.done() && skipTo(in, zipMagic) {
		header := make([]byte, zipHeader)
		if _, err := io.ReadFull(in, header); err != nil {
			return
		}
		field := func(at int) int { return int(binary.LittleEndian.Uint16(header[at:])) }
		method, nameSize, extraSize := field(8), field(26), field(28)
		if _, err := in.Discard(nameSize + extraSize); err != nil {
			return
		}
		s.left -= headSize // so that a file of nothing but headers ends too
		if method == int(zip.Deflate) {
			s.inStream(unpacked{flate.NewReader(in), s}, depth+1)
		} else if start, _ := in.Peek(storedSize); !bytes.HasPrefix(start, []byte(zipMagic)) { // this loop finds those entries
			s.inStream(unpacked{bytes.NewReader(start), s}, depth+1)
		}
	}
}

// skipTo reports whether a signature follows, and moves there.
func skipTo(in *bufio.Reader, signature string) bool {
	for {
		window, err := in.Peek(headSize)
		if at := bytes.Index(window, []byte(signature)); at >= 0 {
			in.Discard(at)
			return true
		}
		if err != nil {
			return false
		}
		in.Discard(len(window) - len(signature) + 1)
	}
}

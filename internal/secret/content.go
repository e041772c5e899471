// Package secret recognises what must never become a page or an attachment, because a wiki's history cannot be
// purged: backups and node keys by their content, and other secrets by their paths. It guards against accidents;
// whoever can read a secret can always disguise it.
package secret

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"compress/gzip"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"regexp"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/erwik/erwik/storage"
)

// Kind says what a secret is. It completes "it is …".
type Kind string

// The kinds of secrets.
const (
	Backup  Kind = "a backup of a node"
	NodeKey Kind = "the private key of a node"
	// CutOff is compressed like a backup, and ends before it shows what it is. It may still be being written.
	CutOff   Kind = "cut off, and may be the beginning of a backup"
	NodeData Kind = "part of a node's data directory"
	Setting  Kind = "a secret file of the node's settings"
)

// Error is a file that must stay out of the wiki.
type Error struct {
	Kind Kind
	Node storage.NodeID // whose key the file holds, if its content says so
	Time time.Time      // of a backup
}

func (e *Error) Error() string { return "it is " + string(e.Kind) + ", which must not enter the wiki" }

const (
	headSize = 4 << 10
	// maxUnpacked bounds the bytes that one check decompresses, and maxDepth the archives within archives.
	maxUnpacked = 256 << 20
	maxDepth    = 4
	maxWindow   = 128 << 20 // what zstd --long needs
)

var (
	zstdMagic = []byte{0x28, 0xb5, 0x2f, 0xfd}
	gzipMagic = []byte{0x1f, 0x8b}
	zipMagic  = []byte("PK\x03\x04")
	// keyText allows for the line ends, indentation and quoting that editors add.
	keyText = regexp.MustCompile(`erwik node key 1[\s>]+([0-9a-f]{64})`)
)

// CheckText returns an [*Error] if a text holds a node key anywhere.
func CheckText(text []byte) error {
	match := keyText.FindSubmatch(text)
	if match == nil {
		return nil
	}
	seed, _ := hex.DecodeString(string(match[1])) // the pattern has checked it
	public := ed25519.NewKeyFromSeed(seed).Public().(ed25519.PublicKey)
	return &Error{Kind: NodeKey, Node: storage.NodeID(public)}
}

// Redact removes the node keys from a text.
func Redact(text string) string {
	return keyText.ReplaceAllLiteralString(text, "(a node key was removed)")
}

// Check returns an [*Error] if a file is a backup or a node key, also within tar, zip, gzip and Zstandard files.
// Any other error is one of reading it.
func Check(file io.ReaderAt, size int64) error {
	source := &watchedFile{ReaderAt: file}
	s := &search{left: maxUnpacked}
	found := s.inStream(io.NewSectionReader(source, 0, size), 0)
	if found == nil {
		found = s.inZip(source, size)
	}
	if source.err != nil {
		return source.err
	}
	return found
}

// watchedFile tells a failure of the file from an invalid archive, which is no error.
type watchedFile struct {
	io.ReaderAt
	err error
}

func (f *watchedFile) ReadAt(b []byte, at int64) (int, error) {
	n, err := f.ReaderAt.ReadAt(b, at)
	if err != nil && !errors.Is(err, io.EOF) {
		f.err = err
	}
	return n, err
}

// search looks through one file. Its methods return an [*Error] or nil.
type search struct{ left int64 }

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

func (s *search) inStream(stream io.Reader, depth int) error {
	in := bufio.NewReaderSize(stream, headSize)
	head, _ := in.Peek(headSize) // a shorter file is all head
	switch {
	case depth > maxDepth:
		return nil
	case bytes.HasPrefix(head, zstdMagic):
		return s.inZstd(in, depth)
	case bytes.HasPrefix(head, gzipMagic):
		plain, err := gzip.NewReader(in)
		if err != nil {
			return nil
		}
		return s.inStream(unpacked{plain, s}, depth+1)
	case len(head) > 262 && string(head[257:262]) == "ustar":
		return s.inTar(in, depth)
	}
	return CheckText(bytes.ReplaceAll(head, []byte{0}, nil)) // UTF-16 too
}

func (s *search) inZstd(stream io.Reader, depth int) error {
	decoder, err := zstd.NewReader(stream,
		zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecoderMaxWindow(maxWindow))
	if err != nil {
		return nil
	}
	defer decoder.Close()
	plain := bufio.NewReader(unpacked{decoder, s})
	if _, err := plain.Peek(1); depth == 0 && errors.Is(err, io.ErrUnexpectedEOF) {
		return &Error{Kind: CutOff}
	}
	return s.inStream(plain, depth+1)
}

func (s *search) inTar(stream io.Reader, depth int) error {
	entries := tar.NewReader(stream)
	for first := true; ; first = false {
		header, err := entries.Next()
		if err != nil {
			return nil
		}
		var found error
		if first && header.Name == "about" {
			found = describedBackup(entries)
		} else {
			found = s.inStream(entries, depth+1)
		}
		if found != nil {
			return found
		}
	}
}

// describedBackup reads the entry with which every backup begins.
func describedBackup(entry io.Reader) error {
	var about storage.Backup
	err := json.NewDecoder(io.LimitReader(entry, 1<<20)).Decode(&about)
	if err != nil || about.Format == 0 || about.Node.IsZero() {
		return nil
	}
	return &Error{Kind: Backup, Node: about.Node, Time: about.Time}
}

func (s *search) inZip(file io.ReaderAt, size int64) error {
	magic := make([]byte, len(zipMagic))
	if _, err := file.ReadAt(magic, 0); err != nil || !bytes.Equal(magic, zipMagic) {
		return nil
	}
	archive, err := zip.NewReader(file, size)
	if err != nil {
		return nil
	}
	for _, entry := range archive.File {
		content, err := entry.Open()
		if err != nil {
			continue
		}
		found := s.inStream(unpacked{content, s}, 1)
		content.Close()
		if found != nil || s.left <= 0 {
			return found
		}
	}
	return nil
}

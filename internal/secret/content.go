// Package secret recognises what must never become a page or an attachment, because it is on all nodes at
// once: backups and node keys by their content, and other secrets by their paths. It guards against accidents;
// whoever can read a secret can always disguise it.
package secret

import (
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"io"
	"regexp"

	"github.com/erwik/erwik/storage"
)

// Kind says what a secret is. It completes "it is …".
type Kind string

// The kinds of secrets.
const (
	Backup      Kind = "a backup of a node"
	NodeKey     Kind = "the private key of a node"
	OperatorKey Kind = "the operator key of a node"
	// CutOff ends before it has shown all that it holds. It may still be being written.
	CutOff   Kind = "an archive that is cut off, and may hold a backup"
	NodeData Kind = "part of a node's data directory"
	Setting  Kind = "a secret file of the node's settings"
)

// Error is a file that must stay out of the wiki.
type Error struct {
	Kind        Kind
	Node        storage.NodeID // whose key the file holds, if its content says so
	operatorKey string
}

func (e *Error) Error() string { return "it is " + string(e.Kind) + ", which must not enter the wiki" }

// keyText allows for the line ends, indentation and quoting that editors add.
var keyText = regexp.MustCompile(`erwik node key 1[\s>]+([0-9a-f]{64})`)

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

// Check returns an [*Error] if a file is a backup or a key of a node, also within archives; see archive.go.
// Any other error is one of reading it.
func Check(file io.ReaderAt, size int64) error {
	source := &watchedFile{ReaderAt: file}
	s := &search{left: maxUnpacked}
	if !s.inZipFile(source, size) {
		s.inStream(io.NewSectionReader(source, 0, size), 0)
	}
	switch {
	case source.err != nil:
		return source.err
	case s.found != nil:
		return s.found
	}
	return nil
}

// watchedFile tells a failure of the file from an invalid archive, which is no error.
type watchedFile struct {
	io.ReaderAt
	err error
}

func (f *watchedFile) ReadAt(b []byte, at int64) (int, error) {
	if at < 0 { // an invalid zip file asks for this
		return 0, io.EOF
	}
	n, err := f.ReaderAt.ReadAt(b, at)
	if err != nil && !errors.Is(err, io.EOF) {
		f.err = err
	}
	return n, err
}

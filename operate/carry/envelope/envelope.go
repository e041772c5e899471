// Package envelope signs and encrypts the files on a stick, with age. docs/internals/protocol.md has the format.
//
// Anybody can encrypt to a node, so each file is also signed. The signature covers the header, and the hash of the
// body. So a header can be trusted without reading the rest.
package envelope

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"filippo.io/age"

	"github.com/erwik/erwik/storage/format"
)

const (
	// MaxFile bounds a file, far below the limit of FAT32.
	MaxFile = 16 << 20
	// MaxRecipients bounds those of a file.
	MaxRecipients = 256
	// StartSize is how much of a file [Opener.Header] needs.
	StartSize = 128 << 10
	// maxHeader keeps the header within the first chunk of age, which has 64 KiB.
	maxHeader = 60 << 10

	magic   = "erwik carry\n"
	version = 1
)

// The reasons for which a file does not open.
var (
	ErrNotAddressed = errors.New("the file is encrypted to other nodes")
	ErrDamaged      = errors.New("the file is damaged")
	ErrNewer        = errors.New("the file is from a later release")
)

// Letter is what a file holds.
type Letter struct {
	Writer       format.NodeID
	Header, Body []byte
}

// preamble follows the magic and the version.
type preamble struct {
	Writer     format.NodeID
	Signature  [ed25519.SignatureSize]byte
	BodySum    [sha256.Size]byte
	HeaderSize uint32
}

func (p *preamble) signed(header []byte) []byte {
	return slices.Concat([]byte(magic), []byte{version}, p.BodySum[:], header)
}

// Seal returns a file that the holders of some keys can open.
func Seal(key ed25519.PrivateKey, to []format.NodeID, header, body []byte) ([]byte, error) {
	if len(to) > MaxRecipients || len(header) > maxHeader {
		return nil, fmt.Errorf("a file for %d nodes, with a header of %d bytes; the limits are %d and %d", len(to), len(header), MaxRecipients, maxHeader)
	}
	p := preamble{Writer: PublicKey(key), BodySum: sha256.Sum256(body), HeaderSize: uint32(len(header))}
	copy(p.Signature[:], ed25519.Sign(key, p.signed(header)))
	start, err := binary.Append(append([]byte(magic), version), binary.BigEndian, p)
	if err != nil {
		return nil, err
	}
	file, err := encrypt(to, start, header, body)
	if len(file) > MaxFile {
		return nil, fmt.Errorf("a file of %d bytes; the limit is %d", len(file), MaxFile)
	}
	return file, err
}

func encrypt(to []format.NodeID, pieces ...[]byte) ([]byte, error) {
	var file bytes.Buffer
	w, err := age.Encrypt(&file, recipients(to))
	if err != nil {
		return nil, err
	}
	for _, piece := range pieces {
		file.Grow(len(piece) + len(piece)/1000)
		if _, err := w.Write(piece); err != nil {
			return nil, err
		}
	}
	err = w.Close()
	return file.Bytes(), err
}

// Opener opens the files that are encrypted to one of its keys.
type Opener struct{ identities []age.Identity }

// NewOpener returns an opener for some keys.
func NewOpener(keys ...ed25519.PrivateKey) (*Opener, error) {
	o := new(Opener)
	for _, key := range keys {
		i, err := newIdentity(key)
		if err != nil {
			return nil, err
		}
		o.identities = append(o.identities, i)
	}
	return o, nil
}

// Header returns a verified letter without its body.
func (o *Opener) Header(start []byte) (Letter, error) {
	plain, err := o.decrypt(start)
	if err != nil {
		return Letter{}, err
	}
	letter, _, err := readHeader(plain)
	return letter, err
}

// Open returns a whole verified letter.
func (o *Opener) Open(file []byte) (Letter, error) {
	plain, err := o.decrypt(file)
	if err != nil {
		return Letter{}, err
	}
	letter, sum, err := readHeader(plain)
	if err != nil {
		return Letter{}, err
	}
	body := bytes.NewBuffer(make([]byte, 0, len(file)+bytes.MinRead))
	if _, err := body.ReadFrom(plain); err != nil || sha256.Sum256(body.Bytes()) != sum {
		return Letter{}, ErrDamaged
	}
	letter.Body = body.Bytes()
	return letter, nil
}

func (o *Opener) decrypt(file []byte) (io.Reader, error) {
	plain, err := age.Decrypt(bytes.NewReader(file), o.identities...)
	if _, noMatch := errors.AsType[*age.NoIdentityMatchError](err); noMatch {
		return nil, ErrNotAddressed
	}
	if err != nil {
		return nil, ErrDamaged
	}
	return plain, nil
}

func readHeader(plain io.Reader) (letter Letter, bodySum [sha256.Size]byte, err error) {
	start := make([]byte, len(magic)+1)
	if _, err := io.ReadFull(plain, start); err != nil || !bytes.HasPrefix(start, []byte(magic)) {
		return letter, bodySum, ErrDamaged
	}
	if start[len(magic)] != version {
		return letter, bodySum, ErrNewer
	}
	var p preamble
	if err := binary.Read(plain, binary.BigEndian, &p); err != nil || p.HeaderSize > maxHeader {
		return letter, bodySum, ErrDamaged
	}
	header := make([]byte, p.HeaderSize)
	if _, err := io.ReadFull(plain, header); err != nil || !format.SignedBy(p.Writer, p.signed(header), &p.Signature) {
		return letter, bodySum, ErrDamaged
	}
	return Letter{Writer: p.Writer, Header: header}, p.BodySum, nil
}

package format

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/lib/filesize"
)

// MaxChunk is the size of a chunk in bytes. The last chunk of a file may be smaller.
const MaxChunk = 1 << 20

// MaxFile is the largest git push, and the largest file that git and all releases take, in bytes. A manifest may
// describe a larger file, of up to 2 GiB.
const MaxFile = 64 << 20

// maxManifest is the largest manifest, in bytes.
const maxManifest = 256 + int(filesize.Max/MaxChunk)*(len("chunk \n")+2*sha256.Size)

// ChunkID names a chunk: the SHA-256 of its bytes.
type ChunkID [sha256.Size]byte

// String returns 64 hex digits.
func (id ChunkID) String() string { return hex.EncodeToString(id[:]) }

// ParseChunkID reads exactly what String returns.
func ParseChunkID(text string) (id ChunkID, err error) {
	if len(text) != 2*len(id) || strings.ToLower(text) != text {
		return id, fmt.Errorf("%w: file chunk %.80q is not 64 lower-case hex digits", ErrInvalid, text)
	}
	if _, err := hex.Decode(id[:], []byte(text)); err != nil {
		return id, fmt.Errorf("%w: file chunk %.80q: %w", ErrInvalid, text, err)
	}
	return id, nil
}

// Manifest is the content of a commit of kind file. Its text has these lines:
//
//	erwik file 1
//	size <bytes>
//	sha256 <64 hex>             of the whole file, as claimed by the saving node
//	chunk <64 hex>              for each MaxChunk bytes, and for the rest
type Manifest struct {
	Size   int64
	SHA256 [sha256.Size]byte
	Chunks []ChunkID
}

const manifestHeader = "erwik file 1"

// Encode returns the text of the manifest.
func (m *Manifest) Encode() []byte {
	b := make([]byte, 0, 128+len(m.Chunks)*(len("chunk \n")+2*sha256.Size))
	b = append(b, manifestHeader+"\nsize "...)
	b = strconv.AppendInt(b, m.Size, 10)
	b = append(b, "\nsha256 "...)
	b = append(hex.AppendEncode(b, m.SHA256[:]), '\n')
	for i := range m.Chunks {
		b = append(b, "chunk "...)
		b = append(hex.AppendEncode(b, m.Chunks[i][:]), '\n')
	}
	return b
}

// ChunkSize returns the size of a chunk, by its index.
func (m *Manifest) ChunkSize(i int) int {
	return int(min(MaxChunk, m.Size-int64(i)*MaxChunk))
}

// ParseManifest reads exactly what Encode returns. If there is at most one chunk, the
// SHA-256 must match it.
func ParseManifest(text []byte) (*Manifest, error) {
	refuse := func(why string) (*Manifest, error) {
		return nil, fmt.Errorf("%w: manifest: %s", ErrInvalid, why)
	}
	if len(text) > maxManifest {
		return refuse(fmt.Sprintf("%d bytes, at most %d", len(text), maxManifest))
	}
	lines := strings.Split(string(text), "\n")
	if len(lines) < 4 || lines[0] != manifestHeader || lines[len(lines)-1] != "" {
		return refuse("unknown version")
	}
	m := &Manifest{}
	size, found := strings.CutPrefix(lines[1], "size ")
	n, err := strconv.ParseUint(size, 10, 63)
	if !found || err != nil || int64(n) > filesize.Max {
		return refuse(fmt.Sprintf("line %.60q has no size up to %d", lines[1], filesize.Max))
	}
	m.Size = int64(n)
	sum, found := strings.CutPrefix(lines[2], "sha256 ")
	whole, err := ParseChunkID(sum)
	if !found || err != nil {
		return refuse("missing SHA-256")
	}
	m.SHA256 = whole
	lines = lines[3 : len(lines)-1]
	if want := int((m.Size + MaxChunk - 1) / MaxChunk); len(lines) != want {
		return refuse(fmt.Sprintf("%d chunks, want %d", len(lines), want))
	}
	if len(lines) > 0 {
		m.Chunks = make([]ChunkID, len(lines))
	}
	for i, line := range lines {
		name, found := strings.CutPrefix(line, "chunk ")
		if m.Chunks[i], err = ParseChunkID(name); !found || err != nil {
			return refuse(fmt.Sprintf("line %.80q has no chunk", line))
		}
	}
	switch {
	case len(m.Chunks) == 0 && m.SHA256 != sha256.Sum256(nil), len(m.Chunks) == 1 && m.SHA256 != m.Chunks[0]:
		return refuse("SHA-256 does not match the chunks")
	case !bytes.Equal(m.Encode(), text):
		return refuse("not canonical")
	}
	return m, nil
}

package carry

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"slices"

	"github.com/erwik/erwik/storage"
)

// This file and state.go have what is inside the envelopes. Sticks outlive releases: add fields and kinds, and change none.

const (
	// partSize is the size of a body at which the next part begins.
	partSize = 8 << 20
	// maxItems bounds the frames or chunks of a part.
	maxItems = 512
)

// kind says what the body of a file is.
type kind string

const (
	kindStates   kind = "states"   // that of the writer, then the newest one that it has of each other node
	kindRules    kind = "rules"    // see [Rules]
	kindCommits  kind = "commits"  // items: the data frames of a pull
	kindContents kind = "contents" // JSON: the contents of commits that a receiver has as stubs
	kindChunks   kind = "chunks"   // items: those of header.Chunks
)

// header describes a file.
type header struct {
	Kind    kind   `json:"kind"`
	Counter uint64 `json:"counter"` // of the state with which it was written
	Number  int    `json:"number"`  // its place among the files of that visit

	To      []storage.NodeID `json:"to"`                // the members that can read it
	Invited []invitation     `json:"invited,omitempty"` // and the codes
	Erased  string           `json:"erased,omitempty"`  // see erasedDigest
	All     bool             `json:"all,omitempty"`     // it was written with --all
	// HasRules says that the commits of the delivery must not be taken without its file of kindRules.
	HasRules bool      `json:"has_rules,omitempty"`
	Chunks   chunkList `json:"chunks,omitempty"`
	// Parts is the number of files of kindCommits, in the last of them; see whole.go.
	Parts int `json:"parts,omitempty"`
}

var errMalformed = errors.New("malformed")

// chunkList is one string in JSON.
type chunkList []storage.ChunkID

// MarshalText implements encoding.TextMarshaler.
func (l chunkList) MarshalText() ([]byte, error) {
	var raw []byte
	for _, id := range l {
		raw = append(raw, id[:]...)
	}
	return base64.StdEncoding.AppendEncode(nil, raw), nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (l *chunkList) UnmarshalText(text []byte) error {
	const size = len(storage.ChunkID{})
	raw, err := base64.StdEncoding.AppendDecode(nil, text)
	if err != nil || len(raw)%size != 0 || len(raw) > maxMissing*size {
		return errMalformed
	}
	*l = nil
	for id := range slices.Chunk(raw, size) {
		*l = append(*l, storage.ChunkID(id))
	}
	return nil
}

// lengthSize is that of the length before each item.
const lengthSize = 4

func appendItem(body, item []byte) []byte {
	return append(binary.BigEndian.AppendUint32(body, uint32(len(item))), item...)
}

func parseItems(body []byte) (items [][]byte, err error) {
	for len(body) > 0 {
		if len(body) < lengthSize || len(items) == maxItems {
			return nil, errMalformed
		}
		size, rest := binary.BigEndian.Uint32(body), body[lengthSize:]
		if uint64(size) > uint64(len(rest)) {
			return nil, errMalformed
		}
		items, body = append(items, rest[:size]), rest[size:]
	}
	return items, nil
}

func parseContents(body []byte) (contents map[storage.Hash][]byte, err error) {
	err = json.Unmarshal(body, &contents)
	return contents, err
}

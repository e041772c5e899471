package pattern

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"encoding/json"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// An SVG of Excalidraw holds its scene, compressed. The picture itself has an element for each line of a label, so only
// the scene has a text that was wrapped.

const (
	sceneStart, sceneEnd = "<!-- payload-start -->", "<!-- payload-end -->"
	// maxBeforeScene is how far into a file the scene may begin. maxScene bounds it, packed and unpacked. Both are bytes.
	maxBeforeScene, maxScene = 4 << 10, 32 << 20
)

// WithScene returns the bytes of file, followed by its unpacked scene if it is a drawing. So a match in the scene lies
// behind the end of the file, where no node takes other bytes for the erased text.
func WithScene(file io.Reader) io.Reader {
	var head bytes.Buffer
	_, err := io.CopyN(&head, file, maxBeforeScene)
	if err == nil && bytes.Contains(head.Bytes(), []byte(sceneStart)) {
		_, err = io.CopyN(&head, file, maxScene)
	}
	if err != nil {
		file = endedReader{err}
	}
	return io.MultiReader(&head, file, bytes.NewReader(sceneOf(head.Bytes())))
}

// endedReader repeats the error with which a file has ended, which may be io.EOF.
type endedReader struct{ err error }

// Read implements io.Reader.
func (r endedReader) Read([]byte) (int, error) { return 0, r.err }

// sceneOf returns the JSON of the scene in svg, or nothing if there is none. Of a damaged scene it returns what can be
// read, since an error would let one upload stop every erasure.
func sceneOf(svg []byte) []byte {
	_, payload, _ := bytes.Cut(svg, []byte(sceneStart))
	payload, _, _ = bytes.Cut(payload, []byte(sceneEnd))
	wrapped, _ := base64.StdEncoding.AppendDecode(nil, bytes.TrimSpace(payload))

	// The wrapper is JSON in which each character stands for one byte.
	var wrapper struct {
		Compressed bool   `json:"compressed"`
		Encoded    string `json:"encoded"`
	}
	if !utf8.Valid(wrapped) { // only the first version of the format used UTF-8
		wrapped, _ = charmap.ISO8859_1.NewDecoder().Bytes(wrapped)
	}
	if err := json.Unmarshal(wrapped, &wrapper); err != nil || !wrapper.Compressed {
		return wrapped // old files have the scene itself here
	}
	packed, _ := charmap.ISO8859_1.NewEncoder().Bytes([]byte(wrapper.Encoded))
	unpacker, err := zlib.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil
	}
	scene, _ := io.ReadAll(io.LimitReader(unpacker, maxScene))
	return scene
}

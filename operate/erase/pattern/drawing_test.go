package pattern

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"encoding/json"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"
)

func TestFindsTextInTheSceneOfADrawing(t *testing.T) {
	const scene = `{"type":"excalidraw","elements":[{"text":"张伟\nMiller"}]}`
	var packed bytes.Buffer
	packer := zlib.NewWriter(&packed)
	_, _ = packer.Write([]byte(scene)) // a buffer takes everything
	_ = packer.Close()
	characters, _ := charmap.ISO8859_1.NewDecoder().String(packed.String())
	inUTF8, _ := json.Marshal(map[string]any{"compressed": true, "encoded": characters})
	inBytes, _ := charmap.ISO8859_1.NewEncoder().Bytes(inUTF8)
	p, err := New("张伟 Miller")
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		payload []byte
		want    bool
	}{
		"version 2":    {inBytes, true},
		"version 1":    {inUTF8, true},
		"uncompressed": {[]byte(scene), true},
		"long":         {append(bytes.Repeat([]byte(" "), 2*maxBeforeScene), inBytes...), true},
		"damaged":      {inBytes[:36], false},
	} {
		svg := "<svg>" + sceneStart + base64.StdEncoding.EncodeToString(c.payload) + sceneEnd + "</svg>"
		m, err := p.FindIn(strings.NewReader(svg))
		if err != nil || m.Found() != c.want || m.Found() && m.At < int64(len(svg)) {
			t.Errorf("%s: got %+v and %v, want a match behind byte %d: %t", name, m, err, len(svg), c.want)
		}
	}
}

package inventory

import (
	"encoding/base64"
	"net/url"
	"testing"
)

func FuzzDecodeImage(f *testing.F) {
	for _, seed := range []string{"\x89PNG", "<svg/>", "data:image/png;base64,A", "data:image/gif,%"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, s string) {
		if content, extension := decodeImage(s); len(content) > len(s) || len(content) > 0 && extension == "" {
			t.Errorf("%q gives %q%s", s, content, extension)
		}
		for _, encoded := range []string{";base64,\n" + base64.StdEncoding.EncodeToString([]byte(s)), ";charset=utf-8," + url.PathEscape(s)} {
			if content, extension := decodeImage("data:image/PNG" + encoded); string(content) != s || extension != ".png" {
				t.Errorf("%q gives %q%s", encoded, content, extension)
			}
		}
	})
}

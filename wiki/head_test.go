package wiki_test

import "testing"

func TestHeadOfAFileHasTheHeadersOfGet(t *testing.T) {
	w := newWorld(t, nil)
	for name, content := range map[string]string{
		"utf8.csv": "Größe;Preis\n", "latin.csv": "Gr\xf6\xdfe;Preis\n", "wide.txt": "\xff\xfea\x00b\x00c\x00",
		"a.png": "picture", "unknown.xyz": "%PDF-1.4", "a.svg": "<svg/>",
	} {
		wantStatus(t, w.do("PUT", "/-/files/"+name, content), 201)
		get, head := w.get("/-/files/"+name), w.do("HEAD", "/-/files/"+name, "")
		for _, key := range []string{"Content-Type", "Content-Disposition", "Content-Length", "Content-Security-Policy", "ETag"} {
			if got, want := head.Header().Get(key), get.Header().Get(key); got != want || want == "" {
				t.Errorf("%s of %s: got %q, want %q", key, name, got, want)
			}
		}
	}
}

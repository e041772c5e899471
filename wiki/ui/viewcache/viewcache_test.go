package viewcache

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

type cache = Cache[string, struct{}, int]

func put(t *testing.T, c *cache, text, menu string) {
	t.Helper()
	frame, err := NewFrame([]byte("<a>"+Gap+"<b>"+Gap+"<c>"+Gap+"<d>"+Gap+"<e>"), []byte(text), struct{}{})
	if err != nil {
		t.Fatal(err)
	}
	c.Put("Home", frame, Navigation[int]{SearchForm: "form", Menu: menu, Onward: "next"})
}

func get(t *testing.T, c *cache, header http.Header) *httptest.ResponseRecorder {
	t.Helper()
	v, found := c.Get("Home")
	if !found {
		t.Fatal("the view is not kept")
	}
	response := httptest.NewRecorder()
	c.Send(response, &http.Request{Method: "GET", Header: header}, v)
	return response
}

func TestGapsAreFilled(t *testing.T) {
	c := New[string, struct{}, int](1 << 20)
	put(t, c, "text", "menu")
	const want = "<a>form<b>menu<c>text<d>next<e>"
	if got := get(t, c, nil).Body.String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	reader, err := gzip.NewReader(get(t, c, http.Header{"Accept-Encoding": {"gzip"}}).Body)
	if err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(reader)
	if err != nil || string(got) != want {
		t.Errorf("compressed: %q, %v", got, err)
	}
}

func TestTagCoversTextAndMenu(t *testing.T) {
	c := New[string, struct{}, int](1 << 20)
	put(t, c, "text", "menu")
	known := http.Header{"If-None-Match": {get(t, c, nil).Header().Get("Etag")}}
	for parts, want := range map[[2]string]int{{"text", "menu"}: 304, {"other", "menu"}: 200, {"text", "other"}: 200} {
		put(t, c, parts[0], parts[1])
		if got := get(t, c, known).Code; got != want {
			t.Errorf("%q: status %d, want %d", parts, got, want)
		}
	}
}

func TestFrameNeedsItsGaps(t *testing.T) {
	_, err := NewFrame([]byte("<a>"+Gap+"<b>"), nil, 0)
	if err == nil {
		t.Error("a frame with one gap is accepted")
	}
}

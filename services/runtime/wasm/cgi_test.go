package wasm

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestRespond(t *testing.T) {
	long := strings.Repeat("long\n\n", 100)
	for printed, want := range map[string]string{
		"Content-Type: text/plain\r\n\r\n" + long: "200 " + long, "\nbare": "200 bare", "Status: 404 Gone\nContent-Length: 1\n\nno": "404 no",
		"Location: /a\n\n": "302 ", "": "", "hello\n": "", "Status: 99\n\n": "",
	} {
		w := httptest.NewRecorder()
		err := respond(w, []byte(printed))
		if (err != nil) != (want == "") || err == nil && (fmt.Sprint(w.Code, " ", w.Body) != want || w.Result().ContentLength != int64(w.Body.Len())) {
			t.Errorf("%q: %d %q, %v", printed, w.Code, w.Body, err)
		}
	}
}

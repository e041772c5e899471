package api

import (
	"net/http"
	"strings"
	"testing"
)

func TestWarningsStayTextAndShort(t *testing.T) {
	const odd = "100 % of “人事”\r\nSet-Cookie: a+b"
	header := http.Header{}
	AddWarning(header, odd)
	for range 100 {
		AddWarning(header, strings.Repeat("长", 1000))
	}
	var sent strings.Builder
	if err := header.Write(&sent); err != nil {
		t.Fatal(err)
	}
	got := Warnings(header)
	if got[0] != odd || !strings.HasSuffix(got[1], "长...") || got[len(got)-1] != moreWarnings || sent.Len() > 3000 {
		t.Errorf("%d bytes give %q", sent.Len(), got)
	}
}

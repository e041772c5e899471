package dav

import (
	"net/http"
	"reflect"
	"testing"

	"golang.org/x/net/webdav"

	"github.com/erwik/erwik/wiki/page"
)

// FuzzParsePath checks that each path is one that the wiki takes, and that its address leads to it again.
func FuzzParsePath(f *testing.F) {
	for _, rest := range []string{"", "a/b.md", ".git/config", "%2E", "%2E./x", ".md", "a/../b", "e\u0301.txt", "system.md", "a//b", "x.md/y/"} {
		f.Add(rest)
	}
	f.Fuzz(func(t *testing.T, rest string) {
		path, err := parsePath("/-/dav/" + rest)
		if err != nil || path == "" {
			return
		}
		if name, isListed := page.ShownPath(path); !isListed || name != nameOf(path) {
			t.Errorf("%q: got the path %q with the name %q, want the wiki's name %q", rest, path, nameOf(path), name)
		}
		if again, err := parsePath(addressOf(path)); err != nil || again != path {
			t.Errorf("%q: got %q and %v from its address, want %q", rest, again, err, path)
		}
	})
}

func TestParseIf(t *testing.T) {
	for header, want := range map[string][]conditionList{
		`(<urn:a> ["1"]) (Not <DAV:no-lock>)`: {
			{"", []webdav.Condition{{Token: "urn:a"}, {ETag: `"1"`}}}, {"", []webdav.Condition{{Not: true, Token: "DAV:no-lock"}}},
		},
		`<https://wiki.example/-/dav/a%20b> (<urn:a>) </-/dav/c> (<urn:c>)`: {
			{"/-/dav/a b", []webdav.Condition{{Token: "urn:a"}}}, {"/-/dav/c", []webdav.Condition{{Token: "urn:c"}}},
		},
		`<http://other.example/-/dav/a> (<urn:a>)`: nil,
		`(<urn:a>`: nil,
	} {
		got, err := parseIf(&http.Request{Host: "wiki.example", Header: http.Header{"If": {header}}})
		if !reflect.DeepEqual(got, want) || (err == nil) != (want != nil) {
			t.Errorf("%s: got %v and %v, want %v", header, got, err, want)
		}
	}
}

package dav

import (
	"bufio"
	"bytes"
	"encoding/xml"
	"errors"
	"net/http"
	"reflect"
	"testing"

	"golang.org/x/net/webdav"

	"github.com/erwik/erwik/storage/statetable"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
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

// FuzzMultistatus checks that no name of a property makes the response ill-formed.
func FuzzMultistatus(f *testing.F) {
	f.Add(`<propfind xmlns="DAV:"><prop><getetag/><x:y xmlns:x='a"&amp;b'/><z xmlns=""/></prop></propfind>`, "a&b<.txt")
	f.Add(`<D:propfind xmlns:D="DAV:"><D:propname/></D:propfind>`, "计划.md")
	f.Fuzz(func(t *testing.T, body, path string) {
		wanted, err := parsePropfind([]byte(body))
		if err != nil {
			return
		}
		var out bytes.Buffer
		drive := &Drive{properties: newDeadProperties(), locks: &lockTable{stored: &statetable.Table[lock]{}}}
		m := multistatus{Writer: bufio.NewWriter(&out), session: &session{drive: drive, view: &server.View{}}, wanted: wanted}
		m.response("/"+path, &entry{path: path})
		if err := errors.Join(m.Flush(), xml.Unmarshal(out.Bytes(), &struct{}{})); err != nil {
			t.Errorf("got %v, want well-formed XML: %s", err, &out)
		}
	})
}

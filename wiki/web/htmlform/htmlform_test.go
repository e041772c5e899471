package htmlform

import (
	"net/url"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestRefill(t *testing.T) {
	const post = `<form method="post">`
	reply := func(thread, attributes string) string {
		return post + `<input type="hidden" name="thread" value="` + thread + `"><input name="text"` + attributes + `></form>`
	}
	for _, test := range []struct{ name, page, sent, want string }{
		{"text", post + `<input name="a" value="old" required>`, "a=%22%3E%3Cb%3E", post + `<input name="a" value="&#34;&gt;&lt;b&gt;" required>`},
		{"emptied", post + `<input name="a" value="old">`, "a=", post + `<input name="a" value="">`},
		{"select", post + `<select name="a"><option value="1" selected><option value=""></select>`, "a=",
			post + `<select name="a"><option value="1"><option value="" selected></select>`},
		{"option that is gone", post + `<select name="a"><option value="1"><option value="2" selected></select>`, "a=3", ""},
		{"boxes", post + `<input type="checkbox" name="a" checked><input type="checkbox" name="b">`, "b=on",
			post + `<input type="checkbox" name="a"><input type="checkbox" name="b" checked>`},
		{"radio", post + `<input type="radio" name="a" value="1" checked><input type="radio" name="a" value="2">`, "a=2",
			post + `<input type="radio" name="a" value="1"><input type="radio" name="a" value="2" checked>`},
		{"textarea", post + `<textarea name="a">old</textarea>`, "a=%0D%0A%3C/textarea%3E",
			post + "<textarea name=\"a\" hidden>\n\n&lt;/textarea&gt;</textarea><span hidden></span>"},
		{"folded", post + `<details><input name="a"><input name="b"></details>`, "a=1&b=2",
			post + `<details open><input name="a" value="1"><input name="b" value="2"></details>`},
		{"secrets", post + `<input type="password" name="a"><input name="b" autocomplete="one-time-code"><textarea name="c" data-secret></textarea>`,
			"a=1&b=2&c=3", ""},
		{"second of two", reply("1", "") + reply("2", ""), "thread=2&text=x", reply("1", "") + reply("2", ` value="x"`)},
		{"form that is gone", reply("1", ""), "thread=2&text=x", ""},
		{"other button", post + `<input name="a"><button name="action" value="save">`, "a=1&action=delete", ""},
		{"newer base", post + `<input type="hidden" name="base" value="2"><input name="a">`, "base=1&a=x&screen=/",
			post + `<input type="hidden" name="base" value="2"><input name="a" value="x">`},
		{"search", `<form><input name="a">`, "a=1", ""},
	} {
		sent, err := url.ParseQuery(test.sent)
		if err != nil {
			t.Fatal(err)
		}
		want := test.want
		if want == "" {
			want = test.page
		}
		if got := string(Refill([]byte(test.page), sent)); got != want {
			t.Errorf("%s:\n got %s\nwant %s", test.name, got, want)
		}
	}
}

func TestAnchor(t *testing.T) {
	const field = `<input type="hidden" name="screen" value="/a?b&amp;c">`
	got := string(Anchor([]byte(`<form method="post"></form><form method="post" action="/d"></form><form></form>`), "/a?b&c"))
	want := `<form method="post" action="/a?b&amp;c">` + field + `</form><form method="post" action="/d">` + field + `</form><form></form>`
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// FuzzRefill checks that no page makes it fail, and that a value stays a value.
func FuzzRefill(f *testing.F) {
	f.Add(`<form method="post"><details><select name="a"><option></textarea></select>`, `"></textarea><form>`)
	f.Fuzz(func(t *testing.T, page, value string) {
		sent := url.Values{"a": {value}, "b": {value}}
		Anchor(Refill([]byte(page), sent), value)
		if !utf8.ValidString(value) || strings.ContainsAny(value, "\x00\r") {
			return
		}
		forms := Parse(Refill([]byte(`<form method="post"><input name="a"><textarea name="b"></textarea></form>`), sent))
		if len(forms) != 1 || len(forms[0].Controls) != 2 || forms[0].Controls[0].Value != value || forms[0].Controls[1].Value != value {
			t.Errorf("got %+v, want one form with %q in both fields", forms, value)
		}
	})
}

package i18n

import (
	"html/template"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

func TestNegotiate(t *testing.T) {
	for accept, want := range map[string]Language{
		"": English, "*": English, "de": German, "de-CH,de;q=0.9,en;q=0.8": German, "en-GB,de;q=0.9": English,
		"nl,fr;q=0.5,en;q=0.7": English, "pt-BR,es-419;q=0.8": Spanish, "zh-CN": Chinese, "zh-TW": Chinese, "FR-ca": French,
		"ja": English, "de;q=0": English, "en-XA": Pseudo, ";;;": English, strings.Repeat("de,", 500): English,
	} {
		if got := Negotiate(accept); got != want {
			t.Errorf("%.40q chooses %s, want %s", accept, got, want)
		}
	}
}

func TestProfileThenCookieThenBrowser(t *testing.T) {
	r := httptest.NewRequest("GET", "/", nil)
	r.Header.Set("Accept-Language", "fr")
	got := []Language{Of(r, ""), Of(r, "tlh")}
	r.AddCookie(&http.Cookie{Name: Cookie, Value: "es"})
	got = append(got, Of(r, ""), Of(r, German))
	if want := []Language{French, French, Spanish, German}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestPluralsAndNumbers(t *testing.T) {
	for lang, want := range map[Language]string{
		"":      "0 pages, 1 page, 12,345 pages",
		German:  "0 Seiten, 1 Seite, 12.345 Seiten",
		French:  "0 page, 1 page, 12\u00a0345 pages",
		Chinese: "0 个页面, 1 个页面, 12,345 个页面",
		Pseudo:  "0 ṕåĝéš, 1 ṕåĝé, 12,345 ṕåĝéš",
	} {
		if got := lang.T("%d pages", 0) + ", " + lang.T("%d pages", 1) + ", " + lang.T("%d pages", 12345); got != want {
			t.Errorf("%q: got %q, want %q", lang, got, want)
		}
	}
}

func TestArgumentsStayText(t *testing.T) {
	if got := English.T("%[2]s, %[1]s, 100%%", "%d", "b"); got != "b, %d, 100%" {
		t.Errorf("got %q", got)
	}
	parsed, err := German.Parse(template.New(""), `<p title="{{t "a \"<b>\" {{"}}">{{markup "<%s> %s %s" . (link "/x" .) (link "javascript:x" "y")}}`)
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := parsed.Execute(&out, "<i>"); err != nil {
		t.Fatal(err)
	}
	if want := `<p title="a &#34;&lt;b&gt;&#34; &#123;&#123;">&lt;&lt;i&gt;&gt; <a href="/x">&lt;i&gt;</a> y`; out.String() != want {
		t.Errorf("got  %s\nwant %s", &out, want)
	}
}

func TestExplain(t *testing.T) {
	c := &catalog{patterns: patternsOf(map[string]Translation{
		"the user %s may not %s":                 {"other": "%[2]s darf %[1]s nicht"},
		"the user %s may not %s with this token": {"other": "mit diesem Token darf %s nicht %s"},
		"write %q":                               {"other": "%q schreiben"},
		"the %s %q is bad":                       {"other": "der %s %q ist schlecht"},
		"edit":                                   {"other": "bearbeiten"},
		"no such page":                           {"other": "keine solche Seite"},
	})}
	for text, want := range map[string]string{
		`the user edit may not write "no such page"`:     `"no such page" schreiben darf edit nicht`,
		`the user ann may not write "A" with this token`: `mit diesem Token darf ann nicht "A" schreiben`,
		`move "A": no such page`:                         `move "A": keine solche Seite`,
		`the no such page "a b" is bad`:                  `der keine solche Seite "a b" ist schlecht`,
		"unknown":                                        "unknown",
	} {
		if got := c.explain(text, maxNesting); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

// TestCataloguesAgree: all languages have the same messages, with the placeholders and plural forms that they need.
func TestCataloguesAgree(t *testing.T) {
	for _, domain := range []Domain{Pages, Scripts, Errors} {
		english, german := mustRead(t, English, domain), mustRead(t, German, domain)
		for _, lang := range Languages() {
			messages := mustRead(t, lang, domain)
			for name := range german {
				if messages[name] == nil && lang != English {
					t.Errorf("%s/%s lacks %q", lang, domain, name)
				}
			}
			for name, forms := range messages {
				if german[name] == nil {
					t.Errorf("%s/%s has %q, which is unused", lang, domain, name)
				}
				if forms["other"] == "" || len(english[name]) > 1 && lang != Chinese && forms["one"] == "" {
					t.Errorf("%s/%s: %q lacks a plural form", lang, domain, name)
				}
				for form, text := range forms {
					got, want := placeholders(text), placeholders(name)
					if form == "one" { // which may spell its number
						maps.DeleteFunc(want, func(i int, verb string) bool { return verb == "%d" && got[i] == "" })
					}
					if !maps.Equal(got, want) {
						t.Errorf("%s/%s: %q has the placeholders %v, want %v", lang, domain, text, got, want)
					}
				}
			}
		}
	}
}

func mustRead(t *testing.T, lang Language, domain Domain) map[string]Translation {
	t.Helper()
	messages, err := lang.Messages(domain)
	if err != nil {
		t.Fatal(err)
	}
	return messages
}

func placeholders(format string) map[int]string {
	verbs := map[int]string{}
	expand(format, func(i int, verb string) string {
		verbs[i] = verb
		return ""
	})
	return verbs
}

func FuzzMessages(f *testing.F) {
	f.Add("the user %s may not %[9]q: 100%", "de-CH,en;q=0.5")
	f.Fuzz(func(t *testing.T, text, accept string) {
		lang := Negotiate(accept)
		if got := lang.Markup(text, text, 1); strings.ContainsAny(string(got), `<>"`) {
			t.Errorf("%q is not escaped", got)
		}
		if got := lang.Explain(text); got == "" && text != "" {
			t.Errorf("%q is lost", text)
		}
	})
}

// Package i18n translates the text of the web interface and of mail.
//
// A message is named by its English text, which is a format in the manner of package fmt:
//
//	lang.T("%d pages link to %s.", count, name)
//
// Its first integer chooses the plural form, by the rules of golang.org/x/text, and is written with the
// language's separators. A translation may reorder the arguments, as in %[2]s. A message that no catalogue has
// appears in English.
//
// The catalogues are JSON files in catalog/LANGUAGE, one for each [Domain]. That of English has only plural
// forms, and the texts of names such as "Open (a page)", which tell two meanings of a word apart.
// A language's files are read at its first use.
package i18n

import (
	"net/http"
	"slices"
	"strings"

	"golang.org/x/text/language"
)

// Language is a language of the interface, as a tag of BCP 47. The zero value writes English, and as a setting it
// means that nothing was chosen.
type Language string

// The languages.
const (
	English Language = "en"
	German  Language = "de"
	Spanish Language = "es"
	French  Language = "fr"
	Chinese Language = "zh-Hans"
	// Pseudo is English with accents on all letters, by which tests find text that no catalogue has.
	Pseudo Language = "en-XA"
)

// Languages returns those that people can choose.
func Languages() []Language { return []Language{English, German, Spanish, French, Chinese} }

// Parse returns the language with exactly this tag.
func Parse(tag string) (lang Language, known bool) {
	if lang = Language(tag); lang == Pseudo || slices.Contains(Languages(), lang) {
		return lang, true
	}
	return "", false
}

// Tag returns the value for the attribute lang.
func (l Language) Tag() string {
	if l == "" {
		return string(English)
	}
	return string(l)
}

// Name returns what the language calls itself.
func (l Language) Name() string {
	switch l {
	case German:
		return "Deutsch"
	case Spanish:
		return "Español"
	case French:
		return "Français"
	case Chinese:
		return "简体中文"
	}
	return "English"
}

// Cookie holds the choice of a reader who has no account.
const Cookie = "erwik_language"

// Of returns the language of a request: the one that its user has chosen, else that of the [Cookie], else the
// one that the browser prefers.
func Of(r *http.Request, chosen Language) Language {
	if lang, known := Parse(string(chosen)); known {
		return lang
	}
	if cookie, err := r.Cookie(Cookie); err == nil {
		if lang, known := Parse(cookie.Value); known {
			return lang
		}
	}
	return Negotiate(r.Header.Get("Accept-Language"))
}

// maxAccept bounds the header Accept-Language, in bytes. A longer one means English.
const maxAccept = 512

// Negotiate returns the first language of a header Accept-Language that there is, in any region, or else English.
func Negotiate(accept string) Language {
	if accept == "" || len(accept) > maxAccept {
		return English
	}
	if lang, found := leading(accept); found {
		return lang
	}
	tags, _, _ := language.ParseAcceptLanguage(accept) // none after an error
	for _, tag := range tags {
		base, _, region := tag.Raw()
		switch name := base.String(); {
		case name == "zh":
			return Chinese
		case name == "en" && region.String() == "XA":
			return Pseudo
		case slices.Contains(Languages(), Language(name)):
			return Language(name)
		}
	}
	return English
}

// leading returns the first language of a header if no other can come before it. That spares most views the parser.
func leading(accept string) (lang Language, found bool) {
	first, _, _ := strings.Cut(accept, ",")
	if strings.Contains(first, ";") || strings.EqualFold(first, string(Pseudo)) {
		return "", false
	}
	base, _, _ := strings.Cut(first, "-")
	if base == "zh" {
		return Chinese, true
	}
	return Parse(base)
}

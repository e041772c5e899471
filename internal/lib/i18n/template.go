package i18n

import (
	"html/template"
	"io/fs"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// plainMessage matches a message without arguments in a template.
var plainMessage = regexp.MustCompile(`\{\{t ("(?:[^"\\]|\\.)*")\}\}`)

// Parse adds a text to a template, in the language. The text can call these functions:
//
//	t MESSAGE ARG...       [Language.T]
//	markup MESSAGE ARG...  [Language.Markup], for a sentence with the results of link, bold, code or when
//	translate MESSAGE      [Language.Translate], for the detail or the advice of an error
//	explain TEXT           [Language.Explain]
//	number N, list WORDS   [Language.Number], [Language.List]
//	when TIME              an element time, which the page's script writes in the reader's zone
//	link URL TEXT, bold TEXT, code TEXT
//	language, languages    the language, and all that can be chosen
//
// Messages without arguments are filled in at once, so they cost nothing later. They must stand in text, or in a
// quoted attribute.
func (l Language) Parse(into *template.Template, text string) (*template.Template, error) {
	text = plainMessage.ReplaceAllStringFunc(text, func(action string) string {
		message, err := strconv.Unquote(plainMessage.FindStringSubmatch(action)[1])
		if err != nil {
			return action // for the parser to report
		}
		return escapeText.Replace(l.T(message))
	})
	return into.Funcs(template.FuncMap{
		"t": l.T, "markup": l.Markup, "translate": l.Translate, "explain": l.Explain,
		"number": l.Number, "list": l.List, "when": l.when, "link": link, "bold": wrapIn("b"), "code": wrapIn("code"),
		"language": func() Language { return l }, "languages": Languages,
	}).Parse(text)
}

// escapeText makes text safe between elements, in double quotes, and in the source of a template.
var escapeText = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&#34;", "{", "&#123;")

// ParseFS calls [Language.Parse] for each file that matches a pattern. The files hold only definitions.
func (l Language) ParseFS(into *template.Template, files fs.FS, pattern string) (*template.Template, error) {
	names, err := fs.Glob(files, pattern)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, err
		}
		if _, err := l.Parse(into.New(name), string(text)); err != nil {
			return nil, err
		}
	}
	return into, nil
}

func (l Language) when(t time.Time) template.HTML {
	t = t.UTC()
	return template.HTML(`<time datetime="` + t.Format(time.RFC3339) + `">` + l.Date(t) + "</time>")
}

// link returns a link to a path of this site, or to an address of HTTP. Any other address is left out.
func link(address, text string) template.HTML {
	text = template.HTMLEscapeString(text)
	for _, start := range []string{"/", "#", "?", "http://", "https://"} {
		if strings.HasPrefix(address, start) {
			return template.HTML(`<a href="` + template.HTMLEscapeString(address) + `">` + text + "</a>")
		}
	}
	return template.HTML(text)
}

func wrapIn(element string) func(string) template.HTML {
	return func(text string) template.HTML {
		return template.HTML("<" + element + ">" + template.HTMLEscapeString(text) + "</" + element + ">")
	}
}

package route

import (
	"html/template"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// Template returns a function that fills a template for [Page.Body]. It parses the text at its first use in each
// language, by [i18n.Language.Parse].
func Template[Data any](text string) func(i18n.Language, Data) (template.HTML, error) {
	type parsed struct {
		*template.Template
		err error
	}
	in := i18n.Each(func(lang i18n.Language) parsed {
		t, err := lang.Parse(template.New(""), text)
		return parsed{t, err}
	})
	return func(lang i18n.Language, data Data) (template.HTML, error) {
		t := in(lang)
		if t.err != nil {
			return "", t.err
		}
		var body strings.Builder
		err := t.Execute(&body, data)
		return template.HTML(body.String()), err
	}
}

// FormBody declares the request body of a form.
func FormBody() []Body { return Media("application/x-www-form-urlencoded") }

// PagePath returns the address of a page.
func PagePath(name string) string { return (&url.URL{Path: "/" + name}).EscapedPath() }

// ErrNoPage is the error for a page that is missing, or hidden from the caller.
var ErrNoPage = api.Refuse(http.StatusNotFound, "no_page", "check the name", "no such page")

package route

import (
	"html/template"
	"net/http"
	"net/url"
	"strings"
	"sync"
)

// Template returns a function that fills a template for [Page.Body]. It parses the text on first use.
func Template[Data any](text string) func(Data) (template.HTML, error) {
	parsed := sync.OnceValues(func() (*template.Template, error) { return template.New("").Parse(text) })
	return func(data Data) (template.HTML, error) {
		var body strings.Builder
		t, err := parsed()
		if err == nil {
			err = t.Execute(&body, data)
		}
		return template.HTML(body.String()), err
	}
}

// FormBody declares the request body of a form.
func FormBody() []Body { return Media("application/x-www-form-urlencoded") }

// PagePath returns the address of a page.
func PagePath(name string) string { return (&url.URL{Path: "/" + name}).EscapedPath() }

// ErrNoPage is the error for a page that is missing, or hidden from the caller.
var ErrNoPage = &Error{http.StatusNotFound, "no_page", "no such page", "check the name"}

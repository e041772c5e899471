package route

import (
	"net/http"
	"net/url"

	"github.com/erwik/erwik/internal/api"
)

// maxForm bounds the body of a form, in bytes.
const maxForm = 256 << 10

// Form reads a URL-encoded form, and passes it to [KeepForm].
func (c Call) Form() (url.Values, error) {
	body, err := c.Body(maxForm)
	if err != nil {
		return nil, err
	}
	form, err := url.ParseQuery(string(body))
	if err != nil {
		return nil, api.BadRequest("form", "%v", err)
	}
	KeepForm(c.R, form)
	return form, nil
}

// KeepForm gives the server the fields that a handler has read from r, and may still change. The server then does this
// for a browser, so that no handler or template has to:
//
//   - If the handler responds with a page and an error status, the form in that page gets the fields, except secrets.
//   - If it returns an error, the screen that had the form is shown with the reason, and with the fields.
//   - If it responds with a page and status 200, a redirect leads to that page, so that a reload repeats nothing.
func KeepForm(r *http.Request, fields url.Values) { r.PostForm = fields }

// ForgetForm undoes [KeepForm], for a response that changes nothing, or that shows the fields in a way of its own.
func ForgetForm(r *http.Request) { r.PostForm = nil }

// OnceHeader marks the page that [Call.ShowOnce] is about.
const OnceHeader = "Erwik-Once"

// ShowOnce says that the page which answers a form has a secret that a reload must not show again.
func (c Call) ShowOnce() { c.W.Header().Set(OnceHeader, "1") }

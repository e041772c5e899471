// Package screens ties the data of each screen of the web interface to its template.
//
// A [Screen] names its own template, so no handler can give a template the data of another. If a template fails,
// [Respond] sends nothing.
package screens

import (
	"html/template"
	"io"
	"net/http"

	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// Screen is the data of one template.
type Screen interface {
	web.Content
	templateName() string
}

// Write writes a screen as HTML.
func Write(out io.Writer, writer *web.Writer, s Screen) error {
	return writer.Write(out, s.templateName(), dataOf(s))
}

// Respond sends a screen. If its template fails, nothing is sent.
func Respond(w http.ResponseWriter, r *http.Request, status int, writer *web.Writer, s Screen) error {
	return server.AnswerPage(w, r, status, writer, s.templateName(), dataOf(s))
}

// Offline is what browsers keep, and show while the node is unreachable.
type Offline struct {
	*web.Chrome
	Elsewhere  []web.Link // the same wiki at other nodes
	LineBreaks bool
}

func (Offline) templateName() string { return "offline" }

// Feature is the content of another feature within the wiki's layout.
type Feature struct {
	*web.Chrome
	Body template.HTML
}

func (Feature) templateName() string { return "feature" }

// Notices is the result of a form that has something to say before it leads on.
type Notices struct {
	*web.Chrome
	Notices []web.Notice
	Next    string // the address to which it leads, or empty
}

func (Notices) templateName() string { return "only notices" }

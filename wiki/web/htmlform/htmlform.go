// Package htmlform finds the forms of an HTML page, and fills one of them with what a browser has sent.
//
// It is meant for the wiki's own pages, whose tags are balanced. It changes only the tags that it must.
package htmlform

import (
	"bytes"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// Tag is a start tag.
type Tag struct {
	token      html.Token
	start, end int // in the page
}

// Attr returns the value of an attribute, or "".
func (t Tag) Attr(name string) string {
	if at := t.index(name); at >= 0 {
		return t.token.Attr[at].Val
	}
	return ""
}

// Has reports whether the tag has an attribute.
func (t Tag) Has(name string) bool { return t.index(name) >= 0 }

func (t Tag) index(name string) int {
	return slices.IndexFunc(t.token.Attr, func(a html.Attribute) bool { return a.Key == name })
}

// Form is a form, with the controls inside it that have a name.
type Form struct {
	Tag
	Controls []Control
}

// IsPosted reports whether the method of the form is POST.
func (f Form) IsPosted() bool { return strings.EqualFold(f.Attr("method"), "post") }

// Control is a field or a button.
type Control struct {
	Tag
	Name string
	// Type is that of an input, such as "text" or "checkbox", or else "select", "textarea" or "submit".
	Type string
	// Value is what a browser sends for the control, if it sends anything.
	Value   string
	Options []Tag // of a select

	closed int   // where the end tag of a textarea ends
	within []Tag // the elements "details" around it
}

// IsTick reports whether the control is sent only while it is checked.
func (c Control) IsTick() bool { return c.Type == "checkbox" || c.Type == "radio" }

// IsSecret reports whether what people enter here must never be written into a page.
func (c Control) IsSecret() bool {
	return c.Type == "password" || c.Attr("autocomplete") == "one-time-code" || c.Has("data-secret")
}

// IsChoice reports whether people choose the value of the control, and a page can show it again.
func (c Control) IsChoice() bool {
	return !slices.Contains([]string{"hidden", "submit", "file"}, c.Type) && !c.IsSecret() && !c.Has("readonly")
}

// Parse returns the forms of a page.
func Parse(page []byte) []Form {
	var p parser
	tokens := html.NewTokenizer(bytes.NewReader(page))
	for offset := 0; tokens.Next() != html.ErrorToken; {
		length := len(tokens.Raw())
		p.add(Tag{tokens.Token(), offset, offset + length})
		offset += length
	}
	return p.forms
}

// parser collects forms from the tokens of a page.
type parser struct {
	forms    []Form
	isInForm bool
	details  []Tag    // that are not closed yet
	open     *Control // a select or textarea that is not closed yet
}

func (p *parser) add(t Tag) {
	switch t.token.Type {
	case html.StartTagToken, html.SelfClosingTagToken:
		p.begin(t)
	case html.EndTagToken:
		p.finish(t)
	case html.TextToken:
		if p.open != nil && p.open.Type == "textarea" {
			p.open.Value = strings.TrimPrefix(t.token.Data, "\n") // as browsers do
		}
	}
}

func (p *parser) begin(t Tag) {
	control := Control{Tag: t, Name: t.Attr("name"), Type: strings.ToLower(t.Attr("type")), Value: t.Attr("value")}
	switch t.token.Data {
	case "form":
		p.forms, p.isInForm = append(p.forms, Form{Tag: t}), true
	case "details":
		p.details = append(p.details, t)
	case "select", "textarea":
		control.Type = t.token.Data
		p.open = &control
	case "option":
		p.addOption(t)
	case "button":
		if control.Type == "" || control.Type == "submit" {
			control.Type = "submit"
			p.addControl(control)
		}
	case "input":
		if control.Type == "" {
			control.Type = "text"
		}
		if control.IsTick() && !t.Has("value") {
			control.Value = "on"
		}
		p.addControl(control)
	}
}

func (p *parser) addOption(t Tag) {
	if p.open == nil {
		return
	}
	if len(p.open.Options) == 0 || t.Has("selected") {
		p.open.Value = t.Attr("value")
	}
	p.open.Options = append(p.open.Options, t)
}

func (p *parser) finish(t Tag) {
	switch name := t.token.Data; {
	case name == "form":
		p.isInForm = false
	case name == "details" && len(p.details) > 0:
		p.details = p.details[:len(p.details)-1]
	case p.open != nil && name == p.open.Type:
		p.open.closed = t.end
		p.addControl(*p.open)
		p.open = nil
	}
}

// addControl keeps a button without a name too, since it is one way to send its form.
func (p *parser) addControl(c Control) {
	if !p.isInForm || c.Name == "" && c.Type != "submit" {
		return
	}
	c.within = slices.Clone(p.details)
	form := &p.forms[len(p.forms)-1]
	form.Controls = append(form.Controls, c)
}

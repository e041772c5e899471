package htmlform

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// ScreenField is the hidden field in which [Anchor] puts the address of a page.
const ScreenField = "screen"

// baseField is the hidden field with the revision of a wiki page. A form stays the same when that changes.
const baseField = "base"

// Refill returns page with the values that a browser has sent, in the form that has sent them. Secrets are left out.
// The page stays as it is if it lacks that form.
func Refill(page []byte, sent url.Values) []byte {
	form, found := Sender(Parse(page), sent)
	if !found {
		return page
	}
	var edits []edit
	for _, c := range form.Controls {
		changes := c.refill(sent)
		edits = append(edits, changes...)
		for _, details := range c.within {
			if len(changes) > 0 && !details.Has("open") {
				edits = append(edits, details.with("open", "").edit())
			}
		}
	}
	return apply(page, edits)
}

// Sender returns the form that can have sent some values. Of several, it is the one with the fewest other fields.
func Sender(forms []Form, sent url.Values) (Form, bool) {
	forms = slices.DeleteFunc(slices.Clone(forms), func(f Form) bool { return !f.canSend(sent) })
	if len(forms) == 0 {
		return Form{}, false
	}
	return slices.MinFunc(forms, func(a, b Form) int { return a.countUnsent(sent) - b.countUnsent(sent) }), true
}

// canSend compares the hidden fields too, or a text could land in a form that is about something else.
func (f Form) canSend(sent url.Values) bool {
	for name, values := range sent {
		takes := func(c Control) bool {
			return c.Name == name && (c.Type != "submit" || slices.Contains(values, c.Value))
		}
		if name != ScreenField && !slices.ContainsFunc(f.Controls, takes) {
			return false
		}
	}
	differs := func(c Control) bool {
		isFixed := c.Type == "hidden" && c.Name != baseField && c.Name != ScreenField
		return isFixed && c.Value != sent.Get(c.Name) && !slices.Contains(sent[c.Name], c.Value)
	}
	return f.IsPosted() && !slices.ContainsFunc(f.Controls, differs)
}

// countUnsent counts the fields that sent lacks, although a browser always sends them.
func (f Form) countUnsent(sent url.Values) (count int) {
	for _, c := range f.Controls {
		if c.Type != "submit" && !c.IsTick() && !sent.Has(c.Name) {
			count++
		}
	}
	return count
}

// refill returns the edits after which the control shows what was sent.
func (c Control) refill(sent url.Values) []edit {
	value := strings.ReplaceAll(sent.Get(c.Name), "\r\n", "\n")
	switch {
	case !c.IsChoice():
		return nil
	case c.IsTick():
		return c.switchTo("checked", slices.Contains(sent[c.Name], c.Value))
	case !sent.Has(c.Name) || value == c.Value:
		return nil
	case c.Type == "select":
		return c.choose(value)
	case c.Type == "textarea":
		// Browsers drop the first line break. They also drop the rest of a text if a key arrives while it loads, so
		// the field is hidden until style.css sees the element after it.
		text := "\n" + html.EscapeString(value) + "</textarea><span hidden></span>"
		return []edit{c.with("hidden", "").edit(), {c.end, c.closed, text}}
	}
	return []edit{c.with("value", value).edit()}
}

// choose leaves a select alone that no longer has the value.
func (c Control) choose(value string) (edits []edit) {
	if !slices.ContainsFunc(c.Options, func(option Tag) bool { return option.Attr("value") == value }) {
		return nil
	}
	for _, option := range c.Options {
		edits = append(edits, option.switchTo("selected", option.Attr("value") == value)...)
	}
	return edits
}

// Anchor returns page as it can be shown at another address than its own. Its forms keep their targets, and send that
// address as [ScreenField].
func Anchor(page []byte, address string) []byte {
	field := `<input type="hidden" name="` + ScreenField + `" value="` + html.EscapeString(address) + `">`
	var edits []edit
	for _, form := range Parse(page) {
		if form.IsPosted() {
			start := form.with("action", cmp.Or(form.Attr("action"), address)).edit()
			start.text += field
			edits = append(edits, start)
		}
	}
	return apply(page, edits)
}

// edit replaces a range of a page.
type edit struct {
	start, end int
	text       string
}

// apply makes only the first of several edits that overlap.
func apply(page []byte, edits []edit) (changed []byte) {
	slices.SortStableFunc(edits, func(a, b edit) int { return a.start - b.start })
	done := 0
	for _, e := range edits {
		if e.start < done {
			continue
		}
		changed = append(changed, page[done:e.start]...)
		changed = append(changed, e.text...)
		done = e.end
	}
	return append(changed, page[done:]...)
}

// switchTo returns the edit that adds or removes an attribute without a value, if one is needed.
func (t Tag) switchTo(name string, isOn bool) []edit {
	switch {
	case isOn == t.Has(name):
		return nil
	case isOn:
		return []edit{t.with(name, "").edit()}
	}
	t.token.Attr = slices.DeleteFunc(slices.Clone(t.token.Attr), func(a html.Attribute) bool { return a.Key == name })
	return []edit{t.edit()}
}

// with returns the tag with an attribute set.
func (t Tag) with(name, value string) Tag {
	t.token.Attr = slices.Clone(t.token.Attr)
	if at := t.index(name); at >= 0 {
		t.token.Attr[at].Val = value
	} else {
		t.token.Attr = append(t.token.Attr, html.Attribute{Key: name, Val: value})
	}
	return t
}

// edit returns the edit that writes the tag in its place.
func (t Tag) edit() edit {
	var text strings.Builder
	text.WriteString("<" + t.token.Data)
	for _, a := range t.token.Attr {
		text.WriteString(" " + a.Key)
		if a.Val != "" || a.Key == "value" {
			text.WriteString(`="` + html.EscapeString(a.Val) + `"`)
		}
	}
	return edit{t.start, t.end, text.String() + ">"}
}

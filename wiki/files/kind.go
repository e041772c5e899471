package files

import (
	"net/url"
	"strings"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// This file asks before a file is replaced with one of another kind, which no program would open under the old name.

// kindOf returns what the ending of a name says about the content, or "" if it has none.
func kindOf(name string) string {
	ending := strings.ToLower(typeEnding.FindString(name))
	if contentType := server.FileTypes[ending]; strings.HasPrefix(contentType, "image/") { // .jpg and .jpeg
		return contentType
	}
	return ending
}

// isOtherKind reports whether the file that the browser calls chosen does not fit the name.
func isOtherKind(name page.FileName, chosen string) bool {
	kind := kindOf(name.Title())
	return kind != "" && kind != kindOf(chosen)
}

// kindField is the field of the form that names a file of another kind which the sender wants all the same.
const kindField = "other_kind"

// kindQuestion returns what to ask before the chosen file replaces name, or "". If it asks, it names the file in fields, for
// the form to offer.
func (h *Handler) kindQuestion(name page.FileName, fields url.Values, chosen string) string {
	if !isOtherKind(name, chosen) || fields.Get(kindField) == chosen {
		return ""
	}
	fields.Set(kindField, chosen)
	return h.Lang.T("Not uploaded yet: “%s” is another kind of file than “%s”, and may not open under that name. "+
		"Choose another file, or tick the box and choose this one again.", chosen, name.Title())
}

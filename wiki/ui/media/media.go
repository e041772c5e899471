// Package media shows the files of a rendered page as what they are: pictures with their size and their smaller copies,
// galleries, players for audio and video, and cards for all other files.
//
// It works on HTML that is already sanitized, and only for screens. So authors cannot write a player or a srcset
// themselves, and the other users of package markdown, such as the search and the importer, see plain pictures and
// links. It fetches no missing bytes, and starts no goroutine.
package media

import (
	"bytes"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/thumbnail"
)

// maxShown bounds the pictures and files of one page that are looked up. Further ones stay plain pictures and links.
const maxShown = 2000

// Files finds the files that one reader may read. It is a part of [page.Service].
type Files interface {
	File(name page.FileName) (*page.File, error)
	RenamedTo(old page.Name) page.Name
}

// Shapes is the part of [thumbnail.Maker] that tells the size of a picture.
type Shapes interface {
	Shape(v *page.FileVersion) (shape thumbnail.Shape, isKnown bool)
}

// Claims tells one reader who has a file open. It is a part of [server.View].
type Claims interface {
	ClaimOn(name string) (claim api.Claim, isClaimed bool)
}

// Presenter shows files to one reader.
type Presenter struct {
	Files  Files
	Shapes Shapes
	Claims Claims // may be nil
	Lang   i18n.Language
	// ForComparison makes the HTML of a file independent of its place in the text, and adds no words to it. Otherwise a
	// comparison of two versions would show changes that nobody has made.
	ForComparison bool
	// ForGuest leaves out the links to the versions of files, which a guest link does not open.
	ForGuest bool
}

// Present rewrites the HTML of doc, and returns what a cache of the result must watch.
func (p Presenter) Present(doc *markdown.Document) Inputs {
	w := writer{Presenter: p, resolved: doc.Pages}
	doc.HeadingHTML = w.rewrite(doc.HeadingHTML)
	doc.HTML = w.rewrite(doc.HTML)
	return w.inputs
}

// writer is the state of one call of Present.
type writer struct {
	Presenter
	resolved   map[string]bool // true for the names that the renderer has found for this reader
	inputs     Inputs
	shown      int  // files that were looked up
	hasPicture bool // one was written, so further ones load lazily
	out        *bytes.Buffer
}

// rewrite copies text, except for the tags of files.
func (w *writer) rewrite(text []byte) []byte {
	if !bytes.Contains(text, []byte(`="/`+page.FilesFolder)) {
		return text
	}
	w.out = bytes.NewBuffer(make([]byte, 0, len(text)))
	inGallery, afterLink := false, ""
	tokens := html.NewTokenizer(bytes.NewReader(text))
	for kind := tokens.Next(); kind != html.ErrorToken; kind = tokens.Next() {
		raw := text[:len(tokens.Raw())] // the tokenizer decodes its own copy in place
		text = text[len(raw):]
		if kind == html.TextToken {
			w.out.Write(raw)
			continue
		}
		tag, isEnd := tokens.Token(), kind == html.EndTagToken
		switch {
		case tag.DataAtom == atom.P:
			inGallery = !isEnd && !w.ForComparison && isGallery(tag, text)
			if inGallery {
				set(&tag, "class", "gallery")
			}
			w.out.WriteString(tag.String())
		case tag.DataAtom == atom.Img && !isEnd:
			w.markDrawing(&tag)
			w.completePicture(&tag, inGallery)
			w.out.WriteString(tag.String())
		case tag.DataAtom == atom.A && isEnd:
			w.out.Write(raw)
			w.out.WriteString(afterLink)
			afterLink = ""
		case tag.DataAtom == atom.A && get(tag, "class") == embeddedFile && afterLink == "" && !w.ForComparison:
			var beforeLink string
			beforeLink, afterLink = w.card(tag)
			w.out.WriteString(beforeLink)
			w.out.Write(raw)
		default:
			w.out.Write(raw)
		}
	}
	w.out.WriteString(afterLink)
	return w.out.Bytes()
}

// fileAt returns the current revision of the file that lookUp finds at an address, or nil.
func (w *writer) fileAt(address string) *page.FileVersion { return w.lookUp(address).Shown }

// lookUp returns the file at an address. The result is zero unless the renderer has found that file, so an address that
// an author has slipped past it reveals nothing.
func (w *writer) lookUp(address string) page.File {
	u, err := url.Parse(address)
	if err != nil || !strings.HasPrefix(address, "/"+page.FilesFolder) || u.Query().Has("rev") {
		return page.File{}
	}
	name := u.Path[1:]
	if !w.resolved[name] || w.shown == maxShown {
		return page.File{}
	}
	w.shown++
	f := w.current(name)
	w.inputs.files = append(w.inputs.files, shownAs(name, f))
	return f
}

// get returns the value of an attribute, or "".
func get(tag html.Token, key string) string {
	for _, a := range tag.Attr {
		if a.Key == key {
			return a.Val
		}
	}
	return ""
}

// set changes or adds an attribute.
func set(tag *html.Token, key, value string) {
	if at := slices.IndexFunc(tag.Attr, func(a html.Attribute) bool { return a.Key == key }); at >= 0 {
		tag.Attr[at].Val = value
		return
	}
	tag.Attr = append(tag.Attr, html.Attribute{Key: key, Val: value})
}

package website

import (
	"bytes"
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/report"
)

// ofPage matches an attachment of Confluence or its preview. The group is the id of the page that has it.
var ofPage = lazyregexp.New(`(?:^|/)attachments/(?:thumbnails/)?(\d+)/[^/]+$`)

// preview matches the small picture that Confluence makes of an attachment.
var preview = lazyregexp.New(`(?:^|/)attachments/thumbnails/\d+/[^/]+$`)

// findOriginals notes where each attachment of Confluence would have its preview: attachments/thumbnails/PAGE/NUMBER.
func (w *Site) findOriginals() {
	w.originals = map[string]string{}
	for _, s := range w.inv.Files {
		if attached.MatchString(s.File) {
			dir := path.Dir(s.File)
			number := strings.TrimSuffix(path.Base(s.File), path.Ext(s.File))
			w.originals[path.Join(path.Dir(dir), "thumbnails", path.Base(dir), number)] = s.File
		}
	}
}

// originalOf returns the attachment of which file is the preview. If the source has none, it returns file.
func (w *Site) originalOf(file string) string { return cmp.Or(w.originals[file], file) }

// noteOwners tells the inventory to which page each attachment of Confluence belongs, and what it is really called.
// The export stores it as attachments/PAGE/NUMBER.pdf, and has its name only in the HTML of pages.
func (w *Site) noteOwners() error {
	attachments := slices.DeleteFunc(slices.Clone(w.inv.Files), func(s inventory.Item) bool { return !ofPage.MatchString(s.File) })
	if len(attachments) == 0 {
		return nil
	}
	names := map[string]string{}
	owners := maps.Clone(w.byID)
	for _, file := range w.files {
		if err := w.readRealNames(file, names, owners); err != nil && !report.IsRefusal(err) { // check finds a refusal again
			return err
		}
	}
	for _, s := range attachments {
		id := ofPage.FindStringSubmatch(s.File)[1]
		w.inv.Attach(s.File, inventory.Ownership{Page: owners[id], RealName: names[s.File]})
	}
	return nil
}

// readRealNames adds to names, by their files, what the web page file calls attachments. Only two places count: the
// list of attachments below the content, and the alias on a picture or link within it. The words of other links are
// an author's prose. The list also shows the id of a page whose file has been renamed, which is added to owners.
func (w *Site) readRealNames(file string, names, owners map[string]string) error {
	text, err := w.readSource(file)
	if report.IsRefusal(err) {
		return nil // the conversion of the page reports it
	}
	if err != nil {
		return err
	}
	tokens := html.NewTokenizer(bytes.NewReader(text))
	inList := false
	for tokens.Next() != html.ErrorToken {
		tag := tokens.Token()
		target := fileOfAddress(file, cmp.Or(attributeOf(tag, "href"), attributeOf(tag, "src")))
		switch {
		case tag.Type == html.TextToken:
		case tag.Data == "div":
			inList = attributeOf(tag, "class") == "greybox"
		case target == "":
		case inList && tag.Data == "a" && tokens.Next() == html.TextToken:
			names[target] = tokens.Token().Data
			if id := ofPage.FindStringSubmatch(target); id != nil {
				owners[id[1]] = cmp.Or(owners[id[1]], file)
			}
		case names[target] == "":
			names[target] = attributeOf(tag, "data-linked-resource-default-alias")
		}
	}
	return nil
}

func attributeOf(tag html.Token, key string) string {
	for _, a := range tag.Attr {
		if a.Key == key {
			return a.Val
		}
	}
	return ""
}

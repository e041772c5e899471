package media

import (
	"fmt"
	"path"
	"strings"

	"golang.org/x/net/html"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// embeddedFile is the class of the link that package markdown writes for an embedded file that is no picture.
const embeddedFile = "file"

// maxEnding is the length of the longest ending that is taken for the kind of a file, with its dot.
const maxEnding = 8

// card returns the HTML around the link to an embedded file: its icon, kind and size, a link to its versions, and the
// player for audio or video. All of it may stand within a sentence. The page's script lets the card of a PDF unfold.
func (w *writer) card(link html.Token) (before, after string) {
	address := get(link, "href")
	f := w.lookUp(address)
	v := f.Shown
	if v == nil {
		return "", ""
	}
	kind, label := w.kindOf(v.Path)
	before = fmt.Sprintf(`<span class="attached" data-file="%s">`, kind)
	size := ""
	if width := pixels(link, "data-width"); width > 0 && kind == "video" {
		size = fmt.Sprintf(` width="%d"`, width)
	}
	if kind == "audio" || kind == "video" {
		before += fmt.Sprintf(`<%s src="%s" controls preload="none" aria-label="%s"%s></%[1]s>`,
			kind, html.EscapeString(address), html.EscapeString(path.Base(v.Path)), size)
	}
	facts := html.EscapeString(label + " · " + Size(w.Lang, v.Manifest.Size))
	name, _ := page.ShownPath(v.Path)
	claim := w.claimText(name)
	w.inputs.cards = append(w.inputs.cards, shownCard{name, claim})
	if claim != "" {
		facts += " · <strong>" + html.EscapeString(claim) + "</strong>"
	}
	if f.Conflict && !w.ForGuest {
		facts += " · <strong>" + html.EscapeString(w.Lang.T("In conflict")) + "</strong>"
	}
	if !w.ForGuest {
		facts += w.versionsLink(address)
	}
	return before + iconOf(v.Path), " <small>" + facts + "</small></span>"
}

// claimText returns who has the file of a name open, or "".
func (p Presenter) claimText(name string) string {
	if p.Claims == nil {
		return ""
	}
	claim, isClaimed := p.Claims.ClaimOn(name)
	if !isClaimed {
		return ""
	}
	return DescribeClaim(p.Lang, claim)
}

// DescribeClaim says who has a file open, and where.
func DescribeClaim(lang i18n.Language, claim api.Claim) string {
	switch {
	case claim.Node == "":
		return lang.T("Somebody has this open.")
	case claim.Holder == "":
		return lang.T("Somebody has this open, in %s.", claim.Node)
	}
	return lang.T("%s has this open, in %s.", claim.Holder, claim.Node)
}

// versionsLink returns the HTML of the link to the screen of the file at an address.
func (w *writer) versionsLink(address string) string {
	if end := strings.IndexAny(address, "?#"); end >= 0 {
		address = address[:end]
	}
	return fmt.Sprintf(` <a href="%s?history" rel="nofollow">%s</a>`, html.EscapeString(address), html.EscapeString(w.Lang.T("Versions")))
}

// kindOf returns the kind of a file by its name: a word for styles and scripts, and a label for the reader.
func (w *writer) kindOf(name string) (kind, label string) {
	ending := strings.ToLower(path.Ext(name))
	switch contentType := server.FileTypes[ending]; {
	case strings.HasPrefix(contentType, "video/"):
		return "video", w.Lang.T("Video")
	case strings.HasPrefix(contentType, "audio/"):
		return "audio", w.Lang.T("Audio")
	case contentType == "application/pdf":
		return "pdf", w.Lang.T("%s file", "PDF")
	case len(ending) < 2 || len(ending) > maxEnding:
		return "other", w.Lang.T("File")
	}
	return "other", w.Lang.T("%s file", strings.ToUpper(ending[1:]))
}

// Size is [words.Size] in a reader's language.
func Size(lang i18n.Language, bytes int64) string {
	if bytes < 1<<10 {
		return lang.T("%d bytes", bytes)
	}
	return strings.Replace(words.Size(bytes), ".", lang.DecimalSign(), 1)
}

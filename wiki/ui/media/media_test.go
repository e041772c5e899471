package media

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/thumbnail"
)

// library has files by name. A picture without a width has not arrived.
type library map[string]struct {
	size          int64
	width, height int
}

func (l library) File(name page.FileName) (*page.File, error) {
	v := &page.FileVersion{Manifest: &storage.Manifest{Size: l[string(name)].size}}
	v.Commit = &storage.Commit{}
	v.Path = string(name)
	return &page.File{Live: true, Shown: v}, nil
}

func (library) RenamedTo(page.Name) page.Name { return "" }

func (l library) Shape(v *page.FileVersion) (thumbnail.Shape, bool) {
	f := l[v.Path]
	return thumbnail.Shape{Width: f.width, Height: f.height, Scalable: true}, f.width > 0
}

// present writes @ for the address of the files, in text and in the result.
func (l library) present(text string) (string, Inputs) {
	doc := &markdown.Document{HTML: []byte(strings.ReplaceAll(text, "@", "/-/files/")), Pages: map[string]bool{}}
	for name := range l {
		doc.Pages[page.FilesFolder+name] = true
	}
	inputs := Presenter{Files: l, Shapes: l, Lang: i18n.English}.Present(doc)
	return strings.ReplaceAll(string(doc.HTML), "/-/files/", "@"), inputs
}

func TestPresent(t *testing.T) {
	files := library{
		"a.jpg": {3 << 20, 4000, 3000}, "narrow.jpg": {200 << 10, 300, 900}, "far.jpg": {size: 3 << 20}, "moving.gif": {3 << 20, 900, 600},
		"screen.png": {400 << 10, 1920, 1080}, "large.png": {4 << 20, 3840, 2160}, `x"y.mp4`: {size: 2048}, "a.pdf": {size: 5},
	}
	for text, want := range map[string]string{
		`<img src="@a.jpg">`: `<img src="@a.jpg" width="4000" height="3000" data-auto="size" srcset="@a.jpg?width=100 200w, ` +
			`@a.jpg?width=200 400w, @a.jpg?width=400 800w, @a.jpg?width=800 1600w" sizes="(max-width: 704px) 100vw, 704px">`,
		`<img src="@a.jpg?width=80" width="80">`:     `width="80" height="60" data-auto="height" srcset="@a.jpg?width=100 200w,`,
		`<img src="@a.jpg" height="60">`:             `height="60" width="80" data-auto="width"`,
		`<img src="@a.jpg" width="50%">`:             `width="50%" srcset=`,
		`<img src="@narrow.jpg">`:                    `@narrow.jpg?width=200 300w" sizes="(max-width: 300px) 100vw, 300px">`,
		`<img src="@screen.png">`:                    `<img src="@screen.png" width="1920" height="1080" data-auto="size">`,
		`<img src="@moving.gif">`:                    `<img src="@moving.gif" width="900" height="600" data-auto="size">`,
		`<img src="@large.png">`:                     `srcset="@large.png?width=800 1600w"`,
		`<img src="@a.jpg">&lt;<img src="@far.jpg">`: `px">&lt;<img src="@far.jpg?width=704" data-auto="absent" loading="lazy">`,

		`<p><img src="@a.jpg"><br> <img src="@a.jpg"></p>`:       `<p class="gallery"><img`,
		`<p><img src="@screen.png"> <img src="@large.png"></p>`:  `<p><img`,
		`<p><img src="@a.jpg"> <img src="@screen.png"></p>`:      `<p><img`,
		`<p><img src="@a.jpg"> or <img src="@a.jpg"></p>`:        `<p><img`,
		`<p><img src="@a.jpg"> <img src="@a.jpg" width="9"></p>`: `<p><img`,

		`<a href="@x%22y.mp4" class="file">v</a>`: `<video src="@x%22y.mp4" controls preload="none" aria-label="x&#34;y.mp4"></video><svg `,
		`<a href="@a.pdf#page=3" class="file">a</a>`: `data-file="pdf"><svg class="i" viewBox="0 0 24 24" aria-hidden="true"><path d="` + textIcon + `"></path></svg>` +
			`<a href="@a.pdf#page=3" class="file">a</a> <small>PDF file · 5 bytes <a href="@a.pdf?history" rel="nofollow">Versions</a></small></span>`,
		`(<a href="@a.pdf">a</a>)`:                   `(<a href="@a.pdf">a</a>)`,
		`(<a href="@unseen.pdf" class="file">a</a>)`: `(<a href="@unseen.pdf" class="file">a</a>)`,
	} {
		if got, _ := files.present(text); !strings.Contains(got, want) {
			t.Errorf("%s:\n got %s\nwant %s", text, got, want)
		}
	}
}

func TestIconsOfCards(t *testing.T) {
	for name, want := range map[string]string{
		"a.mov": videoIcon, "a.mp3": audioIcon, "a.DOCX": textIcon, "a.xlsx": tableIcon, "a.odp": slidesIcon, "a.tar.gz": archiveIcon,
		"a.heic": pictureIcon, "a.bin": blankIcon, "a": blankIcon,
	} {
		if got, _ := (library{name: {size: 5}}).present(`<a href="@` + name + `" class="file">a</a>`); !strings.Contains(got, `d="`+want+`"`) {
			t.Errorf("%s: got %s, want the outline %s", name, got, want)
		}
	}
}

func TestArrivalOfAPictureOutdatesItsPage(t *testing.T) {
	before, after := library{"a.jpg": {size: 3 << 20}}, library{"a.jpg": {3 << 20, 4000, 3000}}
	_, inputs := before.present(`<img src="@a.jpg">`)
	for want, files := range map[bool]library{false: before, true: after} {
		if got := (Presenter{Shapes: files}).HasNewState(inputs); got != want {
			t.Errorf("with %v: got %v, want %v", files, got, want)
		}
	}
}

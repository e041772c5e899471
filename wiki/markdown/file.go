package markdown

import (
	"bytes"
	"net/url"
	"path"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// filesAddress begins the address of every file. It is the address of the upload form,
// too.
const filesAddress = "/-/files/"

// fileClass marks the link that stands for an embedded file that is no picture. Screens make a card or a player of it.
const fileClass = "file"

// uploadURL is where a file that is missing can be uploaded. The form compares its readers with those of the page.
func (s *renderState) uploadURL(name string) string {
	query := url.Values{"path": {strings.TrimPrefix("/"+name, filesAddress)}}
	if s.links.HasRules() {
		query.Set("page", s.links.Page())
	}
	return filesAddress + "?" + query.Encode()
}

// embedParser reads ![[file.png]], ![[file.png|words]] and, with a width in
// pixels, ![[file.png|300]], ![[file.png|300x200]] or ![[file.png|words|300]]. For a page,
// it returns a link, which [embeds] replaces.
type embedParser struct{}

func (embedParser) Trigger() []byte { return []byte{'!'} }

func (embedParser) Parse(_ ast.Node, block text.Reader, pc parser.Context) ast.Node {
	line, segment := block.PeekLine()
	if !bytes.HasPrefix(line, []byte("![[")) {
		return nil
	}
	end := bytes.Index(line[:min(len(line), maxWikilink)], []byte("]]"))
	if end < 4 {
		return nil
	}
	inside := string(line[3:end])
	if strings.ContainsAny(inside, "[]") {
		return nil
	}
	// A table needs \| for each |.
	target, options, _ := strings.Cut(strings.ReplaceAll(inside, `\|`, "|"), "|")
	target = strings.TrimSpace(decodeTarget.Replace(target))
	s := stateOf(pc)
	name, isImage, ok := s.links.File(target, true)
	file, part := target, ""
	if base, after, found := strings.Cut(target, "#"); found && looksLikeFile(base) && !s.exists(name) {
		file, part = base, "#"+url.PathEscape(after) // such as "paper.pdf#page=3"
		name, isImage, ok = s.links.File(base, true)
	}
	if !ok {
		return nil
	}
	s.budget.spend(2 * costLink)
	preferred := s.preferred(target, true)
	if isFile(preferred.name) {
		name, file, part = preferred.name, strings.TrimSuffix(target, preferred.part), ""
		if preferred.part != "" {
			part = "#" + url.PathEscape(preferred.part[1:])
		}
	}
	image := ast.NewImage(ast.NewLink())
	image.Destination = []byte(URL(name) + part)
	words := file
	for option := range strings.SplitSeq(options, "|") {
		if size := imageSize.FindStringSubmatch(strings.TrimSpace(option)); size != nil {
			image.SetAttributeString("width", []byte(size[1]))
			if size[2] != "" {
				image.SetAttributeString("height", []byte(size[2]))
			}
		} else if option = strings.TrimSpace(option); option != "" {
			words = option
		}
	}
	image.AppendChild(image, ast.NewString([]byte(words)))
	n := ast.Node(image)
	switch {
	case preferred.name != "" && !isFile(preferred.name):
		n = s.embedLink(image, preferred.name, preferred.part, words == file)
	case !isImage && !s.exists(name):
		n = s.embedPage(image, target, words == file)
	case !isImage && words == file && s.outline == nil:
		nameAfterFile(image, URL(name))
	}
	written, _, _ := strings.Cut(inside, "|")
	s.note(Reference{node: n, Embed: true}, strings.TrimSuffix(written, `\`), segment.Start+3)
	block.Advance(end + 2)
	return n
}

// nameAfterFile replaces the words of an embed by the name of the file at address, without its folders.
func nameAfterFile(embed *ast.Image, address string) {
	name, _, _ := local(address)
	words := ast.NewString([]byte(path.Base(name)))
	words.SetRaw(true)
	embed.RemoveChildren(embed)
	embed.AppendChild(embed, words)
}

// embedPage returns the link for a page that is embedded, with the short name of the page if
// it has no own words. It returns the image if the target means a missing file.
func (s *renderState) embedPage(image *ast.Image, target string, short bool) ast.Node {
	page, heading := s.find(target)
	if page != "" {
		return s.embedLink(image, page, heading, short)
	}
	if name, _ := splitTarget(target); looksLikeFile(name) {
		return image
	}
	address, class, ok := s.wikilinkByName(target)
	if !ok {
		return image
	}
	image.Destination = []byte(address)
	return linkTo(image, class)
}

// embedLink is embedPage for a page that has been found.
func (s *renderState) embedLink(image *ast.Image, page, heading string, short bool) ast.Node {
	if short {
		image.RemoveChildren(image)
		image.AppendChild(image, ast.NewString([]byte(page[strings.LastIndexByte(page, '/')+1:])))
	}
	image.Destination = []byte(URL(page) + anchor(heading))
	link := linkTo(image, "wikilink")
	s.embeds = append(s.embeds, embeddedLink{link, page, heading})
	return link
}

var imageSize = lazyregexp.New(`^([0-9]{1,4})(?:x([0-9]{1,4}))?$`)

// sizeInWords matches a size in the words of an image of Markdown: ![words|300](net.png) or
// ![300x200](net.png). A short number alone is no size.
var sizeInWords = lazyregexp.New(`^(|.*\|)([0-9]{1,4})(?:x([0-9]{1,4}))?$`)

// setSize takes the size of an image out of its words.
func setSize(image *ast.Image, source []byte) {
	words, ok := image.FirstChild().(*ast.Text)
	if !ok || image.ChildCount() > 1 {
		return
	}
	value := words.Segment.Value(source)
	found := sizeInWords.FindSubmatch(value)
	if found == nil || len(value) < 3 {
		return
	}
	image.SetAttributeString("width", found[2])
	if len(found[3]) > 0 {
		image.SetAttributeString("height", found[3])
	}
	image.RemoveChild(image, words)
	if rest := bytes.TrimRight(found[1], `\|`); len(rest) > 0 {
		image.AppendChild(image, ast.NewString(rest))
	}
}

// picture returns the address of an image. For external or missing images, and for
// files that are no image, it returns the class of the link that replaces them.
func (s *renderState) picture(destination string) (address, class string, shown bool) {
	path, part, ok := local(destination)
	if !ok {
		return destination, "external-image", false
	}
	if preferred := s.preferred(path, false); preferred.name != "" {
		path = "/" + preferred.name
	}
	name, image, ok := s.links.File(path, false)
	switch {
	case !ok:
		return destination, "external-image", false
	case !s.exists(name):
		return s.uploadURL(name), "missing", false
	case !image && part != "":
		return URL(name) + "#" + url.PathEscape(part), fileClass, false
	case !image:
		return URL(name), fileClass, false
	}
	return URL(name), "", true
}

var (
	pixelWidth = lazyregexp.New(`^([1-9][0-9]{0,3})(?:px)?$`)
	// pictureQuery matches what GitHub and [sized] add to the address of a picture.
	pictureQuery = lazyregexp.New(`^(raw=true|width=[0-9]+)$`)
)

// sized returns the address at which the node may send a smaller copy of a picture, if its width is in pixels.
func sized(address, width string) string {
	if pixels := pixelWidth.FindStringSubmatch(width); pixels != nil {
		return address + "?width=" + pixels[1]
	}
	return address
}

func widthOf(image *ast.Image) string {
	attribute, _ := image.AttributeString("width")
	width, _ := attribute.([]byte)
	return string(width)
}

var pictureName = lazyregexp.New(`(?i)\.(png|jpe?g|gif|webp|avif|svg|bmp)$`)

// isDescription reports whether the words of a picture say more than that it is one. Editors put in its file's name.
func isDescription(words string) bool {
	return words != "" && words != "image" && !pictureName.MatchString(words)
}

func descriptionOf(picture *ast.Image, source []byte) string {
	var words strings.Builder
	for n := picture.FirstChild(); n != nil; n = n.NextSibling() {
		words.WriteString(plainText(n, source))
	}
	return words.String()
}

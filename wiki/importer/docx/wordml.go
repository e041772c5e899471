// This file reduces a Word document to the plain elements that every version of pandoc reads alike.
//
// What Word computes becomes text: the values of fields, ticks, and the numbers of clauses. What it hides is removed.
// The format is WordprocessingML of ECMA-376, part 1.

package docx

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/beevik/etree"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/internal/lib/textfile"
)

const (
	// maxXML bounds the parts with text and styles together, in bytes.
	maxXML = 48 << 20
	// maxDepth is how deeply their elements may be nested.
	maxDepth = 200
)

// What a reduced document says in its text, since pandoc passes nothing else on.
const (
	// LabelStart and LabelEnd enclose the number of a paragraph. They are noncharacters of Unicode.
	LabelStart, LabelEnd = "\uFDD4", "\uFDD5"
	// AddressMark begins the anchor of a link that is really an address.
	AddressMark = "address:"
)

// The keys of [Document.Dropped].
const (
	hiddenText     = "characters of hidden text"
	linkedPictures = "pictures that a document only links to"
	unreadParts    = "headers, footers, charts, diagrams and embedded objects"
	unknownSigns   = "signs that a font or field draws"
	unknownFormats = "forms of numbers, which became digits"
)

var errTooMuchXML = fmt.Errorf("its text has more than %d bytes of XML", maxXML)

// Reduced is a reduced one.
type Reduced struct {
	// Archive is a file for pandoc. Its pictures are empty.
	Archive []byte
	// Visible is the text that Word shows, also in headers, footers and diagrams, but not in formulas.
	Visible            string
	Pictures, Formulas int            // in the text and its notes
	Dropped            map[string]int // by description
}

// reducer reduces one document.
type reducer struct {
	Reduced
	archive   *zip.Reader
	room      int64                     // bytes that are left of maxXML
	parts     map[string]*etree.Element // those that were read, by name
	styles    styles
	numbering numbering
	visible   strings.Builder
}

// Reduce reduces a document. Each error means that the document is at fault.
func Reduce(archive *zip.Reader) (Reduced, error) {
	r := newReducer(archive)
	if err := r.reduceAll(); err != nil {
		return Reduced{}, err
	}
	if err := r.pack(); err != nil {
		return Reduced{}, err
	}
	r.Visible = r.visible.String()
	return r.Reduced, nil
}

func newReducer(archive *zip.Reader) *reducer {
	r := &reducer{archive: archive, room: maxXML, parts: map[string]*etree.Element{}}
	r.Dropped = map[string]int{}
	return r
}

func (r *reducer) reduceAll() error {
	for _, step := range []func() error{r.readDefinitions, r.reduceText, r.readOtherParts} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// read returns the root of a part, or nil if the document lacks it. Changes to it go into the reduced document.
func (r *reducer) read(name string) (*etree.Element, error) {
	file, err := r.archive.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, r.room+1))
	if r.room -= int64(len(text)); r.room < 0 {
		return nil, errTooMuchXML
	}
	part := etree.NewDocument()
	part.ReadSettings.MaxDepth = maxDepth
	if err == nil {
		text, err = textfile.Decode(text)
	}
	if err == nil {
		err = part.ReadFromBytes(text)
	}
	if err != nil {
		return nil, fmt.Errorf("its part %s is damaged: %w", name, err)
	}
	if part.Root() != nil {
		normalizePrefixes(part.Root())
	}
	r.parts[name] = part.Root()
	return part.Root(), nil
}

func (r *reducer) readDefinitions() error {
	styles, err := r.read("word/styles.xml")
	if err != nil {
		return err
	}
	r.styles = takeStyles(styles)
	lists, err := r.read("word/numbering.xml")
	r.numbering = newNumbering(lists, r.styles)
	plainLevels(lists)
	return err
}

func (r *reducer) mainPart() (*etree.Element, error) {
	relationships, err := r.read("_rels/.rels")
	if err != nil {
		return nil, err
	}
	for _, related := range children(relationships, "Relationship") {
		if strings.HasSuffix(attribute(related, "Type"), "/officeDocument") {
			return r.read(strings.TrimPrefix(path.Clean(attribute(related, "Target")), "/"))
		}
	}
	return nil, nil
}

// reduceText reduces the body, and the notes to which its visible parts refer.
func (r *reducer) reduceText() error {
	main, err := r.mainPart()
	if err != nil {
		return err
	}
	body := child(main, "w:body")
	if body == nil {
		return errors.New("it is no Word document")
	}
	r.reduce(body)
	r.countObjects(body)
	for _, kind := range []string{"footnote", "endnote", "comment"} {
		notes, err := r.read("word/" + kind + "s.xml")
		if err != nil {
			return err
		}
		used := map[string]bool{}
		for _, reference := range descendants(body, "w:"+kind+"Reference") {
			used[attribute(reference, "w:id")] = true
		}
		rewriteChildren(notes, func(note *etree.Element) []*etree.Element {
			if !used[attribute(note, "w:id")] {
				return nil
			}
			r.reduce(note)
			joinParagraphs(note)
			r.countObjects(note)
			return keep(note)
		})
	}
	return nil
}

// reduce reduces a story: the body, a note, a header or a footer.
func (r *reducer) reduce(story *etree.Element) {
	rewrite(story, unwrap)
	rewrite(story, splitRun)
	r.resolveFields(story)
	r.applyStyles(story, "")
	rewrite(story, liftTextBoxes)
	rewrite(story, r.spellOut)
	for _, paragraph := range descendants(story, "w:p") {
		gatherLinks(paragraph)
	}
	anchorComments(story)
	for _, table := range descendants(story, "w:tbl") {
		fillGrid(table)
	}
	r.writeVisible(story)
	r.numberParagraphs(story)
}

var (
	// marginPart and diagramPart match the parts whose words Word shows, and pandoc does not read.
	marginPart  = lazyregexp.New(`^word/(header|footer)\d*\.xml$`)
	diagramPart = lazyregexp.New(`^word/(charts/chart|diagrams/data)\d*\.xml$`)
)

// readOtherParts counts the parts that get lost, and adds their words to the visible ones.
func (r *reducer) readOtherParts() error {
	for _, file := range r.archive.File {
		if path.Dir(file.Name) == "word/embeddings" && !file.Mode().IsDir() {
			r.Dropped[unreadParts]++
		}
		if !marginPart.MatchString(file.Name) && !diagramPart.MatchString(file.Name) {
			continue
		}
		r.Dropped[unreadParts]++
		part, err := r.read(file.Name)
		if err == nil && part != nil { // a damaged one is counted, and no reason to lose the text
			r.reduce(part)
		}
	}
	return nil
}

func (r *reducer) pack() error {
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	packed := map[string]bool{}
	for _, file := range r.archive.File {
		if packed[file.Name] {
			return fmt.Errorf("it has two parts called %.200q", file.Name)
		}
		packed[file.Name] = true
		if err := r.packPart(archive, file); err != nil {
			return err
		}
	}
	err := archive.Close()
	r.Archive = b.Bytes()
	return err
}

func (r *reducer) packPart(archive *zip.Writer, file *zip.File) error {
	root := r.parts[strings.ReplaceAll(file.Name, `\`, "/")]
	if ending := path.Ext(file.Name); root == nil && (ending == ".xml" || ending == ".rels") {
		return archive.Copy(file)
	}
	w, err := archive.CreateHeader(&zip.FileHeader{Name: file.Name})
	if err != nil || root == nil {
		return err
	}
	_, err = etree.NewDocumentWithRoot(root).WriteTo(w)
	return err
}

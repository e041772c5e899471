package office

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/doctext"
)

// parts holds the content of an archive by name.
type parts map[string]string

func (p parts) pack(t testing.TB, method uint16) []byte {
	t.Helper()
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	for _, name := range slices.Sorted(maps.Keys(p)) {
		w, err := archive.CreateHeader(&zip.FileHeader{Name: name, Method: method})
		if err != nil {
			t.Fatal(err)
		}
		io.WriteString(w, p[name])
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return packed.Bytes()
}

func read(packed []byte) (doctext.Text, error) {
	return Read(bytes.NewReader(packed), int64(len(packed)))
}

// relations returns a list of relations. Each is "KIND TARGET", and its target is also its id.
func relations(all ...string) string {
	list := `<Relationships><Relationship Target="https://example.org/target" TargetMode="External"/>`
	for _, r := range all {
		kind, target, _ := strings.Cut(r, " ")
		list += fmt.Sprintf(`<Relationship Id=%q Type="relationships/%s" Target=%[1]q/>`, target, kind)
	}
	return list + "</Relationships>"
}

func paragraph(text string) string { return "<w:p><w:r><w:t>" + text + "</w:t></w:r></w:p>" }

func wordWith(body string) parts {
	return parts{"_rels/.rels": relations("officeDocument main.xml"), "main.xml": body}
}

var samples = []struct {
	name   string
	parts  parts
	shown  string
	hidden []string
}{
	{"Word", parts{
		"_rels/.rels":              relations("officeDocument /word/Main.xml"),
		"word/_rels/main.xml.rels": relations("styles styles.xml", "header head.xml", "footnotes foot.xml", "comments comments.xml"),
		"word/styles.xml": `<styles><style styleId="A"><rPr><vanish/></rPr></style>
			<style styleId="B"><basedOn val="A"/></style></styles>`,
		"word/main.xml": `<body><p><pPr><rPr><vanish/><del/></rPr></pPr><r><t>care</t></r>
			<del author="Ann"><r><delText>dele</delText></r></del><del author="Bob"><r><delText>ted</delText></r></del>
			<r><rPr><vanish val="0"/></rPr><t>taker</t><tab/><t>snow</t></r>
			<r><rPr><vanish/></rPr><t>vanished</t></r><r><rPr><rStyle val="B"/></rPr><t>styled</t></r>
			<r><instrText>field</instrText></r><moveFrom><r><t>moved</t></r></moveFrom>
			<Choice><txbxContent>` + paragraph("box") + `</txbxContent></Choice><Fallback>` + paragraph("box") + `</Fallback></p>
			<tbl><tr><tc>` + paragraph("cell") + `</tc></tr></tbl></body>`,
		"word/head.xml": paragraph("header"), "word/foot.xml": paragraph("footnote"),
		"word/comments.xml": paragraph("comment"), "docProps/core.xml": "<title>property</title>",
	}, "caretaker snow\nbox\ncell\nheader\nfootnote",
		[]string{"deleted", "Ann", "vanished", "styled", "field", "moved", "comment", "property", "example.org/target"}},
	{"half of a phrase is replaced", wordWith(`<p><r><t>north </t></r><ins><r><t>wing</t></r></ins><del><r><delText>gate</delText></r></del></p>`),
		"north wing", []string{"north gate"}},
	{"Excel", parts{
		"_rels/.rels":         relations("officeDocument book.xml"),
		"_rels/book.xml.rels": relations("worksheet 1.xml", "worksheet 2.xml", "sharedStrings strings.xml", "styles styles.xml"),
		"book.xml":            `<sheets><sheet r:id="1.xml"/><sheet state="veryHidden" r:id="2.xml"/></sheets>`,
		"strings.xml": `<sst><si><r><t>care</t></r><r><t>taker_x0009_a_x</t></r><rPh><t>sound</t></rPh></si>
			<si><t>salary</t></si><si><t>unused</t></si></sst>`,
		"styles.xml": `<s><numFmts><numFmt numFmtId="164" formatCode="00000"/><numFmt numFmtId="165" formatCode='[Red]0 "days"'/></numFmts>
			<cellXfs><xf numFmtId="165"/><xf numFmtId="14"/><xf numFmtId="9"/><xf numFmtId="20"/><xf numFmtId="164"/></cellXfs></s>`,
		"1.xml": `<worksheet><col min="27" max="28" hidden="1"/>
			<row><c t="s"><v>0</v></c><c><f>SUM(A1)</f><v>19.989999999999998</v></c><c r="AB1"><v>777</v></c></row>
			<row hidden="1"><c><is><t>folded</t></is></c></row>
			<row><c s="1"><v>45292</v></c><c s="2"><v>0.07</v></c><c s="3"><v>0.375</v></c><c s="4"><v>1067</v></c></row>
			<headerFooter><oddHeader>&amp;C&amp;"Arial"&amp;12header</oddHeader></headerFooter></worksheet>`,
		"2.xml": `<row><c t="s"><v>1</v></c></row>`,
	}, "caretaker a_x 19.99 777\nfolded\n2024-01-01 7% 9:00 01067\nheader", []string{"salary", "unused", "SUM(A1)"}},
	{"PowerPoint", parts{
		"_rels/.rels":         relations("officeDocument show.xml"),
		"_rels/show.xml.rels": relations("slide 1.xml", "slide 2.xml", "slide 3.xml"),
		"show.xml":            `<list><sldId id="7" r:id="2.xml"/><sldId r:id="3.xml"/><sldId r:id="1.xml"/></list>`,
		"1.xml":               `<sld><sp><nvSpPr><cNvPr hidden="1"/></nvSpPr>` + paragraph("shape") + "</sp>" + paragraph("last") + "</sld>",
		"2.xml":               paragraph("first"),
		"3.xml":               `<sld show="0">` + paragraph("skipped") + "</sld>",
		"_rels/2.xml.rels":    relations("notesSlide n2.xml", "slide 1.xml", "slideLayout layout.xml"),
		"_rels/3.xml.rels":    relations("notesSlide n3.xml"),
		"n2.xml":              paragraph("note"), "n3.xml": paragraph("aside"), "layout.xml": paragraph("Click here"),
	}, "first\nnote\nlast", []string{"shape", "skipped", "aside", "Click here"}},
	{"OpenDocument text", parts{
		"styles.xml": `<s><style name="H"><text-properties display="none"/></style><header><p>header</p></header></s>`,
		"content.xml": `<body><text><tracked-changes><p>deleted</p></tracked-changes>
			<p>care<annotation><creator>Ann</creator><p>comment</p></annotation><a href="target">taker</a><s/>snow` +
			`<span style-name="H">styled</span><note><note-citation>1</note-citation><p>footnote</p></note></p></text></body>`,
		"meta.xml": "<title>property</title>",
	}, "caretaker snow footnote\nheader", []string{"deleted", "Ann", "comment", "target", "styled", "property"}},
	{"OpenDocument sheets and slides", parts{
		"content.xml": `<c><style name="T"><table-properties display="false"/></style>
			<style name="P"><drawing-page-properties visibility="hidden"/></style>
			<table><table-column number-columns-repeated="2"/><table-column visibility="collapse"/>
			<table-row><table-cell formula="SUM" number-columns-repeated="2"><p>12</p></table-cell>
			<table-cell><p>column</p></table-cell><table-cell><p>13</p></table-cell>
			<covered-table-cell><p>covered</p></covered-table-cell></table-row>
			<table-row visibility="filter"><p>folded</p></table-row></table>
			<table style-name="T"><p>salary</p></table><page style-name="P"><p>skipped</p></page></c>`,
	}, "12 column 13\nfolded", []string{"SUM", "covered", "salary", "skipped"}},
}

func TestShownAndHiddenText(t *testing.T) {
	for _, s := range samples {
		got, err := read(s.parts.pack(t, zip.Deflate))
		if err != nil || got.Truncated || !slices.Equal(got.Parts, []string{s.shown}) {
			t.Errorf("%s: got %q, truncated %v, %v; want all of %q", s.name, got.Parts, got.Truncated, err, s.shown)
		}
		for _, want := range s.hidden {
			if !strings.Contains(got.Hidden, want) {
				t.Errorf("%s: got the hidden text %q, want %q in it", s.name, got.Hidden, want)
			}
		}
	}
}

func TestFailures(t *testing.T) {
	for _, c := range []struct {
		name   string
		packed []byte
		want   error
	}{
		{"no archive", []byte("text"), doctext.Damaged},
		{"another archive", parts{"a.xml": "<a>b</a>"}.pack(t, zip.Store), doctext.Damaged},
		{"empty", wordWith("<p/>").pack(t, zip.Store), doctext.NoText},
		{"encrypted", []byte(compoundSignature), doctext.Password},
		{"encrypted OpenDocument", parts{manifestName: "<encryption-data/>"}.pack(t, zip.Store), doctext.Password},
		{"deep", wordWith(strings.Repeat("<a>", 2*maxDepth)).pack(t, zip.Store), doctext.TooLong},
		{"one huge tag", wordWith("<"+strings.Repeat("a", maxToken+1<<16)).pack(t, zip.Store), doctext.TooLong},
	} {
		if _, got := read(c.packed); got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func TestTextBeforeDamageIsKept(t *testing.T) {
	got, err := read(wordWith("<body>"+paragraph("kept")).pack(t, zip.Store))
	if err != nil || !got.Truncated || got.Parts[0] != "kept" {
		t.Errorf("got %+v, %v, want the truncated text", got, err)
	}
}

func TestUnpackingEndsEarly(t *testing.T) {
	for name, c := range map[string]struct {
		method uint16
		before int64
	}{"bomb": {zip.Deflate, 0}, "limit": {zip.Store, maxUnpacked - 1000}} {
		packed := wordWith(strings.Repeat("<p/>", smallPart/2)).pack(t, c.method)
		d, err := open(bytes.NewReader(packed), int64(len(packed)))
		if err != nil {
			t.Fatal(err)
		}
		d.unpacked = c.before
		readOpenXML(d)
		if _, err := d.out.Result(); err != doctext.TooLong || d.unpacked-c.before > 1<<16 {
			t.Errorf("%s: got %v after %d bytes, want too long within 64 KiB", name, err, d.unpacked-c.before)
		}
	}
}

func TestOnlyTheBeginningOfAHugePartIsRead(t *testing.T) {
	filler := "<!--" + strings.Repeat(" ", maxBeginning/16) + "-->"
	packed := wordWith(paragraph("first")+strings.Repeat(filler, 17)+paragraph("last")).pack(t, zip.Store)
	d, err := open(bytes.NewReader(packed), int64(len(packed)))
	if err != nil {
		t.Fatal(err)
	}
	d.byName["main.xml"].UncompressedSize64 = maxUnpacked + 1
	readOpenXML(d)
	if got, err := d.out.Result(); err != nil || !got.Truncated || got.Parts[0] != "first" {
		t.Errorf("got %+v, %v, want only the first word, truncated", got, err)
	}
}

func TestVideoIsNotRead(t *testing.T) {
	all := wordWith(paragraph("text"))
	all["video.mp4"] = strings.Repeat("v", 1<<20)
	packed := all.pack(t, zip.Store)
	got, err := Read(&meteredFile{file: bytes.NewReader(packed), left: 1 << 14}, int64(len(packed)))
	if err != nil || got.Truncated {
		t.Errorf("got %+v, %v, want the whole text from 16 KiB", got, err)
	}
}

// FuzzRead replaces one part of a sample, since few changes of an archive get past
// its checksums. Without the name of a part, content is the whole archive.
//
//suite:decoders
func FuzzRead(f *testing.F) {
	for i, s := range samples {
		f.Add(uint8(i), "", s.parts.pack(f, zip.Deflate))
		for name, content := range s.parts {
			f.Add(uint8(i), name, []byte(content))
		}
	}
	f.Add(uint8(0), "", []byte(compoundSignature))
	f.Fuzz(func(t *testing.T, sample uint8, name string, content []byte) {
		if all := maps.Clone(samples[int(sample)%len(samples)].parts); all[name] != "" {
			all[name] = string(content)
			content = all.pack(t, zip.Store)
		}
		got, err := read(content)
		if _, isFailure := errors.AsType[doctext.Failure](err); isFailure == (len(got.Parts) == 1) {
			t.Errorf("got %d parts and %v, want one part or a failure", len(got.Parts), err)
		}
		text := strings.ReplaceAll(strings.Join(got.Parts, "")+got.Hidden, "\n", "")
		if !utf8.ValidString(text) || strings.ContainsFunc(text, unicode.IsControl) {
			t.Errorf("got %q, want UTF-8 without control characters", text)
		}
	})
}

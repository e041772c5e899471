package docx

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"maps"
	"regexp"
	"strings"
	"testing"

	"github.com/beevik/etree"

	word "github.com/erwik/erwik/wiki/importer/docx/wordmltest"
)

func unzip(t *testing.T, file []byte) *zip.Reader {
	t.Helper()
	archive, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	return archive
}

func reduce(t *testing.T, d word.Document) Reduced {
	t.Helper()
	reduced, err := Reduce(unzip(t, d.Pack(t)))
	if err != nil {
		t.Fatal(err)
	}
	return reduced
}

const hidden = `<r><rPr><vanish/></rPr><t>secret</t></r>`

func TestVisibleText(t *testing.T) {
	const styles = `<style styleId="Base"><rPr><vanish/></rPr></style><style styleId="Hint"><basedOn val="Base"/></style>` +
		`<style styleId="Loop"><basedOn val="Loop"/></style>`
	const box = `<txbxContent><p>{boxed}</p></txbxContent>`
	for _, c := range []struct {
		name, runs, want string
		dropped          map[string]int
	}{
		{"hidden", "{a }" + hidden, "a", map[string]int{hiddenText: 6}},
		{"hidden by a style", `<r><rPr><rStyle val="Hint"/></rPr><t>secret</t></r>`, "", map[string]int{hiddenText: 6}},
		{"shown again", `<pPr><pStyle val="Hint"/></pPr>{secret}<r><rPr><vanish val="0"/></rPr><t>a</t></r>`, "a", map[string]int{hiddenText: 6}},
		{"a hidden note", `<r><rPr><vanish/></rPr><footnoteReference id="2"/></r>`, "", map[string]int{hiddenText: 1}},
		{"a style based on itself", `<pPr><pStyle val="Loop"/></pPr>{a}`, "a", nil},
		{"a field in an instruction", word.Field("", "IF </instrText></r>"+word.Field("", "REF a", "{inner}")+"<r><instrText>", "{yes}"), "yes", nil},
		{"a field without an end", `<r><fldChar fldCharType="begin"/></r>{a}`, "a", nil},
		{"a box that was cleared", word.Field(`<checkBox><default val="1"/><checked val="0"/></checkBox>`, "FORMCHECKBOX", ""), "☐", nil},
		{"a choice", word.Field(`<ddList><result val="1"/><listEntry val="no"/><listEntry val="yes"/></ddList>`, "FORMDROPDOWN", ""), "yes", nil},
		{"an old reading", word.Field("", `EQ \* jc2 \o\ad(\s\up 9(うみ),海)`, ""), "海(うみ)", nil},
		{"an old formula", word.Field("", `EQ \f(1,2)`, ""), "", map[string]int{unknownSigns: 1}},
		{"a tick", `<r><rPr><rFonts ascii="Wingdings"/></rPr><t>ü</t></r><r><sym font="Wingdings 2" char="F052"/></r>`, "✓☑", nil},
		{"an unknown sign", `<r><sym font="Webdings" char="F021"/></r>`, "\uFFFD", map[string]int{unknownSigns: 1}},
		{"a box in two forms", `{a}<r><mc:AlternateContent><mc:Choice>` + box + `</mc:Choice><mc:Fallback>` + box + `</mc:Fallback></mc:AlternateContent></r>{b}`, "ab boxed", nil},
		{"pictures", `<r><a:blip r:link="a"/><a:blip r:embed="b"/></r>`, "", map[string]int{linkedPictures: 1}},
	} {
		got := reduce(t, word.Document{Body: "<p>" + c.runs + "</p>", Styles: styles, Footnotes: `<footnote id="2"><p>{secret}</p></footnote>`})
		if strings.TrimSpace(got.Visible) != c.want || !maps.Equal(got.Dropped, c.dropped) {
			t.Errorf("%s: got %q and %v", c.name, got.Visible, got.Dropped)
		}
		if bytes.Contains(got.Archive, []byte("secret")) {
			t.Errorf("%s: pandoc gets hidden text", c.name)
		}
	}
}

func TestHeaderIsVisibleWithoutItsPageNumber(t *testing.T) {
	got := reduce(t, word.Document{Header: "<p>{Draft }" + hidden + word.Field("", "PAGE", "{7}") + "</p>"})
	if strings.TrimSpace(got.Visible) != "Draft" || got.Dropped[unreadParts] != 1 {
		t.Errorf("got %q and %v", got.Visible, got.Dropped)
	}
}

func TestLabels(t *testing.T) {
	first := word.Level("0", "upperRoman", "%1.", "")
	numbering := word.List("1", first+word.Level("1", "lowerLetter", "(%2)", "")+word.Level("2", "decimal", "%1.%2.%3", "<isLgl/>")) +
		`<num numId="2"><abstractNumId val="1"/></num>` +
		`<num numId="3"><abstractNumId val="1"/><lvlOverride ilvl="0"><startOverride val="7"/></lvlOverride></num>` +
		word.List("4", first+word.Level("1", "chineseCounting", "第%2条", `<lvlRestart val="0"/>`)) +
		word.List("5", `<numStyleLink val="Clauses"/>`)
	const styles = `<style styleId="Clauses"><pPr><numPr><numId val="1"/></numPr></pPr></style>`
	label := regexp.MustCompile(LabelStart + "(.*?)" + LabelEnd)
	for items, want := range map[string]string{ // each is a list and a level
		"10 11 11 12 10 11": "I. (a) (b) 1.2.1 II. (a)",
		"10 20 10":          "I. II. III.",
		"10 30 30":          "I. VII. VIII.",
		"40 41 40 41":       "I. 第一条 II. 第二条",
		"12 10":             "1.1.1 II.",
		"10 50 90 15":       "I. II.",
	} {
		body := ""
		for item := range strings.FieldsSeq(items) {
			body += word.Item(item[:1], item[1:], "{x}")
		}
		var got []string
		for _, found := range label.FindAllSubmatch(reduce(t, word.Document{Body: body, Numbering: numbering, Styles: styles}).Archive, -1) {
			got = append(got, string(found[1]))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %s", items, got, want)
		}
	}
}

func TestHiddenParagraphIsCounted(t *testing.T) {
	unseen := strings.Replace(word.Item("1", "0", ""), "</pPr>", "<rPr><vanish/></rPr></pPr>", 1)
	lists := word.List("1", word.Level("0", "decimal", "%1", "")+word.Level("1", "decimal", "%1.%2", ""))
	got := string(reduce(t, word.Document{Body: unseen + unseen + word.Item("1", "1", "{x}"), Numbering: lists}).Archive)
	if strings.Count(got, LabelStart) != 1 || !strings.Contains(got, LabelStart+"2.1"+LabelEnd) {
		t.Errorf("got %q", got)
	}
}

func TestOtherPrefixes(t *testing.T) {
	const body = `<x:p xmlns:x="http://schemas.openxmlformats.org/wordprocessingml/2006/main">` +
		`<x:r><x:rPr><x:vanish x:val="0"/></x:rPr><x:t>a</x:t></x:r><x:r><x:rPr><x:vanish/></x:rPr><x:t>b</x:t></x:r></x:p>`
	if got := reduce(t, word.Document{Body: body}); got.Visible != " a" {
		t.Errorf("got %q", got.Visible)
	}
}

func TestWordmlRefusals(t *testing.T) {
	for _, body := range []string{"<p>", strings.Repeat("<p>", maxDepth) + strings.Repeat("</p>", maxDepth)} {
		if _, err := Reduce(unzip(t, word.Document{Body: body}.Pack(t))); err == nil || !strings.Contains(err.Error(), "word/document.xml") {
			t.Errorf("%.20s: %v", body, err)
		}
	}
}

func FuzzReduce(f *testing.F) {
	lists := word.List("1", word.Level("0", "lowerRoman", "%1.%2", ""))
	f.Add(word.Item("1", "0", word.Field("", `HYPERLINK "a" \l "b"`, "{c}")+hidden+"<del>{d}</del>"), lists)
	f.Add(`<tbl><tr><trPr><gridBefore val="2"/></trPr><tc><p><r><ruby><rt>{a}</rt></ruby><txbxContent><p/></txbxContent></r></p></tc></tr></tbl>`, "")
	f.Fuzz(func(t *testing.T, body, numbering string) {
		reduced, err := Reduce(unzip(t, word.Document{Body: body, Numbering: numbering}.Pack(t)))
		if err != nil {
			return
		}
		text, err := fs.ReadFile(unzip(t, reduced.Archive), "word/document.xml")
		if err == nil {
			err = etree.NewDocument().ReadFromBytes(text)
		}
		if err != nil {
			t.Errorf("%v: %s", err, text)
		}
	})
}

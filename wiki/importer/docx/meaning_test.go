//go:build foreign

package docx

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
	word "github.com/erwik/erwik/wiki/importer/docx/wordmltest"
	"github.com/erwik/erwik/wiki/importer/report"
)

// document returns one with lists of clauses (1), of numbers (2), and of headings.
func document(body string) word.Document {
	return word.Document{
		Body: body,
		Styles: `<style type="paragraph" styleId="H"><name val="heading 2"/><pPr><numPr><numId val="3"/></numPr></pPr></style>` +
			`<style type="paragraph" styleId="C"><name val="caption"/></style>`,
		Numbering: word.List("1", word.Level("0", "lowerLetter", "(%1)", "")+word.Level("1", "lowerRoman", "%2.", "")) +
			word.List("2", word.Level("0", "decimal", "%1.", "")) + word.List("3", word.Level("0", "decimal", "Article %1", "")),
	}
}

func cell(runs string) string { return "<tc><p>" + runs + "</p></tc>" }

func TestMeaningIsKept(t *testing.T) {
	const heading = `<p><pPr><pStyle val="H"/></pPr>{Fees}</p>`
	head := "<tbl><tr>" + cell("{A}") + cell("{B}") + "</tr>"
	for _, c := range [][2]string{
		{`<p>{Valid until }<fldSimple instr="DOCPROPERTY End">{31 March}</fldSimple>{.}</p>`, "Valid until 31 March."},
		{`<p><r><rPr><dstrike/></rPr><t>void</t></r></p>`, "~~void~~"},
		{word.Item("1", "0", "{Lock}") + word.Item("1", "1", "{twice}") + word.Item("1", "0", "{Leave}"), "(a) Lock\n\n- i. twice\n\n(b) Leave"},
		{word.Item("2", "0", "{a}") + "<p>{b}</p>" + word.Item("2", "0", "{c}"), "1. a\n\nb\n\n2. c"},
		{heading + heading, "## Article 1 Fees\n\n## Article 2 Fees"},
		{head + `<tr><trPr><gridBefore val="1"/></trPr>` + cell("{b}") + "</tr></tbl>", "| A | B |\n|---|---|\n|  | b |"},
		{head + "<tr>" + cell("<m:oMath><m:r><m:t>|x|</m:t></m:r></m:oMath>") + cell("{b}") + "</tr></tbl>", "| A | B |\n|---|---|\n| $\\vert x\\vert$ | b |"},
		{"<p>" + word.Field("", `HYPERLINK "https://example.org/?a=1" \l "b"`, "{the }{site}") + "</p>", "[the site](https://example.org/?a=1#b)"},
		{"<p>" + word.Field("", `HYPERLINK "Other.docx"`, "{more}") + "</p>", "[[Other|more]]"},
		{"<p>" + word.Field("", `REF _Ref1 \h`, "{see}") + `</p><p><bookmarkStart id="1" name="_Ref1"/>{here}</p>`, "[[#at-ref1|see]]\n\n<span id=\"at-ref1\"></span>here"},
	} {
		got, err := convert(t, document(c[0]).Pack(t), nil)
		if err != nil || got.Markdown != c[1]+"\n" || len(got.Dropped) > 0 {
			t.Errorf("got %q, %v, %v; want %q", got.Markdown, got.Dropped, err, c[1])
		}
	}
}

// inlines are pairs of XML and of what Word shows for it. Each @ is a word.
var inlines = [][2]string{
	{"{@}", "@"},
	{"{*@|[x]}", "*@|[x]"},
	{"<r><rPr><b/><dstrike/></rPr><t>@</t></r>", "@"},
	{"<r><t>@</t><br/><t>@</t><tab/><t>@</t></r>", "@ @ @"},
	{"{@}<r><rPr><vanish/></rPr><t>secret</t></r>", "@"},
	{"<r><ruby><rt>{うみ}</rt><rubyBase>{@}</rubyBase></ruby></r>", "@(うみ)"},
	{word.Field("<checkBox><checked/></checkBox>", "FORMCHECKBOX", "") + "{@}", "☒@"},
	{`<r><sym font="Wingdings" char="F0FC"/><t>@</t></r>`, "✓@"},
	{word.Field("", "SEQ Table", "{@}"), "@"},
	{word.Field("", `HYPERLINK "https://example.org"`, "{@}"), "@"},
}

// wrappers hold inlines, and containers hold wrappers. The empty container is a footnote.
var (
	wrappers = []string{
		"@", "<customXml>@</customXml>", `<dir val="rtl">@</dir>`, "<smartTag>@</smartTag>", "<ins>@</ins>", "<del>@</del>",
		"<sdt><sdtPr/><sdtContent>@</sdtContent></sdt>", `<fldSimple instr="TITLE">@</fldSimple>`, `<hyperlink anchor="x">@</hyperlink>`,
	}
	containers = []string{
		"", "<p>@</p>", `<p><pPr><pStyle val="H"/></pPr>@</p>`, `<p><pPr><pStyle val="C"/></pPr>@</p>`,
		word.Item("1", "0", "@"), word.Item("1", "1", "@"), word.Item("2", "0", "@"),
		"<tbl><tr>" + cell("{a}") + cell("@") + "</tr></tbl>",
		"<tbl><sdt><sdtContent><tr>" + cell("{a}") + "<tc>" + word.Item("1", "0", "@") + "</tc></tr></sdtContent></sdt></tbl>",
		"<p><r><pict><v:shape><v:textbox><txbxContent><p>@</p></txbxContent></v:textbox></v:shape></pict></r></p>",
	}
)

func TestEveryInlineInEveryContainer(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 4, 40) {
		d, wanted := randomDocument(rand.New(rand.NewPCG(seed, 0)))
		got, err := convert(t, d.Pack(t), nil)
		if err != nil {
			t.Fatal(err)
		}
		meter := report.NewLossMeter()
		shown, err := meter.Shown(t.Context(), got.Markdown)
		shown = strings.Join(strings.Fields(shown), " ")
		for _, want := range wanted {
			if err != nil || strings.Count(shown, want) != 1 {
				t.Fatalf("seed %d: want %q once, %v:\n%s", seed, want, err, got.Markdown)
			}
		}
		if missing, err := meter.Missing(t.Context(), got.Visible, got.Markdown); err != nil || len(missing) > 0 {
			t.Errorf("seed %d: %q is reported as missing, %v", seed, missing, err)
		}
	}
}

// randomDocument puts each inline into each container, within two wrappers. It returns what each of them shows.
func randomDocument(random *rand.Rand) (d word.Document, shown []string) {
	d = document("")
	for _, n := range random.Perm(len(inlines) * len(containers)) {
		inline, container, name := inlines[n%len(inlines)], containers[n/len(inlines)], fmt.Sprintf("w%dw", n)
		runs := strings.ReplaceAll(inline[0], "@", name)
		for _, i := range random.Perm(len(wrappers))[:2] {
			runs = strings.Replace(wrappers[i], "@", runs, 1)
		}
		runs = "{left }" + runs + "{ right}"
		shown = append(shown, "left "+strings.ReplaceAll(inline[1], "@", name)+" right")
		d.Body += strings.Replace(container, "@", runs, 1)
		if container == "" {
			d.Body += fmt.Sprintf(`<p>{note}<r><footnoteReference id="%d"/></r></p>`, n+2)
			d.Footnotes += fmt.Sprintf(`<footnote id="%d"><p>%s</p></footnote>`, n+2, runs)
		}
	}
	return d, shown
}

func TestBinomialIsNoFraction(t *testing.T) {
	const stacked = `<m:f><m:fPr><m:type m:val="noBar"/></m:fPr><m:num><m:r><m:t>n</m:t></m:r></m:num><m:den><m:r><m:t>k</m:t></m:r></m:den></m:f>`
	got, err := convert(t, document("<p><m:oMath>"+stacked+"</m:oMath></p>").Pack(t), nil)
	if err != nil || !strings.HasPrefix(got.Markdown, `$\begin{matrix} n \\ k`) {
		t.Errorf("got %q, %v", got.Markdown, err)
	}
}

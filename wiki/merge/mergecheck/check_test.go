package mergecheck_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/merge/blockmerge"
	"github.com/erwik/erwik/wiki/merge/mergecheck"
)

// merged returns the merge of two sides, and whether it is clean.
func merged(t testing.TB, base, a, b string) (mergecheck.Merge, bool) {
	t.Helper()
	result, err := merge.Three(t.Context(), base, a, b)
	if err != nil {
		t.Fatal(err)
	}
	return mergecheck.Merge{Base: base, A: a, B: b, Result: result.Text()}, result.Clean()
}

// propose returns the text that the editor offers.
func propose(t testing.TB, base, a, b string) (merge.Result, error) {
	m, err := blockmerge.Merge(t.Context(), base, a, b)
	if err != nil {
		return merge.Result{}, err
	}
	return m.Propose(t.Context())
}

func choice(a, b string) string { return "<<<<<<< a\n" + a + "\n=======\n" + b + "\n>>>>>>> b\n" }

const table = "| Pump | Limit |\n|---|---|\n| north | 4 |\n| west | 2 |\n"

var doubtful = []struct{ name, base, a, b, warning, proposal string }{
	{
		"footnote", "Well.\n\nBridge.\n", "Well.\n\nBridge.[^1] `[^1]`\n\n[^1]: Road office\n", "Well.[^1]\n\nBridge.\n\n[^1]: Water test\n",
		"both edits define the footnote “[^1]”",
		"Well.[^1]\n\nBridge.[^2] `[^1]`\n\n[^2]: Road office\n\n[^1]: Water test\n",
	},
	{
		"link", "One.\n\nTwo.\n", "One [Map], [it][map], [map](x).\n\nTwo.\n\n[map]: /a\n", "One.\n\nTwo [map].\n\n[Map]: /b\n",
		"both edits define the link “[map]”",
		"One [Map][map-2], [it][map-2], [map](x).\n\nTwo [map].\n\n[Map]: /b\n\n[map-2]: /a\n",
	},
	{
		"front matter", "Hens.\n", "---\nstatus: draft\nlang: en\n---\nHens.\n", "---\ntags: [farm]\nlang: en\n---\nHens.\n",
		"both edits add front matter",
		"---\nstatus: draft\nlang: en\ntags: [farm]\n---\nHens.\n",
	},
	{
		"front matter with one key", "Hens.\n", "---\ntags: [a]\n---\nHens.\n", "---\ntags: [b]\n---\nHens.\n",
		"both edits add front matter",
		"---\n" + choice("tags: [a]", "tags: [b]") + "---\nHens.\n",
	},
	{
		"nested property", "---\nx:\n  a: 1\n---\n", "---\nx:\n  a: 1\n  b: 2\n---\n", "---\nx:\n  a: 1\n  b: 3\n---\n",
		"both edits define the property “x.b”",
		"---\nx:\n  a: 1\n" + choice("  b: 2", "  b: 3") + "---\n",
	},
	{
		"renumbered footnote", "Alpha[^1]\n\nBeta\n\nEnd\n\n[^1]: Smith\n", "Alpha[^1]\n\nBeta[^1]\n\nEnd\n\n[^1]: Smith\n",
		"New[^1] Alpha[^2]\n\nBeta\n\nEnd\n\n[^1]: Newman\n[^2]: Smith\n",
		"cites the footnote “[^1]”, which the other has given to another source", "",
	},
	{
		"removed footnote", "Alpha[^1]\n\nBeta\n\nEnd\n\n[^1]: Smith\n", "Alpha[^1]\n\nBeta[^1]\n\nEnd\n\n[^1]: Smith\n", "Alpha\n\nBeta\n\nEnd\n",
		"cites the footnote “[^1]”, which the other has removed", "",
	},
	{
		"paragraph of two sentences", "Start.\n", "Start.\n\nChecked the backup, all fine. Bob\n", "Start.\n\nChecked the backup, all fine. Ann\n",
		"nearly the same text",
		"Start.\n\n" + choice("Checked the backup, all fine. Bob", "Checked the backup, all fine. Ann"),
	},
	{
		"text above front matter", "Hens.\n", "# Farm\n\nHens.\n", "---\ntags: [farm]\n---\nHens.\n",
		"the property “tags” is no longer in the front matter",
		"---\ntags: [farm]\n---\n# Farm\n\nHens.\n",
	},
	{
		"property", "---\na: 1\n---\n", "---\na: 1\ntags:\n- x\n---\n", "---\na: 1\ntags: [y]\n---\n",
		"both edits define the property “tags”",
		"---\na: 1\n" + choice("tags:\n- x", "tags: [y]") + "---\n",
	},
	{
		"extended paragraph", "Orders\n\nEnd\n", "Orders\n\nBuy two pumps today.\n\nEnd\n", "Orders\n\nBuy two pumps.\n\nEnd\n",
		"nearly the same text, and both are kept: “Buy two pumps today.”",
		"Orders\n\n" + choice("Buy two pumps today.", "Buy two pumps.") + "\nEnd\n",
	},
	{
		"equal paragraphs", "a\n\nb\n", "a\n\nBuy two pumps.\n\nb\n", "A\n\nBuy two pumps.\n\nb\n",
		"nearly the same text",
		"A\n\nBuy two pumps.\n\nb\n",
	},
	{
		"sentence", "Orders follow. End.\n", "Orders follow. Buy two new pumps. End.\n", "Orders follow. Buy two pumps. End.\n",
		"nearly the same text",
		choice("Orders follow. Buy two new pumps. End.", "Orders follow. Buy two pumps. End."),
	},
	{
		"corrected item", "- milk\n", "- milk\n- two pumps for the well\n", "- milk\n- two pmups for the well\n",
		"nearly the same text",
		"- milk\n" + choice("- two pumps for the well", "- two pmups for the well"),
	},
	{
		"Chinese", "订单\n", "订单\n\n今天为东边的水井买两台水泵。\n", "订单\n\n为东边的水井买两台水泵。\n",
		"nearly the same text",
		"订单\n\n" + choice("今天为东边的水井买两台水泵。", "为东边的水井买两台水泵。"),
	},
	{
		"Chinese number", "预算是三千五百元。\n", "预算是四千五百元。\n", "预算是三千八百元。\n",
		"the number or date “算是四千八百元”", choice("预算是四千五百元。", "预算是三千八百元。"),
	},
	{
		"Japanese date", "会議は2026年3月5日です。\n", "会議は2026年4月5日です。\n", "会議は2026年3月9日です。\n",
		"the number or date “2026年4月9日”", choice("会議は2026年4月5日です。", "会議は2026年3月9日です。"),
	},
	{
		"wide digits", "予算は３万５千円です。\n", "予算は４万５千円です。\n", "予算は３万８千円です。\n",
		"the number or date “４万８千円”", choice("予算は４万５千円です。", "予算は３万８千円です。"),
	},
	{
		"fraction", "需要三分之一同意。\n", "需要五分之一同意。\n", "需要三分之二同意。\n",
		"the number or date “需要五分之二同”", choice("需要五分之一同意。", "需要三分之二同意。"),
	},
	{
		"a number that the page has elsewhere", "今年四千八百。\n\n今年三千五百。\n", "今年四千八百。\n\n今年四千五百。\n", "今年四千八百。\n\n今年三千八百。\n",
		"the number or date “今年四千八百”", "",
	},
	{
		"new column", table, table + "| east | 3 |\n", "| Pump | Year | Limit |\n|---|---|---|\n| north | 1 | 4 |\n| west | 7 | 2 |\n",
		"the table row “| east | 3 |” no longer fits its header", "",
	},
	{
		"new order of columns", table + "| x | x |\n", table + "| x | x |\n| east | 3 |\n",
		"| Limit | Pump |\n|---|---|\n| 4 | north |\n| 2 | west |\n| x | x |\n",
		"the table row “| east | 3 |” no longer fits its header", "",
	},
}

func TestDoubtfulMerges(t *testing.T) {
	for _, tt := range doubtful {
		t.Run(tt.name, func(t *testing.T) {
			m, clean := merged(t, tt.base, tt.a, tt.b)
			if !clean {
				t.Fatal("the merge has a conflict")
			}
			if got := mergecheck.Warnings(m); len(got) != 1 || !strings.Contains(got[0], tt.warning) {
				t.Errorf("warnings %q of\n%s", got, m.Result)
			}
			m.A, m.B = m.B, m.A
			if got := mergecheck.Warnings(m); len(got) != 1 {
				t.Errorf("with the sides exchanged: %q", got)
			}
			proposal, err := propose(t, tt.base, tt.a, tt.b)
			if tt.proposal == "" {
				tt.proposal = m.Result
			}
			if got := proposal.WithMarkers("a", "b", 7); err != nil || got != tt.proposal {
				t.Errorf("proposal (%v):\n%s\nwant:\n%s", err, got, tt.proposal)
			}
		})
	}
}

func TestValuesWithAnyUnit(t *testing.T) {
	for _, values := range [][3]string{
		{"上午九点", "下午九点", "上午十点"},
		{"午前9時30分", "午後9時30分", "午前9時45分"},
		{"1時間30分", "2時間30分", "1時間45分"},
		{"两小时三十分钟", "三小时三十分钟", "两小时五十分钟"},
		{"2 小时 30 分钟", "3 小时 30 分钟", "2 小时 50 分钟"},
		{"平成5年3月", "令和5年3月", "平成5年4月"},
		{"一米七五", "两米七五", "一米七八"},
		{"1メートル75", "2メートル75", "1メートル78"},
		{"三十五度", "负三十五度", "三十八度"},
		{"三十五斤", "四十五斤", "三十五吨"},
	} {
		for _, around := range []string{"%s", "合同写明%s请确认。"} {
			line := func(i int) string { return fmt.Sprintf(around, values[i]) }
			m, clean := merged(t, line(0)+"\n", line(1)+"\n", line(2)+"\n")
			if got := mergecheck.Warnings(m); !clean || len(got) != 1 {
				t.Errorf("%s: clean %v, warnings %q", line(0), clean, got)
			}
			proposal, err := propose(t, m.Base, m.A, m.B)
			if got := proposal.WithMarkers("a", "b", 7); err != nil || got != choice(line(1), line(2)) {
				t.Errorf("proposal (%v):\n%s", err, got)
			}
		}
	}
}

func TestHarmlessMerges(t *testing.T) {
	const log = "The meter in the cellar showed 1200 units on Monday.\n"
	for _, tt := range []struct{ name, base, a, b string }{
		{"items", "- milk\n", "- milk\n- bread\n", "- milk\n- bread rolls\n"},
		{"two numbers", "预算三千元，五人参加。\n", "预算四千元，五人参加。\n", "预算三千元，八人参加。\n"},
		{"two numbers in a clause", "三个苹果和五个梨\n", "四个苹果和五个梨\n", "三个苹果和八个梨\n"},
		{"a number and a word", "三千元整的货款\n", "四千元整的货款\n", "三千元整的定金\n"},
		{"one numeral twice", "买水泵，修水井。\n", "买一台水泵，修水井。\n", "买水泵，修一口水井。\n"},
		{"like items", "- milk\n", "- milk\n- Buy two pumps for the east well\n", "- milk\n- Buy two pumps for the west well\n"},
		{"lines of a log", log, log + strings.Replace(log, "1200", "1300", 1), log + strings.Replace(log, "1200", "1400", 1)},
		{"dated lines", "Log\n", "Log\n\n2026-03-01: Done. The backup was fine.\n", "Log\n\n2026-03-02: Done. The backup was fine.\n"},
		{"a corrected source", "a[^1]\n\nb\n\nc\n\n[^1]: Smth\n", "a[^1]\n\nb[^1]\n\nc\n\n[^1]: Smth\n", "a[^1]\n\nb\n\nc\n\n[^1]: Smith\n"},
		{"equal edits", "a\n\nb\n", "a\n\nb\nBuy two pumps today.\n", "A\n\nb\nBuy two pumps today.\n"},
		{"other footnotes", "a\n\nb\n", "a[^x]\n\nb\n\n[^x]: one\n", "a\n\nb[^y]\n\n[^y]: two\n"},
		{"definitions in code", "```\n```\n", "```\n[a]: 1\n```\n", "```\n[a]: 2\n```\n"},
		{"a dialogue", "Talk\n", "Talk\n\n[Ann]: I agree with that\n", "Talk\n\n[Ann]: we leave at noon\n"},
		{"other properties", "---\na: 1\n---\n", "---\na: 1\nb: 2\n---\n", "---\na: 1\nc: 3\n---\n"},
		{"a removed property", "---\na: 1\nb: 2\n---\nx\n", "---\nb: 2\n---\nx\n", "---\na: 1\nb: 2\n---\ny\n"},
		{"rows", table, table + "| east | 3 |\n", table + "| south | 5 |\n"},
		{"a renamed column", table, table + "| east | 3 |\n", strings.Replace(table, "Limit", "Bar", 1)},
		{"a short row", table, table + "| east |\n", strings.Replace(table, "4", "5", 1)},
	} {
		m, clean := merged(t, tt.base, tt.a, tt.b)
		if got := mergecheck.Warnings(m); !clean || len(got) > 0 {
			t.Errorf("%s: clean %v, warnings %q of %q", tt.name, clean, got, m.Result)
		}
	}
}

// TestHardTexts has the longest pages, full of what each check looks for.
//
//suite:timing
func TestHardTexts(t *testing.T) {
	size := testsize.Pick(t, 10_000, 500_000)
	lines := func(format, side string) string {
		var text strings.Builder
		for i := 0; text.Len() < size; i++ {
			fmt.Fprintf(&text, format, i, side)
		}
		return text.String()
	}
	for _, tt := range []struct{ head, format, tail string }{
		{"", "[^%d]: %s\n", ""},
		{"---\n", "key: %d %s\n", "---\n"},
		{"", "Buy %d pumps for the %s well in the east.\n\n", ""},
		{"| a | b |\n|-|-|\n", "| %d | %s |\n", ""},
	} {
		a, b := tt.head+lines(tt.format, "one")+tt.tail, tt.head+lines(tt.format, "other")+tt.tail
		m := mergecheck.Merge{Base: "", A: a, B: b, Result: a + b}
		began := time.Now()
		warnings := mergecheck.Warnings(m)
		_, err := blockmerge.Result{Texts: m}.Propose(t.Context())
		timing.Target(t, strings.TrimSpace(tt.format), time.Since(began), 5*time.Second)
		if err != nil || len(warnings) > 10 || len(warnings) == 0 && tt.format[0] == '[' {
			t.Errorf("%q: %d warnings, %v", tt.format, len(warnings), err)
		}
	}
}

// TestProposalOfManyClashesIsLinear: each clash spans half of the page, and only the first becomes a conflict.
func TestProposalOfManyClashesIsLinear(t *testing.T) {
	allocated := func(footnotes int) uint64 {
		var notes strings.Builder
		for i := range footnotes {
			fmt.Fprintf(&notes, "[^%d]: one%s\n", i, strings.Repeat("-", 100))
		}
		a, b := notes.String(), strings.ReplaceAll(notes.String(), "one", "other")
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if _, err := (blockmerge.Result{Texts: mergecheck.Merge{A: a, B: b, Result: a + b}}).Propose(t.Context()); err != nil {
			t.Fatal(err)
		}
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	if few, many := allocated(250), allocated(1000); many > 8*few {
		t.Errorf("250 footnotes take %d bytes, and 1,000 take %d", few, many)
	}
}

// FuzzCheck: no text makes a check fail, and a proposal changes only a merge with warnings.
func FuzzCheck(f *testing.F) {
	for _, tt := range doubtful {
		f.Add(tt.base, tt.a, tt.b)
	}
	f.Fuzz(func(t *testing.T, base, a, b string) {
		m, clean := merged(t, base, a, b)
		if !clean {
			return
		}
		warnings := mergecheck.Warnings(m)
		proposal, err := blockmerge.Result{Texts: m}.Propose(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if len(warnings) == 0 && (!proposal.Clean() || proposal.Text() != m.Result) {
			t.Errorf("a merge without warnings is changed to %q", proposal.WithMarkers("a", "b", 7))
		}
	})
}

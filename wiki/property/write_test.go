package property

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/frontmatter"
)

// changes have | between several values. A page is front matter of YAML, unless it has its own fences.
var changes = []struct{ page, name, values, want string }{
	{"owner: ann\nreview: 2026-01-01\n", "review", "2027-01-15", "owner: ann\nreview: 2027-01-15\n"},
	{"Review-Date:   '2026-01-01'  # yearly\n", "review_date", "2027-01-15", "Review-Date:   '2027-01-15'  # yearly\n"},
	{"a: \"x # y\" # z\n", "a", "b", "a: \"b\" # z\n"},
	{"a: C#\n", "a", "F#", "a: F#\n"},
	{"a:\nb: 1\n", "a", "x", "a: x\nb: 1\n"},
	{"a: # later\n", "a", "x", "a: x # later\n"},
	{"a: x\n", "a", "", "a:\n"},
	{"a: x\n\n# about b\nb: 1\n", "a", "y: z", "a: \"y: z\"\n\n# about b\nb: 1\n"},
	{"a: x\n", "a", "@ann", "a: \"@ann\"\n"},
	{"a: x\n", "a", "[[Plan]]", "a: \"[[Plan]]\"\n"},
	{"a: x\n", "a", "null", "a: \"null\"\n"},
	{"a: x\n", "a", "one\n---\ntwo", "a: \"one\\n---\\ntwo\"\n"},
	{"a: >\n  long\n  # text\nb: 1\n", "a", "short", "a: short\nb: 1\n"},
	{"a: x\n", "a", "x|y, z", "a: [x, \"y, z\"]\n"},
	{"a: [x, y] # both\n", "a", "y", "a: [y] # both\n"},
	{"a:\n  - 'x' # first\n  - y\nb: 1\n", "a", "x|z", "a:\n  - 'x' # first\n  - z\nb: 1\n"},
	{"a:\n- x\nb: 1\n", "a", "", "a: []\nb: 1\n"},
	{"title: A: b\nowner: @ann\n", "owner", "bob", "title: A: b\nowner: bob\n"},
	{"a: &x 1\nb: *x\nc: 2\n", "c", "3", "a: &x 1\nb: *x\nc: 3\n"},
	{"a: x # c\nb: 1\na: y\n", "a", "y", "a: y # c\nb: 1\n"},
	{"\na: 1\n\n", "a", "2", "\na: 2\n\n"},
	{"  a: 1\n  b:\n  - x\n", "a", "2", "  a: 2\n  b:\n  - x\n"},
	{"  a: 1\n", "b", "2", "  a: 1\n  b: 2\n"},
	{"a: 1\nb:x\n", "b", "y", "a: 1\nb: y\n"},
	{"a: 1\nsome words\nb: 1\n", "a", "2", "a: 2\nsome words\nb: 1\n"},
	{"a: 1\n", "负责人", "张伟", "a: 1\n负责人: 张伟\n"},
	{"a: 1\n", "Cost: net", "5", "a: 1\n\"Cost: net\": 5\n"},
	{"\uFEFF---\r\na: 1\r\n---\r\nText\r\n", "b", "2", "\uFEFF---\r\na: 1\r\nb: 2\r\n---\r\nText\r\n"},
	{"\uFEFF# Plan\r\n", "archived", "true", "\uFEFF---\r\narchived: true\r\n---\r\n# Plan\r\n"},
	{"+++\nreview = 2026-01-01 # c\n+++\n", "review", "2027-01-15", "+++\nreview = 2027-01-15 # c\n+++\n"},
	{"+++\na = [\n  \"b=c\",\n]\n\n[menu]\nb = 1\n+++\n", "b", "x", "+++\na = [\n  \"b=c\",\n]\nb = \"x\"\n\n[menu]\nb = 1\n+++\n"},
}

func fenced(page string) []byte {
	if strings.HasPrefix(page, "+++") || strings.HasPrefix(page, "\uFEFF") {
		return []byte(page)
	}
	return []byte("---\n" + page + "---\nText\n")
}

func TestSetChangesOnlyTheValue(t *testing.T) {
	for _, c := range changes {
		values := strings.FieldsFunc(c.values, func(r rune) bool { return r == '|' })
		got, err := Set(fenced(c.page), c.name, values...)
		if err != nil || !bytes.Equal(got, fenced(c.want)) {
			t.Errorf("%s = %q in %q: got %q, %v; want %q", c.name, c.values, c.page, got, err, fenced(c.want))
		}
	}
}

func TestSetRefusesWhatItWouldDamage(t *testing.T) {
	for name, page := range map[string]string{
		"menu": "menu:\n  a: 1\n", "a": "a: &x 1\nb: *x\n", "": "a: 1\n", "c": "a: \"x\nb: y\"\nc: 1\n", "b\nc": "a: 1\n", "long": "a: " + strings.Repeat("x", frontmatter.MaxBytes) + "\n",
	} {
		if got, err := Set(fenced(page), name, "2"); err == nil {
			t.Errorf("%q: got %.100q", name, got)
		}
	}
}

func TestRemove(t *testing.T) {
	for page, want := range map[string]string{
		"---\na: 1\narchived: true\n# c\nb: 2\n---\n": "---\na: 1\n# c\nb: 2\n---\n",
		"---\nArchived:\n- x\n\nb: 2\n---\n":          "---\nb: 2\n---\n",
		"\uFEFF---\narchived: true\n---\n# Plan\n":    "\uFEFF# Plan\n",
		"---\narchived: true\n---\n---\na: b\n---\n":  "---\n---\n---\na: b\n---\n",
		"+++\na = 1\narchived = true\n+++\n":          "+++\na = 1\n+++\n",
		"---\narchived: a\nb: 1\narchived: c\n---\n":  "---\nb: 1\n---\n",
		"Text\n": "Text\n",
	} {
		if got, err := Remove([]byte(page), ArchivedName); err != nil || string(got) != want {
			t.Errorf("%q: got %q, %v; want %q", page, got, err, want)
		}
	}
}

func TestReviewUnderTheNamesOfHandbooks(t *testing.T) {
	for page, want := range map[string]string{
		"review: 2027-01-15\n":                                "2027-01-15 clear; review: 2028-01-04\n",
		"Review date: 15 January 2027\n":                      "2027-01-15 clear; Review date: 2028-01-04\n",
		"last_reviewed_on: 2026-08-31\nreview_in: 6 months\n": "2027-02-28 clear; last_reviewed_on: 2027-01-04\nreview_in: 6 months\n",
		"last_reviewed_at: 2023-03-01T10:22:11.000Z\n":        " clear; last_reviewed_at: 2027-01-04\n",
		"last_reviewed_at: \"\"\n":                            " clear; last_reviewed_at: \"2027-01-04\"\n",
		"reviewed: 2026-01-01\nnext_review: 2026-07-01\n":     "2026-07-01 clear; reviewed: 2027-01-04\nnext_review: 2028-01-04\n",
		"review: 2027-06-01\nreview: 2027-01-15\n":            "2027-01-15 clear; review: 2028-01-04\n",
		"review_by: Board\nnext_review: 2026-07-01\n":         "2026-07-01 clear; review_by: Board\nnext_review: 2028-01-04\n",
		"review_on: site\nnext_review: 2026-07-01\n":          "2026-07-01 clear; review_on: site\nnext_review: 2028-01-04\n",
		"review_by: Board\n":                                  " clear; review_by: Board\n",
		"next_review: soon\n":                                 " unclear; next_review: 2028-01-04\n",
		"review: 3/4/2027\n":                                  " unclear; review: 2028-01-04\n",
		"last_reviewed: 2026-01-01\nreview_in: 6\n":           " unclear; last_reviewed: 2027-01-04\nreview_in: 6\n",
		"review: A fine film\nreviewed: true\n":               " clear; review: A fine film\nreviewed: true\n",
	} {
		r := Read(fenced(page)).Review()
		noted, err := r.Note(fenced(page), 20270104, 20280104)
		clarity := map[bool]string{false: "clear", true: "unclear"}[r.IsUnclear]
		if got := fmt.Sprintf("%v %s; %s", r.Due, clarity, frontmatter.Cut(noted).Data); got != want || err != nil {
			t.Errorf("%q: got %q, %v; want %q", page, got, err, want)
		}
	}
}

func TestSummaryIsBounded(t *testing.T) {
	s := Read(fenced("layout: page\nOwner: \"@ann, Bob Ito\"\nnote: " + strings.Repeat("é", maxKeptValue) + "\narchived: Yes\n")).Summary()
	if note := s.Values("note")[0]; s.IsCut || !s.Archived || len(note) > maxKeptValue+len("…") || !strings.HasSuffix(note, "é…") {
		t.Errorf("got %+v", s)
	}
	if owners := s.Owners(); !slices.Contains(owners, "ann") || !slices.Contains(owners, "Bob Ito") {
		t.Errorf("the owners are %q", owners)
	}
	many := "layout: page\n"
	for i := range maxKept + 1 {
		many += fmt.Sprintf("p%d: x\n", i)
	}
	for _, page := range []string{many, "list:\n" + strings.Repeat("- "+strings.Repeat("x", 100)+"\n", 100)} {
		if s := Read(fenced(page)).Summary(); !s.IsCut || len(s.Packed) > maxKeptBytes+maxKept || s.Values("layout") != nil && page == many {
			t.Errorf("%.30q keeps %d bytes; cut: %v", page, len(s.Packed), s.IsCut)
		}
	}
}

func FuzzSetKeepsTheRest(f *testing.F) {
	for _, c := range changes {
		f.Add(fenced(c.page), c.name, c.values)
	}
	f.Fuzz(func(t *testing.T, page []byte, name, value string) {
		Read(page).Summary()
		set, err := Set(page, name, value)
		if err != nil {
			return
		}
		if !bytes.Equal(frontmatter.Cut(set).Body, frontmatter.Cut(page).Body) {
			t.Errorf("%q = %q changes the text of %q: %q", name, value, page, set)
		}
		removed, err := Remove(set, name)
		if err == nil && !bytes.HasSuffix(removed, frontmatter.Cut(page).Body) {
			t.Errorf("removing %q changes the text of %q: %q", name, set, removed)
		}
	})
}

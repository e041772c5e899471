package editing

import (
	"testing"
	"time"
)

func TestFillTemplate(t *testing.T) {
	now := time.Date(2026, 1, 2, 21, 5, 0, 0, time.UTC)
	for _, c := range [][3]string{
		{"# {{title}}\n{{date}} {{time}} {{other}}", "A: b", "# A: b\n2026-01-02 21:05 {{other}}"},
		{"{{date:dddd, Do MMM YY [at] h:mm A}} {{ time:H }} {{date:GGGG-[W]WW}}", "A", "Friday, 2nd Jan 26 at 9:05 PM 21 2026-W01"},
		{"---\ntitle:   {{title}}\nday: {{date}}\n---\nx", "Plain", "---\ntitle:   Plain\nday: 2026-01-02\n---\nx"},
		{"---\ntitle: {{title}}\ntags: [a]\n---\n{{title}}", "A: b", "---\ntitle: 'A: b'\ntags: [a]\n---\nA: b"},
		{"---\ntitle: On {{title}}\n---\n", "C #1", "---\ntitle: 'On C #1'\n---\n"},
		{"---\naliases: [{{title}}, x]\n---\n", "a, b", "---\naliases: ['a, b', x]\n---\n"},
		{"---\ntitle: \"{{title}}\"\n---\n", `"a"`, "---\ntitle: \"\\\"a\\\"\"\n---\n"},
		{"{{title}}", "{{date}}", "{{date}}"},
	} {
		if got := fillTemplate(c[0], c[1], now); got != c[2] {
			t.Errorf("%q with %q:\n got %q\nwant %q", c[0], c[1], got, c[2])
		}
	}
}

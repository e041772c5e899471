package markdown_test

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/markdown"
)

func firstTask(t *testing.T, source string) markdown.Task {
	t.Helper()
	outline, err := markdown.New().Outline(t.Context(), []byte(source))
	if err != nil {
		t.Fatal(err)
	}
	return outline.Tasks()[0]
}

func TestDueDates(t *testing.T) {
	const day = "2027-01-15"
	for words, want := range map[string]string{
		"a 📅 2027-01-15":                  day,
		"a 📆 2027-01-15":                  day,
		"a 🗓 2027-01-15":                  day,
		"a 🗓\uFE0F 2027-01-15":            day,
		"a📅2027-01-15请":                   day,
		"📅\uFE0F\u00A02027-01-15.":        day,
		"a\n  📅 2027-01-15 10:00":         day,
		"**a 📅 2027-01-15**":              day,
		"📅 15.1.2027":                     day,
		"📅 1/15/2027":                     day,
		"📅 15 January 2027 at noon":       day,
		"📅 Jan 15, 2027":                  day,
		"📅 2027年1月15日前":                   day,
		"📅 2027-03-01 📅 2027-01-15":       day,
		"~~📅 2026-01-01~~ 📅 2027-01-15":   day,
		"<s>📅 2026-01-01</s> 📅2027-01-15": day,
		"2027-01-15":                      "",
		"📅 2027-02-30":                    "",
		"📅 3/4/2027":                      "",
		"📅 2027-01":                       "",
		"📅 2027-01-150":                   "",
		"📅 15 people 2027":                "",
		"`📅 2027-01-15`":                  "",
		"<code>📅 2027-01-15</code>":       "",
		"[📅 2027-01-15](/Day)":            "",
		"a\n  - [ ] b 📅 2027-01-15":       "",
		"a\n\n  b 📅 2027-01-15":           "",
	} {
		if got := firstTask(t, "- [ ] "+words).Due; got != want {
			t.Errorf("%q is due on %q, want %q", words, got, want)
		}
	}
}

func TestDueDateKeepsTextAndID(t *testing.T) {
	const words = "@ann & Bo 📅 15.1.2027 or 📅 2027-01-20 at the latest"
	task := firstTask(t, "- [ ] @ann &amp; *Bo* 📅 15.1.2027 or 📅 2027-01-20\n  at the latest")
	if id := fmt.Sprintf("%.8x", sha256.Sum256([]byte(words))); task.Text != words || task.Prose != words || task.ID != id {
		t.Errorf("the task is %+v, want the words %q and the ID %s", task, words, id)
	}
}

func TestDueDatesAreTimes(t *testing.T) {
	for source, want := range map[string]string{
		"- [ ] a 📅 15.1.2027 📅 2027-01-20\n  b": `a 📅 <time datetime="2027-01-15" data-due="">15.1.2027</time> ` +
			`📅 <time datetime="2027-01-20" data-due="">2027-01-20</time>` + "\nb",
		"- [ ] 📅 2027-02-30":                     "> 📅 2027-02-30</li>",
		"- no task 📅 2027-01-15":                 "<li>no task 📅 2027-01-15</li>",
		`a <time datetime="2027-01-15">b</time>`: "a &lt;time",
	} {
		doc, err := markdown.New().Render(t.Context(), []byte(source), fakeLinks{})
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(doc.HTML), want) {
			t.Errorf("%q gives %s, want %s", source, doc.HTML, want)
		}
	}
}

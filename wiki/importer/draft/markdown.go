package draft

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/erwik/erwik/wiki/fromhtml"
	"github.com/erwik/erwik/wiki/page"
)

// targetScheme begins the placeholder of an address.
const targetScheme = "erwik-target:"

// Markdown returns the page whose text is body, which is HTML with tokens. Call it once. The error is the first one
// of the conversion, or [fromhtml.ErrTooLarge].
func (d *Draft) Markdown(body string) (string, error) {
	if d.err != nil {
		return "", d.err
	}
	var b strings.Builder
	b.WriteString(body)
	for i, note := range d.notes {
		fmt.Fprintf(&b, "<p>%s %s</p>", Verbatim(fmt.Sprintf("[^%d]:", i+1)), note)
	}
	source := d.expand(b.String())
	if d.expanded > maxExpanded {
		return "", fromhtml.ErrTooLarge
	}
	document, err := fromhtml.Paste([]byte(repeatInBlocks(source)))
	if err != nil {
		return "", err
	}
	document.HeadingAt = func(address string) string { return d.target(address).heading }
	text, err := document.Markdown(func(address string) (string, bool) {
		name := d.target(address).name
		return name, name != ""
	})
	if err != nil {
		return "", err
	}
	for reason, n := range document.Dropped {
		d.Changes[reason] += n
	}
	text = d.frontMatter() + Restore(text)
	if len(text) > page.MaxText {
		return "", fromhtml.ErrTooLarge
	}
	return text, nil
}

// target returns what a placeholder stands for. It is empty for any other address.
func (d *Draft) target(address string) target {
	number, ok := strings.CutPrefix(strings.TrimSuffix(address, "#heading"), targetScheme)
	n, err := strconv.ParseUint(number, 10, 31)
	if !ok || err != nil || int(n) >= len(d.targets) {
		return target{}
	}
	return d.targets[n]
}

func (d *Draft) frontMatter() string {
	if len(d.tags) == 0 {
		return ""
	}
	var quoted []string
	for _, tag := range d.tags {
		quoted = append(quoted, strconv.Quote(tag)) // YAML knows the same escapes
	}
	return "---\ntags: [" + strings.Join(quoted, ", ") + "]\n---\n\n"
}

// Fenced returns the Markdown that shows a text as it is.
func Fenced(language, text string) string {
	longest, run := 2, 0
	for _, r := range text {
		run++
		if r != '`' {
			run = 0
		}
		longest = max(longest, run)
	}
	fence := strings.Repeat("`", longest+1)
	return fence + language + "\n" + strings.TrimRight(text, "\n") + "\n" + fence + "\n"
}
